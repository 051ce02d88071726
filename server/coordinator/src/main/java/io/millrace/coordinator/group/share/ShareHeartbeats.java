package io.millrace.coordinator.group.share;

import io.millrace.coordinator.Decision;
import io.millrace.coordinator.Now;
import io.millrace.coordinator.group.assignor.Assignment;
import io.millrace.coordinator.group.context.Caller;
import io.millrace.coordinator.group.context.GroupContext;
import io.millrace.coordinator.group.context.Rebalances;
import io.millrace.coordinator.group.context.Refusal;
import io.millrace.coordinator.group.membership.GroupDraft;
import io.millrace.coordinator.group.membership.Target;
import io.millrace.coordinator.group.record.ShareGroupMemberMetadataValue;
import io.millrace.metadata.config.BrokerKeys;
import io.millrace.metadata.config.GroupKeys;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.ShareGroupHeartbeatRequest;
import io.millrace.protocol.message.ShareGroupHeartbeatResponse;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Handles the heartbeats of share groups, with which members also join and leave.
final class ShareHeartbeats {
  private static final Logger LOG = LoggerFactory.getLogger(ShareHeartbeats.class);
  private static final int JOIN_EPOCH = 0;
  private static final int LEAVE_EPOCH = -1;

  /// The heartbeat interval of a member that waits for partitions.
  private static final int WAITING_INTERVAL_MS = 500;

  private final GroupContext<ShareTimeout> context;
  private final ShareRebalance rebalance;
  private final ShareStates states;

  ShareHeartbeats(
      GroupContext<ShareTimeout> context, ShareRebalance rebalance, ShareStates states) {
    this.context = context;
    this.rebalance = rebalance;
    this.states = states;
  }

  Decision<ShareAnswer<ShareGroupHeartbeatResponse>> decide(
      ShareGroupHeartbeatRequest request, Caller caller, Now now) {
    String invalid = whyInvalid(request);
    if (invalid != null) {
      return refuse(new Refusal(ErrorCode.INVALID_REQUEST, invalid));
    }
    ShareGroup group = states.find(request.groupId(), request.memberEpoch() == JOIN_EPOCH);
    if (group == null) {
      return refuse(states.notFound(request.groupId()));
    }
    Refusal refusal = check(group, request);
    if (refusal != null) {
      return refuse(refusal);
    }
    if (request.memberEpoch() == LEAVE_EPOCH) {
      ShareGroupHeartbeatResponse left =
          ShareGroupHeartbeatResponse.builder()
              .memberId(request.memberId())
              .memberEpoch(LEAVE_EPOCH)
              .build();
      return remove(group, request.memberId(), Rebalances.Cause.LEFT, now)
          .decision(new ShareAnswer<>(left, null));
    }
    return stay(new GroupDraft<>(group), request, caller, now);
  }

  private static @Nullable String whyInvalid(ShareGroupHeartbeatRequest request) {
    List<String> topics = request.subscribedTopicNames();
    if (!ShareMember.isValidId(request.memberId())) {
      return ShareMember.INVALID_ID;
    } else if (request.groupId().isEmpty()) {
      return "GroupId can't be empty.";
    } else if ("".equals(request.rackId())) {
      return "RackId can't be empty.";
    } else if (request.memberEpoch() == JOIN_EPOCH && (topics == null || topics.isEmpty())) {
      return "SubscribedTopicNames must be set in first request.";
    }
    return request.memberEpoch() < LEAVE_EPOCH ? "MemberEpoch is invalid." : null;
  }

  private @Nullable Refusal check(ShareGroup group, ShareGroupHeartbeatRequest request) {
    ShareMember member = group.members().get(request.memberId());
    int epoch = request.memberEpoch();
    if (member == null && epoch != JOIN_EPOCH) {
      return new Refusal(
          ErrorCode.UNKNOWN_MEMBER_ID,
          "Member %s is not a member of group %s.".formatted(request.memberId(), group.id()));
    }
    if (member == null) {
      int maxSize = context.settings().broker().get(BrokerKeys.GROUP_SHARE_MAX_SIZE);
      return group.size() < maxSize
          ? null
          : new Refusal(
              ErrorCode.GROUP_MAX_SIZE_REACHED,
              "The share group has reached its maximum capacity of %d members (%s)."
                  .formatted(maxSize, BrokerKeys.GROUP_SHARE_MAX_SIZE));
    }
    return epoch <= JOIN_EPOCH || epoch == member.epoch() || epoch == member.previousEpoch()
        ? null
        : new Refusal(
            ErrorCode.FENCED_MEMBER_EPOCH,
            "The member has epoch %d, but the group coordinator knows epoch %d. The member must rejoin."
                .formatted(epoch, member.epoch()));
  }

