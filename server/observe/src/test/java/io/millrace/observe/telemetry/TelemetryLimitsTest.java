package io.millrace.observe.telemetry;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.listeners.metrics.Labels;
import io.millrace.listeners.metrics.TextExposition;
import io.millrace.protocol.Uuid;
import io.millrace.simulator.Simulation;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class TelemetryLimitsTest {
  private static List<PushedMetrics.Sample> samples(int count) {
    return IntStream.range(0, count)
        .mapToObj(
            i -> new PushedMetrics.Sample("metric." + i % 3, Map.of(), Map.of("n", "" + i), i))
        .toList();
  }

  private static List<String> lines(ClientMetrics metrics, long maxSeries, long leftOut)
      throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (TextExposition page = new TextExposition(bytes)) {
      assertThat(metrics.writeTo(page, maxSeries)).isEqualTo(leftOut);
    }
    return bytes
        .toString(StandardCharsets.UTF_8)
        .lines()
        .filter(line -> !line.startsWith("#"))
        .toList();
  }

  @Test
  void theMetricsOfClientsTakeALimitedHeapAndShareOfThePage() throws IOException {
    try (Simulation simulation = new Simulation(1)) {
      ClientMetrics metrics = new ClientMetrics(simulation.host("broker").clock(), 150_000);
      for (int i = 1; i <= 10; i++) {
        metrics.put(new Uuid(0, i), "client-" + i, samples(100), 1_000);
      }
      metrics.put(new Uuid(1, 0), "huge", samples(2_000), 1_000);
      assertThat(lines(metrics, 1_000, 0))
          .hasSize(300)
          .anyMatch(line -> line.contains("client-10"))
          .noneMatch(line -> line.contains("client-7"));
      assertThat(lines(metrics, 250, 100)).hasSize(200);
      simulation.runFor(Duration.ofSeconds(4));
      assertThat(lines(metrics, 1_000, 0)).isEmpty();
    }
  }

  @Test
  void aLargePushIsSentInPiecesThatHaveEverySampleOnce() throws IOException {
    List<byte[]> messages = new ArrayList<>();
    OtlpExposition page =
        new OtlpExposition(Map.of("service.name", "millrace"), 1, 2, messages::add);
    page.gauge("many", "Help.");
    for (int i = 0; i < 3_000; i++) {
      page.sample(Labels.of("padding", "x".repeat(500)), i);
    }
    page.send();
    assertThat(messages).hasSizeGreaterThan(2).allMatch(message -> message.length < 600_000);
    assertThat(
            messages.stream()
                .flatMap(message -> PushedMetrics.read(ByteBuffer.wrap(message)).stream()))
        .allMatch(
            sample -> sample.name().equals("many") && sample.common().containsKey("service.name"))
        .extracting(sample -> (int) sample.value())
        .isEqualTo(IntStream.range(0, 3_000).boxed().toList());
  }
}
