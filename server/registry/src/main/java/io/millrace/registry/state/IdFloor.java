package io.millrace.registry.state;

/// The ID above which all contexts give new IDs. A restore raises it: the cluster that was backed
/// up may have given IDs after the restored time, and clients and records still have them.
///
/// That cluster may also have raised its own floor, and the backup does not show how far. So each
/// generation of clusters has its own 100,000 IDs in every million: the first continues at
/// 2,000,001 after damage, and the one that is restored from it at 2,100,001.
///
/// @param restore identifies the restore that has raised it
/// @param lostBelow the end of the last lost offsets of the topic that have raised it
public record IdFloor(long restore, int id, long lostBelow) {
  public static final IdFloor NONE = new IdFloor(0, 0, 0);

  /// How many IDs a cluster is assumed to have given at most after the restored time.
  private static final int SKIPPED_IDS = 100_000;

  private static final int GENERATIONS = 10;
  private static final int STEP = GENERATIONS * SKIPPED_IDS;

  /// The highest floor, which leaves some millions of IDs below 2^31.
  private static final int HIGHEST = 2_140_000_000;

  /// Returns the floor after a restore. It is a round number, so that people recognize it.
  ///
  /// @param clusters how many clusters may have continued from `state`, each with IDs of its own
  /// @param generation differs between clusters that have continued from one another
  public static IdFloor after(RegistryState state, long restore, long clusters, long generation) {
    int before = state.floor().id;
    long highest =
        state.ids().values().stream()
            .mapToInt(RegistryState.Ids::highest)
            .reduce(before, Math::max);
    long raised =
        (highest / STEP + 1 + clusters) * STEP
            + (long) Math.floorMod(generation, GENERATIONS) * SKIPPED_IDS;
    return new IdFloor(restore, (int) Math.min(raised, HIGHEST), state.floor().lostBelow);
  }

  /// Returns the floor after damage to the topic, whose lost records may have had the highest IDs.
  ///
  /// @param losses the number of lost ranges, each of which may have had a floor
  public static IdFloor afterLoss(
      RegistryState state, long lostBelow, int losses, long generation) {
    IdFloor raised = after(state, state.floor().restore, losses, generation);
    return new IdFloor(raised.restore, raised.id, lostBelow);
  }
}
