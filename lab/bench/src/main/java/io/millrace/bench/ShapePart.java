package io.millrace.bench;

import io.millrace.bench.load.Clients;
import io.millrace.bench.load.ProcessUsage;
import io.millrace.bench.raw.Latencies;
import io.millrace.bench.raw.Percentile;
import io.millrace.bench.raw.RawLoad;
import io.millrace.nodes.LocalCluster;
import io.millrace.nodes.NodeProcess;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;

/// Throughput, CPU time, disk writes and latency of brokers under a [Shape], after a warm-up with
/// the same load. The topic has a replica on every node.
final class ShapePart implements Part, ClusterPart {
  private static final String TOPIC = "shape";

  /// Millrace keeps journaled records in memory for a second before it writes their segments.
  private static final Duration DEFERRED_WRITES = Duration.ofSeconds(2);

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
    // Disk writes include the warm-up, since writes that it defers fall into the measured time.
    long writtenBefore = writtenBytes(nodes);
    long records = warmUp.isPositive() ? measure(bootstrap, nodes, warmUp, (_, _) -> {}) : 0;
    records += measure(bootstrap, nodes, measured, recorder);
    if (!shape.isCatchUp()) {
      Thread.sleep(DEFERRED_WRITES);
      double produced = (double) records * shape.producers().recordBytes();
      recorder.record(shape.disk(), (writtenBytes(nodes) - writtenBefore) / produced);
    }
  }

  /// Returns the number of records.
  private long measure(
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
        Latencies latencies = shape.isEndToEnd() ? result.toReader() : result.toAcknowledgement();
        for (Percentile percentile : Percentile.values()) {
          recorder.record(shape.latency(percentile), latencies.milliseconds(percentile));
        }
      }
      return records;
    }
  }

  private static long writtenBytes(List<NodeProcess> nodes) throws IOException {
    long sum = 0;
    for (NodeProcess node : nodes) {
      sum += ProcessUsage.writtenBytesOf(node.handle());
    }
    return sum;
  }

  private static double cpuSeconds(List<NodeProcess> nodes) throws IOException {
    double sum = 0;
    for (NodeProcess node : nodes) {
      sum += ProcessUsage.cpuSecondsOf(node.handle());
    }
    return sum;
  }
}