  private Decision<ShareAnswer<ShareGroupHeartbeatResponse>> stay(
      GroupDraft<ShareGroup> draft, ShareGroupHeartbeatRequest request, Caller caller, Now now) {
    String groupId = request.groupId();
    boolean isNew = !draft.group().members().containsKey(request.memberId());
    ShareMember before = draft.group().memberOrNew(request.memberId());
    ShareGroupMemberMetadataValue metadata = metadata(before, request, caller);
    if (isNew || !metadata.equals(before.metadata())) {
      draft.write(ShareRecords.member(groupId, before.id(), metadata));
    }
    if (isNew || !metadata.subscribedTopicNames().equals(before.topics())) {
      rebalance.updateEpoch(draft, isNew ? Rebalances.Cause.JOINED : Rebalances.Cause.CHANGED);
    }
    Refusal tooLarge = states.checkSize(draft);
    if (tooLarge != null) {
      return refuse(tooLarge);
    }
    @Nullable Integer tooMany = rebalance.targets().update(draft, now).tooLarge().get(before.id());
    if (tooMany != null) {
      return refuse(states.tooLarge("The member would have " + tooMany + " partitions"));
    }
    ShareMember after = reconcile(draft, before.with(metadata));
    Refusal full = states.checkBudget(draft, before.id());
    if (full != null) {
      return refuse(full)
          .changing(() -> context.budget().noteRefusal("a member of group " + groupId, now));
    }
    draft.afterwards(() -> awaitHeartbeat(groupId, before.id()));
    // The previous epoch shows that the response with the assignment was lost.
    boolean needsAssignment =
        request.subscribedTopicNames() != null
            || request.memberEpoch() != before.epoch()
            || !after.assigned().equals(before.assigned())
            || (after.epoch() != before.epoch()
                && context.hasAlias(after.assigned().toMap().keySet()));
    return draft.decision(
        new ShareAnswer<>(
            response(draft.group(), after, needsAssignment), states.claimWork(draft, now)));
  }

  private static ShareGroupMemberMetadataValue metadata(
      ShareMember before, ShareGroupHeartbeatRequest request, Caller caller) {
    List<String> topics = request.subscribedTopicNames();
    return ShareGroupMemberMetadataValue.builder()
        .rackId(request.rackId() == null ? before.metadata().rackId() : request.rackId())
        .clientId(caller.clientId())
        .clientHost(caller.clientHost())
        .subscribedTopicNames(topics == null ? before.topics() : List.copyOf(new TreeSet<>(topics)))
        .build();
  }

  /// Gives a member its target at once, because it need not wait for others to give up partitions.
  private static ShareMember reconcile(GroupDraft<ShareGroup> draft, ShareMember member) {
    Target<Assignment> target = draft.group().target();
    if (member.epoch() == target.epoch()) {
      return member;
    }
    ShareMember next =
        new ShareMember(
            member.id(), member.metadata(), target.epoch(), member.epoch(), target.of(member.id()));
    draft.write(ShareRecords.current(draft.group().id(), next));
    return next;
  }

  private ShareGroupHeartbeatResponse response(
      ShareGroup group, ShareMember member, boolean needsAssignment) {
    int intervalMs =
        context.settings().group(group.id()).get(GroupKeys.SHARE_HEARTBEAT_INTERVAL_MS);
    boolean waits = group.target().epoch() < group.epoch();
    var response =
        ShareGroupHeartbeatResponse.builder()
            .memberId(member.id())
            .memberEpoch(member.epoch())
            .heartbeatIntervalMs(waits ? Math.min(intervalMs, WAITING_INTERVAL_MS) : intervalMs);
    if (needsAssignment) {
      response.assignment(
          new ShareGroupHeartbeatResponse.Assignment(
              ShareRecords.byTopic(
                  member.assigned(),
                  (topic, partitions) ->
                      new ShareGroupHeartbeatResponse.TopicPartitions(
                          topic, partitions, List.of())),
              List.of()));
    }
    return response.build();
  }

  /// Removes a member. Its locks end with its share sessions, not with its membership.
  GroupDraft<ShareGroup> remove(
      ShareGroup group, String memberId, Rebalances.Cause cause, Now now) {
    ShareGroupMemberMetadataValue member = group.memberOrNew(memberId).metadata();
    GroupDraft<ShareGroup> draft = new GroupDraft<>(group);
    ShareRecords.noMember(group.id(), memberId).forEach(draft::write);
    rebalance.updateEpoch(draft, cause);
    rebalance.targets().update(draft, now);
    draft.afterwards(
        () -> {
          rebalance.timers().cancelMember(group.id(), memberId);
          context.noteDeparture(
              group.id(), memberId, member.clientId(), member.clientHost(), cause, now);
          if (cause.isFailure()) {
            LOG.info(
                "Member {} of group {} is fenced: it sent no heartbeat within its session timeout",
                memberId,
                group.id());
          }
        });
    return draft;
  }

  void awaitHeartbeat(String groupId, String memberId) {
    int timeoutMs = context.settings().group(groupId).get(GroupKeys.SHARE_SESSION_TIMEOUT_MS);
    rebalance
        .timers()
        .awaitHeartbeat(groupId, memberId, timeoutMs, new ShareTimeout.Session(groupId, memberId));
  }

  private static Decision<ShareAnswer<ShareGroupHeartbeatResponse>> refuse(Refusal refusal) {
    ShareGroupHeartbeatResponse response =
        ShareGroupHeartbeatResponse.builder()
            .errorCode(refusal.error().code())
            .errorMessage(refusal.message())
            .build();
    return Decision.reply(new ShareAnswer<>(response, null));
  }
}
