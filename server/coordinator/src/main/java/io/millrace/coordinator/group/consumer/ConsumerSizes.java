package io.millrace.coordinator.group.consumer;

import io.millrace.coordinator.HeapSizes;
import io.millrace.coordinator.group.assignor.Assignment;
import io.millrace.coordinator.group.membership.OwnedPartitions;
import io.millrace.coordinator.group.record.ConsumerGroupMemberMetadataValue;
import io.millrace.coordinator.group.record.ConsumerGroupRegularExpressionValue;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/// Estimates the heap that the parts of a consumer group take.
final class ConsumerSizes {
  /// The size of a group without members, on top of what every group takes.
  static final int GROUP_BYTES = 300;

  /// A member without its names and partitions: it is in several maps, and has timers.
  private static final int MEMBER_BYTES = 700;

  /// A partition of a member: its epoch, and its entry in the index of the owners.
  private static final int PARTITION_BYTES = 130;

  private static final int TOPIC_BYTES = 220;

  /// A topic name that a regular expression has matched. The string is shared with the metadata,
  /// unless it was loaded from the log.
  private static final int MATCH_BYTES = 80;

  private ConsumerSizes() {}

  static long of(@Nullable ConsumerMember member) {
    if (member == null) {
      return 0;
    }
    ConsumerGroupMemberMetadataValue metadata = member.metadata();
    long bytes = MEMBER_BYTES + 4 * HeapSizes.of(member.id());
    bytes += HeapSizes.of(metadata.instanceId()) + HeapSizes.of(metadata.rackId());
    bytes += HeapSizes.of(metadata.clientId()) + HeapSizes.of(metadata.clientHost());
    bytes += 2 * HeapSizes.of(metadata.subscribedTopicRegex());
    for (String topic : member.topicNames()) {
      bytes += HeapSizes.ENTRY + HeapSizes.of(topic);
    }
    ConsumerGroupMemberMetadataValue.ClassicMemberMetadata classic = member.classic();
    if (classic != null) {
      for (var protocol : classic.supportedProtocols()) {
        bytes += 120 + HeapSizes.of(protocol.name()) + protocol.metadata().remaining();
      }
    }
    return bytes + of(member.current().assigned()) + of(member.current().pendingRevocation());
  }

  private static long of(OwnedPartitions owned) {
    long bytes = 0;
    for (SortedMap<Integer, Integer> partitions : owned.byTopic().values()) {
      bytes += TOPIC_BYTES + (long) PARTITION_BYTES * partitions.size();
    }
    return bytes;
  }

  static long of(@Nullable Assignment target) {
    return target == null ? 0 : 120 + 48L * target.topicCount() + 4L * target.size();
  }

  static long of(String regex, ConsumerGroupRegularExpressionValue resolved) {
    return 120 + HeapSizes.of(regex) + (long) MATCH_BYTES * resolved.topics().size();
  }
}
