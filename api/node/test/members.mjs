// Usage: members.mjs ADDRESSES TOPIC SEED. NodeMembersTest runs it while brokers restart.
//
// Members of one group come and go, throw, break, pause and get signals, as the seed decides. No record may be handled
// before its predecessor was handled to its end. A consumer without a group must get each record exactly once. When
// standard input ends, writing stops, and both must reach the last record.
import assert from 'node:assert/strict';
import { setImmediate as nextTurn, setTimeout as delay } from 'node:timers/promises';
import { Client, WeirlogError } from 'weirlog';

const [addresses, topic, seed] = process.argv.slice(2);
const MEMBERS = 3;
const RACKS = [undefined, 'rack-1', 'rack-2', 'rack-3'];
/** How far writing may be ahead of the group in a partition. */
const BACKLOG_MAX = 1000;

const connect = (given, options) => new Client(given, { timeoutMs: 120_000, onWarning() {}, ...options });
const client = connect(addresses);
const { partitions } = await client.topics.describe(topic);
/** For each partition, how many records were written, handled by the group, and read without it. */
const [written, handled, read] = [0, 1, 2].map(() => partitions.map(() => 0));
const events = { throw: 0, break: 0, signal: 0, close: 0, pause: 0, onAssigned: 0, onRevoked: 0, onLost: 0 };
const done = new AbortController();

class HandlerError extends Error {}

/** Each task has its own sequence, so that the timing of the others does not change it. */
function dice(task) {
  let state = 1 + (Number(seed) * 7919 + task * 104_729) % 0x7ffffffe;
  const roll = (sides) => (state = (state * 48271) % 0x7fffffff) % sides;
  return { roll, pick: (list) => list[roll(list.length)] };
}

/** Each loop ends when the handler returns false. */
const LOOPS = [
  async (consumer, handle) => {
    for await (const record of consumer) {
      if (!await handle([record])) break;
    }
  },
  async (consumer, handle) => {
    for await (const records of consumer.batches({ maxRecords: 20 })) {
      if (!await handle(records)) break;
    }
  },
  async (consumer, handle, signal) => {
    while (!signal.aborted && await handle(await consumer.poll({ maxRecords: 20, waitMs: 50 })));
  },
];

function pauseBriefly(consumer, record, { roll, pick }) {
  const places = pick([undefined, [record]]);
  consumer.pause(places);
  setTimeout(() => consumer.resume(places), roll(30));
}

async function live({ roll, pick }) {
  const own = connect(pick([addresses, addresses.split(',').reverse()]), { bootstrapOnly: roll(5) === 0 });
  const stop = new AbortController();
  const abort = () => stop.abort();
  done.signal.addEventListener('abort', abort);
  const autoCommit = roll(3) > 0;
  const owned = new Set();
  const commit = () => consumer.commit().catch((error) => assert.ok(error instanceof WeirlogError, error));
  const listener = (name) => async (places) => {
    events[name]++;
    for (const { partition } of places) {
      assert.ok(name === 'onAssigned' ? !owned.has(partition) && owned.add(partition) : owned.delete(partition), name);
    }
    if (name === 'onRevoked' && !autoCommit) await commit();
  };
  const consumer = own.consumer(topic, {
    group: topic, autoCommit, signal: stop.signal, sessionTimeoutMs: 3000, rack: pick(RACKS),
    bufferBytes: pick([1024, undefined]), compression: pick(['none', 'gzip']),
    onAssigned: listener('onAssigned'), onRevoked: listener('onRevoked'), onLost: listener('onLost'),
  });
  const handle = async (records) => {
    for (const record of records) {
      const { partition, offset, text } = record;
      assert.equal(text, `${offset}`);
      assert.ok(owned.has(partition), `partition ${partition} is not assigned`);
      assert.ok(offset <= handled[partition], `partition ${partition} skipped from ${handled[partition]} to ${offset}`);
      const event = ['throw', 'break', 'signal', 'close', 'pause', 'pause', 'pause', 'pause'][roll(1200)];
      if (event) events[event]++;
      if (event === 'throw') throw new HandlerError();
      if (event === 'close') await own.close();
      if (event === 'break' || event === 'close') return false;
      if (event === 'signal') abort();
      if (event === 'pause') pauseBriefly(consumer, record, { roll, pick });
      if (roll(10) === 0) await nextTurn();
      handled[partition] = Math.max(handled[partition], offset + 1);
    }
    if (!autoCommit && roll(20) === 0) await commit();
    return true;
  };
  await pick(LOOPS)(consumer, handle, stop.signal).catch((error) => assert.ok(error instanceof HandlerError, error));
  await own.close();
  done.signal.removeEventListener('abort', abort);
  assert.deepEqual([...owned], []);
}

async function member(random) {
  while (!done.signal.aborted) await live(random);
}

async function readAlone(random) {
  const consumer = client.consumer(topic, { signal: done.signal, rack: random.pick(RACKS), bufferBytes: 4096 });
  for await (const record of consumer) {
    assert.equal(record.offset, read[record.partition]++);
    if (random.roll(200) === 0) pauseBriefly(consumer, record, random);
    if (random.roll(200) === 0) await consumer.seek(record, --read[record.partition]);
  }
}

async function write() {
  const producer = client.producer();
  for (process.stdin.resume(); !process.stdin.readableEnded || `${handled};${read}` !== `${written};${written}`;) {
    const open = partitions.filter(({ partition }) => written[partition] - handled[partition] < BACKLOG_MAX);
    await Promise.all((process.stdin.readableEnded ? [] : open).flatMap(({ partition }) =>
      Array.from({ length: 20 }, () => producer.send(topic, { partition, value: `${written[partition]++}` }))));
    console.log('progress', Math.min(...handled, ...read));
    await delay(100); // The pace leaves the processor to a restarting broker.
  }
  done.abort();
}

await Promise.all([write(), readAlone(dice(0)), ...Array.from({ length: MEMBERS }, (_, index) => member(dice(index + 1)))]);
await client.close();
console.log('handled', handled.reduce((sum, count) => sum + count), JSON.stringify(events));
