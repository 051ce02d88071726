package io.millrace.bench;

import io.millrace.bench.load.ClientLoad;
import io.millrace.bench.load.Clients;
import io.millrace.nodes.NodeProcess;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;

/// Compares Millrace's Java client with Kafka's, with the same broker: [ClientLoad] in a JVM of its
/// own, once with small records and once with large ones.
final class ClientsPart implements Part {
  private static final int PARTITIONS = 6;
  private static final int SMALL = 100;
  private static final int LARGE = 1000;

  /// In the order of the table.
  private static final List<Measure> OWN =
      List.of(
          Measure.OWN_START,
          Measure.OWN_SMALL,
          Measure.OWN_LARGE,
          Measure.OWN_SMALL_CPU,
          Measure.OWN_LARGE_CPU,
          Measure.OWN_MEMORY,
          Measure.OWN_P50,
          Measure.OWN_P99);

  private static final List<Measure> KAFKAS =
      List.of(
          Measure.KAFKAS_START,
          Measure.KAFKAS_SMALL,
          Measure.KAFKAS_LARGE,
          Measure.KAFKAS_SMALL_CPU,
          Measure.KAFKAS_LARGE_CPU,
          Measure.KAFKAS_MEMORY,
          Measure.KAFKAS_P50,
          Measure.KAFKAS_P99);

  private final Duration measured;

  ClientsPart(Duration measured) {
    this.measured = measured;
  }

  @Override
  public void run(NodeProcess broker, Recorder recorder) throws Exception {
    broker.start();
    // The first client would find a cold broker.
    measure(broker, "warm-up", false, SMALL);
    record(broker, true, OWN, recorder);
    record(broker, false, KAFKAS, recorder);
  }

  private void record(NodeProcess broker, boolean isOwn, List<Measure> measures, Recorder recorder)
      throws Exception {
    String prefix = isOwn ? "own-" : "kafkas-";
    double[] small = measure(broker, prefix + "small", isOwn, SMALL);
    double[] large = measure(broker, prefix + "large", isOwn, LARGE);
    double[] values = {
      small[0], small[1], large[1], small[2], large[2], large[3], large[4], large[5]
    };
    for (int i = 0; i < values.length; i++) {
      recorder.record(measures.get(i), values[i]);
    }
  }

  private double[] measure(NodeProcess broker, String topic, boolean isOwn, int recordBytes)
      throws Exception {
    Clients.createTopic(broker.bootstrap(), topic, PARTITIONS);
    String printed =
        Tool.run(
                Tool.ownClientCommand(
                    ClientLoad.class,
                    List.of(
                        broker.bootstrap(),
                        topic,
                        isOwn ? "own" : "kafka",
                        Integer.toString(recordBytes),
                        Long.toString(measured.toSeconds()))))
            .orFail()
            .output();
    return Arrays.stream(printed.strip().split(" ", -1)).mapToDouble(Double::parseDouble).toArray();
  }
}
