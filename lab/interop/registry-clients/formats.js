'use strict';
// Writes a record of each format with two schema registry clients, then reads all records with both.
// The records travel through KafkaJS. Prints "CLIENT TOPIC KEY NAME COUNT" for each that was read.
// Usage: node formats.js BOOTSTRAP URLS VERSION AVRO-SCHEMA PROTOBUF-SCHEMA JSON-SCHEMA
const { create, createFileRegistry, createMutableRegistry } = require('@bufbuild/protobuf');
const { FileDescriptorProtoSchema } = require('@bufbuild/protobuf/wkt');
const confluent = require('@confluentinc/schemaregistry');
const { SchemaRegistry } = require('@kafkajs/confluent-schema-registry');
const { Kafka, logLevel } = require('kafkajs');

const [bootstrap, urls, version, avro, protobuf, json] = process.argv.slice(2);
const schemas = { avro, protobuf, json };
const topics = Object.keys(schemas);

// What generated code holds for the Protobuf schema. Confluent's serializer registers this form.
function orderDescriptor() {
  const fields = [
    { name: 'name', jsonName: 'name', number: 1, label: 1, type: 9 },
    { name: 'count', jsonName: 'count', number: 2, label: 1, type: 5 },
  ];
  const file = create(FileDescriptorProtoSchema, {
    name: 'order.proto',
    package: 'shop',
    syntax: 'proto3',
    messageType: [{ name: 'Order', field: fields.slice(0, Number(version)) }],
  });
  return createFileRegistry(file, () => undefined).getMessage('shop.Order');
}

function confluentClient() {
  const connect = () =>
    new confluent.SchemaRegistryClient({ baseURLs: urls.split(','), retriesWaitMs: 1 });
  const [writing, reading] = [connect(), connect()];
  const { VALUE } = confluent.SerdeType;
  const deserializers = {
    avro: new confluent.AvroDeserializer(reading, VALUE, {}),
    protobuf: new confluent.ProtobufDeserializer(reading, VALUE, {}),
    json: new confluent.JsonDeserializer(reading, VALUE, { validate: true }),
  };
  return {
    async encode(topic, value) {
      if (topic === 'protobuf') {
        const order = orderDescriptor();
        const settings = { autoRegisterSchemas: true, registry: createMutableRegistry(order) };
        const serializer = new confluent.ProtobufSerializer(writing, VALUE, settings);
        return serializer.serialize(topic, create(order, value));
      }
      const schema = { schemaType: topic.toUpperCase(), schema: schemas[topic] };
      await writing.register(`${topic}-value`, schema, false);
      const Serializer = topic === 'avro' ? confluent.AvroSerializer : confluent.JsonSerializer;
      return new Serializer(writing, VALUE, { useLatestVersion: true }).serialize(topic, value);
    },
    decode: (topic, bytes) => deserializers[topic].deserialize(topic, bytes),
  };
}

function kafkaJsClient() {
  // This client takes a single address.
  const connect = () => new SchemaRegistry({ host: urls.split(',').at(-1) });
  const [writing, reading] = [connect(), connect()];
  return {
    async encode(topic, value) {
      const schema = { type: topic.toUpperCase(), schema: schemas[topic] };
      const { id } = await writing.register(schema, { subject: `${topic}-value` });
      return writing.encode(id, value);
    },
    decode: (topic, bytes) => reading.decode(bytes),
  };
}

async function write(kafka, clients) {
  const producer = kafka.producer();
  await producer.connect();
  for (const [client, { encode }] of Object.entries(clients)) {
    const key = `${client}-${version}`;
    for (const topic of topics) {
      const value = await encode(topic, version === '1' ? { name: key } : { name: key, count: 7 });
      await producer.send({ topic, messages: [{ key, value }] });
    }
  }
}

// Reads each topic up to the last record that this program has written.
async function read(kafka, clients) {
  const consumer = kafka.consumer({ groupId: `formats-${version}`, maxWaitTimeInMs: 100 });
  await consumer.connect();
  await consumer.subscribe({ topics, fromBeginning: true });
  const unfinished = new Set(topics);
  const records = [];
  await new Promise((resolve, reject) => {
    const eachMessage = async ({ topic, message }) => {
      records.push({ topic, key: `${message.key}`, value: message.value });
      if (`${message.key}` === `kafkajs-${version}` && unfinished.delete(topic) && !unfinished.size) {
        resolve();
      }
    };
    consumer.run({ autoCommit: false, eachMessage }).catch(reject);
  });
  const lines = [];
  for (const { topic, key, value } of records) {
    for (const [client, { decode }] of Object.entries(clients)) {
      // The client of KafkaJS omits Protobuf's message indexes, which Confluent's needs.
      if (!(client === 'confluent' && topic === 'protobuf' && key.startsWith('kafkajs'))) {
        const { name, count } = await decode(topic, value);
        lines.push(`${client} ${topic} ${key} ${name} ${count ?? 0}\n`);
      }
    }
  }
  return lines.join('');
}

(async () => {
  const kafka = new Kafka({
    brokers: bootstrap.split(','),
    logLevel: logLevel.NOTHING,
    retry: { retries: 100, initialRetryTime: 50, maxRetryTime: 500 },
  });
  const clients = { confluent: confluentClient(), kafkajs: kafkaJsClient() };
  await write(kafka, clients);
  process.stdout.write(await read(kafka, clients), () => process.exit(0));
})().catch((error) => {
  console.error(error.stack);
  process.exit(1);
});
