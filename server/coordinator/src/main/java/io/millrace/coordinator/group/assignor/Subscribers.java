package io.millrace.coordinator.group.assignor;

import io.millrace.protocol.Uuid;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/// The input of an [Assignor]: the members of a group and the topics to which they subscribe.
///
/// @param members by id
/// @param topics the topics that exist; members may subscribe to others too, which are ignored
public record Subscribers(SortedMap<String, Member> members, SortedMap<Uuid, Topic> topics) {

  /// A member, with the properties on which its assignment depends.
  ///
  /// @param topics to which it subscribes
  /// @param current its last assignment
  public record Member(
      @Nullable String instanceId,
      @Nullable String rack,
      SortedSet<Uuid> topics,
      Assignment current) {}

  /// A topic to which members subscribe.
  ///
  /// @param racks of the replicas of each partition; empty if no broker has a rack
  public record Topic(int partitionCount, List<? extends Set<String>> racks) {}
}
