package io.millrace.broker;

/// A [SimulatedClusterRun] with tiered topics, a backup, and faults of the store. Two seeds in five
/// end in a [ClusterDisaster].
final class SimulatedTieringRun {
  private SimulatedTieringRun() {}

  /// Runs seeds, one or a range: `1 5 100-200`.
  public static void main(String[] seeds) {
    SimulatedSeeds.run(seeds, SimulatedTieringRun::run);
  }

  static SimulatedSeeds.Result run(long seed) {
    return SimulatedClusterRun.run(
        SimulatedTieringTest.class,
        seed,
        SimulatedCluster.Seams.NONE,
        seed % 5 % 2 == 1
            ? SimulatedClusterRun.Variant.DISASTER
            : SimulatedClusterRun.Variant.TIERED);
  }
}
