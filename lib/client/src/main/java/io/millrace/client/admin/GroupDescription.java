package io.millrace.client.admin;

import io.millrace.protocol.TopicPartition;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A group and its members.
///
/// @param assignor the name of the partition assignor
public record GroupDescription(
    String id, String type, String state, String assignor, List<Member> members) {
  /// A group member.
  ///
  /// @param instanceId the static member's instance id; null for a dynamic member
  /// @param awaited the partitions that the member gets once other members have released them
  public record Member(
      String id,
      @Nullable String instanceId,
      String clientId,
      String host,
      Set<TopicPartition> partitions,
      Set<TopicPartition> awaited) {}
}
