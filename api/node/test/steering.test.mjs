// Programs steer their consumers: they leave loops, pause, and listen to rebalances.
import assert from 'node:assert/strict';
import { brokerTest, connect, eventually, numbers, proxy } from './support.mjs';

const committed = async (client, group) => (await client.groups.describe(group)).partitions[0]?.committed;

async function take(consumer, count) {
  const records = [];
  while (records.length < count) records.push(...await consumer.poll({ maxRecords: count - records.length }));
  return records;
}

const texts = async (consumer, count) => (await take(consumer, count)).map(({ text }) => text);

const LOOPS = {
  async records(consumer, handle) {
    for await (const record of consumer) handle(record);
  },
  async batches(consumer, handle) {
    for await (const records of consumer.batches({ maxRecords: 3 })) records.forEach(handle);
  },
  async poll(consumer, handle) {
    try {
      for (;;) (await consumer.poll({ maxRecords: 3 })).forEach(handle);
    } finally {
      await consumer.close();
    }
  },
};
for (const [name, loop] of Object.entries(LOOPS)) {
  const handle = ({ offset }) => assert.notEqual(offset, 3);

  brokerTest(`a failed record comes again, also after a second loop: ${name}`, {}, async ({ client, topic, fill, read }) => {
    await fill(numbers(100));
    const consumer = client.consumer(topic, { group: topic });
    await assert.rejects(loop(consumer, handle), assert.AssertionError);
    await assert.rejects(loop(consumer, handle), { reason: 'CLOSED' });
    assert.deepEqual(await read({ group: topic }), numbers(100).slice(3));
  });

  brokerTest(`a commit in onRevoked leaves out a failed record: ${name}`, {}, async ({ client, topic, fill }) => {
    await fill(numbers(100));
    const consumer = client.consumer(topic, { group: topic, autoCommit: false, onRevoked: () => consumer.commit() });
    await assert.rejects(loop(consumer, handle), assert.AssertionError);
    assert.equal(await committed(client, topic), 3);
  });
}

for (const [name, breaks, options, expected] of [
  ['commits a finished list', false, {}, 20],
  ['repeats a list that was left', true, {}, 10],
  ['commits a list that was left, without repeatUnfinished', true, { repeatUnfinished: false }, 20],
]) {
  brokerTest(`a signal ${name}`, {}, async ({ client, topic, fill }) => {
    await fill(numbers(30));
    const stop = new AbortController();
    const consumer = client.consumer(topic, { group: topic, signal: stop.signal, ...options });
    for await (const records of consumer.batches({ maxRecords: 10 })) {
      for (const { offset } of records) {
        if (breaks && stop.signal.aborted) break;
        if (offset === 13) stop.abort();
      }
    }
    assert.equal(await committed(client, topic), expected);
  });
}

const failAt3 = ({ offset }) => assert.notEqual(offset, 3);
/** Each walk ends at offset 3 of the list 0 to 9. The numbers are the next list's start without and with a commit. */
const WALKS = {
  break: [3, 4, (records) => {
    for (const [, { offset }] of records.entries()) if (offset === 3) break;
  }],
  destructuring: [3, 4, ([, , , fourth]) => fourth],
  find: [3, 4, (records) => records.find(({ offset }) => offset === 3)],
  every: [3, 4, (records) => records.every(({ offset }) => offset < 3)],
  forEach: [3, 3, (records) => assert.throws(() => records.forEach(failAt3))],
  map: [0, 0, (records) => assert.throws(() => records.map(failAt3))],
  findLast: [0, 0, (records) => records.findLast(({ offset }) => offset === 3)],
  'a copy': [10, 10, (records) => [...records].find(({ offset }) => offset === 3)],
  'whole walks': [10, 10, (records) => [records.some(() => false), records.reduce((sum) => sum + 1, 0)]],
};
for (const [name, [next, nextAfterCommit, walk]] of Object.entries(WALKS)) {
  brokerTest(`a list knows how far it was walked: ${name}`, {}, async ({ client, topic, fill }) => {
    await fill(numbers(20));
    const consumer = client.consumer(topic, { group: topic });
    const poll = () => consumer.poll({ maxRecords: 10, waitMs: 20_000 });
    walk(await poll());
    const second = await poll();
    assert.equal(second[0].offset, next);
    second.find(() => true);
    await consumer.seek({ topic, partition: 0 }, 0);
    const third = await poll();
    assert.equal(third[0].offset, 0);
    walk(third);
    await consumer.commit();
    assert.deepEqual([await committed(client, topic), (await poll())[0].offset], [nextAfterCommit, nextAfterCommit]);
  });
}

