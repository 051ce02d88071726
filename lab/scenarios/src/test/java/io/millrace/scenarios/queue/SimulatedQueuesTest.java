package io.millrace.scenarios.queue;

import io.millrace.broker.fixture.SimulatedSeeds;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// A share group in a cluster under faults: see [SimulatedQueuesRun].
class SimulatedQueuesTest {
  private static final int SEEDS = 5;
  private static final int NIGHTLY_SEEDS = 1_000;

  @Test
  @Timeout(SimulatedSeeds.LIMIT_SECONDS)
  void everyRecordIsFinishedOnceInOrderAndOnTime() throws Exception {
    SimulatedSeeds.check(SimulatedQueuesRun.class, SEEDS, SimulatedQueuesRun::run);
  }

  @Tag("nightly")
  @Test
  @Timeout(SimulatedSeeds.LIMIT_SECONDS)
  void thatHoldsWithManySeeds() throws Exception {
    SimulatedSeeds.check(SimulatedQueuesRun.class, NIGHTLY_SEEDS, SimulatedQueuesRun::run);
  }
}
