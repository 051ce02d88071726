package io.millrace.bench;

import io.millrace.bench.load.Clients;
import io.millrace.bench.peer.Repository;
import io.millrace.nodes.NodeProcess;
import java.time.Duration;
import java.util.List;
import java.util.Locale;

/// Throughput of each [Workload], after a warm-up with a quarter of the records. All brokers get
/// the same number: the client starts cold, so a longer run would look faster.
final class WorkloadsPart implements Part {
  private final Repository repository;
  private final Duration measured;

  WorkloadsPart(Repository repository, Duration measured) {
    this.repository = repository;
    this.measured = measured;
  }

  @Override
  public void run(NodeProcess broker, Recorder recorder) throws Exception {
    broker.start();
    for (Workload workload : Workload.values()) {
      String topic = workload.name().toLowerCase(Locale.ROOT);
      Clients.createTopic(broker.bootstrap(), topic, workload.partitions());
      var load =
          new PerformanceLoad(repository, workload.recordBytes(), List.of(workload.property()));
      long records = workload.usualRate() * Math.max(1, measured.toSeconds());
      load.produce(broker.bootstrap(), topic, records / 4);
      recorder.record(
          workload.throughput(),
          load.produce(broker.bootstrap(), topic, records).recordsPerSecond());
    }
  }
}
