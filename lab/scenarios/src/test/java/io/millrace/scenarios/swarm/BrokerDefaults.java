package io.millrace.scenarios.swarm;

import io.millrace.workloads.ProductGroup;
import java.util.List;
import java.util.Map;

/// The settings with which background work that takes minutes happens within a run.
public final class BrokerDefaults {
  private BrokerDefaults() {}

  public static Map<String, String> forReplicas(int count) {
    Map<String, String> settings = ProductGroup.brokerSettings();
    String replicas = Integer.toString(count);
    String inSync = Integer.toString(Math.min(count, 2));
    settings.put("default.replication.factor", replicas);
    settings.put("min.insync.replicas", inSync);
    for (String topic :
        List.of("offsets.topic", "transaction.state.log", "share.coordinator.state.topic")) {
      settings.put(topic + ".replication.factor", replicas);
      settings.put(topic + ".num.partitions", "1");
    }
    settings.put("transaction.state.log.min.isr", inSync);
    settings.put("share.coordinator.state.topic.min.isr", inSync);
    settings.put("transaction.abort.timed.out.transaction.cleanup.interval.ms", "1000");
    settings.put("auto.create.topics.enable", "false");
    settings.put("replica.lag.time.max.ms", "2000");
    settings.put("log.index.interval.bytes", "256");
    settings.put("log.journal.bytes", "262144");
    settings.put("log.scrub.interval.ms", "5000");
    settings.put("log.initial.task.delay.ms", "0");
    settings.put("log.retention.check.interval.ms", "700");
    settings.put("log.cleaner.backoff.ms", "500");
    settings.put("log.cleaner.dedupe.buffer.size", "65536");
    settings.put("log.segment.delete.delay.ms", "1000");
    settings.put("metadata.log.max.record.bytes.between.snapshots", "30000");
    settings.put("disk.stall.timeout.ms", "2000");
    settings.put("balancer.quiet.ms", "1000");
    settings.put("balancer.restore.after.ms", "5000");
    return settings;
  }
}
