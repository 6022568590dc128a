// What the two programs for Node share. Each registers the schemas of the folder `shop`, writes an order to a topic for
// each format, and prints "written". It then prints all orders of these topics, and ends after RECORDS of them.
// A record's key names its writer. RegistryClientsTest sets the environment.
'use strict';

const { readFileSync } = require('node:fs');
const { join } = require('node:path');
const { Kafka, logLevel, Partitioners } = require('kafkajs');

const { env } = process;
const ca = readFileSync(env.CA_FILE);
const TOPICS = { AVRO: 'shop-avro', PROTOBUF: 'shop-protobuf', JSON: 'shop-json' };
// Each order references its money under this name, which is also the money's subject.
const MONEY = { AVRO: 'shop.Money', PROTOBUF: 'shop/money.proto', JSON: 'shop-money.json' };
const EXTENSIONS = { AVRO: 'avsc', PROTOBUF: 'proto', JSON: 'json' };

const schema = (name, type) => readFileSync(join(__dirname, 'shop', `${name}.${EXTENSIONS[type]}`), 'utf8');
const references = (type) => [{ name: MONEY[type], subject: MONEY[type], version: 1 }];
const order = (writer) => ({ writer, price: { cents: 250, currencyCode: 'EUR' } });

async function shown(decode, type, value) {
  try {
    const { writer, price } = await decode(type, value);
    return `${writer} ${price.cents} ${price.currencyCode}`;
  } catch (error) {
    console.error(error);
    return 'unreadable';
  }
}

// `encode(type)` returns messages, and `decode(type, value)` an order.
async function exchange(name, encode, decode) {
  const kafka = new Kafka({
    brokers: env.KAFKA.split(','),
    ssl: { ca },
    sasl: { mechanism: 'scram-sha-512', username: env.LOGIN, password: env.PASSWORD },
    connectionTimeout: 30000,
    logLevel: logLevel.WARN,
  });
  const producer = kafka.producer({ createPartitioner: Partitioners.DefaultPartitioner });
  await producer.connect();
  for (const [type, topic] of Object.entries(TOPICS)) {
    await producer.send({ topic, messages: await encode(type) });
  }
  await producer.disconnect();
  console.log('written');

  const consumer = kafka.consumer({ groupId: `shop-${name}`, maxWaitTimeInMs: 500 });
  await consumer.connect();
  await consumer.subscribe({ topics: Object.values(TOPICS), fromBeginning: true });
  // A retry may store a record twice.
  const seen = new Set();
  await new Promise((resolve, reject) => {
    const eachMessage = async ({ topic, message }) => {
      const type = Object.keys(TOPICS).find((key) => TOPICS[key] === topic);
      console.log(`read ${topic} ${message.key}: ${await shown(decode, type, message.value)}`);
      if (seen.add(`${topic} ${message.key}`).size === Number(env.RECORDS)) resolve();
    };
    consumer.run({ eachMessage }).catch(reject);
  });
  await consumer.disconnect();
}

function run(name, encode, decode) {
  exchange(name, encode, decode).catch((error) => {
    console.error(error);
    process.exit(1);
  });
}

module.exports = { ca, TOPICS, MONEY, schema, references, order, run };
