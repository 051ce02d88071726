package io.millrace.bench;

import io.millrace.bench.load.Clients;
import io.millrace.bench.load.LatencyClient;
import io.millrace.bench.peer.Repository;
import io.millrace.nodes.NodeProcess;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;

/// Produce latency at a fixed rate, by [LatencyClient] in a JVM of its own: with a few partitions,
/// and with many.
final class LatencyPart implements Part {
  private static final int FEW_PARTITIONS = 6;
  private static final int MANY_PARTITIONS = 100;

  private final Repository repository;
  private final Duration warmUp;
  private final Duration measured;

  LatencyPart(Repository repository, Duration warmUp, Duration measured) {
    this.repository = repository;
    this.warmUp = warmUp;
    this.measured = measured;
  }

  @Override
  public void run(NodeProcess broker, Recorder recorder) throws Exception {
    broker.start();
    double[] few = measure(broker, "few", FEW_PARTITIONS);
    recorder.record(Measure.LATENCY_P50, few[0]);
    recorder.record(Measure.LATENCY_P99, few[1]);
    recorder.record(Measure.LATENCY_P999, few[2]);
    double[] many = measure(broker, "many", MANY_PARTITIONS);
    recorder.record(Measure.LATENCY_MANY_P50, many[0]);
    recorder.record(Measure.LATENCY_MANY_P99, many[1]);
  }

  /// The latencies that [LatencyClient] prints, in milliseconds.
  private double[] measure(NodeProcess broker, String topic, int partitions) throws Exception {
    Clients.createTopic(broker.bootstrap(), topic, partitions);
    Tool tool =
        Tool.client(
                repository,
                LatencyClient.class,
                List.of(
                    broker.bootstrap(),
                    topic,
                    Long.toString(warmUp.toSeconds()),
                    Long.toString(measured.toSeconds())))
            .orFail();
    return Arrays.stream(tool.output().strip().split(" ", -1))
        .mapToDouble(micros -> Double.parseDouble(micros) / 1000)
        .toArray();
  }
}
