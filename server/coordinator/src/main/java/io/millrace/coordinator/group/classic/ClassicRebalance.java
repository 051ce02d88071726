package io.millrace.coordinator.group.classic;

import io.millrace.coordinator.Answer;
import io.millrace.coordinator.Now;
import io.millrace.coordinator.StateRecord;
import io.millrace.coordinator.group.context.GroupContext;
import io.millrace.coordinator.group.context.Rebalances.Cause;
import io.millrace.coordinator.group.context.Rebalances.Departure;
import io.millrace.coordinator.group.context.Rebalances.Reason;
import io.millrace.metadata.config.BrokerKeys;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.JoinGroupResponse;
import io.millrace.protocol.message.SyncGroupResponse;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Takes a classic group from one generation to the next.
///
/// ```
///   Empty ──────────► PreparingRebalance ◄───────── Stable
///     ▲  first join      │         ▲   a member       ▲
///     │                  │ all     │   joins, leaves, │ the leader's
///     │ nobody is left   │ joined  │   fails          │ assignment
///     └──────────────────┤         │                  │
///                        └──► CompletingRebalance ────┘
/// ```
///
/// Every method works on a [ClassicDraft] and changes nothing else.
final class ClassicRebalance {
  private static final Logger LOG = LoggerFactory.getLogger(ClassicRebalance.class);

  private final GroupContext<ClassicTimeout> context;
  private final ClassicTimers timers;

  ClassicRebalance(GroupContext<ClassicTimeout> context, ClassicTimers timers) {
    this.context = context;
    this.timers = timers;
  }

  /// Parks a member's JoinGroup until the rebalance completes.
  void awaitJoin(ClassicDraft draft, ClassicMember member, Answer<JoinGroupResponse> answer) {
    // A member waits only for the response to its latest request.
    answerJoin(draft, member, joinError(member.id(), ErrorCode.REBALANCE_IN_PROGRESS));
    draft.set(member.awaitingJoin(answer));
  }

  /// Responds to the member's pending JoinGroup, if any.
  void answerJoin(ClassicDraft draft, ClassicMember member, JoinGroupResponse response) {
    Answer<JoinGroupResponse> waiting = member.awaitingJoin();
    if (waiting != null) {
      draft.set(member.awaitingJoin(null));
      draft.afterwards(() -> waiting.complete(response));
    }
  }

  static JoinGroupResponse joinError(String memberId, ErrorCode error) {
    return JoinGroupResponse.builder().memberId(memberId).errorCode(error.code()).build();
  }

  static SyncGroupResponse syncError(ErrorCode error) {
    return SyncGroupResponse.builder().errorCode(error.code()).build();
  }

  /// Builds a member's JoinGroup response, which describes the new generation.
  static JoinGroupResponse joined(ClassicGroup group, String memberId) {
    return joined(group, memberId, group.isLeader(memberId), false);
  }

  static JoinGroupResponse joined(
      ClassicGroup group, String memberId, boolean withMembers, boolean skipAssignment) {
    List<JoinGroupResponse.JoinGroupResponseMember> members = new ArrayList<>();
    if (withMembers) {
      for (ClassicMember each : group.members()) {
        members.add(
            JoinGroupResponse.JoinGroupResponseMember.builder()
                .memberId(each.id())
                .groupInstanceId(each.instanceId())
                .metadata(ByteBuffer.wrap(each.metadata(group.protocolName())))
                .build());
      }
    }
    String leader = group.leaderId();
    return JoinGroupResponse.builder()
        .members(members)
        .memberId(memberId)
        .generationId(group.generation())
        .protocolType(group.protocolTypeOrNull())
        .protocolName(group.protocolName())
        .leader(leader == null ? "" : leader)
        .skipAssignment(skipAssignment)
        .build();
  }

  /// Begins a rebalance after a change of the members, or completes the rebalance that has begun.
  void prepareOrComplete(ClassicDraft draft, Reason reason, Now now) {
    if (draft.group().is(ClassicState.PREPARING_REBALANCE)) {
      completeIfAllJoined(draft, now);
    } else {
      prepare(draft, reason, now);
    }
  }

