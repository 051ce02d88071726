package io.millrace.scenarios.cluster;

import io.millrace.broker.fixture.ClusterHistory;
import io.millrace.broker.fixture.ReplicaBatches;
import io.millrace.broker.fixture.SimulatedCluster;
import io.millrace.broker.fixture.StoreCluster;
import io.millrace.checker.Mop;
import io.millrace.checker.Operation;
import io.millrace.metadata.archive.PartitionArchive;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.record.BatchCursor;
import io.millrace.protocol.record.DecompressionLimit;
import io.millrace.protocol.record.RecordCursor;
import io.millrace.simulator.SimulatedStore;
import io.millrace.simulator.Simulation;
import io.millrace.storage.log.PartitionLog;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/// The object store of a [SimulatedClusterRun]: its settings, its faults, and what it must hold
/// after they are healed.
final class ClusterTiering {
  private final Simulation simulation;
  private final SimulatedCluster cluster;
  private final ClusterHistory history;
  private final SimulatedStore store;
  private final StoreContents contents;
  private final StoreInvariants invariants;
  private final SplittableRandom random;

  /// How far any broker's clock has been ahead of those of the clients, or behind them.
  private long aheadMs;

  private long behindMs;

  ClusterTiering(Simulation simulation, SimulatedCluster cluster, ClusterHistory history) {
    this.simulation = simulation;
    this.cluster = cluster;
    this.history = history;
    this.store = simulation.store(StoreCluster.ADDRESS);
    this.contents = new StoreContents(simulation.host("auditor"), store);
    this.invariants = new StoreInvariants(cluster, contents);
    this.random = new SplittableRandom(simulation.seed() * 7919 + 8);
    cluster.set("remote.storage.url", StoreCluster.ADDRESS.toString());
    cluster.set("remote.log.cache.bytes", "1048576");
    cluster.set("backup.interval.ms", any("250", "500", "1000"));
    cluster.set("backup.history.ms", any("0", "2000", "6000"));
    cluster.set("remote.log.manager.task.interval.ms", "500");
    cluster.set("follower.fetch.last.tiered.offset.enable", any("true", "false"));
  }

  private String any(String... choices) {
    return choices[random.nextInt(choices.length)];
  }

  StoreInvariants invariants() {
    return invariants;
  }

  /// The settings of the next topic. One in four is only backed up.
  Map<String, String> topicSettings() {
    return random.nextInt(4) == 0
        ? Map.of()
        : new TreeMap<>(
            Map.of(
                "remote.storage.enable", "true",
                "local.retention.bytes", any("0", "0", "5000"),
                "internal.segment.bytes", any("2000", "16000", "64000")));
  }

  /// Changes the faults of the store, or leaves them as they are.
  void disturb() {
    for (SimulatedCluster.Node node : cluster.nodes()) {
      aheadMs = Math.max(aheadMs, skewMs(node));
      behindMs = Math.max(behindMs, -skewMs(node));
    }
    switch (random.nextInt(8)) {
      case 0 -> {
        history.note("STORE_FAULTS");
        store.faults().randomize();
      }
      case 1 -> {
        SimulatedCluster.Node node = cluster.nodes().get(random.nextInt(cluster.nodes().size()));
        history.note("STORE_CUT " + node.name());
        store.faults().cutOff(node.host());
      }
      case 2, 3, 4 -> heal();
      default -> {}
    }
  }

  void heal() {
    store.faults().heal();
  }

  private long skewMs(SimulatedCluster.Node node) {
    return node.host().clock().wallMs() - simulation.host("auditor").clock().wallMs();
  }

  long aheadMs() {
    return aheadMs;
  }

  boolean hadWrongClock() {
    return aheadMs > 0 || behindMs > 0;
  }

  /// Advances all brokers to the latest time that any has seen. Manifests expire by the clock, and
  /// a run is too short to wait for that time.
  void alignClocks() {
    cluster
        .nodes()
        .forEach(node -> node.host().jumpWallClock(Duration.ofMillis(aheadMs - skewMs(node))));
  }

