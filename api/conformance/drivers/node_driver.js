#!/usr/bin/env node
// The conformance driver of the library in api/node. Run `npm ci` there first.
'use strict';
const readline = require('node:readline');
const { Client, WeirlogError } = require('../../node');
const { guards, Planned } = require('./node_guards');

const clients = [];
const producers = new Map();
const consumers = new Map();
const taken = new Map();
const client = () => clients.at(-1);
let latestAddresses;

const toBytes = (text) => (typeof text === 'string' ? Buffer.from(text, 'latin1') : null);
const toText = (bytes) => bytes?.toString('latin1') ?? null;
const toPosition = (at) => (typeof at === 'string' ? at : at.offset ?? new Date(at.timestamp_ms));

const toRecord = ({ key, value, headers = [], timestamp_ms: timestamp }) => ({
  key: toBytes(key), value: toBytes(value), timestamp, headers: headers.map(([name, text]) => [name, toBytes(text)]),
});

const fromRecord = ({ partition, offset, timestamp, key, value, headers, attempt }) => ({
  partition, offset, attempt, key: toText(key), value: toText(value), timestamp_ms: timestamp,
  headers: headers.map(([name, bytes]) => [name, toText(bytes)]),
});

async function send({ topic, partition, records, timeout_ms: deliveryTimeoutMs = 30_000 }) {
  if (!producers.has(deliveryTimeoutMs)) producers.set(deliveryTimeoutMs, client().producer({ deliveryTimeoutMs }));
  const producer = producers.get(deliveryTimeoutMs);
  return { records: await Promise.all(records.map((one) => producer.send(topic, { ...toRecord(one), partition }))) };
}

async function append({ topic, partition, records, sequence, expected_offset: expectedOffset }) {
  const options = { expectedOffset, sequence: sequence && { writer: sequence.client_id, base: sequence.base } };
  const { offset, repeated } = await client().append({ topic, partition }, records.map(toRecord), options);
  return { repeated, records: records.map((_, index) => ({ partition, offset: offset + index })) };
}

const commands = {
  ...guards(client, () => latestAddresses),
  async reset() {
    await Promise.all(clients.splice(0).map((one) => one.close()));
    consumers.clear();
    taken.clear();
    return { features: ['queues', 'queue-controls', 'guards', 'tokens'] };
  },
  connect({ addresses, token }) {
    clients.push(new Client(addresses, { token }));
    latestAddresses = addresses;
    producers.clear();
  },
  create_topic: ({ topic, partitions }) => client().topics.create(topic, { partitions }),
  produce: (command) => ('sequence' in command || 'expected_offset' in command ? append : send)(command),
  produce_each: send,
  async fetch({ max_records: max, wait_ms: waitMs, ...place }) {
    const { records, nextOffset } = await client().fetch(place, { waitMs });
    return { records: records.slice(0, max).map(fromRecord), next_offset: records[max]?.offset ?? nextOffset };
  },
  list_offset: async ({ at, ...place }) => ({ offset: await client().topics.offset(place, toPosition(at)) ?? null }),
  consume_open({ consumer: name, topic, from, group, instance: instanceId }) {
    const consumer = client().consumer(topic, { from: toPosition(from), group, instanceId, autoCommit: false });
    consumers.set(name, { consumer, reported: [] });
    return consumer.ready();
  },
  async consume_next({ consumer: name, max_records: maxRecords, wait_ms: waitMs }) {
    const { consumer, reported } = consumers.get(name);
    const records = await consumer.poll({ maxRecords, waitMs });
    const { assignment } = consumer;
    const numbers = (places) => places.map(({ partition }) => partition);
    consumers.set(name, { consumer, reported: assignment });
    return {
      assigned: numbers(assignment.filter((place) => !reported.includes(place))),
      records: records.map(fromRecord),
      revoked: numbers(reported).filter((partition) => !numbers(assignment).includes(partition)),
    };
  },
  commit: ({ consumer: name }) => consumers.get(name).consumer.commit(),
  seek: ({ consumer: name, to, ...place }) => consumers.get(name).consumer.seek(place, toPosition(to)),
  close: ({ consumer: name }) => consumers.get(name).consumer.close(),
  create_queue: ({ queue, topic, lease_ms: leaseMs, max_attempts: maxAttempts }) =>
    client().queues.create(queue, { topics: [topic], leaseMs, maxAttempts, deadTopic: '' }),
  pause_queue: ({ queue }) => client().queues.pause(queue),
  resume_queue: ({ queue }) => client().queues.resume(queue),
  async drop_job({ name }) {
    const [job] = taken.get(name);
    return { dropped: await client().queues.drop(job.queue, job) };
  },
  put: ({ topic, records, delay_ms: delayMs }) => client().queues.put(topic, records.map(toRecord), { delayMs }),
  async take({ queue, name, max_jobs: maxJobs, wait_ms: waitMs }) {
    taken.set(name, await client().queues.take(queue, { maxJobs, waitMs }));
    return { jobs: taken.get(name).map(fromRecord) };
  },
  async settle({ name, outcome }) {
    for (const job of taken.get(name)) await client().queues.settle(job, outcome);
  },
};

async function main() {
  for await (const line of readline.createInterface({ input: process.stdin, crlfDelay: Infinity })) {
    const { id, do: name, ...command } = JSON.parse(line);
    let answer;
    try {
      answer = commands[name] ? await commands[name](command) : { unsupported: 'there is no such command' };
    } catch (error) {
      if (!(error instanceof WeirlogError || error instanceof Planned)) throw error;
      answer = { error: { reason: error.reason ?? 'PLANNED', message: error.message, outcome: error.outcome } };
    }
    console.log(JSON.stringify({ id, ...answer }));
  }
  await commands.reset();
}

main();
