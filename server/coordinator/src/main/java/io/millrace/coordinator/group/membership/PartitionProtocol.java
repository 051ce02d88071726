package io.millrace.coordinator.group.membership;

import io.millrace.coordinator.group.assignor.Assignment;
import io.millrace.coordinator.group.context.RecordSizes;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// A type of group whose members are assigned partitions.
public interface PartitionProtocol<G> extends AssignmentProtocol<G, Assignment> {
  /// The largest size of the epochs and lengths in the record of a member's partitions.
  int MEMBER_OVERHEAD = 160;

  /// The largest size of a topic in that record: its id and the lengths of two lists.
  long TOPIC_OVERHEAD = 28;

  /// Returns the id that a member of `before` has in `now`; null if it has left.
  @Nullable String currentId(G before, G now, String memberId);

  @Override
  default SortedMap<String, Assignment> ofPresentMembers(
      G before, G now, SortedMap<String, Assignment> targets) {
    TreeMap<String, Assignment> present = new TreeMap<>();
    targets.forEach(
        (memberId, target) -> {
          String id = currentId(before, now, memberId);
          if (id != null) {
            present.put(id, target);
          }
        });
    return present;
  }

  /// The largest record is that of a member's partitions, with the epoch in which it got each.
  @Override
  default int excessPartitions(
      String groupId, String memberId, Assignment target, long limitBytes) {
    long bytes =
        RecordSizes.OVERHEAD
            + MEMBER_OVERHEAD
            + RecordSizes.ofText(groupId)
            + RecordSizes.ofText(memberId)
            + target.topicCount() * TOPIC_OVERHEAD
            + target.size() * 2L * Integer.BYTES;
    return bytes > limitBytes ? target.size() : 0;
  }
}
