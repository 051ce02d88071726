package io.millrace.scenarios.queue;

import io.millrace.broker.fixture.SimulatedCluster;
import io.millrace.checker.queue.Delivery;
import io.millrace.checker.queue.QueueHistory;
import io.millrace.checker.queue.Span;
import io.millrace.protocol.TopicPartition;
import io.millrace.replication.LedPartition;
import io.millrace.simulator.Simulation;
import java.time.Duration;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/// The history of a [SimulatedQueuesRun], and what only a simulation knows about a request: the
/// clock and the leader epoch of its broker.
final class QueueWitness {
  final QueueHistory history;

  private final Simulation simulation;
  private final SimulatedCluster cluster;

  /// How far the wall clock of each broker has ever been from the true time.
  private final Map<Integer, LongSummaryStatistics> skewsMs = new TreeMap<>();

  private int numbers;

  QueueWitness(Simulation simulation, SimulatedCluster cluster, QueueHistory history) {
    this.simulation = simulation;
    this.cluster = cluster;
    this.history = history;
    readClocks();
  }

  /// Returns a new number for a member, a session or a record.
  int nextNumber() {
    return ++numbers;
  }

  long nanos() {
    return simulation.nanos();
  }

  /// The true time.
  long wallMs() {
    return simulation.host("admin").clock().wallMs();
  }

  private long skewMs(SimulatedCluster.Node node) {
    return node.host().clock().wallMs() - wallMs();
  }

  /// Must be called after each jump of a clock.
  void readClocks() {
    cluster
        .nodes()
        .forEach(
            node ->
                skewsMs
                    .computeIfAbsent(node.id(), _ -> new LongSummaryStatistics())
                    .accept(skewMs(node)));
  }

  /// The furthest that any clock has been behind, as a negative number.
  long lowestSkewMs() {
    return skewsMs.values().stream().mapToLong(LongSummaryStatistics::getMin).min().orElseThrow();
  }

  /// Sets all clocks to the fastest. Otherwise a backoff that it has stored would last for minutes.
  void alignClocks() {
    long highestMs =
        skewsMs.values().stream().mapToLong(LongSummaryStatistics::getMax).max().orElseThrow();
    cluster
        .nodes()
        .forEach(node -> node.host().jumpWallClock(Duration.ofMillis(highestMs - skewMs(node))));
    readClocks();
  }

  /// The span of a request whose response has just arrived.
  Span since(long startNanos, int broker) {
    LongSummaryStatistics skew = Objects.requireNonNull(skewsMs.get(broker));
    long startMs = wallMs() - nanos() / 1_000_000 + startNanos / 1_000_000;
    return new Span(startNanos, nanos(), startMs + skew.getMin(), wallMs() + skew.getMax());
  }

  /// The epoch in which a broker believes that it leads a partition of the queue.
  int leaderEpoch(int broker, int partition) {
    return cluster
        .node(broker)
        .server()
        .flatMap(
            server -> server.partitions().find(new TopicPartition(QueueSetup.TOPIC, partition)))
        .map(LedPartition::leaderEpoch)
        .orElse(Delivery.UNKNOWN);
  }
}
