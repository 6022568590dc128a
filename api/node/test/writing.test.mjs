import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { brokerTest, eventually, numbers } from './support.mjs';

const TOO_LARGE = { name: 'RecordTooLargeError', outcome: 'NOT_APPENDED' };
const SMALL = { configs: { 'max.message.bytes': 2000 } };

brokerTest('compressed records fit a small limit and come back whole', SMALL, async ({ client, topic }) => {
  const producer = client.producer({ compression: 'gzip' });
  const records = [Date.now(), 5, 1_700_000_000_123].map((timestamp, index) => ({
    key: [null, Buffer.alloc(0), randomBytes(200)][index],
    value: Buffer.alloc(index * 20_000, 'x'),
    headers: [['größe', null], ['größe', randomBytes(index)]],
    timestamp,
  }));
  await Promise.all(records.map((record) => producer.send(topic, record)));
  const read = await client.fetch({ topic, partition: 0, offset: 0 });
  assert.deepEqual(read.records.map((record) => ({ ...record })),
    records.map((record, offset) => ({ ...record, topic, partition: 0, offset })));
});

brokerTest('keys go where the broker puts them, and other records spread', { partitions: 5 }, async ({ client, topic }) => {
  const producer = client.producer();
  const keyless = new Set();
  for (let length = 0; length < 10; length++) {
    const record = { topic, key: randomBytes(length), value: '' };
    const [{ partition }] = await client.write([record]);
    assert.equal((await producer.send(topic, record)).partition, partition, record.key.toString('hex'));
    keyless.add((await producer.send(topic, { value: '' })).partition);
  }
  assert.equal(keyless.size, 5);
});

brokerTest('a record that is too large fails alone', SMALL, async ({ client, topic, read }) => {
  const producer = client.producer();
  const sizes = { 7: 3000, 20: 9 << 20, 30: 33 << 20 };
  await Promise.all(numbers(40).map((value) => (value in sizes
    ? assert.rejects(producer.send(topic, { value: Buffer.alloc(sizes[value]) }), TOO_LARGE)
    : producer.send(topic, { value }))));
  assert.deepEqual(await read(), numbers(40).filter((value) => !(value in sizes)));
});

brokerTest('a full buffer rejects records, and ready() waits for room', {}, async ({ client, topic, read }) => {
  const producer = client.producer({ bufferBytes: 10_000 });
  const large = 'x'.repeat(6000);
  producer.send(topic, { value: large });
  await assert.rejects(producer.send(topic, { value: large }), { name: 'BufferFullError', outcome: 'NOT_APPENDED' });
  for (const value of numbers(100)) {
    await producer.ready();
    producer.send(topic, { value });
  }
  await producer.flush();
  assert.deepEqual(await read(), [large, ...numbers(100)]);
});

brokerTest('closing writes a lingering record as it was sent', {}, async ({ client, topic, read }) => {
  const producer = client.producer({ lingerMs: 100_000 });
  const value = Buffer.from('old');
  producer.send(topic, { value });
  value.write('new');
  await producer.close();
  assert.deepEqual(await read(), ['old']);
});

brokerTest('a producer follows a topic that grows or is replaced', {}, async ({ client, topic, read }) => {
  const producer = client.producer();
  await producer.send(topic, { value: 'a' });
  await client.topics.grow(topic, 2);
  await producer.send(topic, { value: 'b', partition: 1 });
  await client.topics.delete(topic);
  await client.topics.create(topic);
  await assert.rejects(producer.send(topic, { value: 'c', partition: 0 }), { reason: 'TOPIC_ID_MISMATCH' });
  await producer.send(topic, { value: 'd' });
  assert.deepEqual(await read(), ['d']);
});

brokerTest('write stores all records or none', { ...SMALL, partitions: 2 }, async ({ client, topic, read }) => {
  const write = (...values) => client.write(values.map((value, index) => ({ topic, partition: index % 2, value })));
  await assert.rejects(write('lost', 'x'.repeat(3000)), TOO_LARGE);
  await write('a', 'b', 'c');
  let texts = [];
  while (texts.length < 3) texts = await read({ committedOnly: true });
  assert.deepEqual(texts.sort(), ['a', 'b', 'c']);
});

brokerTest('after the first, a put or write to one topic needs no transaction', {}, async ({ client, topic, read }) => {
  const write = async (value) => (await client.write([{ topic, value }]))[0].offset;
  await write('a');
  // The first transaction's marker precedes whatever follows a read of its record.
  await eventually(async () => (await read()).length === 1);
  const offset = await write('b');
  await client.queues.put(topic, [{ value: 'c' }, { value: 'd' }]);
  assert.equal(await write('e'), offset + 3);
  assert.deepEqual(await read(), ['a', 'b', 'c', 'd', 'e']);
});

brokerTest('topics are listed, described and altered', SMALL, async ({ client, topic }) => {
  await client.topics.create(topic, { partitions: 3, ifNotExists: true });
  await client.topics.alter(topic, { 'retention.ms': 60_000, 'max.message.bytes': null });
  const { partitions, configs } = await client.topics.describe(topic);
  assert.deepEqual([partitions.length, configs['retention.ms'], configs['max.message.bytes']], [1, '60000', '1048588']);
  assert.ok((await client.topics.list()).includes(topic));
});

brokerTest('results keep their order, and their handlers run before a flush ends', {}, async ({ client, topic }) => {
  const producer = client.producer({ lingerMs: 30_000 });
  const offsets = [];
  const send = () => producer.send(topic, { value: '', partition: 0 }).then(({ offset }) => offset).then((at) => offsets.push(at));
  send(); // It waits for the topic's metadata, unlike those after the call.
  await client.topics.describe(topic);
  send();
  send();
  await Promise.all(numbers(100).map(() => producer.flush()));
  assert.deepEqual(offsets, [0, 1, 2]);
});
