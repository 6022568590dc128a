// The exchange of shop.js with Confluent's client for JavaScript, which logs in by token.
'use strict';

const { readFileSync } = require('node:fs');
const { Agent } = require('node:https');
const { create, createFileRegistry, createMutableRegistry, fromBinary } = require('@bufbuild/protobuf');
const { FileDescriptorSetSchema } = require('@bufbuild/protobuf/wkt');
const confluent = require('@confluentinc/schemaregistry');
const { ca, TOPICS, MONEY, schema, references, order, run } = require('./shop');

const { env } = process;
const { VALUE } = confluent.SerdeType;

const newClient = () =>
  new confluent.SchemaRegistryClient({
    baseURLs: [env.REGISTRY],
    createAxiosDefaults: { httpsAgent: new Agent({ ca }) },
    // The client demands the names of a cluster and a pool, which only Confluent's cloud uses.
    bearerAuthCredentials: {
      credentialsSource: 'STATIC_TOKEN',
      token: env.TOKEN,
      logicalCluster: 'none',
      identityPoolId: 'none',
    },
  });
const writing = newClient();
// A second client has no schema in its cache.
const reading = newClient();

// The serializer registers the descriptors of the message's file and of its imports.
function encodeProtobuf() {
  const files = createFileRegistry(fromBinary(FileDescriptorSetSchema, readFileSync(env.DESCRIPTORS)));
  const type = files.getMessage('shop.Order');
  const config = { autoRegisterSchemas: true, registry: createMutableRegistry(type) };
  const serializer = new confluent.ProtobufSerializer(writing, VALUE, config);
  return serializer.serialize(TOPICS.PROTOBUF, create(type, order('javascript')));
}

// These serializers can only derive schemas without references, so they use a registered one.
async function encodeByLatest(type) {
  await writing.register(MONEY[type], { schemaType: type, schema: schema('money', type) });
  const info = { schemaType: type, schema: schema('order', type), references: references(type) };
  await writing.register(`${TOPICS[type]}-value`, info);
  const serializer =
    type === 'AVRO'
      ? new confluent.AvroSerializer(writing, VALUE, { useLatestVersion: true })
      : new confluent.JsonSerializer(writing, VALUE, { useLatestVersion: true, validate: true });
  return serializer.serialize(TOPICS[type], order('javascript'));
}

const deserializers = {
  AVRO: new confluent.AvroDeserializer(reading, VALUE, {}),
  PROTOBUF: new confluent.ProtobufDeserializer(reading, VALUE, {}),
  JSON: new confluent.JsonDeserializer(reading, VALUE, { validate: true }),
};

run(
  'javascript',
  async (type) => [{ key: 'javascript', value: await (type === 'PROTOBUF' ? encodeProtobuf() : encodeByLatest(type)) }],
  (type, value) => deserializers[type].deserialize(TOPICS[type], value),
);
