package io.millrace.registry.node;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.Topic;
import io.millrace.metadata.archive.PartitionArchive;
import io.millrace.registry.state.IdFloor;
import io.millrace.registry.state.RegistryState;
import io.millrace.registry.state.StoreRecord;
import io.millrace.storage.file.OffsetRange;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// Makes the registry skip the IDs that were given after the time of a restored backup. A restore
/// writes only metadata, so the first change after it stores the new [IdFloor]. The same goes for
/// the IDs of records that the topic has lost, by damage or by a failover.
final class RestoredIds {
  /// A restored log skips about this many offsets for each cluster that it has continued in.
  private static final double SKIPPED_OFFSETS = 1e9;

  private RestoredIds() {}

  /// Returns the record that has to precede a change; empty if the state has the floor it needs.
  ///
  /// @param logEnd the end of the topic's log, which may not have made a pending skip yet
  static Optional<StoreRecord> floorFor(
      RegistryState state,
      ClusterImage image,
      Topic topic,
      List<OffsetRange> damaged,
      long logEnd) {
    List<OffsetRange> lost = new ArrayList<>(damaged);
    image
        .mirrors()
        .partition(topic.id(), RegistryTopic.PARTITION)
        .filter(cut -> cut.nextOffset() >= 0)
        .ifPresent(cut -> lost.add(new OffsetRange(cut.lostFrom(), cut.nextOffset())));
    lost.sort(Comparator.comparingLong(OffsetRange::to));
    PartitionArchive.Restored restored =
        image.archive().of(topic.id(), RegistryTopic.PARTITION).restored();
    int sources = image.archive().state().sources().size();
    long nextOffset =
        Math.max(Math.max(logEnd, restored.nextOffset()), lost.isEmpty() ? 0 : lost.getLast().to());
    // A topic that was created after a restore has skipped no offsets. It counts backwards, so that
    // it differs from a cluster that continues it.
    long generation =
        nextOffset >= SKIPPED_OFFSETS ? (long) (nextOffset / SKIPPED_OFFSETS) : -sources;
    if (restored.end() >= 0 && restored.nextOffset() != state.floor().restore()) {
      // A restore to a time before an earlier restore has to skip the IDs of both.
      long clusters =
          Math.max(1, Math.round((restored.nextOffset() - restored.end()) / SKIPPED_OFFSETS));
      // An earlier restore may not have stored its floor by the restored time.
      clusters = Math.max(clusters, sources);
      // Damage may have taken the floor of this restore, with the IDs above it.
      clusters += lost.size();
      return Optional.of(
          StoreRecord.floor(IdFloor.after(state, restored.nextOffset(), clusters, generation)));
    }
    if (!lost.isEmpty() && lost.getLast().to() > state.floor().lostBelow()) {
      OffsetRange last = lost.getLast();
      int clusters = (int) ((last.to() - last.from()) / SKIPPED_OFFSETS);
      return Optional.of(
          StoreRecord.floor(
              IdFloor.afterLoss(state, last.to(), lost.size() + sources + clusters, generation)));
    }
    // The first schema may have been registered after the restored time.
    boolean isNew = state.ids().isEmpty() && state.floor().equals(IdFloor.NONE);
    return isNew && sources > 0
        ? Optional.of(StoreRecord.floor(IdFloor.after(state, 0, sources, generation)))
        : Optional.empty();
  }
}
