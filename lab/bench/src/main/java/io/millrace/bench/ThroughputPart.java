package io.millrace.bench;

import io.millrace.bench.load.AssignedConsumer;
import io.millrace.bench.load.Clients;
import io.millrace.bench.load.ProcessUsage;
import io.millrace.bench.peer.Repository;
import io.millrace.nodes.NodeProcess;
import java.io.IOException;
import java.util.List;

/// Measures the CPU seconds of the broker per GB (10^9 bytes of values) produced and consumed, each
/// after a warm-up with a quarter of the size. The client runs on the same cores, so the CPU time
/// says more about the broker than the throughput.
///
/// The producer is Kafka's `ProducerPerformance`. The consumer is [AssignedConsumer], because
/// Kafka's `ConsumerPerformance` joins a group.
final class ThroughputPart implements Part {
  private static final int PARTITIONS = 6;

  private final Repository repository;
  private final PerformanceLoad load;
  private final long records;
  private final boolean consume;

  ThroughputPart(Repository repository, double gigabytes, boolean consume) {
    this.repository = repository;
    this.load = new PerformanceLoad(repository);
    this.records = PerformanceLoad.records(gigabytes);
    this.consume = consume;
  }

  @Override
  public void run(NodeProcess broker, Recorder recorder) throws Exception {
    broker.start();
    Clients.createTopic(broker.bootstrap(), "warm-up", PARTITIONS);
    Clients.createTopic(broker.bootstrap(), "measured", PARTITIONS);
    load.produce(broker.bootstrap(), "warm-up", records / 4);
    double before = ProcessUsage.cpuSecondsOf(broker.handle());
    double throughput = load.produce(broker.bootstrap(), "measured", records).megabytesPerSecond();
    double used = ProcessUsage.cpuSecondsOf(broker.handle()) - before;
    recorder.record(Measure.PRODUCE_CPU, used / gigabytes());
    recorder.record(Measure.PRODUCE_THROUGHPUT, throughput);
    if (consume) {
      consume(broker, recorder);
    }
  }

  private void consume(NodeProcess broker, Recorder recorder) throws Exception {
    consume(broker, "warm-up", records / 4);
    double before = ProcessUsage.cpuSecondsOf(broker.handle());
    double seconds = consume(broker, "measured", records);
    double used = ProcessUsage.cpuSecondsOf(broker.handle()) - before;
    recorder.record(Measure.CONSUME_CPU, used / gigabytes());
    recorder.record(Measure.CONSUME_THROUGHPUT, gigabytes() * 1000 / seconds);
  }

  private double gigabytes() {
    return PerformanceLoad.gigabytes(records);
  }

  /// Returns the seconds from the first poll to the last record.
  private double consume(NodeProcess broker, String topic, long count)
      throws IOException, InterruptedException {
    Tool tool =
        Tool.client(
                repository,
                AssignedConsumer.class,
                List.of(broker.bootstrap(), topic, Long.toString(count)))
            .orFail();
    return Double.parseDouble(tool.output().strip());
  }
}
