'use strict';
// Reads a topic from its start up to the key "last", by KafkaJS, and prints the keys.
// Usage: node reader.js BOOTSTRAP TOPIC MAX-BYTES
const { Kafka, logLevel } = require('kafkajs');

const [bootstrap, topic, maxBytes] = process.argv.slice(2);
const consumer = new Kafka({ brokers: [bootstrap], logLevel: logLevel.NOTHING }).consumer({
  groupId: `reader-${maxBytes}`,
  maxBytesPerPartition: Number(maxBytes),
  retry: { retries: 20, maxRetryTime: 500 },
});
const fail = (error) => {
  console.error(error);
  process.exit(1);
};
setTimeout(() => fail('the last record has not come'), 60000);

(async () => {
  await consumer.connect();
  await consumer.subscribe({ topic, fromBeginning: true });
  await consumer.run({
    eachMessage: async ({ message }) =>
      process.stdout.write(`${message.key}\n`, () => `${message.key}` === 'last' && process.exit(0)),
  });
})().catch(fail);
