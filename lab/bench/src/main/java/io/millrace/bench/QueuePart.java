package io.millrace.bench;

import io.millrace.bench.load.Clients;
import io.millrace.bench.load.ProcessUsage;
import io.millrace.bench.load.ShareConsumers;
import io.millrace.nodes.NodeProcess;
import org.apache.kafka.clients.producer.ProducerRecord;

/// Share groups of Kafka's consumers that work off one partition, with default settings.

final class QueuePart implements Part {
  private static final String TOPIC = "queue";
  private static final int RECORDS = 6_000_000;
  private static final int RECORD_BYTES = 100;

  @Override
  public void run(NodeProcess broker, Recorder recorder) throws Exception {
    broker.start();
    Clients.createTopic(broker.bootstrap(), TOPIC, 1);
    try (var producer = Clients.producer(broker.bootstrap())) {
      byte[] value = new byte[RECORD_BYTES];
      for (int i = 0; i < RECORDS; i++) {
        var _ = producer.send(new ProducerRecord<>(TOPIC, 0, null, value));
      }
    }
    consume(broker, "warm-up", 4, (_, _) -> {}, Measure.QUEUE_FEW_RECORDS, Measure.QUEUE_FEW_CPU);
    consume(broker, "few", 4, recorder, Measure.QUEUE_FEW_RECORDS, Measure.QUEUE_FEW_CPU);
    consume(broker, "many", 64, recorder, Measure.QUEUE_MANY_RECORDS, Measure.QUEUE_MANY_CPU);
  }

  /// Measures the second half, so that the members have had time to join.
  private static void consume(
      NodeProcess broker, String group, int members, Recorder recorder, Measure rate, Measure cpu)
      throws Exception {
    try (var consumers = new ShareConsumers(broker.bootstrap(), group, TOPIC, members, _ -> {})) {
      long before = consumers.awaitAccepted(RECORDS / 2);
      long startNs = System.nanoTime();
      double cpuBefore = ProcessUsage.cpuSecondsOf(broker.handle());
      // The last acknowledgements wait for fetches that find nothing.
      long records = consumers.awaitAccepted(RECORDS - RECORDS / 50) - before;
      recorder.record(rate, records * 1e9 / (System.nanoTime() - startNs));
      recorder.record(
          cpu, (ProcessUsage.cpuSecondsOf(broker.handle()) - cpuBefore) * 1e6 / records);
    }
  }
}
