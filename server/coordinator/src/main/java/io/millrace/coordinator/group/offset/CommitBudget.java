package io.millrace.coordinator.group.offset;

import io.millrace.coordinator.Decision;
import io.millrace.coordinator.Now;
import io.millrace.coordinator.StateBudget;
import io.millrace.coordinator.group.context.GroupContext;
import io.millrace.coordinator.group.context.Groups;

/// Checks the offsets of one commit against the [StateBudget]. An offset that replaces another one
/// needs no extra space, unless its metadata is longer or it is pending in a transaction.
final class CommitBudget {
  private final StateBudget budget;
  private final OffsetTable table;
  private final String groupId;
  private final boolean isNewGroup;
  private final boolean isTransactional;
  private long bytes;
  private boolean hasRefused;

  /// The last block that was counted as new.
  private String blockTopic = "";

  private int blockNumber;

  CommitBudget(
      GroupContext<?> context, OffsetTable table, String groupId, boolean isTransactional) {
    this.budget = context.budget();
    this.table = table;
    this.groupId = groupId;
    this.isNewGroup = context.groups().find(groupId) == null;
    this.isTransactional = isTransactional;
    this.bytes = isNewGroup ? Groups.heapBytesOfNew(groupId) : 0;
  }

  /// Returns false if the offset does not fit into the budget.
  boolean tryReserve(String topic, int partition, String metadata, long expireMs) {
    OffsetBlock block = table.block(groupId, topic, partition);
    int index = block == null ? -1 : block.indexOf(partition);
    long growth = OffsetBlock.extraBytes(metadata, expireMs);
    if (block != null && index >= 0) {
      growth -= block.extraBytesAt(index);
    } else {
      boolean isCounted =
          topic.equals(blockTopic) && OffsetBlock.numberOf(partition) == blockNumber;
      growth +=
          OffsetBlock.OFFSET_BYTES + (block != null || isCounted ? 0 : OffsetBlock.BLOCK_BYTES);
    }
    if (isTransactional) {
      growth = Math.max(growth, OffsetTable.pendingBytes(metadata));
    }
    StateBudget.Claim claim =
        isNewGroup
            ? StateBudget.Claim.NEW
            : index < 0 ? StateBudget.Claim.GROWTH : StateBudget.Claim.ESSENTIAL;
    if (growth > 0 && !budget.hasRoom(claim, bytes + growth)) {
      hasRefused = true;
      return false;
    }
    bytes += Math.max(0, growth);
    blockTopic = topic;
    blockNumber = OffsetBlock.numberOf(partition);
    return true;
  }

  /// Makes the decision count and log the rejection, if there was one.
  <A> Decision<A> noting(Decision<A> decision, Now now) {
    return hasRefused
        ? decision.changing(() -> budget.noteRefusal("offsets of group " + groupId, now))
        : decision;
  }
}
