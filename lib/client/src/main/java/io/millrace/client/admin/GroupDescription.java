package io.millrace.client.admin;

import io.millrace.protocol.TopicPartition;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A group with its members.
///
/// @param assignor who decides which member gets what
public record GroupDescription(
    String id, String type, String state, String assignor, List<Member> members) {
  /// Somebody who takes part.
  ///
  /// @param instanceId the name that outlives its process; null if it has none
  /// @param awaited what it will get when others have given it up
  public record Member(
      String id,
      @Nullable String instanceId,
      String clientId,
      String host,
      Set<TopicPartition> partitions,
      Set<TopicPartition> awaited) {}
}
