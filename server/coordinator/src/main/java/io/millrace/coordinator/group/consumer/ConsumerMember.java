package io.millrace.coordinator.group.consumer;

import io.millrace.coordinator.group.embedded.Bytes;
import io.millrace.coordinator.group.membership.MemberAssignment;
import io.millrace.coordinator.group.record.ConsumerGroupMemberMetadataValue;
import io.millrace.coordinator.group.record.ConsumerGroupMemberMetadataValue.ClassicMemberMetadata;
import io.millrace.coordinator.group.record.ConsumerGroupMemberMetadataValue.ClassicProtocol;
import io.millrace.protocol.Uuid;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A member of a consumer group. Immutable.
///
/// @param metadata the properties that it has sent, such as its subscription
/// @param current its epoch and partitions
public record ConsumerMember(
    String id, ConsumerGroupMemberMetadataValue metadata, MemberAssignment current) {
  /// The epoch in the request of a member that joins.
  static final int JOIN_EPOCH = 0;

  /// The epoch in the request of a member that leaves.
  static final int LEAVE_EPOCH = -1;

  /// The epoch in the request of a static member that leaves and will come back.
  static final int LEAVE_STATIC_EPOCH = -2;

  public static final ConsumerGroupMemberMetadataValue NO_METADATA =
      ConsumerGroupMemberMetadataValue.builder()
          .instanceId(null)
          .rackId(null)
          .subscribedTopicRegex(null)
          .serverAssignor(null)
          .classicMemberMetadata(null)
          .build();

  static ConsumerMember joining(String id) {
    return new ConsumerMember(id, NO_METADATA, MemberAssignment.NEW);
  }

  /// A copy without references to the buffers from which the record was read, and with the topics
  /// in order.
  static ConsumerGroupMemberMetadataValue copied(ConsumerGroupMemberMetadataValue read) {
    ConsumerGroupMemberMetadataValue value =
        read.toBuilder().subscribedTopicNames(SortedNames.of(read.subscribedTopicNames())).build();
    ClassicMemberMetadata classic = value.classicMemberMetadata();
    if (classic == null) {
      return value;
    }
    List<ClassicProtocol> protocols = new ArrayList<>();
    for (ClassicProtocol protocol : classic.supportedProtocols()) {
      protocols.add(
          protocol.toBuilder().metadata(ByteBuffer.wrap(Bytes.copy(protocol.metadata()))).build());
    }
    return value.toBuilder()
        .classicMemberMetadata(classic.toBuilder().supportedProtocols(protocols).build())
        .build();
  }

  ConsumerMember with(ConsumerGroupMemberMetadataValue newMetadata) {
    return new ConsumerMember(id, newMetadata, current);
  }

  ConsumerMember with(MemberAssignment newCurrent) {
    return new ConsumerMember(id, metadata, newCurrent);
  }

  int epoch() {
    return current.epoch();
  }

  public @Nullable String instanceId() {
    return metadata.instanceId();
  }

  List<String> topicNames() {
    return metadata.subscribedTopicNames();
  }

  /// The regular expression of its subscription; empty if it has none.
  String regex() {
    String regex = metadata.subscribedTopicRegex();
    return regex == null ? "" : regex;
  }

  /// The properties of a member that speaks the classic protocol; null for others.
  public @Nullable ClassicMemberMetadata classic() {
    return metadata.classicMemberMetadata();
  }

  public boolean usesClassicProtocol() {
    return metadata.classicMemberMetadata() != null;
  }

  boolean isReconciledTo(int assignmentEpoch) {
    return current.isReconciledTo(assignmentEpoch);
  }

  /// The epoch in which the member was assigned a partition; -1 if it does not own it.
  int epochOf(Uuid topic, int partition) {
    int epoch = current.assigned().epochOf(topic, partition);
    return epoch >= 0 ? epoch : current.pendingRevocation().epochOf(topic, partition);
  }
}
