package io.millrace.scenarios.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.fixture.Series;
import io.millrace.broker.fixture.SimulatedSeeds;
import io.millrace.workloads.ProductPipeline;
import io.millrace.workloads.ProductPipeline.Flaw;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Transactions in the simulator: see [SimulatedTransactionsRun], whose `main` runs as many seeds
/// as one likes.
@Timeout(300)
@Tag("slow")
final class SimulatedTransactionsTest {
  private static final int SEEDS = Series.count(3, 100);

  @Test
  @Timeout(SimulatedSeeds.LIMIT_SECONDS)
  void everyInputIsProcessedExactlyOnceWhateverHappens() throws Exception {
    SimulatedSeeds.check(SimulatedTransactionsRun.class, SEEDS, SimulatedTransactionsRun::run);
  }

  @Test
  void theSameSeedGivesTheSameRun() {
    assertThat(SimulatedTransactionsRun.run(7)).isEqualTo(SimulatedTransactionsRun.run(7));
  }

  /// Shows that the check can find bugs.
  @ParameterizedTest
  @EnumSource(value = Flaw.class, mode = EnumSource.Mode.EXCLUDE, names = "NONE")
  void theBugsOfApplicationsAreFound(Flaw flaw) {
    boolean isFound = false;
    for (long seed = 0; seed < 100 && !isFound; seed++) {
      try {
        SimulatedTransactionsRun.run(seed, flaw);
      } catch (AssertionError e) {
        // Some bugs make the run wait in vain for the end of the input; that does not count as
        // found.
        isFound = String.valueOf(e.getMessage()).contains(ProductPipeline.NOT_EXACTLY_ONCE);
      }
    }
    assertThat(isFound).isTrue();
  }
}