brokerTest('a write in a loop over a list commits up to its record', {}, async ({ client, topic, fill }) => {
  await fill(numbers(4));
  const consumer = client.consumer(topic, { group: topic, autoCommit: false });
  for (const { offset } of await consumer.poll({ maxRecords: 3, waitMs: 20_000 })) {
    await client.write([{ topic, value: 'result' }], { consumer });
    assert.equal(await committed(client, topic), offset + 1);
  }
  assert.deepEqual(await texts(consumer, 1), ['3']);
});

brokerTest('write refuses the results of records that come again', {}, async ({ t, client, topic, fill, read }) => {
  await fill(['a']);
  const { address, stop } = await proxy(t);
  const consumer = connect(t, address).consumer(topic, { group: topic, autoCommit: false });
  const write = (records) => client.write(records.map(({ text }) => ({ topic, value: `of ${text}` })), { consumer });
  const first = await take(consumer, 1);
  stop();
  await assert.rejects(write([...first, ...await take(consumer, 1)]), { reason: 'PARTITION_NOT_OWNED' });
  await write(await take(consumer, 1));
  assert.deepEqual(await read(), ['a', 'of a']);
});

for (const inGroup of [false, true]) {
  brokerTest(`a paused partition holds up no other, in a group: ${inGroup}`, { partitions: 2 }, async ({ client, topic, fill }) => {
    await fill(numbers(500));
    const consumer = client.consumer(topic, { group: inGroup ? topic : undefined, bufferBytes: 1024 });
    consumer.pause(await take(consumer, 1));
    await fill(Array(500).fill('other'), 1);
    assert.deepEqual(await texts(consumer, 500), Array(500).fill('other'));
    assert.deepEqual(consumer.paused, [{ topic, partition: 0 }]);
    consumer.resume();
    assert.deepEqual(await texts(consumer, 1), ['1']);
    consumer.pause();
    assert.deepEqual(await consumer.poll({ waitMs: 0 }), []);
    setImmediate(() => consumer.resume());
    assert.deepEqual(await texts(consumer, 498), numbers(500).slice(2));
  });
}

brokerTest('the lag grows while a consumer is paused', {}, async ({ client, topic, fill }) => {
  await fill(numbers(500));
  const consumer = client.consumer(topic, { bufferBytes: 1024 });
  await take(consumer, 3);
  assert.deepEqual([client.metrics().recordsReceived, client.metrics().lag], [3, 497]);
  consumer.pause();
  // The last records arrive when the stream has no credit left.
  for (const lag of [997, 1497]) {
    await fill(numbers(500));
    await eventually(() => consumer.lag === lag);
  }
  await consumer.close();
  assert.equal(client.metrics().lag, 0);
});

brokerTest('a pattern follows topics that come and go', {}, async ({ client, topic, fill }) => {
  await fill(['unmatched']);
  const consumer = client.consumer([], { group: topic, pattern: `${topic}-.+` });
  for (const value of ['first', 'second']) {
    await client.topics.create(`${topic}-a`);
    await client.append({ topic: `${topic}-a`, partition: 0 }, [{ value }]);
    assert.deepEqual(await texts(consumer, 1), [value]);
    await client.topics.delete(`${topic}-a`);
  }
  while (consumer.assignment.length > 0) assert.deepEqual(await consumer.poll({ waitMs: 10 }), []);
  await assert.rejects(client.consumer([], { group: topic, pattern: '(' }).ready(), { reason: 'INVALID_SUBSCRIPTION' });
});

