package io.millrace.coordinator.group.classic;

import io.millrace.coordinator.Answer;
import io.millrace.coordinator.Decision;
import io.millrace.coordinator.Now;
import io.millrace.coordinator.group.context.Caller;
import io.millrace.coordinator.group.context.GroupContext;
import io.millrace.coordinator.group.context.Rebalances.Cause;
import io.millrace.coordinator.group.context.Rebalances.Reason;
import io.millrace.coordinator.group.embedded.Bytes;
import io.millrace.metadata.config.BrokerKeys;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.JoinGroupRequest;
import io.millrace.protocol.message.JoinGroupResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Handles JoinGroup requests to classic groups: from new members, rejoining members, and static
/// members that rejoin with a new member id (KIP-345).
final class ClassicJoin {
  /// From this version on, a new member must rejoin with the id that it was assigned (KIP-394).
  private static final short MEMBER_ID_REQUIRED_VERSION = 4;

  /// From this version on a leader can be told to keep the assignment as it is (KIP-814).
  private static final short SKIP_ASSIGNMENT_VERSION = 9;

  /// How long the JoinGroup of a new member may wait. The member sends no heartbeats yet, so
  /// nothing else would show that its client is gone.
  private static final int NEW_MEMBER_TIMEOUT_MS = 5 * 60 * 1000;

  private final GroupContext<ClassicTimeout> context;
  private final ClassicRebalance rebalance;
  private final ClassicTimers timers;

  ClassicJoin(
      GroupContext<ClassicTimeout> context, ClassicRebalance rebalance, ClassicTimers timers) {
    this.context = context;
    this.rebalance = rebalance;
    this.timers = timers;
  }

  /// A JoinGroup with its bytes copied and its defaults filled in.
  private record Join(
      JoinGroupRequest request,
      Caller caller,
      int rebalanceTimeoutMs,
      List<ClassicMember.Protocol> protocols) {
    static Join of(JoinGroupRequest request, Caller caller) {
      List<ClassicMember.Protocol> protocols = new ArrayList<>(request.protocols().size());
      for (JoinGroupRequest.JoinGroupRequestProtocol protocol : request.protocols()) {
        protocols.add(new ClassicMember.Protocol(protocol.name(), Bytes.copy(protocol.metadata())));
      }
      int rebalanceTimeoutMs =
          caller.version() == 0 ? request.sessionTimeoutMs() : request.rebalanceTimeoutMs();
      return new Join(request, caller, rebalanceTimeoutMs, protocols);
    }

    String because() {
      String reason = request.reason();
      return reason == null || reason.isEmpty() ? "" : " (" + reason + ")";
    }
  }

  Decision<JoinGroupResponse> join(
      ClassicDraft draft, JoinGroupRequest request, Caller caller, Now now) {
    String memberId = request.memberId();
    if (!accepts(draft.group(), memberId)) {
      ClassicMember last = draft.member(memberId);
      if (last != null) {
        rebalance.remove(draft, last, Cause.OTHER, now);
      } else {
        draft.set(draft.group().without(memberId));
      }
      return draft.decision(ClassicRebalance.joinError("", ErrorCode.GROUP_MAX_SIZE_REACHED));
    }
    Join join = Join.of(request, caller);
    if (!draft.group().supports(request.protocolType(), join.protocols())) {
      return refuse(memberId, ErrorCode.INCONSISTENT_GROUP_PROTOCOL);
    }
    return memberId.isEmpty() ? joinNew(draft, join, now) : joinAgain(draft, join, now);
  }

  static Decision<JoinGroupResponse> refuse(String memberId, ErrorCode error) {
    return Decision.reply(ClassicRebalance.joinError(memberId, error));
  }

  /// Whether the group's size limit admits the member. During a rebalance only members that have
  /// joined count: the group may be over the limit, and then the last ones to join must leave.
  private boolean accepts(ClassicGroup group, String memberId) {
    int max = context.settings().broker().get(BrokerKeys.GROUP_MAX_SIZE);
    ClassicMember member = group.member(memberId);
    return switch (group.classicState()) {
      case EMPTY -> true;
      case PREPARING_REBALANCE ->
          (member != null && member.awaitingJoin() != null) || group.awaitingJoins() < max;
      case COMPLETING_REBALANCE, STABLE -> member != null || group.size() < max;
    };
  }

  private Decision<JoinGroupResponse> joinNew(ClassicDraft draft, Join join, Now now) {
    Caller caller = join.caller();
    ClassicGroup group = draft.group();
    String instanceId = join.request().groupInstanceId();
    String newId = (instanceId == null ? caller.clientId() : instanceId) + "-" + caller.freshId();
    if (instanceId != null) {
      String currentId = group.memberIdOf(instanceId);
      ClassicMember current = currentId == null ? null : group.member(currentId);
      return current == null
          ? add(draft, join, newId, now)
          : replaceStatic(draft, join, current, newId, now);
    }
    if (caller.version() >= MEMBER_ID_REQUIRED_VERSION) {
      draft.set(group.withPending(newId));
      draft.afterwards(
          () -> timers.awaitHeartbeat(group.id(), newId, join.request().sessionTimeoutMs()));
      return draft.decision(ClassicRebalance.joinError(newId, ErrorCode.MEMBER_ID_REQUIRED));
    }
    return add(draft, join, newId, now);
  }

