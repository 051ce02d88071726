package io.millrace.listeners.metrics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.time.Duration;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class RecentTimesTest {
  private static final double[] SHARES = {0.01, 0.5, 0.75, 0.99, 0.999, 1};

  /// Compared with a sorted list of all times.
  @Test
  void quantilesAreExactToASixteenth() {
    Random random = new Random(18);
    for (int round = 0; round < 200; round++) {
      RecentTimes times = new RecentTimes(0);
      long[] all = new long[1 + random.nextInt(2000)];
      for (int i = 0; i < all.length; i++) {
        all[i] = (long) Math.pow(2, random.nextDouble() * 45);
        times.add(all[i], 0);
      }
      Arrays.sort(all);
      double[] quantiles = times.quantiles(0, SHARES);
      for (int i = 0; i < SHARES.length; i++) {
        double exact = all[(int) Math.ceil(SHARES[i] * all.length) - 1] / 1e6;
        assertThat(quantiles[i]).isCloseTo(exact, within(exact / 16 + 0.001));
      }
    }
  }

  @Test
  void timesAreForgottenAfterTwoMinutes() {
    RecentTimes times = new RecentTimes(0);
    times.add(Duration.ofMillis(8).toNanos(), 0);
    assertThat(times.quantiles(Duration.ofSeconds(59).toNanos(), 1)[0]).isGreaterThan(7);
    assertThat(times.quantiles(Duration.ofSeconds(61).toNanos(), 1)[0]).isGreaterThan(7);
    assertThat(times.quantiles(Duration.ofSeconds(122).toNanos(), 1)[0]).isNaN();
  }
}
