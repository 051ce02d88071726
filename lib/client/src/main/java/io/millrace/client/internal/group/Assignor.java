package io.millrace.client.internal.group;

import io.millrace.protocol.TopicPartition;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;

/// Assigns partitions to the members of a classic group. It runs on the group leader, which may be
/// this client or any other.
interface Assignor {
  /// A member to assign partitions to.
  ///
  /// @param owned the member's current partitions
  /// @param generation the generation in which it got them
  record Candidate(String id, Set<String> topics, Set<TopicPartition> owned, int generation) {}

  /// Returns the protocol name by which members agree on the assignor.
  String name();

  /// Returns each member's partitions.
  ///
  /// @param partitions the partition count of each topic
  Map<String, Set<TopicPartition>> assign(
      List<Candidate> members, SortedMap<String, Integer> partitions);
}
