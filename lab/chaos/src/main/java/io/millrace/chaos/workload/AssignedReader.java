package io.millrace.chaos.workload;

import io.millrace.chaos.cluster.Pace;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;

/// Reads all partitions up to their ends, without a group. From time to time it crashes, and
/// resumes slightly before its last position.
final class AssignedReader implements Runnable {
  private static final int BACK = 200;

  private final Session session;
  private final boolean committed;
  private final SplittableRandom random;
  private final long[] positions;

  AssignedReader(Session session, boolean committed, SplittableRandom random) {
    this.session = session;
    this.committed = committed;
    this.random = random;
    this.positions = new long[session.keys().count()];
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
    KafkaConsumer<byte[], byte[]> consumer =
        session.clients().consumer(Optional.empty(), committed, Map.of());
    try {
      consumer.assign(session.keys().all());
      for (TopicPartition partition : session.keys().all()) {
        int key = session.keys().of(partition);
        consumer.seek(partition, Math.max(0, positions[key] - random.nextInt(BACK)));
      }
      Reads.assignedAll(session, process);
      while (session.isRunning() && System.nanoTime() < crashNs) {
        long invokedNs = System.nanoTime();
        ConsumerRecords<byte[], byte[]> records = consumer.poll(Duration.ofMillis(100));
        Reads.add(session, process, invokedNs, committed, List.of(), records);
        records.forEach(
            record ->
                positions[session.keys().of(record.topic(), record.partition())] =
                    record.offset() + 1);
      }
    } catch (KafkaException e) {
      // A poll waits as long as necessary, and no cluster fault should make it fail.
      session.recording().anomaly("reader", e.toString());
      Pace.millis(1000);
    } finally {
      Closing.close(consumer, false);
    }
  }
}
