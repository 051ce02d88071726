package io.millrace.scenarios.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.fixture.Series;
import io.millrace.broker.fixture.SimulatedSeeds;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Groups in the simulator: see [SimulatedGroupsRun], whose `main` runs any number of seeds.
@Timeout(300)
@Tag("slow")
final class SimulatedGroupsTest {
  private static final int SEEDS = Series.count(3, 100);

  @Test
  @Timeout(SimulatedSeeds.LIMIT_SECONDS)
  void nothingIsLostWhateverHappensToGroups() throws Exception {
    SimulatedSeeds.check(SimulatedGroupsRun.class, SEEDS, SimulatedGroupsRun::run);
  }

  @Test
  void theSameSeedGivesTheSameRun() {
    assertThat(SimulatedGroupsRun.run(7)).isEqualTo(SimulatedGroupsRun.run(7));
  }
}
