package io.millrace.chaos.workload;

import io.millrace.chaos.cluster.Pace;
import io.millrace.checker.Action.Work;
import io.millrace.checker.Event;
import io.millrace.checker.Mop;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;

/// Copies each record of one topic to the same partition of another, exactly once. It is one of
/// several members of a group, and commits the offsets of the group in its transactions.
final class Pipeline implements Runnable {
  static final String GROUP = "pipeline";

  private final Session session;
  private final String transactionalId;
  private final SplittableRandom random;

  Pipeline(Session session, String transactionalId, SplittableRandom random) {
    this.session = session;
    this.transactionalId = transactionalId;
    this.random = random;
  }

  @Override
  public void run() {
    while (session.isRunning()) {
      live();
    }
  }

  private void live() {
    int process = session.recording().nextProcess();
    long crashNs = session.nextCrashNs(random);
    KafkaProducer<byte[], byte[]> producer = session.clients().transactional(transactionalId);
    KafkaConsumer<byte[], byte[]> consumer =
        session
            .clients()
            .consumer(
                Optional.of(GROUP),
                true,
                Map.of(
                    "max.poll.records",
                    100,
                    "session.timeout.ms",
                    6000,
                    "heartbeat.interval.ms",
                    1000));
    Rebalances rebalances = new Rebalances(session, GROUP, consumer);
    try {
      producer.initTransactions();
      TransactionWrites writes = new TransactionWrites(session, producer, process);
      Reads.subscribed(session, process, List.of(Keys.PIPE_IN));
      consumer.subscribe(List.of(Keys.PIPE_IN), rebalances);
      boolean usable = true;
      while (usable && session.isRunning() && System.nanoTime() < crashNs) {
        long invokedNs = System.nanoTime();
        ConsumerRecords<byte[], byte[]> records = consumer.poll(Duration.ofMillis(100));
        Reads.add(session, process, invokedNs, true, rebalances.take(), records);
        usable = records.isEmpty() || copy(process, producer, writes, consumer, records);
      }
    } catch (KafkaException e) {
      Pace.millis(100);
    } finally {
      producer.close(Duration.ZERO);
      // A worker that vanishes does not leave its group.
      Closing.close(consumer, random.nextBoolean());
    }
  }

  private boolean copy(
      int process,
      KafkaProducer<byte[], byte[]> producer,
      TransactionWrites writes,
      KafkaConsumer<byte[], byte[]> consumer,
      ConsumerRecords<byte[], byte[]> records) {
    Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
    long invokedNs = System.nanoTime();
    boolean commitTried = false;
    Event.Type type;
    try {
      writes.begin();
      for (ConsumerRecord<byte[], byte[]> record : records) {
        long source = Payload.decode(record.value()).value();
        long value = writes.send(session.keys().of(Keys.PIPE_OUT, record.partition()));
        session.recording().copied(value, source);
        offsets.put(
            new TopicPartition(record.topic(), record.partition()),
            new OffsetAndMetadata(record.offset() + 1));
      }
      producer.sendOffsetsToTransaction(offsets, consumer.groupMetadata());
      commitTried = true;
      producer.commitTransaction();
      type = Event.Type.OK;
    } catch (KafkaException e) {
      boolean aborted = writes.abort();
      type = aborted || !commitTried ? Event.Type.FAIL : Event.Type.INFO;
    }
    List<Mop> mops = writes.mops();
    offsets.forEach(
        (partition, offset) ->
            mops.add(new Mop.SentOffset(GROUP, session.keys().of(partition), offset.offset())));
    session.recording().add(process, invokedNs, type, new Work(mops, true, true, List.of()));
    return type == Event.Type.OK;
  }
}
