package io.millrace.coordinator.group.context;

import io.millrace.coordinator.Answers;
import io.millrace.coordinator.BatchLimit;
import io.millrace.coordinator.Computations;
import io.millrace.coordinator.Now;
import io.millrace.coordinator.StateBudget;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.CommittedMetadata;
import io.millrace.protocol.Uuid;
import java.util.Collection;

/// The settings, metadata and services that a [GroupPart] works with.
///
/// @param groups of all kinds
/// @param computations whose results come back through [GroupPart#onTimeout]
/// @param limit of the records of one decision
/// @param budget of all groups of the node
/// @param <T> the timeouts of the part
public record GroupContext<T>(
    GroupSettings settings,
    CommittedMetadata metadata,
    Groups groups,
    Timeouts<T> timeouts,
    Answers answers,
    Computations<T> computations,
    BatchLimit limit,
    StateBudget budget) {
  /// An upper bound for a batch header plus the length fields of its records.
  private static final int BATCH_OVERHEAD = 256;

  /// The maximum that one step of a long operation writes, because other commands wait meanwhile.
  private static final int STEP_BYTES = 256 * 1024;

  public ClusterImage image() {
    return metadata.committed();
  }

  /// Remembers that a member is gone, and why.
  public void noteDeparture(
      String groupId,
      String memberId,
      String clientId,
      String clientHost,
      Rebalances.Cause cause,
      Now now) {
    groups
        .rebalances()
        .note(
            groupId, new Rebalances.Departure(memberId, clientId, clientHost, cause, now.wallMs()));
  }

  /// How many bytes the keys and values of one decision may take.
  public long maxRecordBytes() {
    return limit.bytes() - (long) BATCH_OVERHEAD;
  }

  /// How many bytes one step of a long operation may write.
  public long maxStepBytes() {
    return Math.clamp(maxRecordBytes() / 2, 1, STEP_BYTES);
  }

  /// Whether clients know one of these topics by an alias. A member's assignment may then stay the
  /// same while its ids change.
  public boolean hasAlias(Collection<Uuid> topicIds) {
    return topicIds.stream().anyMatch(image().topics().aliases()::has);
  }
}
