package io.millrace.scenarios.queue;

import io.millrace.checker.queue.QueueRules;
import io.millrace.checker.queue.QueueRules.Order;
import io.millrace.scenarios.cluster.ClusterNemesis;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;

/// The settings of the share group and the kinds of records in a [SimulatedQueuesRun]. The seed
/// selects them.
record QueueSetup(Set<Feature> features, int deliveryLimit, Duration lock) {
  static final String GROUP = "workers";

  /// [ClusterNemesis] corrupts the topic of this name.
  static final String TOPIC = "a";

  static final String DEAD_LETTER_TOPIC = "dlq.a";
  static final int PARTITIONS = 2;

  /// What a run may have, with its probability.
  enum Feature {
    FAULTS(90),
    KEY_ORDER(50),
    BACKOFF(40),
    DELIVERY_TIMES(40),
    TRANSACTIONS(40),
    READ_COMMITTED(70),
    DEAD_LETTERS(75),
    REDRIVE(40),
    SMALL_LIMITS(30),
    UNFINISHED_WINDOW(30),
    PRUNING(60),

    /// A backoff that lasts until another leader has taken over.
    LONG_BACKOFF(30),

    /// Members that fall behind, so that a deposed leader has records to hand out.
    SLOW_MEMBERS(25);

    private final int percent;

    Feature(int percent) {
      this.percent = percent;
    }
  }

  static QueueSetup of(long seed) {
    SplittableRandom random = new SplittableRandom(seed * 7919 + 11);
    Set<Feature> features = EnumSet.noneOf(Feature.class);
    for (Feature feature : Feature.values()) {
      if (random.nextInt(100) < feature.percent) {
        features.add(feature);
      }
    }
    // Without dead letters, only a limit that is never reached lets the checker find a lost record.
    boolean isLimited = features.contains(Feature.DEAD_LETTERS) || random.nextBoolean();
    return new QueueSetup(
        features,
        isLimited ? 2 + random.nextInt(4) : 1_000,
        Duration.ofSeconds(1 + random.nextInt(3)));
  }

  boolean has(Feature feature) {
    return features.contains(feature);
  }

  QueueRules rules() {
    Order byKey = has(Feature.SMALL_LIMITS) ? Order.KEY_UNLESS_SCHEDULED : Order.KEY;
    long backoffMs = has(Feature.LONG_BACKOFF) ? 1_200 : 200;
    return new QueueRules(
        has(Feature.KEY_ORDER) ? byKey : Order.NONE,
        deliveryLimit,
        lock,
        has(Feature.BACKOFF) ? backoffMs : 0,
        backoffMs + 400,
        has(Feature.DEAD_LETTERS));
  }

  Map<String, String> groupSettings() {
    Map<String, String> settings = new TreeMap<>();
    settings.put("share.auto.offset.reset", "earliest");
    settings.put("share.delivery.count.limit", Integer.toString(deliveryLimit));
    settings.put("share.record.lock.duration.ms", Long.toString(lock.toMillis()));
    settings.put("share.order", has(Feature.KEY_ORDER) ? "key" : "none");
    settings.put("share.retry.backoff.ms", Long.toString(rules().backoffMs()));
    settings.put("share.retry.backoff.max.ms", Long.toString(rules().maxBackoffMs()));
    settings.put("share.deliver.at.enable", "true");
    settings.put(
        "share.isolation.level",
        has(Feature.READ_COMMITTED) ? "read_committed" : "read_uncommitted");
    settings.put("share.window", has(Feature.UNFINISHED_WINDOW) ? "unfinished" : "distance");
    if (has(Feature.DEAD_LETTERS)) {
      settings.put("errors.deadletterqueue.topic.name", DEAD_LETTER_TOPIC);
      settings.put("errors.deadletterqueue.copy.record.enable", "true");
    }
    if (has(Feature.SMALL_LIMITS)) {
      settings.put("share.partition.max.record.locks", "100");
      settings.put("share.partition.max.unfinished.records", "16");
      settings.put("share.partition.max.scheduled.records", "4");
    }
    return settings;
  }

  Map<String, String> brokerSettings() {
    Map<String, String> settings = new TreeMap<>();
    settings.put("default.replication.factor", "3");
    settings.put("min.insync.replicas", "2");
    settings.put("auto.create.topics.enable", "false");
    settings.put("offsets.topic.replication.factor", "3");
    settings.put("offsets.topic.num.partitions", "1");
    settings.put("transaction.state.log.replication.factor", "3");
    settings.put("transaction.state.log.num.partitions", "1");
    settings.put("share.coordinator.state.topic.replication.factor", "3");
    settings.put("share.coordinator.state.topic.num.partitions", "2");
    settings.put("share.coordinator.write.timeout.ms", "1000");
    if (has(Feature.PRUNING)) {
      settings.put("share.coordinator.state.topic.prune.interval.ms", "700");
    }
    settings.put("group.share.assignment.interval.ms", "0");
    settings.put("group.share.min.heartbeat.interval.ms", "1000");
    settings.put("group.share.heartbeat.interval.ms", "1000");
    settings.put("group.share.min.session.timeout.ms", "4000");
    settings.put("group.share.session.timeout.ms", "4000");
    settings.put("group.share.min.record.lock.duration.ms", "1000");
    settings.put("replica.lag.time.max.ms", "2000");
    settings.put("log.index.interval.bytes", "256");
    settings.put("log.index.size.max.bytes", "240");
    settings.put("log.journal.bytes", "65536");
    settings.put("log.scrub.interval.ms", "10000");
    settings.put("disk.stall.timeout.ms", "2000");
    return settings;
  }
}