  /// Returns a test of whether the backup restores all that has happened until now.
  BooleanSupplier backedUp() {
    long nowMs = simulation.host("auditor").clock().wallMs() + aheadMs;
    return () -> cluster.image().archive().state().savedMs() > nowMs;
  }

  boolean hasNoOrphans() {
    return StoreContents.keysOf(cluster.image().archive()).containsAll(contents.dataKeys());
  }

  /// Counts what a read of all partitions is about to get from the store.
  void countColdRecords() {
    for (TopicPartition name : history.partitions()) {
      cluster
          .nodes()
          .forEach(
              node ->
                  node.server()
                      .flatMap(server -> server.partitions().find(name))
                      .ifPresent(
                          led ->
                              invariants.count(
                                  StoreInvariants.Activity.COLD_READS,
                                  led.log().logStartOffset())));
    }
  }

  /// The batches of a replica of a tiered partition that are only in the store.
  List<String> coldBatches(PartitionLog log) {
    PartitionArchive archive = StoreInvariants.archiveOf(cluster.image(), log.partition());
    return archive.isTiered() ? batchesBelow(archive, log.logStartOffset()) : List.of();
  }

  private List<String> batchesBelow(PartitionArchive archive, long bound) {
    List<String> batches = new ArrayList<>();
    contents.forEachBatch(
        archive,
        batch -> {
          if (batch.baseOffset() < bound) {
            batches.add(ReplicaBatches.describe(batch));
          }
        });
    return batches;
  }

  /// The extents have every acknowledged record at its offset, and the batches of the replicas.
  /// Replicas that have skipped records know their producers all the same.
  void checkExtents() {
    Set<Mop.Read> stored = new HashSet<>();
    for (TopicPartition name : history.partitions()) {
      PartitionArchive archive = StoreInvariants.archiveOf(cluster.image(), name);
      int key = history.key(name.topic(), name.partition());
      contents.forEachBatch(archive, batch -> addRecords(key, batch, stored));
      List<Integer> replicas = cluster.image().partition(name).orElseThrow().replicas();
      requireEqual(
          name + ": the store and the log",
          batchesBelow(archive, Long.MAX_VALUE),
          ReplicaBatches.of(
              simulation, cluster.node(replicas.getFirst()), name, this::coldBatches));
      for (int id : replicas) {
        requireEqual(
            name + ": the producers of brokers " + replicas.getFirst() + " and " + id,
            producers(replicas.getFirst(), name),
            producers(id, name));
      }
    }
    for (Operation operation : history.history().operations()) {
      for (Mop.Write write :
          operation.isOk() ? ClusterHistory.writes(operation) : List.<Mop.Write>of()) {
        if (write.hasOffset()
            && !stored.contains(new Mop.Read(write.key(), write.offset(), write.value()))) {
          throw new AssertionError("the store lacks the acknowledged record " + write);
        }
      }
    }
  }

  private List<String> producers(int broker, TopicPartition name) {
    return ReplicaBatches.find(cluster.node(broker), name)
        .orElseThrow()
        .log()
        .activeProducers()
        .stream()
        .map(each -> "%d/%d.%d".formatted(each.producerId(), each.epoch(), each.lastSequence()))
        .sorted()
        .toList();
  }

  private static void requireEqual(String what, List<String> one, List<String> other) {
    if (!one.equals(other)) {
      throw new AssertionError(
          what + " differ:\n  " + String.join("\n  ", ReplicaBatches.differences(one, other)));
    }
  }

  private static void addRecords(int key, BatchCursor batch, Set<Mop.Read> found) {
    try (RecordCursor records = batch.records(DecompressionLimit.UNLIMITED)) {
      while (!batch.isControl() && records.next()) {
        found.add(
            new Mop.Read(
                key,
                records.offset(),
                ClusterHistory.value(key, Objects.requireNonNull(records.value()))));
      }
    }
  }
}
