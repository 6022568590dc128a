// The Node clients of bench/failover. Program.java describes the arguments and the output.
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { Client } from '../dist/index.js';

const [addresses, topic, role] = process.argv.slice(2);
const KEYS = ['f', 'a', 'b'];
const client = new Client(addresses);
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

async function write() {
  const producer = client.producer();
  for (let turn = 0; ; turn++) {
    const [key, value] = [KEYS[turn % KEYS.length], String(Date.now())];
    producer.send(topic, { key, value }).then(() => console.log(`writer ${key} ${value}`), failed);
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
  for await (const record of client.consumer(topic)) console.log(`reader - ${record.text}`);
}

function work() {
  return client.work(topic, (job) => console.log(`worker - ${job.text}`));
}

async function beMember() {
  for await (const record of client.consumer(topic, { group: `${topic}-group`, signal: leaving.signal })) {
    console.log(`group - ${record.text}`);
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
