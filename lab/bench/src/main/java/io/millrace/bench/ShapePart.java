package io.millrace.bench;

import io.millrace.bench.load.JitThreads;
import io.millrace.bench.load.ProcessUsage;
import io.millrace.bench.raw.Certificate;
import io.millrace.bench.raw.Latencies;
import io.millrace.bench.raw.Percentile;
import io.millrace.bench.raw.RawLoad;
import io.millrace.nodes.LocalCluster;
import io.millrace.nodes.NodeProcess;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import javax.net.ssl.SSLContext;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;

/// Throughput, CPU time, disk writes and latency of brokers under a [Shape], after a warm-up with
/// the same load. The topic has a replica on every node.
final class ShapePart {
  private static final String TOPIC = "shape";

  /// Millrace keeps journaled records in memory for a second before it writes their segments.
  private static final Duration DEFERRED_WRITES = Duration.ofSeconds(2);

  /// Three JVMs on few cores compile for minutes. Their warm-up goes on, up to this multiple, while
  /// their compilers take more than [#COLD_SHARE] of their CPU time.
  private static final int MAX_WARM_UPS = 6;

  private static final double COLD_SHARE = 0.08;
  private static final Duration WARM_UP_STEP = Duration.ofSeconds(5);

  private final Shape shape;
  private final Duration warmUp;
  private final Duration measured;

  ShapePart(Shape shape, Duration warmUp, Duration measured) {
    this.shape = shape;
    this.warmUp = warmUp;
    this.measured = measured;
  }

  /// Runs on nodes that have started.
  void run(
      LocalCluster cluster,
      Optional<Certificate> certificate,
      int idlePartitions,
      Part.Recorder recorder)
      throws Exception {
    List<NodeProcess> nodes = cluster.nodes();
    createTopics(cluster, certificate, idlePartitions);
    Optional<SSLContext> tls =
        certificate.isPresent() ? Optional.of(certificate.get().clientContext()) : Optional.empty();
    // Disk writes include the warm-up, since writes that it defers fall into the measured time.
    long writtenBefore = writtenBytes(nodes);
    long records = warmUp.isPositive() ? warmUp(cluster, tls) : 0;
    records += measure(cluster, tls, measured, recorder);
    if (!shape.isCatchUp()) {
      Thread.sleep(DEFERRED_WRITES);
      double produced = (double) records * shape.producers().recordBytes();
      recorder.record(shape.disk(), (writtenBytes(nodes) - writtenBefore) / produced);
    }
  }

  private void createTopics(
      LocalCluster cluster, Optional<Certificate> certificate, int idlePartitions)
      throws ExecutionException, InterruptedException {
    Map<String, Object> settings = new TreeMap<>(Map.of("bootstrap.servers", cluster.bootstrap()));
    if (certificate.isPresent()) {
      settings.putAll(certificate.get().settings());
      settings.put("security.protocol", "SSL");
    }
    short replicas = (short) cluster.nodes().size();
    try (Admin admin = Admin.create(settings)) {
      for (int left = idlePartitions; left > 0; left -= Deployment.IDLE_TOPIC_PARTITIONS) {
        var idle =
            new NewTopic(
                "idle-" + left, Math.min(left, Deployment.IDLE_TOPIC_PARTITIONS), replicas);
        admin.createTopics(List.of(idle)).all().get();
      }
      admin.createTopics(List.of(new NewTopic(TOPIC, shape.partitions(), replicas))).all().get();
    }
  }

  /// Returns the number of records.
  private long warmUp(LocalCluster cluster, Optional<SSLContext> tls)
      throws IOException, InterruptedException {
    if (cluster.nodes().size() == 1) {
      return measure(cluster, tls, warmUp, (_, _) -> {});
    }
    JitThreads compilers =
        new JitThreads(cluster.nodes().stream().map(NodeProcess::handle).toList());
    compilers.raisePriority();
    long records = measure(cluster, tls, warmUp, (_, _) -> {});
    double share = 1;
    for (long left = warmUp.multipliedBy(MAX_WARM_UPS - 1).dividedBy(WARM_UP_STEP);
        left > 0 && share > COLD_SHARE;
        left--) {
      double compiled = compilers.cpuSeconds();
      double used = cpuSeconds(cluster.nodes());
      records += measure(cluster, tls, WARM_UP_STEP, (_, _) -> {});
      share = (compilers.cpuSeconds() - compiled) / (cpuSeconds(cluster.nodes()) - used);
    }
    if (share > COLD_SHARE) {
      System.err.println(shape.id() + ": the nodes are still compiling. Raise --warm-seconds.");
    }
    return records;
  }

  /// Returns the number of records.
  private long measure(
      LocalCluster cluster, Optional<SSLContext> tls, Duration duration, Part.Recorder recorder)
      throws IOException {
    List<NodeProcess> nodes = cluster.nodes();
    if (shape.isCatchUp()) {
      try (var load = new RawLoad(cluster.bootstrap(), tls, TOPIC)) {
        load.addProducers(shape.producers());
        load.run(duration);
      }
    }
    try (var load = new RawLoad(cluster.bootstrap(), tls, TOPIC)) {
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
