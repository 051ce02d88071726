package io.millrace.coordinator.group.consumer;

import io.millrace.coordinator.Decision;
import io.millrace.coordinator.Now;
import io.millrace.coordinator.group.context.Rebalances.Cause;
import io.millrace.coordinator.group.context.Refusal;
import io.millrace.coordinator.group.membership.GroupDraft;
import io.millrace.coordinator.group.membership.MemberAssignment;
import io.millrace.coordinator.group.membership.OwnedPartitions;
import io.millrace.protocol.message.ConsumerGroupHeartbeatRequest;
import io.millrace.protocol.message.ConsumerGroupHeartbeatResponse;
import io.millrace.protocol.message.ErrorCode;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Removes members from consumer groups, on request or after a timeout.
final class ConsumerLeave {
  private final ConsumerRebalance rebalance;
  private final ConsumerTimers timers;
  private final ProtocolChanges changes;

  ConsumerLeave(ConsumerRebalance rebalance, ConsumerTimers timers, ProtocolChanges changes) {
    this.rebalance = rebalance;
    this.timers = timers;
    this.changes = changes;
  }

  Decision<ConsumerGroupHeartbeatResponse> leave(
      GroupDraft<ConsumerGroup> draft, ConsumerGroupHeartbeatRequest request, Now now) {
    ConsumerGroup group = draft.group();
    String instanceId = request.instanceId();
    ConsumerMember member =
        instanceId == null ? group.member(request.memberId()) : group.staticMember(instanceId);
    Refusal refusal =
        instanceId == null ? null : checkStatic(member, request.memberId(), instanceId);
    if (refusal != null) {
      return ConsumerHeartbeat.refuse(refusal);
    }
    if (member == null) {
      return ConsumerHeartbeat.refuse(unknownMember(request.memberId(), group.id()));
    }
    ConsumerGroupHeartbeatResponse response =
        ConsumerGroupHeartbeatResponse.builder()
            .memberId(member.id())
            .memberEpoch(request.memberEpoch())
            .build();
    if (request.memberEpoch() == ConsumerMember.LEAVE_STATIC_EPOCH) {
      return leaveTemporarily(draft, member).decision(response);
    }
    return remove(group, List.of(member), Cause.LEFT, now).decision(response);
  }

  /// Records that a static member has left and is expected back within its session timeout. It
  /// keeps its partitions.
  private GroupDraft<ConsumerGroup> leaveTemporarily(
      GroupDraft<ConsumerGroup> draft, ConsumerMember member) {
    String groupId = draft.group().id();
    MemberAssignment left =
        new MemberAssignment(
            ConsumerMember.LEAVE_STATIC_EPOCH,
            member.current().previousEpoch(),
            member.current().state(),
            member.current().assigned().withoutEpochs(),
            OwnedPartitions.NONE);
    draft.write(ConsumerRecords.current(groupId, member.id(), left));
    draft.afterwards(() -> timers.cancelRevocation(groupId, member.id()));
    return draft;
  }

  /// Removes members, so that the others get their partitions. If all others speak the classic
  /// protocol, the group may change to it.
  GroupDraft<ConsumerGroup> remove(
      ConsumerGroup group, Collection<ConsumerMember> members, Cause cause, Now now) {
    GroupDraft<ConsumerGroup> draft = new GroupDraft<>(group);
    if (members.isEmpty()) {
      return draft;
    }
    members.forEach(member -> draft.write(ConsumerRecords.noMember(group.id(), member.id())));
    GroupDraft<ConsumerGroup> classic = changes.toClassicGroup(group, draft.group(), now);
    if (classic != null) {
      return classic;
    }
    for (ConsumerMember member : members) {
      String regex = member.regex();
      if (draft.group().regexes().containsKey(regex) && draft.group().subscribersOf(regex) == 0) {
        draft.write(ConsumerRecords.noRegex(group.id(), regex));
      }
    }
    rebalance.updateEpoch(draft, cause);
    draft.afterwards(() -> members.forEach(member -> rebalance.note(group, member, cause, now)));
    if (draft.group().isEmpty()) {
      // The retention time of its offsets begins now.
      draft.write(ConsumerRecords.targetEpoch(group.id(), draft.group().epoch(), now.wallMs()));
    }
    return draft;
  }

  /// The error for a request that does not come from the current member with this instance id; null
  /// if it does.
  static @Nullable Refusal checkStatic(
      @Nullable ConsumerMember known, String memberId, String instanceId) {
    if (known == null) {
      return new Refusal(ErrorCode.UNKNOWN_MEMBER_ID, "Instance id " + instanceId + " is unknown.");
    }
    if (!known.id().equals(memberId)) {
      return new Refusal(
          ErrorCode.FENCED_INSTANCE_ID,
          String.format(
              "Static member %s with instance id %s was fenced by member %s.",
              memberId, instanceId, known.id()));
    }
    return null;
  }

  static Refusal unknownMember(String memberId, String groupId) {
    return new Refusal(
        ErrorCode.UNKNOWN_MEMBER_ID,
        String.format("Member %s is not a member of group %s.", memberId, groupId));
  }
}
