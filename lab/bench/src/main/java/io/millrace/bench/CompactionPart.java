package io.millrace.bench;

import io.millrace.bench.load.Clients;
import io.millrace.bench.load.ProcessUsage;
import io.millrace.nodes.NodeProcess;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;

/// Compaction of one log in which every key has ten records: how long it takes, and what it costs
/// the broker. A topic setting delays compaction until everything is written.
final class CompactionPart implements Part {
  private static final String TOPIC = "compacted";
  private static final int VALUE_BYTES = 200;
  private static final int RECORDS_PER_KEY = 10;
  private static final String RATIO = "min.cleanable.dirty.ratio";

  private final long records;

  CompactionPart(double gigabytes) {
    this.records = (long) (gigabytes * 1e9 / VALUE_BYTES);
  }

  @Override
  public void run(NodeProcess broker, Recorder recorder) throws Exception {
    broker.start();
    try (Admin admin = Clients.admin(broker.bootstrap())) {
      var topic =
          new NewTopic(TOPIC, 1, (short) 1)
              .configs(
                  Map.of(
                      "cleanup.policy",
                      "compact",
                      RATIO,
                      "1",
                      "segment.bytes",
                      "67108864",
                      "file.delete.delay.ms",
                      "1000"));
      admin.createTopics(List.of(topic)).all().get();
      Clients.awaitLeaders(admin, TOPIC, 1);
      fill(broker);
      long before = Clients.sizeOf(admin, TOPIC);
      double cpuBefore = ProcessUsage.cpuSecondsOf(broker.handle());
      long startNs = System.nanoTime();
      var lower = new AlterConfigOp(new ConfigEntry(RATIO, "0.01"), AlterConfigOp.OpType.SET);
      admin
          .incrementalAlterConfigs(
              Map.of(new ConfigResource(ConfigResource.Type.TOPIC, TOPIC), List.of(lower)))
          .all()
          .get();
      // The target is a tenth of the size, but the newest segment may stay uncompacted.
      while (Clients.sizeOf(admin, TOPIC) > before / 5) {
        if (System.nanoTime() - startNs > TimeUnit.MINUTES.toNanos(5)) {
          throw new IllegalStateException("not compacted within 5 minutes");
        }
        Thread.sleep(50);
      }
      double used = ProcessUsage.cpuSecondsOf(broker.handle()) - cpuBefore;
      recorder.record(Measure.COMPACTION_TIME, (System.nanoTime() - startNs) / 1e9);
      recorder.record(Measure.COMPACTION_CPU, used / (before / 1e9));
    }
  }

  private void fill(NodeProcess broker) {
    var random = new SplittableRandom(1);
    var value = new byte[VALUE_BYTES];
    random.nextBytes(value);
    int keys = (int) (records / RECORDS_PER_KEY);
    try (var producer = Clients.producer(broker.bootstrap())) {
      for (long i = 0; i < records; i++) {
        byte[] key = ByteBuffer.allocate(8).putLong(random.nextInt(keys)).array();
        var _ = producer.send(new ProducerRecord<>(TOPIC, key, value));
      }
    }
  }
}
