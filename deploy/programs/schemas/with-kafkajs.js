// The exchange of shop.js with the registry client of KafkaJS, which logs in by password.
'use strict';

const { Agent } = require('node:https');
const { SchemaRegistry } = require('@kafkajs/confluent-schema-registry');
const { ca, TOPICS, MONEY, schema, references, order, run } = require('./shop');

const { env } = process;
const HEADER_BYTES = 5;

const newClient = () =>
  new SchemaRegistry({
    host: env.REGISTRY,
    auth: { username: env.LOGIN, password: env.PASSWORD },
    agent: new Agent({ ca }),
  });
const writing = newClient();
// A second client has no schema in its cache.
const reading = newClient();

async function encode(type) {
  await writing.register({ type, schema: schema('money', type) }, { subject: MONEY[type] });
  const { id } = await writing.register(
    { type, schema: schema('order', type), references: references(type) },
    { subject: `${TOPICS[type]}-value` },
  );
  const messages = [{ key: 'kafkajs', value: await writing.encode(id, order('kafkajs')) }];
  if (type === 'PROTOBUF') {
    // This client leaves out the index of the message, without which Confluent's clients cannot read a record.
    const value = await writing.encode(id, order('kafkajs-indexed'));
    const parts = [value.subarray(0, HEADER_BYTES), Buffer.of(0), value.subarray(HEADER_BYTES)];
    messages.push({ key: 'kafkajs-indexed', value: Buffer.concat(parts) });
  }
  return messages;
}

run('kafkajs', encode, (_type, value) => reading.decode(value));
