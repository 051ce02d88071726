package io.millrace.scenarios.cluster;

import io.millrace.broker.fixture.SimulatedSeeds;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// A cluster under faults: see [SimulatedClusterRun].
@Tag("slow")
class SimulatedClusterTest {
  private static final int SEEDS = 4;

  @Test
  @Timeout(SimulatedSeeds.LIMIT_SECONDS)
  void whatClientsWereToldStaysTrueAndTheClusterRecovers() throws Exception {
    SimulatedSeeds.check(SimulatedClusterRun.class, SEEDS, SimulatedClusterRun::run);
  }
}
