package io.millrace.listeners.net;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Collections;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class ConnectionLimitsTest {
  private static ConnectionLimits limits(int maxRequestBytes) {
    AdmissionLimits admission =
        new AdmissionLimits(
            10,
            Collections.emptySortedMap(),
            10,
            Collections.emptySortedMap(),
            Set.of("CONTROLLER"));
    return new ConnectionLimits(maxRequestBytes, admission, Duration.ZERO, Duration.ZERO);
  }

  /// Otherwise a lagging voter would never get the metadata that it lacks.
  @Test
  void otherNodesMaySendMetadataHoweverSmallTheRequestsOfClientsHaveToBe() {
    assertThat(limits(1_000_000).maxRequestBytes("PLAINTEXT")).isEqualTo(1_000_000);
    assertThat(limits(1_000_000).maxRequestBytes("CONTROLLER")).isGreaterThan(8 << 20);
    assertThat(limits(100 << 20).maxRequestBytes("CONTROLLER")).isEqualTo(100 << 20);
  }
}
