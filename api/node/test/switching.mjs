// switching.mjs ADDRESSES NAME production|rehearsal [CA PASSWORD]: uses a pair of sites in every way until its input
// ends. SwitchingProgram.java describes the reports.
import { setTimeout as sleep } from 'node:timers/promises';
import { Client } from 'weirlog';

const PAUSE_MS = 1000;
const [addresses, name, purpose, caFile, password] = process.argv.slice(2);
const login = caFile ? { tls: { caFile }, user: name, password } : {};
const client = new Client(addresses, { timeoutMs: 120_000, rehearsal: purpose === 'rehearsal', ...login });
const producer = client.producer();
const ended = new AbortController();
const { signal } = ended;
process.stdin.on('end', () => ended.abort()).resume();

async function repeat(action) {
  for (let number = 0; !signal.aborted; number++) {
    await action(`${number}`);
    await sleep(PAUSE_MS);
  }
}

const report = (kind, value, write) => write.then(
  () => console.log(`${kind} ${value}`),
  ({ outcome, message }) => console.log(`failed ${kind} ${value} ${outcome} ${message}`));

async function read(kind, group) {
  for await (const { text } of client.consumer(`${name}-records`, { group, signal })) console.log(`${kind} ${text}`);
}

async function copy() {
  const consumer = client.consumer(`${name}-records`, { group: `${name}-copier`, autoCommit: false, signal });
  for await (const records of consumer.batches()) {
    try {
      await client.write(records.map(({ text }) => ({ topic: `${name}-copies`, value: text })), { consumer });
      console.log(`copied ${records.at(-1).text}`);
    } catch (error) {
      // The consumer has gone back to its group's offsets.
      if (error.reason !== 'PARTITION_NOT_OWNED' && error.outcome !== 'UNKNOWN') throw error;
    }
  }
}

await Promise.all([
  repeat((value) => void report('sent', value, producer.send(`${name}-records`, { value }))),
  repeat((value) => report('transferred', value, client.write([{ topic: `${name}-debits`, value }, { topic: `${name}-credits`, value }]))),
  repeat((value) => report('put', value, client.queues.put(name, { value }))),
  read('read', `${name}-reader`),
  read('followed'),
  copy(),
  client.work(name, ({ text }) => console.log(`done ${text}`), { signal }),
]);
await client.close();
