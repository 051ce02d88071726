package io.millrace.coordinator.group.classic;

import io.millrace.coordinator.HeapSizes;
import io.millrace.coordinator.StateRecord;
import io.millrace.coordinator.group.embedded.Bytes;
import io.millrace.coordinator.group.record.GroupMetadataKey;
import io.millrace.coordinator.group.record.GroupMetadataValue;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The records of classic groups, as Kafka writes them: one for a group with all its members.
final class ClassicRecords {
  private static final int VALUE_VERSION = 3;

  private ClassicRecords() {}

  static StateRecord group(ClassicGroup group) {
    return StateRecord.of(key(group.id()), value(group), VALUE_VERSION);
  }

  static StateRecord noGroup(String groupId) {
    return StateRecord.tombstone(key(groupId));
  }

  private static GroupMetadataKey key(String groupId) {
    return GroupMetadataKey.builder().group(groupId).build();
  }

  static GroupMetadataValue value(ClassicGroup group) {
    List<GroupMetadataValue.MemberMetadata> members = new ArrayList<>();
    for (ClassicMember member : group.members()) {
      members.add(
          GroupMetadataValue.MemberMetadata.builder()
              .memberId(member.id())
              .groupInstanceId(member.instanceId())
              .clientId(member.identity().clientId())
              .clientHost(member.identity().clientHost())
              .rebalanceTimeout(member.rebalanceTimeoutMs())
              .sessionTimeout(member.sessionTimeoutMs())
              .subscription(ByteBuffer.wrap(member.metadata(group.protocolName())))
              .assignment(ByteBuffer.wrap(member.assignment()))
              .build());
    }
    return GroupMetadataValue.builder()
        .protocolType(group.protocolType())
        .generation(group.generation())
        .protocol(group.protocolName())
        .leader(group.leaderId())
        .currentStateTimestamp(group.stateSinceMs().orElse(-1))
        .members(members)
        .build();
  }

  /// Estimates a record's heap size. Its members may since have left or sent other bytes.
  static long heapBytes(@Nullable GroupMetadataValue value) {
    if (value == null) {
      return 0;
    }
    long bytes = 300 + HeapSizes.of(value.protocol());
    for (GroupMetadataValue.MemberMetadata member : value.members()) {
      bytes += 160 + member.subscription().remaining() + member.assignment().remaining();
      bytes +=
          HeapSizes.of(member.memberId())
              + HeapSizes.of(member.groupInstanceId())
              + HeapSizes.of(member.clientId());
    }
    return bytes;
  }

  /// The member that a record describes.
  static ClassicMember member(
      GroupMetadataValue.MemberMetadata written, @Nullable String protocol) {
    return new ClassicMember(
            new ClassicMember.Identity(
                written.memberId(),
                written.groupInstanceId(),
                written.clientId(),
                written.clientHost()),
            written.rebalanceTimeout() < 0 ? written.sessionTimeout() : written.rebalanceTimeout(),
            written.sessionTimeout(),
            List.of(
                new ClassicMember.Protocol(
                    protocol == null ? "" : protocol, Bytes.copy(written.subscription()))))
        .assigned(Bytes.copy(written.assignment()));
  }
}
