package io.millrace.client.internal.group;

import io.millrace.protocol.TopicPartition;
import java.nio.ByteBuffer;
import java.util.Set;

/// Decodes a member's assignment in a classic group.
public final class ClassicAssignments {
  private ClassicAssignments() {}

  /// Returns no partitions if the assignment is empty or does not use the consumer protocol type.
  public static Set<TopicPartition> partitions(ByteBuffer assignment) {
    try {
      return ClassicProtocol.partitions(assignment);
    } catch (RuntimeException e) {
      return Set.of();
    }
  }
}
