package io.millrace.config;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class BudgetsTest {
  @ParameterizedTest
  @CsvSource({
    "64, num.partitions=1, 136",
    "512, num.partitions=1, 1000",
    "64, http.max.connections=500, 500"
  })
  void theDefaultForHttpConnectionsFitsTheHeap(long heapMib, String setting, int expected)
      throws Exception {
    BrokerConfig config =
        BrokerConfig.of(
            ServerProperties.builder().set("log.dirs=/data").set(setting).build(),
            new Machine(() -> "broker", _ -> false, 64L << 20, heapMib << 20, 65_536));
    assertThat(config.node().budgets().http(config.settings()).maxConnections())
        .isEqualTo(expected);
  }
}
