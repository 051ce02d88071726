package io.millrace.scenarios.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.fixture.Series;
import io.millrace.broker.fixture.SimulatedSeeds;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// A cluster under faults: see [SimulatedClusterRun].
@Tag("slow")
class SimulatedClusterTest {
  private static final int SEEDS = Series.count(2, 40);

  @Test
  @Timeout(SimulatedSeeds.LIMIT_SECONDS)
  void whatClientsWereToldStaysTrueAndTheClusterRecovers() throws Exception {
    SimulatedSeeds.check(SimulatedClusterRun.class, SEEDS, SimulatedClusterRun::run);
  }

  @Test
  @Timeout(SimulatedSeeds.LIMIT_SECONDS)
  void soItIsDuringARollingUpgradeToStreams() {
    for (int seed = 0; seed < Integer.getInteger("millrace.rounds", 1); seed++) {
      FetchTap tap = new FetchTap(broker -> broker % 3 == 1);
      var _ = SimulatedClusterRun.run(seed, tap);
      assertThat(tap.responses).isPositive();
    }
  }
}
