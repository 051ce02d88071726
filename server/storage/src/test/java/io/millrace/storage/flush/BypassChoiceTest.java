package io.millrace.storage.flush;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/// The choice on disks whose throughput with and without the journal is known.
final class BypassChoiceTest {
  private final BypassChoice choice = new BypassChoice();
  private final SplittableRandom random = new SplittableRandom(1);
  private boolean bypasses = true;

  /// Runs five minutes of noisy load. Returns the share of the windows that bypass the journal.
  private double share(double rateWithBypass, double rateWithJournal) {
    int count = 0;
    for (int window = 0; window < 3_000; window++) {
      bypasses =
          choice.next((bypasses ? rateWithBypass : rateWithJournal) * random.nextDouble(0.8, 1.2));
      count += bypasses ? 1 : 0;
    }
    return count / 3_000.0;
  }

  @Test
  void aDiskThatIsShortOfBytesWritesThemOnce() {
    assertThat(share(100, 50)).isGreaterThan(0.98);
  }

  @Test
  void aLoadThatBothWaysCarryIsWrittenOnce() {
    assertThat(share(100, 100)).isGreaterThan(0.98);
  }

  @Test
  void aDiskThatIsShortOfOperationsUsesTheJournal() {
    assertThat(share(30, 100)).isLessThan(0.02);
  }

  @Test
  void theChoiceFollowsAChangeOfTheLoad() {
    share(100, 50);
    assertThat(share(30, 100)).isLessThan(0.12);
    assertThat(share(100, 50)).isGreaterThan(0.88);
  }
}
