package io.millrace.bench;

import io.millrace.bench.load.AckStream;
import io.millrace.bench.load.Clients;
import io.millrace.bench.load.Percentiles;
import io.millrace.nodes.LocalCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;

/// Kills the leader of a partition (`kill -9`) while a producer with `acks=all` writes to it.
/// Measures the time from the kill until a record that was sent after it is acknowledged. Before
/// the next kill the node is back and in sync.
///
/// Every second kill hits a leader that is also the active controller. That takes longer, and is
/// recorded separately.
final class FailoverPart implements ClusterPart {
  private static final String TOPIC = "failover";

  private final Map<String, String> settings;
  private final int kills;
  private final Measure gap;
  private final Measure bothGap;
  private final Measure p99;

  private FailoverPart(
      Map<String, String> settings, int kills, Measure gap, Measure bothGap, Measure p99) {
    this.settings = settings;
    this.kills = kills;
    this.gap = gap;
    this.bothGap = bothGap;
    this.p99 = p99;
  }

  /// With the default settings of each broker.
  static FailoverPart withDefaults(int kills) {
    return new FailoverPart(
        Map.of(), kills, Measure.FAILOVER_GAP, Measure.FAILOVER_BOTH_GAP, Measure.FAILOVER_P99);
  }

  /// With a session timeout of one second.
  static FailoverPart tuned(int kills) {
    return new FailoverPart(
        Map.of("broker.session.timeout.ms", "1000", "broker.heartbeat.interval.ms", "300"),
        kills,
        Measure.TUNED_GAP,
        Measure.TUNED_BOTH_GAP,
        Measure.TUNED_P99);
  }

  @Override
  public Map<String, String> settings() {
    return settings;
  }

  @Override
  public void run(LocalCluster cluster, Part.Recorder recorder) throws Exception {
    cluster.start();
    var gaps = new ArrayList<Long>();
    try (Admin admin = Clients.admin(cluster.bootstrap())) {
      var view = new ClusterView(admin);
      List<String> topics = view.createMany(TOPIC, ClusterView.NODES, ClusterView.NODES);
      String topic = topics.getFirst();
      for (int kill = 0; kill < kills; kill++) {
        view.awaitWhole(topics);
        // Makes every node lead a partition again, including the active controller.
        admin.electLeaders(ElectionType.PREFERRED, null).partitions().get();
        boolean isBoth = kill % 2 == 0;
        int partition = partitionLedBy(view, topic, isBoth);
        int leader = view.leader(topic, partition);
        try (var stream =
            new AckStream(cluster.bootstrap(), List.of(new TopicPartition(topic, partition)))) {
          stream.awaitAfter(() -> {});
          Duration time = stream.awaitAfter(() -> cluster.node(leader).kill());
          gaps.add(time.toNanos());
          recorder.record(isBoth ? bothGap : gap, time.toNanos() / 1e6);
          if (stream.failures() > 0) {
            throw new IllegalStateException(
                stream.failures() + " records failed, the first with " + stream.firstFailure());
          }
        }
        cluster.node(leader).launch();
        cluster.node(leader).awaitReady();
      }
    }
    long[] sorted = gaps.stream().mapToLong(Long::longValue).sorted().toArray();
    recorder.record(p99, Percentiles.of(sorted, 0.99) / 1e6);
  }

  /// A partition that the active controller leads, or one that another node leads.
  private static int partitionLedBy(ClusterView view, String topic, boolean controller)
      throws Exception {
    while (true) {
      for (int partition = 0; partition < ClusterView.NODES; partition++) {
        if ((view.leader(topic, partition) == view.controller()) == controller) {
          return partition;
        }
      }
      Thread.sleep(100);
    }
  }
}
