package io.millrace.test;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.host.jdk.JdkHost;
import io.millrace.protocol.message.ApiKey;
import java.time.Duration;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// What may happen after a request has taken a delay, but before it starts to wait.
@Timeout(300)
final class FaultsTest {
  private static final Duration DELAY = Duration.ofHours(1);

  private final TestClock clock = new TestClock(new JdkHost((_, _) -> {}).clock());
  private final Faults faults = new Faults();

  private Faults.Taken takeDelay() {
    faults.add(ApiKey.FETCH, new Faults.Fault.Delay(DELAY), 1);
    return Objects.requireNonNull(faults.take(ApiKey.FETCH, clock));
  }

  @Test
  void aDelayEndsIfTheBrokerHasStopped() throws InterruptedException {
    Faults.Taken taken = takeDelay();
    faults.clear();

    faults.await(clock, taken);

    assertThat(clock.isPast(taken.end())).isFalse();
  }

  @Test
  void aDelayEndsIfTheClockHasAdvanced() throws InterruptedException {
    Faults.Taken taken = takeDelay();
    clock.advance(DELAY);

    assertThat(clock.isPast(taken.end())).isTrue();
    faults.await(clock, taken);
  }
}
