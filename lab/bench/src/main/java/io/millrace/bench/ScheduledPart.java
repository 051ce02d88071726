package io.millrace.bench;

import io.millrace.bench.load.Clients;
import io.millrace.bench.load.Percentiles;
import io.millrace.bench.load.ProcessUsage;
import io.millrace.bench.load.ShareConsumers;
import io.millrace.nodes.NodeProcess;
import io.millrace.protocol.QueueHeaders;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.SplittableRandom;
import org.apache.kafka.clients.producer.ProducerRecord;

/// A million records in one partition that wait for random delivery times, and how late Kafka's
/// share consumers get them. Only Millrace has delivery times.

final class ScheduledPart implements Part {
  private static final String TOPIC = "scheduled";
  private static final int RECORDS = 1_000_000;
  private static final int RECORD_BYTES = 100;

  /// The time for writing all records, so that they wait together.
  private static final Duration LEAD = Duration.ofSeconds(10);

  private static final Duration SPREAD = Duration.ofSeconds(40);

  @Override
  public void run(NodeProcess broker, Recorder recorder) throws Exception {
    broker.start();
    Clients.createTopic(broker.bootstrap(), TOPIC, 1);
    long firstDueMs = System.currentTimeMillis() + LEAD.toMillis();
    long[] dueMs =
        new SplittableRandom(1)
            .longs(RECORDS, firstDueMs, firstDueMs + SPREAD.toMillis())
            .toArray();
    long[] lateMs = new long[RECORDS];
    try (var consumers =
        new ShareConsumers(
            broker.bootstrap(),
            "scheduled",
            TOPIC,
            4,
            record ->
                lateMs[(int) record.offset()] =
                    System.currentTimeMillis() - dueMs[(int) record.offset()])) {
      produce(broker.bootstrap(), dueMs);
      consumers.awaitAccepted(RECORDS);
    }
    Arrays.sort(lateMs);
    if (lateMs[0] < 0) {
      throw new IllegalStateException("a record came " + -lateMs[0] + " ms early");
    }
    recorder.record(Measure.SCHEDULED_P50, (double) Percentiles.of(lateMs, 0.5));
    recorder.record(Measure.SCHEDULED_P99, (double) Percentiles.of(lateMs, 0.99));
    recorder.record(
        Measure.SCHEDULED_RESIDENT, ProcessUsage.of(broker.handle()).residentBytes() / 1e6);
  }

  private static void produce(String bootstrap, long[] dueMs) {
    try (var producer = Clients.producer(bootstrap)) {
      byte[] value = new byte[RECORD_BYTES];
      for (long due : dueMs) {
        var record = new ProducerRecord<byte[], byte[]>(TOPIC, 0, null, value);
        record
            .headers()
            .add(QueueHeaders.DELIVER_AT, Long.toString(due).getBytes(StandardCharsets.UTF_8));
        var _ = producer.send(record);
      }
    }
  }
}
