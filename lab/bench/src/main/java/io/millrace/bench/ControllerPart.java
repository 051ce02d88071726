package io.millrace.bench;

import io.millrace.bench.load.Clients;
import io.millrace.bench.load.Percentiles;
import io.millrace.nodes.LocalCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.errors.TopicExistsException;

/// Measures the time from `kill -9` of the active controller, with many partitions in the metadata,
/// until the first `CreateTopics` succeeds. The client knows only the other nodes, and retries
/// after any error. The node is started again after each kill.
final class ControllerPart implements ClusterPart {
  private static final Duration LIMIT = Duration.ofMinutes(2);

  private final int partitions;
  private final int kills;

  ControllerPart(int partitions, int kills) {
    this.partitions = partitions;
    this.kills = kills;
  }

  @Override
  public void run(LocalCluster cluster, Part.Recorder recorder) throws Exception {
    cluster.start();
    var gaps = new ArrayList<Long>();
    try (Admin admin = Clients.admin(cluster.bootstrap())) {
      var view = new ClusterView(admin);
      // One replica is enough, because only the size of the metadata matters here.
      List<String> topics = view.createMany("many", partitions, 1);
      for (int kill = 0; kill < kills; kill++) {
        view.awaitWhole(topics);
        int controller = view.controller();
        try (Admin others = Clients.admin(cluster.bootstrapWithout(controller))) {
          create(others, "before-" + kill);
          long startNs = System.nanoTime();
          cluster.node(controller).kill();
          create(others, "after-" + kill);
          long timeNs = System.nanoTime() - startNs;
          gaps.add(timeNs);
          recorder.record(Measure.CONTROLLER_GAP, timeNs / 1e6);
        }
        cluster.node(controller).launch();
        cluster.node(controller).awaitReady();
      }
    }
    long[] sorted = gaps.stream().mapToLong(Long::longValue).sorted().toArray();
    recorder.record(Measure.CONTROLLER_P99, Percentiles.of(sorted, 0.99) / 1e6);
  }

  private static void create(Admin admin, String topic) throws Exception {
    long deadlineNs = System.nanoTime() + LIMIT.toNanos();
    while (true) {
      try {
        admin.createTopics(List.of(new NewTopic(topic, 1, (short) 1))).all().get();
        return;
      } catch (ExecutionException e) {
        if (e.getCause() instanceof TopicExistsException) {
          return; // an earlier attempt's response was lost
        }
        if (System.nanoTime() > deadlineNs) {
          throw e;
        }
        Thread.sleep(5);
      }
    }
  }
}
