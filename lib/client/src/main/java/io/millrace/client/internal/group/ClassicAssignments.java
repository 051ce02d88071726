package io.millrace.client.internal.group;

import io.millrace.protocol.TopicPartition;
import java.nio.ByteBuffer;
import java.util.Set;

/// Reads what the leader of a classic group has given to a member.
public final class ClassicAssignments {
  private ClassicAssignments() {}

  /// None if it is empty, or from a program that uses groups for something else.
  public static Set<TopicPartition> partitions(ByteBuffer assignment) {
    try {
      return ClassicProtocol.partitions(assignment);
    } catch (RuntimeException e) {
      return Set.of();
    }
  }
}
