package io.millrace.broker.cluster;

import static io.millrace.broker.fixture.ClusterFixture.DATA;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.fixture.OneTopicCluster;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// No setting makes a leader flood its followers with empty responses.
final class IdleStreamTest {
  @ParameterizedTest
  @CsvSource({"0, 500", "2, 0"})
  void aSettingOfZeroCostsLittleWhileNothingIsProduced(String minBytes, String waitMs) {
    var settings = Map.of("replica.fetch.min.bytes", minBytes, "replica.fetch.wait.max.ms", waitMs);

    assertThat(idleSteps(settings)).isLessThan(2 * idleSteps(Map.of()));
  }

  private static long idleSteps(Map<String, String> settings) {
    try (var site = new OneTopicCluster(3, List.of(DATA), settings)) {
      assertThat(site.write(Duration.ofMillis(500))).isPositive();
      long before = site.simulation.steps();
      site.pass(Duration.ofSeconds(5));
      return site.simulation.steps() - before;
    }
  }
}
