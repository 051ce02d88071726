package io.millrace.scenarios.cluster;

import io.millrace.broker.fixture.SimulatedSeeds;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// A cluster under faults: see [SimulatedClusterRun].
class SimulatedClusterTest {
  private static final int SEEDS = 10;
  private static final int NIGHTLY_SEEDS = 1_000;

  @Test
  @Timeout(SimulatedSeeds.LIMIT_SECONDS)
  void whatClientsWereToldStaysTrueAndTheClusterRecovers() throws Exception {
    SimulatedSeeds.check(SimulatedClusterRun.class, SEEDS, SimulatedClusterRun::run);
  }

  @Tag("nightly")
  @Test
  @Timeout(SimulatedSeeds.LIMIT_SECONDS)
  void itDoesSoWithManySeeds() throws Exception {
    SimulatedSeeds.check(SimulatedClusterRun.class, NIGHTLY_SEEDS, SimulatedClusterRun::run);
  }
}
