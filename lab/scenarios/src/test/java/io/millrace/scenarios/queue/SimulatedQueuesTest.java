package io.millrace.scenarios.queue;

import io.millrace.broker.fixture.Series;
import io.millrace.broker.fixture.SimulatedSeeds;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// A share group in a cluster under faults: see [SimulatedQueuesRun].
@Tag("slow")
class SimulatedQueuesTest {
  private static final int SEEDS = Series.count(2, 50);

  @Test
  @Timeout(SimulatedSeeds.LIMIT_SECONDS)
  void everyRecordIsFinishedOnceInOrderAndOnTime() throws Exception {
    SimulatedSeeds.check(SimulatedQueuesRun.class, SEEDS, SimulatedQueuesRun::run);
  }
}
