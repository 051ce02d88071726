package io.millrace.chaos.workload;

import io.millrace.chaos.cluster.Pace;
import io.millrace.checker.Action.Commit;
import io.millrace.checker.Action.KeyOffset;
import io.millrace.checker.Event;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;

/// A member of a group that reads, and commits its offsets.
final class GroupReader implements Runnable {
  private static final List<String> TOPICS = List.of("plain-1", Keys.TRANSACTIONAL);

  private final Session session;
  private final String group;
  private final String protocol;
  private final SplittableRandom random;

  /// @param protocol `classic` or `consumer`
  GroupReader(Session session, String group, String protocol, SplittableRandom random) {
    this.session = session;
    this.group = group;
    this.protocol = protocol;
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
    Map<String, Object> settings = new HashMap<>();
    settings.put("group.protocol", protocol);
    if (protocol.equals("classic")) {
      settings.put("session.timeout.ms", 6000);
      settings.put("heartbeat.interval.ms", 1000);
    }
    KafkaConsumer<byte[], byte[]> consumer =
        session.clients().consumer(Optional.of(group), true, settings);
    Rebalances rebalances = new Rebalances(session, group, consumer);
    try {
      Reads.subscribed(session, process, TOPICS);
      consumer.subscribe(TOPICS, rebalances);
      while (session.isRunning() && System.nanoTime() < crashNs) {
        long invokedNs = System.nanoTime();
        ConsumerRecords<byte[], byte[]> records = consumer.poll(Duration.ofMillis(100));
        Reads.add(session, process, invokedNs, true, rebalances.take(), records);
        if (!records.isEmpty()) {
          commit(process, consumer, records);
        }
      }
    } catch (KafkaException e) {
      // A commit has failed. The next consumer starts from the committed offsets.
      Pace.millis(100);
    } finally {
      Closing.close(consumer, random.nextBoolean());
    }
  }

  private void commit(
      int process,
      KafkaConsumer<byte[], byte[]> consumer,
      ConsumerRecords<byte[], byte[]> records) {
    Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
    records.forEach(
        record ->
            offsets.put(
                new TopicPartition(record.topic(), record.partition()),
                new OffsetAndMetadata(record.offset() + 1)));
    List<KeyOffset> wanted = new ArrayList<>();
    offsets.forEach(
        (partition, offset) ->
            wanted.add(new KeyOffset(session.keys().of(partition), offset.offset())));
    long invokedNs = System.nanoTime();
    Event.Type type = Event.Type.INFO;
    try {
      consumer.commitSync(offsets);
      type = Event.Type.OK;
    } finally {
      session.recording().add(process, invokedNs, type, new Commit(group, wanted));
    }
  }
}
