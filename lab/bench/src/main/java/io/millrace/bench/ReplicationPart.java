package io.millrace.bench;

import io.millrace.bench.load.Clients;
import io.millrace.bench.load.ProcessUsage;
import io.millrace.bench.peer.Repository;
import io.millrace.nodes.LocalCluster;
import io.millrace.nodes.NodeProcess;
import java.io.IOException;
import java.time.Duration;
import org.apache.kafka.clients.admin.Admin;

/// The cost of three replicas: CPU time of all three processes per GB written with `acks=all`, and
/// their memory before and after.
final class ReplicationPart implements ClusterPart {
  private static final int PARTITIONS = 6;

  private final PerformanceLoad load;
  private final long records;
  private final Duration idle;

  ReplicationPart(Repository repository, double gigabytes, Duration idle) {
    this.load = new PerformanceLoad(repository);
    this.records = PerformanceLoad.records(gigabytes);
    this.idle = idle;
  }

  @Override
  public void run(LocalCluster cluster, Part.Recorder recorder) throws Exception {
    cluster.start();
    String warmUp;
    String measured;
    try (Admin admin = Clients.admin(cluster.bootstrap())) {
      var view = new ClusterView(admin);
      warmUp = view.createMany("warm-up", PARTITIONS, ClusterView.NODES).getFirst();
      measured = view.createMany("measured", PARTITIONS, ClusterView.NODES).getFirst();
    }
    Thread.sleep(idle);
    recorder.record(Measure.CLUSTER_IDLE_RESIDENT, residentBytes(cluster) / 1e6);
    load.produce(cluster.bootstrap(), warmUp, records / 4);
    double before = cpuSeconds(cluster);
    double throughput = load.produce(cluster.bootstrap(), measured, records).megabytesPerSecond();
    double used = cpuSeconds(cluster) - before;
    recorder.record(Measure.REPLICATION_CPU, used / PerformanceLoad.gigabytes(records));
    recorder.record(Measure.REPLICATION_THROUGHPUT, throughput);
    recorder.record(Measure.CLUSTER_RESIDENT, residentBytes(cluster) / 1e6);
  }

  private static double cpuSeconds(LocalCluster cluster) throws IOException {
    double sum = 0;
    for (NodeProcess node : cluster.nodes()) {
      sum += ProcessUsage.cpuSecondsOf(node.handle());
    }
    return sum;
  }

  private static long residentBytes(LocalCluster cluster) throws IOException {
    long sum = 0;
    for (NodeProcess node : cluster.nodes()) {
      sum += ProcessUsage.of(node.handle()).residentBytes();
    }
    return sum;
  }
}
