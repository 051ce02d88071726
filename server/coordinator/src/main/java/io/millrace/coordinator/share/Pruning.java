package io.millrace.coordinator.share;

import io.millrace.coordinator.Commands;
import io.millrace.coordinator.CoordinatorException;
import io.millrace.coordinator.Decision;
import io.millrace.coordinator.Now;
import io.millrace.coordinator.StateRecord;
import io.millrace.metadata.ClusterImage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Shortens a partition of `__share_group_state`, which cannot be compacted because updates build
/// on each other. It appends the whole state again, after which all earlier records can be deleted.
/// The state of topics that are deleted for good is left out.
public final class Pruning {
  /// The number of obsolete records and ranges at which a partition is pruned ahead of its time, so
  /// that a new coordinator loads it quickly.
  private static final long EARLY_COUNT = 200_000;

  /// The number of records and ranges after which a step lets other commands have their turn.
  private static final int STEP_SIZE = 10_000;

  private static final Duration COMMIT_LIMIT = Duration.ofSeconds(30);

  private Pruning() {}

  /// Appends the state again if that pays off. Returns the offset below which records are obsolete,
  /// once that is committed; -1 if there is nothing to delete.
  ///
  /// @param isDue whether the prune interval has passed
  public static long run(Commands<ShareStateMachine> shard, boolean isDue)
      throws CoordinatorException, InterruptedException {
    Cut cut = shard.submit((machine, _) -> begin(machine, isDue)).await(COMMIT_LIMIT);
    if (cut.offset() < 0) {
      return -1;
    }
    Optional<SharePartitionKey> next = Optional.empty();
    do {
      Optional<SharePartitionKey> from = next;
      // The commands of one term go to one machine, so no state can be missed in between.
      next = cut.term().submit((machine, now) -> step(machine, from, now)).await(COMMIT_LIMIT);
    } while (next.isPresent());
    return cut.offset();
  }

  /// The offset from which the state is repeated, and the leadership in which that happens.
  private record Cut(long offset, Commands<ShareStateMachine> term) {}

  private static Decision<Cut> begin(ShareStateMachine machine, boolean isDue) {
    ClusterImage image = machine.metadata.committed();
    long size = 0;
    boolean hasDeletedTopics = false;
    for (var each : machine.entries.entrySet()) {
      size += 2 + each.getValue().state.rangeCount();
      hasDeletedTopics |= isDue && !each.getKey().isKeptIn(image);
    }
    boolean paysOff = machine.appliedCount() > size + (isDue ? 0 : EARLY_COUNT);
    return Decision.reply(
        new Cut(
            paysOff || hasDeletedTopics ? machine.nextOffset() : -1, machine.context.commands()));
  }

  /// Repeats some share partitions. The answer is the key with which the next step begins.
  private static Decision<Optional<SharePartitionKey>> step(
      ShareStateMachine machine, Optional<SharePartitionKey> from, Now now) {
    ClusterImage image = machine.metadata.committed();
    List<StateRecord> records = new ArrayList<>();
    long size = 0;
    for (var each : from.map(machine.entries::tailMap).orElse(machine.entries).entrySet()) {
      SharePartitionKey key = each.getKey();
      ShareStateMachine.Entry entry = each.getValue();
      if (size >= STEP_SIZE) {
        return Decision.of(records, Optional.of(key)).cutAnywhere();
      }
      size += 1 + entry.state.rangeCount();
      records.addAll(
          key.isKeptIn(image)
              ? StateRecords.restatement(
                  key,
                  entry.epochs,
                  entry.state,
                  entry.marks,
                  machine.context.limit(),
                  now.wallMs())
              : List.of(StateRecords.tombstone(key)));
    }
    return Decision.of(records, Optional.<SharePartitionKey>empty())
        .cutAnywhere()
        .changing(machine::resetAppliedCount);
  }
}
