package io.millrace.coordinator.lag;

import io.millrace.protocol.TopicPartition;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The facts from which the lag of a group is explained.
///
/// @param isReadFromOutside whether non-members commit offsets for it
/// @param dropouts the last members that dropped out
/// @param partitions the partitions for which the group has committed offsets
/// @param speed empty for the first sample
/// @param nowMs milliseconds since the epoch
public record LagFacts(
    String group,
    String state,
    int members,
    boolean isReadFromOutside,
    List<Dropout> dropouts,
    Map<TopicPartition, PartitionLag> partitions,
    Optional<Speed> speed,
    long nowMs) {
  public long records() {
    return partitions.values().stream().mapToLong(PartitionLag::records).sum();
  }
}
