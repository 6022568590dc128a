// Lines through a topic, over KafkaJS. The writer takes them from its standard input, and ends once all are
// acknowledged. The reader prints them until it is killed; its group has the name of the topic.
//
//     node kafkajs-lines.js 127.0.0.1:9092 lines write PARTITIONS
//     node kafkajs-lines.js 127.0.0.1:9092 lines read
'use strict';

const { once } = require('node:events');
const { createInterface } = require('node:readline');
const { Kafka, logLevel, Partitioners } = require('kafkajs');

const [bootstrap, topic, role, partitions] = process.argv.slice(2);
const kafka = new Kafka({
  clientId: 'lines',
  brokers: bootstrap.split(','),
  logLevel: logLevel.WARN,
  retry: { retries: 30, maxRetryTime: 1000 },
});

// Each partition has its own producer, with one call at a time. When KafkaJS retries a call for several partitions,
// it skips the brokers that have answered, even if one of them has taken over a partition of the broker that failed.
async function connectWriter(partition) {
  const producer = kafka.producer({
    idempotent: true,
    retry: { retries: Number.MAX_SAFE_INTEGER },
    createPartitioner: Partitioners.DefaultPartitioner,
  });
  await producer.connect();
  const waiting = [];
  let sent = Promise.resolve();
  return {
    add(value) {
      if (waiting.push({ partition, value }) === 1) {
        sent = sent.then(() => producer.send({ topic, messages: waiting.splice(0) }));
      }
    },
    close: () => sent.then(() => producer.disconnect()),
  };
}

async function write() {
  const writers = await Promise.all(Array.from({ length: Number(partitions) }, (_, number) => connectWriter(number)));
  let count = 0;
  const lines = createInterface({ input: process.stdin });
  lines.on('line', (line) => writers[count++ % writers.length].add(line));
  await once(lines, 'close');
  await Promise.all(writers.map((writer) => writer.close()));
}

async function read() {
  const consumer = kafka.consumer({ groupId: topic, sessionTimeout: 10000, heartbeatInterval: 1000 });
  consumer.on(consumer.events.CRASH, ({ payload }) => payload.restart || fail(payload.error));
  await consumer.connect();
  await consumer.subscribe({ topics: [topic], fromBeginning: true });
  await consumer.run({ eachMessage: async ({ message }) => console.log(message.value.toString()) });
}

function fail(error) {
  console.error(error);
  process.exit(1);
}

({ write, read })[role]().catch(fail);
