package io.millrace.bench;

import io.millrace.bench.load.AckStream;
import io.millrace.bench.load.Clients;
import io.millrace.nodes.LocalCluster;
import io.millrace.nodes.NodeProcess;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.TopicPartition;

/// Many partitions with three replicas. Measures how long it takes to create them, and how long a
/// node takes after a clean stop until it is in sync everywhere. Then restarts node by node while
/// records are written to all partitions, and counts failed sends.
final class ClusterPartitionsPart implements ClusterPart {
  private final int partitions;

  ClusterPartitionsPart(int partitions) {
    this.partitions = partitions;
  }

  @Override
  public void run(LocalCluster cluster, Part.Recorder recorder) throws Exception {
    cluster.start();
    try (Admin admin = Clients.admin(cluster.bootstrap())) {
      var view = new ClusterView(admin);
      List<String> topics = create(cluster, view, recorder);
      view.awaitWhole(topics);

      NodeProcess restarted = cluster.node(ClusterView.NODES);
      long stopNs = System.nanoTime();
      restarted.stop();
      recorder.record(Measure.CLUSTER_STOP, (System.nanoTime() - stopNs) / 1e6);
      long startNs = System.nanoTime();
      restarted.launch();
      restarted.awaitReady();
      view.awaitInSync(topics);
      recorder.record(Measure.CLUSTER_RESTART, (System.nanoTime() - startNs) / 1e6);

      view.awaitWhole(topics);
      roll(cluster, view, topics, recorder);
    }
  }

  private List<String> create(LocalCluster cluster, ClusterView view, Part.Recorder recorder)
      throws Exception {
    // Warms up the client's connections and the brokers' code paths.
    String warmUp = view.createMany("warm-up", 1, ClusterView.NODES).getFirst();
    try (var producer = Clients.impatientProducer(cluster.bootstrap())) {
      Clients.produceOne(producer, warmUp, 0);
      long startNs = System.nanoTime();
      List<String> topics = view.createMany("many", partitions, ClusterView.NODES);
      Clients.produceOne(
          producer, topics.getLast(), (partitions - 1) % ClusterView.PARTITIONS_PER_TOPIC);
      recorder.record(Measure.CLUSTER_CREATE, (System.nanoTime() - startNs) / 1e6);
      return topics;
    }
  }

  private void roll(
      LocalCluster cluster, ClusterView view, List<String> topics, Part.Recorder recorder)
      throws Exception {
    List<TopicPartition> all =
        IntStream.range(0, partitions).mapToObj(i -> partition(topics, i)).toList();
    try (var stream = new AckStream(cluster.bootstrap(), all)) {
      stream.awaitAfter(() -> {});
      long startNs = System.nanoTime();
      for (NodeProcess node : cluster.nodes()) {
        node.stop();
        node.launch();
        node.awaitReady();
        view.awaitWhole(topics);
      }
      recorder.record(Measure.ROLLING, (System.nanoTime() - startNs) / 1e6);
      stream.finish();
      recorder.record(Measure.ROLLING_FAILED, (double) stream.failures());
      recorder.record(Measure.ROLLING_LATENCY, stream.longest().toNanos() / 1e6);
      if (stream.failures() > 0) {
        System.err.println("the first failure: " + stream.firstFailure());
      }
    }
  }

  private static TopicPartition partition(List<String> topics, int index) {
    return new TopicPartition(
        topics.get(index / ClusterView.PARTITIONS_PER_TOPIC),
        index % ClusterView.PARTITIONS_PER_TOPIC);
  }
}
