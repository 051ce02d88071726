package io.millrace.coordinator.group.consumer;

import io.millrace.coordinator.HeapSizes;
import io.millrace.coordinator.StateRecord;
import io.millrace.coordinator.group.assignor.Assignment;
import io.millrace.coordinator.group.context.Group;
import io.millrace.coordinator.group.membership.EpochGroup;
import io.millrace.coordinator.group.membership.MemberAssignment;
import io.millrace.coordinator.group.membership.Membership;
import io.millrace.coordinator.group.membership.Target;
import io.millrace.coordinator.group.record.ConsumerGroupCurrentMemberAssignmentKey;
import io.millrace.coordinator.group.record.ConsumerGroupCurrentMemberAssignmentValue;
import io.millrace.coordinator.group.record.ConsumerGroupMemberMetadataKey;
import io.millrace.coordinator.group.record.ConsumerGroupMemberMetadataValue;
import io.millrace.coordinator.group.record.ConsumerGroupMetadataKey;
import io.millrace.coordinator.group.record.ConsumerGroupMetadataValue;
import io.millrace.coordinator.group.record.ConsumerGroupPartitionMetadataKey;
import io.millrace.coordinator.group.record.ConsumerGroupRegularExpressionKey;
import io.millrace.coordinator.group.record.ConsumerGroupRegularExpressionValue;
import io.millrace.coordinator.group.record.ConsumerGroupTargetAssignmentMemberKey;
import io.millrace.coordinator.group.record.ConsumerGroupTargetAssignmentMemberValue;
import io.millrace.coordinator.group.record.ConsumerGroupTargetAssignmentMetadataKey;
import io.millrace.coordinator.group.record.ConsumerGroupTargetAssignmentMetadataValue;
import io.millrace.coordinator.group.record.CoordinatorKey;
import io.millrace.coordinator.group.record.GroupMetadataKey;
import io.millrace.coordinator.group.record.LegacyOffsetCommitKey;
import io.millrace.coordinator.group.record.OffsetCommitKey;
import io.millrace.coordinator.group.record.ShareGroupCurrentMemberAssignmentKey;
import io.millrace.coordinator.group.record.ShareGroupMemberMetadataKey;
import io.millrace.coordinator.group.record.ShareGroupMetadataKey;
import io.millrace.coordinator.group.record.ShareGroupStatePartitionMetadataKey;
import io.millrace.coordinator.group.record.ShareGroupTargetAssignmentMemberKey;
import io.millrace.coordinator.group.record.ShareGroupTargetAssignmentMetadataKey;
import io.millrace.coordinator.group.record.StreamsGroupCurrentMemberAssignmentKey;
import io.millrace.coordinator.group.record.StreamsGroupMemberMetadataKey;
import io.millrace.coordinator.group.record.StreamsGroupMetadataKey;
import io.millrace.coordinator.group.record.StreamsGroupTargetAssignmentMemberKey;
import io.millrace.coordinator.group.record.StreamsGroupTargetAssignmentMetadataKey;
import io.millrace.coordinator.group.record.StreamsGroupTopologyKey;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ErrorCode;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/// A group of the consumer protocol (KIP-848), which is hard state. Immutable: [#with] returns the
/// group after another record. So a command can see the effect of its own records before they are
/// applied.
///
/// @param epoch grows with every change of members, subscriptions or topics
/// @param metadataHash of the topics that the members subscribed to, as of `epoch`
/// @param hasPartitionMetadata whether a record written by Kafka before 4.1 still needs a tombstone
/// @param regexes the topics that match the regular expressions of members
/// @param index of the members
public record ConsumerGroup(
    String id,
    int epoch,
    long metadataHash,
    boolean hasPartitionMetadata,
    PSortedMap<String, ConsumerMember> members,
    Target<Assignment> target,
    PSortedMap<String, ConsumerGroupRegularExpressionValue> regexes,
    MemberIndex index)
    implements Group, EpochGroup<ConsumerGroup, Assignment>, Membership {
  private static final Target<Assignment> NO_TARGET = Target.none(0, Assignment.EMPTY);

  /// A group without records. The first member takes it to epoch 2, as in Kafka.
  static ConsumerGroup empty(String id) {
    return new ConsumerGroup(
        id, 1, 0, false, TreePMap.empty(), NO_TARGET, TreePMap.empty(), MemberIndex.EMPTY);
  }

  @Override
  public @Nullable ConsumerGroup with(StateRecord record) {
    ApiMessage value = record.value();
    return switch ((CoordinatorKey) record.key()) {
      case ConsumerGroupMetadataKey _ -> withEpoch((@Nullable ConsumerGroupMetadataValue) value);
      case ConsumerGroupPartitionMetadataKey _ -> withPartitionMetadata(value != null);
      case ConsumerGroupMemberMetadataKey member ->
          withMetadata(member.memberId(), (@Nullable ConsumerGroupMemberMetadataValue) value);
      case ConsumerGroupTargetAssignmentMetadataKey _ ->
          withTargetEpoch((@Nullable ConsumerGroupTargetAssignmentMetadataValue) value);
      case ConsumerGroupTargetAssignmentMemberKey member ->
          withTarget(member.memberId(), (@Nullable ConsumerGroupTargetAssignmentMemberValue) value);
      case ConsumerGroupCurrentMemberAssignmentKey member ->
          withCurrent(
              member.memberId(), (@Nullable ConsumerGroupCurrentMemberAssignmentValue) value);
      case ConsumerGroupRegularExpressionKey regex ->
          withRegex(
              regex.regularExpression(), (@Nullable ConsumerGroupRegularExpressionValue) value);
      case GroupMetadataKey _,
          OffsetCommitKey _,
          LegacyOffsetCommitKey _,
          ShareGroupMetadataKey _,
          ShareGroupMemberMetadataKey _,
          ShareGroupTargetAssignmentMetadataKey _,
          ShareGroupTargetAssignmentMemberKey _,
          ShareGroupCurrentMemberAssignmentKey _,
          ShareGroupStatePartitionMetadataKey _,
          StreamsGroupMetadataKey _,
          StreamsGroupTopologyKey _,
          StreamsGroupMemberMetadataKey _,
          StreamsGroupTargetAssignmentMetadataKey _,
          StreamsGroupTargetAssignmentMemberKey _,
          StreamsGroupCurrentMemberAssignmentKey _ ->
          throw new IllegalArgumentException("not a consumer group record: " + record);
    };
  }

  private @Nullable ConsumerGroup withEpoch(@Nullable ConsumerGroupMetadataValue value) {
    return value == null
        ? null
        : new ConsumerGroup(
            id,
            value.epoch(),
            value.metadataHash(),
            hasPartitionMetadata,
            members,
            target,
            regexes,
            index);
  }

  private ConsumerGroup withPartitionMetadata(boolean has) {
    return has == hasPartitionMetadata
        ? this
        : new ConsumerGroup(id, epoch, metadataHash, has, members, target, regexes, index);
  }

  private ConsumerGroup withMetadata(
      String memberId, @Nullable ConsumerGroupMemberMetadataValue value) {
    ConsumerMember before = members.get(memberId);
    if (value == null) {
      return before == null
          ? this
          : withMembers(members.minus(memberId), index.changed(before, null));
    }
    ConsumerMember after =
        (before == null ? ConsumerMember.joining(memberId) : before)
            .with(ConsumerMember.copied(value));
    String instanceId = after.instanceId();
    String known = instanceId == null ? null : index.byInstance().get(instanceId);
    if (known != null && !known.equals(memberId)) {
      // The log has lost the tombstone of the member that had this instance id before.
      return withMetadata(known, null).withMetadata(memberId, value);
    }
    return withMembers(members.plus(memberId, after), index.changed(before, after));
  }

  private ConsumerGroup withCurrent(
      String memberId, @Nullable ConsumerGroupCurrentMemberAssignmentValue value) {
    ConsumerMember before = members.get(memberId);
    if (before == null && value == null) {
      return this;
    }
    ConsumerMember after =
        (before == null ? ConsumerMember.joining(memberId) : before)
            .with(value == null ? MemberAssignment.NEW : ConsumerRecords.memberAssignment(value));
    return withMembers(members.plus(memberId, after), index.changed(before, after))
        .withEpochOf(after.epoch());
  }

  /// Raises the epoch of a group whose own record was lost to at least the member and target
  /// epochs, so that the next epoch is new to all.
  private ConsumerGroup withEpochOf(int known) {
    return known <= epoch
        ? this
        : new ConsumerGroup(
            id, known, metadataHash, hasPartitionMetadata, members, target, regexes, index);
  }

  private ConsumerGroup withMembers(
      PSortedMap<String, ConsumerMember> newMembers, MemberIndex newIndex) {
    return new ConsumerGroup(
        id, epoch, metadataHash, hasPartitionMetadata, newMembers, target, regexes, newIndex);
  }

  private ConsumerGroup withTargetEpoch(
      @Nullable ConsumerGroupTargetAssignmentMetadataValue value) {
    return value == null
        ? with(NO_TARGET)
        : with(target.at(value.assignmentEpoch(), value.assignmentTimestamp()))
            .withEpochOf(value.assignmentEpoch());
  }

  private ConsumerGroup withTarget(
      String memberId, @Nullable ConsumerGroupTargetAssignmentMemberValue value) {
    return with(
        target.with(
            memberId, value == null ? null : ConsumerRecords.assignment(value), ConsumerSizes::of));
  }

  private ConsumerGroup with(Target<Assignment> newTarget) {
    return new ConsumerGroup(
        id, epoch, metadataHash, hasPartitionMetadata, members, newTarget, regexes, index);
  }

  private ConsumerGroup withRegex(
      String regex, @Nullable ConsumerGroupRegularExpressionValue value) {
    return new ConsumerGroup(
        id,
        epoch,
        metadataHash,
        hasPartitionMetadata,
        members,
        target,
        value == null ? regexes.minus(regex) : regexes.plus(regex, sorted(value)),
        index);
  }

  private static ConsumerGroupRegularExpressionValue sorted(
      ConsumerGroupRegularExpressionValue value) {
    return value.toBuilder().topics(SortedNames.of(value.topics())).build();
  }

  @Nullable ConsumerMember member(String memberId) {
    return members.get(memberId);
  }

  /// The member with this instance id.
  @Nullable ConsumerMember staticMember(String instanceId) {
    String memberId = index.byInstance().get(instanceId);
    return memberId == null ? null : members.get(memberId);
  }

  Assignment targetOf(String memberId) {
    return target.of(memberId);
  }

  @Override
  public boolean isOwnedByAnother(String memberId, Uuid topic, int partition) {
    String owner = index.ownerOf(topic, partition);
    return owner != null && !owner.equals(memberId);
  }

  /// Whether the target of a member has partitions that others have not released.
  boolean isWaitingForOthers(ConsumerMember member) {
    Assignment wanted = targetOf(member.id());
    for (int i = 0; i < wanted.topicCount(); i++) {
      for (int j = 0; j < wanted.partitionCount(i); j++) {
        if (isOwnedByAnother(member.id(), wanted.topic(i), wanted.partition(i, j))) {
          return true;
        }
      }
    }
    return false;
  }

  /// Whether `member` subscribed to the topic, by name or by regular expression.
  boolean isSubscribed(ConsumerMember member, String topic) {
    return SortedNames.contain(member.topicNames(), topic) || isMatched(member.regex(), topic);
  }

  private boolean isMatched(String regex, String topic) {
    ConsumerGroupRegularExpressionValue resolved = regexes.get(regex);
    return resolved != null && SortedNames.contain(resolved.topics(), topic);
  }

  /// The names of all topics that members subscribed to.
  public SortedSet<String> subscribedTopics() {
    TreeSet<String> names = new TreeSet<>(index.subscriptions().byName().keySet());
    for (String regex : index.subscriptions().byRegex().keySet()) {
      ConsumerGroupRegularExpressionValue resolved = regexes.get(regex);
      if (resolved != null) {
        names.addAll(resolved.topics());
      }
    }
    return names;
  }

  /// How many members subscribed with this regular expression.
  int subscribersOf(String regex) {
    return index.subscriptions().byRegex().getOrDefault(regex, 0);
  }

  /// The assignor that most members request, with ties broken by name; null if no member requests
  /// one.
  @Nullable String preferredAssignor() {
    TreeMap<String, Integer> votes = new TreeMap<>();
    for (ConsumerMember member : members.values()) {
      String assignor = member.metadata().serverAssignor();
      if (assignor != null) {
        votes.merge(assignor, 1, Integer::sum);
      }
    }
    String preferred = null;
    int most = 0;
    for (Map.Entry<String, Integer> entry : votes.entrySet()) {
      if (entry.getValue() > most) {
        most = entry.getValue();
        preferred = entry.getKey();
      }
    }
    return preferred;
  }

  @Override
  public String type() {
    return "consumer";
  }

  @Override
  public String state() {
    if (members.isEmpty()) {
      return "Empty";
    }
    if (epoch > target.epoch()) {
      return "Assigning";
    }
    for (ConsumerMember member : members.values()) {
      if (!member.isReconciledTo(target.epoch())) {
        return "Reconciling";
      }
    }
    return "Stable";
  }

  @Override
  public String protocolType() {
    return "consumer";
  }

  @Override
  public int size() {
    return members.size();
  }

  @Override
  public long heapBytes() {
    // Each member's timer names contain the group id.
    long bytes = ConsumerSizes.GROUP_BYTES + (2L + members.size()) * HeapSizes.of(id);
    for (Map.Entry<String, ConsumerGroupRegularExpressionValue> regex : regexes.entrySet()) {
      bytes += ConsumerSizes.of(regex.getKey(), regex.getValue());
    }
    return bytes + index.heapBytes() + target.heapBytes();
  }

  @Override
  public long heapBytesOf(String memberId, @Nullable String instanceId) {
    ConsumerMember member = instanceId == null ? member(memberId) : staticMember(instanceId);
    return member == null ? 0 : ConsumerSizes.of(member) + HeapSizes.of(id);
  }

  @Override
  public boolean isEmpty() {
    return members.isEmpty();
  }

  /// The target of a group without members was written when the last one left.
  @Override
  public OptionalLong retentionStartMs(long commitMs) {
    return OptionalLong.of(isEmpty() ? Math.max(commitMs, target.computedMs()) : commitMs);
  }

  @Override
  public boolean isSubscribedTo(String topic) {
    SubscriptionCounts subscriptions = index.subscriptions();
    return subscriptions.byName().containsKey(topic)
        || subscriptions.byRegex().keySet().stream().anyMatch(regex -> isMatched(regex, topic));
  }

  @Override
  public ErrorCode checkOffsetCommit(
      String memberId,
      @Nullable String instanceId,
      int generationOrEpoch,
      boolean isTransactional,
      short version) {
    if (generationOrEpoch < 0 && members.isEmpty()) {
      return ErrorCode.NONE;
    }
    if (isTransactional && generationOrEpoch == -1 && memberId.isEmpty() && instanceId == null) {
      return ErrorCode.NONE;
    }
    ConsumerMember member = members.get(memberId);
    if (member == null) {
      return ErrorCode.UNKNOWN_MEMBER_ID;
    }
    if (!isTransactional && !member.usesClassicProtocol() && version < 9) {
      return ErrorCode.UNSUPPORTED_VERSION;
    }
    return generationOrEpoch > member.epoch() ? staleError(member) : ErrorCode.NONE;
  }

  /// A member may commit with an older epoch for partitions that it has had since then (KIP-1251):
  /// the response with the newer epoch may still be in flight.
  @Override
  public ErrorCode checkPartitionCommit(
      String memberId, int generationOrEpoch, String topicName, Uuid topic, int partition) {
    ConsumerMember member = members.get(memberId);
    if (member == null || generationOrEpoch < 0 || generationOrEpoch == member.epoch()) {
      return ErrorCode.NONE;
    }
    int gotIn = member.epochOf(topic, partition);
    return gotIn < 0 || generationOrEpoch < gotIn ? staleError(member) : ErrorCode.NONE;
  }

  private static ErrorCode staleError(ConsumerMember member) {
    return member.usesClassicProtocol()
        ? ErrorCode.ILLEGAL_GENERATION
        : ErrorCode.STALE_MEMBER_EPOCH;
  }

  @Override
  public ErrorCode checkOffsetFetch(@Nullable String memberId, int memberEpoch) {
    if (memberId == null && memberEpoch < 0) {
      return ErrorCode.NONE;
    }
    ConsumerMember member = memberId == null ? null : members.get(memberId);
    if (member == null) {
      return ErrorCode.UNKNOWN_MEMBER_ID;
    }
    return memberEpoch == member.epoch() ? ErrorCode.NONE : staleError(member);
  }

  @Override
  public List<StateRecord> tombstones() {
    return ConsumerRecords.tombstones(this);
  }
}