  /// Begins a rebalance: all members must rejoin.
  void prepare(ClassicDraft draft, Reason reason, Now now) {
    if (draft.group().is(ClassicState.COMPLETING_REBALANCE)) {
      cancelAssignment(draft, ErrorCode.REBALANCE_IN_PROGRESS);
    }
    boolean isInitial = draft.group().isEmpty();
    ClassicGroup group = draft.group().preparing(now.wallMs());
    draft.set(group);
    draft.afterwards(
        () -> {
          LOG.info("Rebalancing {}: {}", group, reason.text());
          context.groups().rebalances().count(group.id(), reason.cause());
          timers.cancelSyncs(group.id());
        });
    if (isInitial) {
      int delayMs = initialDelayMs();
      if (delayMs > 0) {
        int remainingMs = Math.max(group.rebalanceTimeoutMs() - delayMs, 0);
        awaitMoreMembers(draft, delayMs, remainingMs);
        return;
      }
    } else if (!group.haveAllJoined()) {
      awaitJoins(draft);
      return;
    }
    complete(draft, now);
  }

  private int initialDelayMs() {
    return Math.max(
        context.settings().broker().get(BrokerKeys.GROUP_INITIAL_REBALANCE_DELAY_MS), 0);
  }

  private void awaitMoreMembers(ClassicDraft draft, int delayMs, int remainingMs) {
    String groupId = draft.group().id();
    draft.afterwards(
        () ->
            timers.awaitMoreMembers(new ClassicTimeout.MoreMembers(groupId, delayMs, remainingMs)));
  }

  private void awaitJoins(ClassicDraft draft) {
    ClassicGroup group = draft.group();
    draft.afterwards(() -> timers.awaitJoins(group.id(), group.rebalanceTimeoutMs()));
  }

  /// Called when the initial rebalance delay ends. Extends it if more members have joined.
  void onMoreMembers(ClassicDraft draft, ClassicTimeout.MoreMembers timeout, Now now) {
    if (draft.group().hasNewMember() && timeout.remainingMs() > 0) {
      draft.set(draft.group().withNewMember(false));
      awaitMoreMembers(
          draft,
          Math.min(initialDelayMs(), timeout.remainingMs()),
          Math.max(timeout.remainingMs() - timeout.delayMs(), 0));
    } else {
      complete(draft, now);
    }
  }

  /// Begins the next generation if all members have joined.
  void completeIfAllJoined(ClassicDraft draft, Now now) {
    ClassicGroup group = draft.group();
    if (group.is(ClassicState.PREPARING_REBALANCE)
        && !group.isInitialRebalance()
        && group.haveAllJoined()) {
      complete(draft, now);
    }
  }

  /// Begins the next generation with the members that have joined. Static members stay even if they
  /// have not: only the end of their session or a missing SyncGroup removes them.
  void complete(ClassicDraft draft, Now now) {
    String groupId = draft.group().id();
    draft.afterwards(() -> timers.cancelJoins(groupId));
    removeMissing(draft, now);
    String leader = draft.group().electLeader();
    if (leader == null && draft.group().size() > 0) {
      // No member has joined. The members that are gone are removed when their sessions end.
      awaitJoins(draft);
      return;
    }
    if (leader != null) {
      draft.set(draft.group().ledBy(leader));
    }
    ClassicGroup group = draft.group().nextGeneration(now.wallMs());
    draft.set(group);
    if (group.isEmpty()) {
      writeEmpty(draft);
      return;
    }
    for (ClassicMember member : group.members()) {
      begin(draft, member, joined(group, member.id()));
    }
    draft.afterwards(
        () -> timers.awaitSyncs(groupId, group.generation(), group.rebalanceTimeoutMs()));
  }

  /// Responds to a member's JoinGroup. A static member may not have sent one.
  private void begin(ClassicDraft draft, ClassicMember member, JoinGroupResponse response) {
    draft.set(member.joined());
    String groupId = draft.group().id();
    Answer<JoinGroupResponse> waiting = member.awaitingJoin();
    draft.afterwards(
        () -> {
          timers.awaitHeartbeat(groupId, member);
          if (waiting != null) {
            waiting.complete(response);
          }
        });
  }

  /// Removes the dynamic members that have not rejoined.
  private void removeMissing(ClassicDraft draft, Now now) {
    ClassicGroup group = draft.group();
    for (ClassicMember member : group.members()) {
      if (member.awaitingJoin() == null && !member.isStatic()) {
        draft.set(draft.group().without(member.id()));
        draft.afterwards(
            () -> {
              LOG.info("Member {} of {} did not rejoin in time", member.id(), group);
              noteDeparture(group, member, Cause.REBALANCE_TIMEOUT, now);
              timers.cancelHeartbeat(group.id(), member.id());
            });
      }
    }
  }

