package io.millrace.scenarios.swarm;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.fixture.SimulatedSeeds;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Tag("slow")
class SwarmTest {
  private static final int SEEDS = 20;

  @Test
  @Timeout(SimulatedSeeds.LIMIT_SECONDS)
  void allFeaturesAreRightTogether() throws Exception {
    SimulatedSeeds.check(SwarmRun.class, SEEDS, SwarmRun::run);
  }

  @Test
  @Timeout(SimulatedSeeds.LIMIT_SECONDS)
  void aMirrorFollows() {
    assertThat(SwarmRun.run(MirrorFeature.FIRST_SEED).summary()).contains("mirror audit");
  }
}
