package io.millrace.bench.raw;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import org.junit.jupiter.api.Test;

final class LatenciesTest {
  @Test
  void percentilesIgnoreOrderAndUnusedRoom() {
    var latencies = new Latencies(5000);
    for (long ms = 1000; ms > 0; ms--) {
      latencies.add(ms * 1_000_000);
    }

    assertThat(Arrays.stream(Percentile.values()).map(latencies::milliseconds))
        .containsExactly(500.0, 900.0, 990.0, 999.0);
  }
}