  private void writeEmpty(ClassicDraft draft) {
    ClassicGroup group = draft.group();
    StateRecord record = group.record();
    if (context.limit().fits(List.of(record))) {
      draft.write(record);
      draft.afterwards(() -> LOG.info("No members are left in {}", group));
    } else {
      // The next coordinator loads the members from the last record, and removes them when their
      // sessions end.
      LOG.warn(
          "Cannot persist that no members are left in {}: max.message.bytes of"
              + " __consumer_offsets is {}",
          group,
          context.limit().bytes());
    }
  }

  /// Removes the members of a generation that have not sent their SyncGroup in time.
  void onSyncTimeout(ClassicDraft draft, int generation, Now now) {
    ClassicGroup group = draft.group();
    boolean isAfterJoin =
        group.is(ClassicState.COMPLETING_REBALANCE) || group.is(ClassicState.STABLE);
    if (generation != group.generation() || !isAfterJoin || group.pendingSyncs().isEmpty()) {
      return;
    }
    for (String memberId : group.pendingSyncs()) {
      ClassicMember member = group.member(memberId);
      draft.set(draft.group().without(memberId));
      draft.afterwards(
          () -> {
            timers.cancelHeartbeat(group.id(), memberId);
            noteDeparture(group, member, Cause.REBALANCE_TIMEOUT, now);
          });
    }
    prepare(
        draft,
        new Reason(
            Cause.REBALANCE_TIMEOUT, group.pendingSyncs() + " did not send SyncGroup in time"),
        now);
  }

  /// Notes that a member has sent its SyncGroup.
  void syncReceived(ClassicDraft draft, String memberId) {
    ClassicGroup group = draft.group().synced(memberId);
    draft.set(group);
    if (group.pendingSyncs().isEmpty()) {
      draft.afterwards(() -> timers.cancelSyncs(group.id()));
    }
  }

  /// Clears all assignments, and fails the pending SyncGroup requests with `error`.
  void cancelAssignment(ClassicDraft draft, ErrorCode error) {
    for (ClassicMember member : draft.group().members()) {
      ClassicMember unassigned = member.assigned(ClassicMember.NO_BYTES);
      draft.set(unassigned);
      answerSync(draft, unassigned, syncError(error));
    }
  }

  /// Responds to the member's pending SyncGroup, if any.
  void answerSync(ClassicDraft draft, ClassicMember member, SyncGroupResponse response) {
    Answer<SyncGroupResponse> waiting = member.awaitingSync();
    if (waiting != null) {
      draft.set(member.awaitingSync(null));
      String groupId = draft.group().id();
      draft.afterwards(
          () -> {
            waiting.complete(response);
            // The session may have expired unnoticed while the member was waiting.
            timers.awaitHeartbeat(groupId, member);
          });
    }
  }

  /// Remembers that a member is gone, and why.
  private void noteDeparture(
      ClassicGroup group, @Nullable ClassicMember member, Cause cause, Now now) {
    if (member != null) {
      ClassicMember.Identity identity = member.identity();
      context
          .groups()
          .rebalances()
          .note(
              group.id(),
              new Departure(
                  member.id(), identity.clientId(), identity.clientHost(), cause, now.wallMs()));
    }
  }

  /// Removes a member that is gone.
  void remove(ClassicDraft draft, ClassicMember member, Cause cause, Now now) {
    ClassicGroup group = draft.group();
    draft.set(group.without(member.id()));
    draft.afterwards(
        () -> {
          timers.cancelHeartbeat(group.id(), member.id());
          noteDeparture(group, member, cause, now);
          refuse(member, "", ErrorCode.UNKNOWN_MEMBER_ID);
        });
  }

  /// Fails a member's pending requests with `error`.
  ///
  /// @param joinId the member id in the JoinGroup response
  static void refuse(ClassicMember member, String joinId, ErrorCode error) {
    Answer<JoinGroupResponse> join = member.awaitingJoin();
    if (join != null) {
      join.complete(joinError(joinId, error));
    }
    Answer<SyncGroupResponse> sync = member.awaitingSync();
    if (sync != null) {
      sync.complete(syncError(error));
    }
  }

  /// Rebalances the remaining members after some were removed.
  void afterRemoval(ClassicDraft draft, Reason reason, Now now) {
    switch (draft.group().classicState()) {
      case STABLE, COMPLETING_REBALANCE -> prepare(draft, reason, now);
      case PREPARING_REBALANCE -> {
        if (draft.group().haveAllJoined()) {
          complete(draft, now);
        }
      }
      case EMPTY -> {}
    }
  }
}
