'use strict';
// Mixed work by a client of Node.js until SIGTERM: producers, transactions, a group whose members come and go, and
// administration. SoakRun explains the lines that it prints.
// Usage: node client.js kafkajs|confluent BOOTSTRAP TOPIC
const [library, bootstrap, topic, part] = process.argv.slice(2);
const { fork } = require('node:child_process');
const { setTimeout: sleep } = require('node:timers/promises');

const isConfluent = library === 'confluent';
const { Kafka, logLevel } = isConfluent ? require('@confluentinc/kafka-javascript').KafkaJS : require('kafkajs');
const options = (settings) => (isConfluent ? { kafkaJS: settings } : settings);
const say = (...words) => process.stdout.write(`${words.join(' ')}\n`);
const complain = (what, e) => say('error', what, e.type ?? e.code ?? e.name, String(e.message).replace(/\s+/g, ' '));

const kafka = new Kafka(
  options({ clientId: `soak-${library}`, brokers: bootstrap.split(','), logLevel: logLevel.NOTHING, retry: { retries: 20 } }));
const LIFE_MS = 45000;
let running = true;
let nextValue = 0;
let lastReadMs = 0;
const batch = (size) =>
  Array.from({ length: size }, () => {
    const value = nextValue++;
    return { partition: value % 6, value: `${value} ${'x'.repeat(value % 700)}` };
  });
const values = (messages) => messages.map((message) => message.value.split(' ', 1)[0]).join(' ');
// When a leader changes, KafkaJS may report success without having sent the records of some partitions; its result then
// lacks these partitions.
const acknowledged = (messages, result) => {
  const partitions = new Set(result.map((each) => each.partition));
  return messages.filter((message) => partitions.has(message.partition));
};

// When a broker refuses one partition of a request, KafkaJS takes back the sequence numbers of all of them. The next records of
// the others look like a repetition then: any broker acknowledges them and keeps nothing. Such values are reported as never read.
async function produce() {
  const settings = { idempotent: true, maxInFlightRequests: 1 };
  // KafkaJS brings gzip only, and takes the codec with each call.
  const producer = kafka.producer(options(isConfluent ? { ...settings, compression: 'lz4' } : settings));
  await producer.connect();
  while (running) {
    const messages = batch(20);
    try {
      const result = await producer.send({ topic, messages, ...(isConfluent ? {} : { acks: -1, compression: 1 }) });
      say('acked', values(acknowledged(messages, result)));
    } catch (e) {
      complain('produce', e);
    }
    await sleep(500);
  }
  await producer.disconnect();
}

async function transact() {
  const settings = { transactionalId: `${topic}-${library}`, idempotent: true, maxInFlightRequests: 1, transactionTimeout: 30000 };
  let producer;
  for (let round = 1; running; round++) {
    if (!producer) {
      producer = kafka.producer(options(settings));
      await producer.connect();
    }
    const messages = batch(5);
    let transaction;
    try {
      transaction = await producer.transaction();
      const result = await transaction.send({ topic, messages });
      if (round % 4 === 0) {
        say('aborted', values(messages)); // said first: it must never be read, whatever becomes of the call
        await transaction.abort();
      } else {
        await transaction.commit();
        say('acked', values(acknowledged(messages, result)));
      }
    } catch (e) {
      complain('transaction', e);
      // KafkaJS does not go on with a producer whose commit or abort failed; a new one ends what is left open.
      await producer.disconnect().catch(() => {});
      producer = undefined;
    }
    await sleep(1000);
  }
  await producer?.disconnect();
}

async function member(lifeMs, lives = Infinity) {
  for (; running && lives > 0; lives--) {
    const settings = { groupId: `${topic}-group`, sessionTimeout: 10000, rebalanceTimeout: 15000, heartbeatInterval: 1000 };
    const consumer = kafka.consumer(
      options(isConfluent ? { ...settings, fromBeginning: true, autoCommitInterval: 1000 } : settings));
    try {
      await consumer.connect();
      await consumer.subscribe(isConfluent ? { topic } : { topic, fromBeginning: true });
      await consumer.run({
        ...(isConfluent ? {} : { autoCommitInterval: 1000 }),
        eachMessage: async ({ partition, message }) => {
          lastReadMs = Date.now();
          say('read', 'group', partition, message.offset, String(message.value).split(' ', 1)[0]);
        },
      });
      for (const end = Date.now() + lifeMs; running && Date.now() < end; ) await sleep(200);
      // What was written last is read, too.
      while (!running && Date.now() < lastReadMs + 20000) await sleep(200);
    } catch (e) {
      complain('consume', e);
      await sleep(1000);
    }
    try {
      await consumer.disconnect();
    } catch (e) {
      complain('leave', e);
    }
  }
}

// When a consumer of KafkaJS is stopped while the list of brokers changes, its fetch manager goes on with new fetchers, which
// find nothing to do and never wait: the process does nothing else any more. So members that leave are processes of their own.
async function leavingMember() {
  while (running) {
    const child = fork(__filename, [library, bootstrap, topic, 'member'], { stdio: 'inherit' });
    const killing = setTimeout(() => child.kill('SIGKILL'), LIFE_MS + 15000);
    await new Promise((resolve) => child.on('exit', resolve));
    clearTimeout(killing);
  }
}

async function administer() {
  const admin = kafka.admin();
  await admin.connect();
  const work = {
    topics: () => admin.listTopics(),
    metadata: () => admin.fetchTopicMetadata({ topics: [topic] }),
    ends: () => admin.fetchTopicOffsets(topic),
    groups: () => admin.listGroups(),
    create: () => admin.createTopics({ topics: [{ topic: `${topic}-scratch`, numPartitions: 3 }] }),
    delete: () => admin.deleteTopics({ topics: [`${topic}-scratch`] }),
  };
  if (!isConfluent) {
    // librdkafka 2 aborts the process (rd_kafka_admin_coord_response_parse) when the coordinator that it asks restarts.
    work.committed = () => admin.fetchOffsets({ groupId: `${topic}-group`, topics: [topic] });
    work.describe = () => admin.describeGroups([`${topic}-group`]);
  }
  while (running) {
    for (const [name, call] of Object.entries(work)) {
      try {
        await call();
        say('did', name);
      } catch (e) {
        complain(name, e);
      }
      await sleep(1000);
    }
  }
  await admin.disconnect();
}

process.on('SIGTERM', () => { running = false; });
process.on('unhandledRejection', (e) => complain('unhandled', e));
const parts =
  part === 'member'
    ? [member(LIFE_MS, 1)]
    : [produce(), transact(), member(Infinity), isConfluent ? member(LIFE_MS) : leavingMember(), administer()];
Promise.all(parts)
  .then(() => process.stdout.write('', () => process.exit(0)))
  .catch((e) => { complain('end', e); process.exit(1); });
