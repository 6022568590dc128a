// A program of version 0.2.0 that relies on defaults, for BehaviourTest. Its recorded parts must never change.
//
//     node kafkajs-behaviour.js 127.0.0.1:9092
'use strict';

const { Kafka, logLevel } = require('kafkajs');

const kafka = new Kafka({
  brokers: [process.argv[2]],
  logLevel: logLevel.NOTHING,
  connectionTimeout: 30000,
  retry: { retries: 60, maxRetryTime: 1000 },
});

async function writeAndRead(topic, configEntries) {
  const [admin, producer, consumer] = [kafka.admin(), kafka.producer(), kafka.consumer({ groupId: topic })];
  await Promise.all([admin.connect(), producer.connect(), consumer.connect()]);
  await admin.createTopics({ topics: [{ topic, configEntries }], timeout: 30000 });
  await producer.send({ topic, messages: [{ value: 'x'.repeat(1000) }] });
  await consumer.subscribe({ topics: [topic], fromBeginning: true });
  return new Promise((resolve, reject) => {
    consumer.on(consumer.events.CRASH, ({ payload }) => payload.restart || resolve(payload.error.message));
    consumer.run({ eachMessage: async ({ message }) => resolve(`${message.value.length} bytes`) }).catch(reject);
  });
}

Promise.all([
  writeAndRead('kafkajs-new', []),
  writeAndRead('kafkajs-lz4', [{ name: 'compression.type', value: 'lz4' }]),
]).then(([plain, lz4]) => {
  // A disconnect would wait for the pending fetches.
  process.stdout.write(`kafkajs: read from a new topic => ${plain}\nkafkajs: read from an lz4 topic => ${lz4}\n`, () => process.exit());
});
