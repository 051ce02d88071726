package io.millrace.chaos.workload;

import io.millrace.chaos.cluster.Pace;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;

/// Reads from the object store during the faults, and counts the reads that were cold. The other
/// readers stay near the ends of the partitions, which are on disk.
///
/// A read counts as cold if the partition's leader had reported a higher local start offset before.
public final class ColdReads {
  private static final long TURN_NS = 3_000_000_000L;
  private static final int RECORDS_PER_TURN = 2_000;
  private static final Duration UPLOADED = Duration.ofSeconds(60);

  private final Session session;
  private final ClusterView view;
  private final AtomicLong duringFaults = new AtomicLong();
  private Map<TopicPartition, Long> finalLocalStarts = Map.of();

  public ColdReads(Session session, ClusterView view) {
    this.session = session;
    this.view = view;
  }

  /// Adds a reader for each isolation level to the workload.
  public void start(Workload workload, SplittableRandom random) {
    for (boolean committed : List.of(true, false)) {
      SplittableRandom own = random.split();
      workload.start(
          committed ? "cold-read-committed" : "cold-read-uncommitted",
          () -> {
            while (session.isRunning()) {
              readOnce(committed, own);
              Pace.millis(500);
            }
          });
    }
  }

  /// Reads all partitions for a moment, each from a random offset that is no longer on disk.
  private void readOnce(boolean committed, SplittableRandom random) {
    Map<TopicPartition, Long> localStarts = view.localStartOffsets(session.keys().all());
    if (localStarts.values().stream().noneMatch(start -> start > 0)) {
      return;
    }
    int process = session.recording().nextProcess();
    KafkaConsumer<byte[], byte[]> consumer =
        session.clients().consumer(Optional.empty(), committed, Map.of());
    try {
      consumer.assign(session.keys().all());
      for (TopicPartition partition : session.keys().all()) {
        consumer.seek(
            partition, random.nextLong(Math.max(1, localStarts.getOrDefault(partition, 0L))));
      }
      Reads.assignedAll(session, process);
      long endNs = System.nanoTime() + TURN_NS;
      int count = 0;
      while (session.isRunning() && System.nanoTime() < endNs && count < RECORDS_PER_TURN) {
        long invokedNs = System.nanoTime();
        ConsumerRecords<byte[], byte[]> records = consumer.poll(Duration.ofMillis(100));
        Reads.add(session, process, invokedNs, committed, List.of(), records);
        count += records.count();
        duringFaults.addAndGet(countCold(records, localStarts));
      }
    } catch (KafkaException e) {
      // A poll waits as long as necessary, and no cluster fault should make it fail.
      session.recording().anomaly("cold reader", e.toString());
    } finally {
      Closing.close(consumer, false);
    }
  }

  private static long countCold(
      ConsumerRecords<byte[], byte[]> records, Map<TopicPartition, Long> localStarts) {
    long cold = 0;
    for (ConsumerRecord<byte[], byte[]> record : records) {
      TopicPartition partition = new TopicPartition(record.topic(), record.partition());
      cold += record.offset() < localStarts.getOrDefault(partition, 0L) ? 1 : 0;
    }
    return cold;
  }

  /// Waits until every partition that was written has lost records from its leader's disk, so that
  /// the final read has to get them from the store.
  public void awaitColdPartitions() {
    List<TopicPartition> written =
        session.recording().acknowledgedWrites().stream()
            .map(write -> session.keys().partition(write.key()))
            .distinct()
            .toList();
    long deadlineNs = System.nanoTime() + UPLOADED.toNanos();
    List<TopicPartition> local;
    do {
      Pace.millis(200);
      finalLocalStarts = view.localStartOffsets(written);
      local =
          written.stream().filter(each -> finalLocalStarts.getOrDefault(each, 0L) == 0).toList();
    } while (!local.isEmpty() && System.nanoTime() < deadlineNs);
    if (!local.isEmpty()) {
      session.recording().anomaly("tiering", "no record has left the disk in " + local);
    }
  }

  /// Reports an anomaly if the run has not tested cold reads. Returns a line for the report.
  public String finish() {
    if (duringFaults.get() == 0) {
      session
          .recording()
          .anomaly("tiering", "no read during the faults was cold; try a longer run (--minutes)");
    }
    return "tiering: %d cold reads during the faults; %d offsets in %d partitions were cold in the final read"
        .formatted(
            duringFaults.get(),
            finalLocalStarts.values().stream().mapToLong(Long::longValue).sum(),
            finalLocalStarts.values().stream().filter(start -> start > 0).count());
  }
}