  private Decision<JoinGroupResponse> joinAgain(ClassicDraft draft, Join join, Now now) {
    ClassicGroup group = draft.group();
    String memberId = join.request().memberId();
    String instanceId = join.request().groupInstanceId();
    if (group.isPending(memberId) && instanceId == null) {
      return add(draft, join, memberId, now);
    }
    ErrorCode error = group.checkMember(memberId, instanceId);
    ClassicMember member = group.member(memberId);
    if (error != ErrorCode.NONE || member == null) {
      return refuse(memberId, error);
    }
    boolean isUnchanged = member.matches(join.protocols());
    return switch (group.classicState()) {
      case PREPARING_REBALANCE -> update(draft, join, member, now);
      // The response to the first JoinGroup may have been lost.
      case COMPLETING_REBALANCE ->
          isUnchanged
              ? Decision.reply(ClassicRebalance.joined(group, memberId))
              : update(draft, join, member, now);
      // A leader that rejoins wants a new assignment: topics may have changed.
      case STABLE ->
          isUnchanged && !group.isLeader(memberId)
              ? Decision.reply(ClassicRebalance.joined(group, memberId))
              : update(draft, join, member, now);
      case EMPTY -> refuse(memberId, ErrorCode.UNKNOWN_MEMBER_ID);
    };
  }

  private Decision<JoinGroupResponse> add(ClassicDraft draft, Join join, String memberId, Now now) {
    JoinGroupRequest request = join.request();
    if (draft.group().isInitialRebalance()) {
      draft.set(draft.group().withNewMember(true));
    }
    if (draft.group().size() == 0) {
      draft.set(draft.group().ofType(request.protocolType()));
    }
    Answer<JoinGroupResponse> answer = context.answers().open();
    draft.set(
        new ClassicMember(
                new ClassicMember.Identity(
                    memberId,
                    request.groupInstanceId(),
                    join.caller().clientId(),
                    join.caller().clientHost()),
                join.rebalanceTimeoutMs(),
                request.sessionTimeoutMs(),
                join.protocols())
            .asNew()
            .awaitingJoin(answer));
    String groupId = draft.group().id();
    draft.afterwards(() -> timers.awaitHeartbeat(groupId, memberId, NEW_MEMBER_TIMEOUT_MS));
    rebalance.prepareOrComplete(
        draft, new Reason(Cause.JOINED, memberId + " is new" + join.because()), now);
    return draft.decision(answer);
  }

  private Decision<JoinGroupResponse> update(
      ClassicDraft draft, Join join, ClassicMember member, Now now) {
    Answer<JoinGroupResponse> answer = updateAndAwait(draft, join, member);
    rebalance.prepareOrComplete(
        draft, new Reason(Cause.CHANGED, member.id() + " rejoins" + join.because()), now);
    return draft.decision(answer);
  }

  private Answer<JoinGroupResponse> updateAndAwait(
      ClassicDraft draft, Join join, ClassicMember member) {
    Answer<JoinGroupResponse> answer = context.answers().open();
    rebalance.awaitJoin(
        draft,
        member.updated(
            join.rebalanceTimeoutMs(), join.request().sessionTimeoutMs(), join.protocols()),
        answer);
    return answer;
  }

  /// A static member has restarted. It gets a new id and keeps its assignment, without a rebalance
  /// if that is possible.
  private Decision<JoinGroupResponse> replaceStatic(
      ClassicDraft draft, Join join, ClassicMember old, String newId, Now now) {
    ClassicGroup before = draft.group();
    draft.set(before.renamed(old, newId));
    draft.afterwards(
        () -> {
          timers.cancelHeartbeat(before.id(), old.id());
          ClassicRebalance.refuse(old, old.id(), ErrorCode.FENCED_INSTANCE_ID);
        });
    ClassicMember renamed = old.renamed(newId);
    Answer<JoinGroupResponse> answer = updateAndAwait(draft, join, renamed);
    draft.afterwards(
        () -> timers.awaitHeartbeat(before.id(), newId, join.request().sessionTimeoutMs()));
    Reason reason =
        new Reason(
            Cause.JOINED,
            "static member " + old.instanceId() + " rejoins as " + newId + join.because());
    switch (before.classicState()) {
      case STABLE -> {
        if (!tryKeepAssignments(draft, join, newId, before.leaderId())) {
          rebalance.prepare(draft, reason, now);
        }
      }
      // The leader may be computing an assignment for the old id.
      case COMPLETING_REBALANCE -> rebalance.prepare(draft, reason, now);
      case PREPARING_REBALANCE -> rebalance.completeIfAllJoined(draft, now);
      case EMPTY -> throw new IllegalStateException("an empty group with a member: " + before);
    }
    return draft.decision(answer);
  }

  /// Responds to a returning static member with its old assignment. Returns false if the group must
  /// rebalance instead.
  private boolean tryKeepAssignments(
      ClassicDraft draft, Join join, String memberId, @Nullable String leaderBefore) {
    ClassicGroup group = draft.group();
    ClassicMember member = group.member(memberId);
    if (member == null
        || !Objects.equals(group.protocolName(), group.selectProtocol())
        || !context.limit().fits(List.of(group.record()))) {
      return false;
    }
    rebalance.answerJoin(draft, member, keptAssignment(group, join, memberId, leaderBefore));
    draft.write(group.record());
    return true;
  }

  /// A leader must not compute a new assignment. From version 9 on the response says so; older
  /// clients are told that another member is the leader.
  private static JoinGroupResponse keptAssignment(
      ClassicGroup group, Join join, String memberId, @Nullable String leaderBefore) {
    boolean isLeader = group.isLeader(memberId);
    if (join.caller().version() >= SKIP_ASSIGNMENT_VERSION) {
      return ClassicRebalance.joined(group, memberId, isLeader, isLeader);
    }
    return ClassicRebalance.joined(group, memberId, false, false).toBuilder()
        .leader(leaderBefore == null ? "" : leaderBefore)
        .build();
  }
}
