// The Node clients of bench/failover. Program.java describes the arguments and the output.
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { Client } from '../dist/index.js';

const [addresses, topic, role, folder] = process.argv.slice(2);
const KEYS = ['f', 'a', 'b'];
const PADDING = randomBytes(3000).toString('base64');
const token = readFileSync(`${folder}/admin-token`, 'utf8').trim();
const client = new Client(addresses, { tls: { caFile: `${folder}/ca.crt` }, token });
const leaving = new AbortController();
let hurryUntil = 0;

/** @param {number} ticks */
async function rest(ticks) {
  do await sleep(83);
  while (--ticks > 0 && Date.now() >= hurryUntil);
}

/** @param {unknown} error */
function failed(error) {
  console.log(`error ${String(error).replaceAll('\n', ' ')}`);
}

/**
 * @param {string} kind
 * @param {unknown} value
 */
function received(kind, value) {
  console.log(`${kind} - ${String(value).split(' ')[0]}`);
}

async function write() {
  const producer = client.producer();
  for (let turn = 0; ; turn++) {
    const [key, sent] = [KEYS[turn % KEYS.length], String(Date.now())];
    producer.send(topic, { key, value: `${sent} ${PADDING}` }).then(() => console.log(`writer ${key} ${sent}`), failed);
    await rest(6);
  }
}

async function transact() {
  for (let failingSince = ''; ; await rest(18)) {
    const value = failingSince || String(Date.now());
    try {
      await client.write(KEYS.map((key) => ({ topic: `${topic}-transactions`, key, value })));
      console.log(`transaction - ${value}`);
      failingSince = '';
    } catch (error) {
      failed(error);
      failingSince = value;
    }
  }
}

async function read() {
  for await (const record of client.consumer(topic)) received('reader', record.text);
}

function work() {
  return client.work(topic, (job) => received('worker', job.text));
}

async function beMember() {
  for await (const record of client.consumer(topic, { group: `${topic}-group`, signal: leaving.signal })) {
    received('group', record.text);
  }
}

/**
 * Runs a loop, and begins it again after a failure.
 * @param {() => Promise<unknown>} loop
 */
async function repeat(loop) {
  while (!leaving.signal.aborted) {
    await loop().catch(failed);
    await sleep(100);
  }
}

await client.topics.describe(topic);
console.log('ready');
process.stdin.on('end', () => leaving.abort());
if (role === 'all') [write, transact, read, work].forEach(repeat);
else await once(process.stdin, 'data');
process.stdin.on('data', () => { hurryUntil = Date.now() + 1000; });
await repeat(beMember);
process.exit();
