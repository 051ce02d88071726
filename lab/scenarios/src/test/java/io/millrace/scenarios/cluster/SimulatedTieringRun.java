package io.millrace.scenarios.cluster;

import io.millrace.broker.fixture.SimulatedCluster;
import io.millrace.broker.fixture.SimulatedSeeds;

/// A [SimulatedClusterRun] with tiered topics, a backup, and faults of the store. Two seeds in five
/// end in a [ClusterDisaster].
public final class SimulatedTieringRun {
  private SimulatedTieringRun() {}

  /// Runs seeds, one or a range: `1 5 100-200`.
  public static void main(String[] seeds) {
    SimulatedSeeds.run(seeds, SimulatedTieringRun::run);
  }

  public static SimulatedSeeds.Result run(long seed) {
    return SimulatedClusterRun.run(
        SimulatedTieringTest.class,
        seed,
        SimulatedCluster.Seams.NONE,
        seed % 5 % 2 == 1
            ? SimulatedClusterRun.Variant.DISASTER
            : SimulatedClusterRun.Variant.TIERED);
  }
}