brokerTest('listeners seek and commit while partitions move', { partitions: 2 }, async ({ client, topic, fill }) => {
  await Promise.all([fill(numbers(3), 0), fill(numbers(3), 1)]);
  const revoked = [];
  const first = client.consumer(topic, {
    group: topic,
    autoCommit: false,
    onAssigned: (places) => Promise.all(places.map((place) => first.seek(place, 2))),
    onRevoked: (places) => first.commit().then(() => revoked.push(places)),
  });
  assert.deepEqual(await texts(first, 2), ['2', '2']);
  const second = client.consumer(topic, { group: topic });
  while (!second.reachedEnd) assert.deepEqual([await first.poll({ waitMs: 5 }), await second.poll({ waitMs: 5 })], [[], []]);
  await first.commit();
  await first.close();
  assert.deepEqual(revoked, [second.assignment, first.assignment]);
});

brokerTest('after a listener has failed, nothing is read or committed', {}, async ({ client, topic, fill, warnings }) => {
  await fill(numbers(5));
  let calls = 0;
  const consumer = client.consumer(topic, {
    group: topic,
    onAssigned: ([place]) => (calls++ === 0 ? Promise.reject(new RangeError()) : consumer.seek(place, 2)),
    onRevoked: () => Promise.reject(new RangeError('no database')),
  });
  await assert.rejects(take(consumer, 1), RangeError);
  assert.deepEqual(await texts(consumer, 3), ['2', '3', '4']);
  await consumer.poll({ waitMs: 0 });
  await consumer.close();
  assert.notEqual(await committed(client, topic), 5);
  assert.match(warnings[0].message, /onRevoked failed.*no database/);
});

brokerTest('a consumer returns the same records as fetch', {}, async ({ client, topic }) => {
  const data = [null, '', 'text'];
  const records = data.flatMap((key) => data.flatMap((value) =>
    [[], [['a', key], ['é', value], ['a', 'last']]].map((headers) => ({ topic, key, value, headers }))));
  // The marker of the first write leaves a gap between the offsets.
  for (const part of [records, records]) await client.write(part);
  const { records: expected } = await client.fetch({ topic, partition: 0, offset: 0 });
  assert.deepEqual(await take(client.consumer(topic), 2 * records.length), expected);
});

brokerTest('compressed reads take fewer bytes', {}, async ({ t, topic, fill }) => {
  const values = numbers(100).map((number) => number.padEnd(5000));
  await fill(values);
  const { address, sockets } = await proxy(t);
  assert.deepEqual(await texts(connect(t, address).consumer(topic, { compression: 'gzip' }), 100), values);
  const sentBytes = () => sockets.reduce((sum, { bytesWritten }) => sum + bytesWritten, 0);
  assert.ok(sentBytes() < 50_000);
  assert.deepEqual(await texts(connect(t, address).consumer(topic), 100), values);
  assert.ok(sentBytes() > 500_000);
});

brokerTest('options of consumers are validated', {}, async ({ client, topic }) => {
  const group = topic;
  const wrong = [{ pattern: 'a' }, { group, pattern: /a/ }, { onLost() {} }, { group, onLost: 1 }, { rack: 1 }, { compression: 'lz4' }];
  for (const options of wrong) assert.throws(() => client.consumer(topic, options), { reason: 'INVALID_REQUEST' });
  const consumer = client.consumer(topic);
  for (const places of [null, topic, [0], { topic, partition: 0 }]) {
    assert.throws(() => consumer.pause(places), { reason: 'INVALID_REQUEST' });
  }
});
