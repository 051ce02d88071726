package io.millrace.bench;

import io.millrace.bench.load.Clients;
import io.millrace.bench.load.ReplicaMover;
import io.millrace.bench.raw.Percentile;
import io.millrace.bench.raw.RawLoad;
import io.millrace.nodes.LocalCluster;
import io.millrace.nodes.NodeProcess;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;

/// The latency of [Shape#PIPELINE] on three nodes: first quiet, then while replicas of its topic
/// move. The topic has two replicas, which leaves a node to move to.
final class MovesPart implements ClusterPart {
  private static final String TOPIC = "moves";
  private static final Shape SHAPE = Shape.PIPELINE;

  private final Duration warmUp;
  private final Duration measured;
  private final long bytesPerSecond;

  /// @param bytesPerSecond the replication throttle of each node, or 0 for none
  MovesPart(Duration warmUp, Duration measured, long bytesPerSecond) {
    this.warmUp = warmUp;
    this.measured = measured;
    this.bytesPerSecond = bytesPerSecond;
  }

  /// Millrace's balancer would add moves of its own. Kafka ignores the setting.
  @Override
  public Map<String, String> settings() {
    return Map.of("balancer.enable", "false");
  }

  @Override
  public void run(LocalCluster cluster, Part.Recorder recorder) throws Exception {
    cluster.start();
    try (Admin admin = Clients.admin(cluster.bootstrap());
        var executor = Executors.newSingleThreadExecutor()) {
      var view = new ClusterView(admin);
      view.awaitWhole(List.of());
      admin.createTopics(List.of(new NewTopic(TOPIC, SHAPE.partitions(), (short) 2))).all().get();
      view.awaitInSync(List.of(TOPIC));
      var mover =
          new ReplicaMover(admin, TOPIC, cluster.nodes().stream().map(NodeProcess::id).toList());
      if (bytesPerSecond > 0) {
        mover.throttle(bytesPerSecond);
      }
      if (warmUp.isPositive()) {
        load(cluster, warmUp);
      }
      RawLoad.Result quiet = load(cluster, measured);
      recorder.record(Measure.MOVES_QUIET_RECORDS, quiet.recordsRead() / quiet.seconds());
      recorder.record(Measure.MOVES_QUIET_P99, p99(quiet));

      Future<RawLoad.Result> running = executor.submit(() -> load(cluster, measured));
      int completed = mover.moveUntil(running::isDone);
      RawLoad.Result moving = running.get();
      recorder.record(Measure.MOVES_RECORDS, moving.recordsRead() / moving.seconds());
      recorder.record(Measure.MOVES_P99, p99(moving));
      recorder.record(Measure.MOVES_RATIO, p99(moving) / p99(quiet));
      recorder.record(Measure.MOVES_COMPLETED, completed);
      recorder.record(Measure.MOVES_RETRIES, (double) moving.retries());
    }
  }

  private static RawLoad.Result load(LocalCluster cluster, Duration duration) throws IOException {
    try (var load = new RawLoad(cluster.bootstrap(), TOPIC)) {
      load.retryNotLeader();
      load.addProducers(SHAPE.producers());
      load.addReadersFromEnd(SHAPE.readers());
      return load.run(duration);
    }
  }

  private static double p99(RawLoad.Result result) {
    return result.toReader().milliseconds(Percentile.P99);
  }
}
