package io.millrace.metadata.controller.partition;

import io.millrace.metadata.Partition;
import io.millrace.metadata.controller.decision.Decision;
import io.millrace.metadata.controller.decision.Situation;
import java.util.function.Consumer;
import java.util.function.Predicate;

/// The result of a command that changes a limited number of partitions, so that other commands can
/// run in between.
///
/// @param partitions the number of changed partitions
/// @param hasMore whether there may be more partitions for the command to change
public record Moved(int partitions, boolean hasMore) {

  /// Changes up to `limit` partitions that `concerned` accepts.
  public static Decision<Moved> some(
      Situation situation,
      int limit,
      Predicate<Partition> concerned,
      Consumer<PartitionChange> how) {
    PartitionChanges changes = new PartitionChanges(situation);
    boolean hasMore = changes.some(concerned, limit, how);
    return new Decision<>(changes.records(), new Moved(changes.records().size(), hasMore));
  }
}
