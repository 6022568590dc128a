// A program of version 0.6.0 that relies on defaults, for BehaviourTest. Its recorded parts must never change.
// It takes a node's address and the library's folder.
// @ts-check
import { once } from 'node:events';
import { createRequire } from 'node:module';

/** @type {typeof import('weirlog')} */
const { Client } = createRequire(import.meta.url)(`${process.argv[3]}/dist`);
const client = new Client(process.argv[2]);
const [NEW, LOOPS, SIX] = ['node-new', 'node-loops', 'node-six'];

/** @type {(name: string, value: unknown) => void} */
const say = (name, value) => console.log(`node: ${name} => ${value}`);

async function placeRecords() {
  await client.topics.create(SIX, { partitions: 6 });
  const producer = client.producer();
  const keyed = await Promise.all(['ann', 'bob', 'cat', 'dan', 'zoë', ''].map((key) => producer.send(SIX, { key, value: 'x' })));
  say('partitions of keys', keyed.map(({ partition }) => partition));
  const used = new Set();
  for (let sent = 0; sent < 300 && used.size < 6; sent++) used.add((await producer.send(SIX, { value: 'x' })).partition);
  say('partitions that 300 single records without keys reach', used.size);
}

/** @type {Record<string, (consumer: import('weirlog').Consumer, handle: (record: unknown) => number, stop: () => void) => Promise<void>>} */
const WALKS = {
  async breakAtTheTenth(consumer, handle) {
    for await (const record of consumer) if (handle(record) === 10) break;
  },
  async signalAtTheTenth(consumer, handle, stop) {
    for await (const record of consumer) if (handle(record) === 10) stop();
  },
  async signalWithinBatch(consumer, handle, stop) {
    for await (const batch of consumer.batches()) {
      for (const record of batch) if (handle(record) === 10) stop();
    }
  },
  async signalAndBreakWithinBatch(consumer, handle, stop) {
    for await (const batch of consumer.batches()) {
      stop();
      for (const record of batch) if (handle(record) === 10) break;
    }
  },
  async searchInBatch(consumer, handle, stop) {
    for await (const batch of consumer.batches()) if (batch.some(handle)) stop();
  },
  async breakAfterBatch(consumer, handle) {
    for await (const batch of consumer.batches()) {
      batch.forEach(handle);
      break;
    }
  },
};

async function loops() {
  await client.topics.create(LOOPS, { partitions: 1 });
  await client.append({ topic: LOOPS, partition: 0 }, Array(100).fill({ value: 'x' }));
  for (const [name, walk] of Object.entries(WALKS)) {
    const group = `node-${name}`;
    const stop = new AbortController();
    let handlings = 0;
    await walk(client.consumer(LOOPS, { group, signal: stop.signal }), () => ++handlings, () => stop.abort());
    const later = [];
    for await (const record of client.consumer(LOOPS, { group, untilEnd: true })) later.push(record);
    say(name, `${handlings} handlings, ${later.length} at the next start`);
  }
}

async function work() {
  await client.queues.create(NEW);
  await client.queues.put(NEW, { value: 'first' });
  /** @type {number[]} */
  const attempts = [];
  const stop = new AbortController();
  await client.work(NEW, ({ attempt }) => {
    attempts.push(attempt);
    if (attempt === 1) throw new Error('busy');
    stop.abort();
  }, { signal: stop.signal });
  say('attempts of a job', attempts);
}

await client.topics.create(NEW);
await Promise.all([placeRecords(), loops(), work()]);
for await (const { offset } of client.consumer(NEW, { group: 'node-group' })) {
  say('a new group begins at', offset);
  // The test reads the group's settings, and then closes the input.
  console.log('joined');
  await once(process.stdin.resume(), 'end');
  break;
}
await client.close();
