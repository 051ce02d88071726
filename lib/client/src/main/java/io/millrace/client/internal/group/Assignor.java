package io.millrace.client.internal.group;

import io.millrace.protocol.TopicPartition;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;

/// Decides in a classic group who gets which partitions. The leader of the group runs it, which may
/// be this program or any other client.
interface Assignor {
  /// A member that takes part.
  ///
  /// @param owned what it had until now
  /// @param generation in which it got that
  record Candidate(String id, Set<String> topics, Set<TopicPartition> owned, int generation) {}

  /// The name by which members agree on it.
  String name();

  /// Returns the partitions of every member.
  ///
  /// @param partitions how many partitions each topic has
  Map<String, Set<TopicPartition>> assign(
      List<Candidate> members, SortedMap<String, Integer> partitions);
}
