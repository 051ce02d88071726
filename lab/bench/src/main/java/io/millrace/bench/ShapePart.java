package io.millrace.bench;

import io.millrace.bench.load.Clients;
import io.millrace.bench.load.ProcessUsage;
import io.millrace.bench.raw.RawLoad;
import io.millrace.nodes.LocalCluster;
import io.millrace.nodes.NodeProcess;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;

/// Throughput, CPU time and latency of brokers under a [Shape], after a warm-up with the same load.
/// The topic has a replica on every node.
final class ShapePart implements Part, ClusterPart {
  private static final String TOPIC = "shape";

  private final Shape shape;
  private final Duration warmUp;
  private final Duration measured;

  ShapePart(Shape shape, Duration warmUp, Duration measured) {
    this.shape = shape;
    this.warmUp = warmUp;
    this.measured = measured;
  }

  @Override
  public void run(NodeProcess broker, Recorder recorder) throws Exception {
    broker.start();
    run(broker.bootstrap(), List.of(broker), recorder);
  }

  @Override
  public void run(LocalCluster cluster, Recorder recorder) throws Exception {
    cluster.start();
    run(cluster.bootstrap(), cluster.nodes(), recorder);
  }

  private void run(String bootstrap, List<NodeProcess> nodes, Recorder recorder) throws Exception {
    try (Admin admin = Clients.admin(bootstrap)) {
      var topic = new NewTopic(TOPIC, shape.partitions(), (short) nodes.size());
      admin.createTopics(List.of(topic)).all().get();
    }
    if (warmUp.isPositive()) {
      measure(bootstrap, nodes, warmUp, (_, _) -> {});
    }
    measure(bootstrap, nodes, measured, recorder);
  }

  private void measure(
      String bootstrap, List<NodeProcess> nodes, Duration duration, Recorder recorder)
      throws IOException {
    if (shape.isCatchUp()) {
      try (var load = new RawLoad(bootstrap, TOPIC)) {
        load.addProducers(shape.producers());
        load.run(duration);
      }
    }
    try (var load = new RawLoad(bootstrap, TOPIC)) {
      if (shape.isCatchUp()) {
        load.addReadersFromStart(shape.readers());
      } else {
        load.addProducers(shape.producers());
        load.addReadersFromEnd(shape.readers());
      }
      double before = cpuSeconds(nodes);
      RawLoad.Result result = load.run(duration);
      double used = cpuSeconds(nodes) - before;
      long records = shape.isCatchUp() ? result.recordsRead() : result.recordsAcknowledged();
      if (records == 0) {
        throw new IOException("no records within " + duration.toSeconds() + " s");
      }
      recorder.record(shape.throughput(), records / result.seconds());
      recorder.record(shape.cpu(), used * 1e6 / records);
      if (shape.hasRate()) {
        RawLoad.Latency latency = result.latency().orElseThrow();
        recorder.record(shape.p50(), latency.p50Ms());
        recorder.record(shape.p99(), latency.p99Ms());
      }
    }
  }

  private static double cpuSeconds(List<NodeProcess> nodes) throws IOException {
    double sum = 0;
    for (NodeProcess node : nodes) {
      sum += ProcessUsage.cpuSecondsOf(node.handle());
    }
    return sum;
  }
}
