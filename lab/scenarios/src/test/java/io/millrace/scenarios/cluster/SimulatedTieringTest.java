package io.millrace.scenarios.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.fixture.Series;
import io.millrace.broker.fixture.SimulatedSeeds;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// A cluster with an object store under faults: see [SimulatedTieringRun].
@Tag("slow")
class SimulatedTieringTest {
  private static final int SEEDS = Series.count(4, 40);

  @Test
  @Timeout(SimulatedSeeds.LIMIT_SECONDS)
  void noRecordIsLostInTheStoreOrByARestore() throws Exception {
    List<String> summaries =
        SimulatedSeeds.check(SimulatedTieringRun.class, SEEDS, SimulatedTieringRun::run);
    if (System.getProperty("seeds") == null) {
      for (StoreInvariants.Activity activity : StoreInvariants.Activity.values()) {
        assertThat(String.join("\n", summaries)).containsPattern(activity + "=[1-9]");
      }
    }
  }
}
