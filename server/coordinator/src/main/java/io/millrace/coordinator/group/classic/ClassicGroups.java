package io.millrace.coordinator.group.classic;

import io.millrace.coordinator.Answer;
import io.millrace.coordinator.Decision;
import io.millrace.coordinator.Machine;
import io.millrace.coordinator.Now;
import io.millrace.coordinator.StateBudget;
import io.millrace.coordinator.StateRecord;
import io.millrace.coordinator.group.context.Caller;
import io.millrace.coordinator.group.context.GroupContext;
import io.millrace.coordinator.group.context.GroupPart;
import io.millrace.coordinator.group.context.Rebalances.Cause;
import io.millrace.coordinator.group.context.Rebalances.Reason;
import io.millrace.coordinator.group.embedded.Bytes;
import io.millrace.coordinator.group.record.GroupMetadataValue;
import io.millrace.metadata.ImageDelta;
import io.millrace.metadata.config.BrokerKeys;
import io.millrace.protocol.message.DescribeGroupsResponse;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.HeartbeatRequest;
import io.millrace.protocol.message.HeartbeatResponse;
import io.millrace.protocol.message.JoinGroupRequest;
import io.millrace.protocol.message.JoinGroupResponse;
import io.millrace.protocol.message.LeaveGroupRequest;
import io.millrace.protocol.message.LeaveGroupResponse;
import io.millrace.protocol.message.OffsetCommitRequest;
import io.millrace.protocol.message.SyncGroupRequest;
import io.millrace.protocol.message.SyncGroupResponse;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The groups of the classic protocol: members join, and their leader computes the assignment.
///
/// The last record of each group is hard state. The groups themselves ([ClassicGroup]) also have
/// the rebalance that has begun since then.
public final class ClassicGroups implements GroupPart<ClassicTimeout> {
  private static final Logger LOG = LoggerFactory.getLogger(ClassicGroups.class);

  private final GroupContext<ClassicTimeout> context;
  private final Predicate<String> hasOffsets;
  private final ClassicTimers timers;
  private final ClassicRebalance rebalance;
  private final ClassicJoin joining;
  private final TreeMap<String, GroupMetadataValue> written = new TreeMap<>();

  private long writtenBytes;

  /// Whether the log has been replayed; later records come from this leader's own decisions.
  private boolean hasBegun;

  /// @param hasOffsets whether offsets are kept for a group id
  public ClassicGroups(GroupContext<ClassicTimeout> context, Predicate<String> hasOffsets) {
    this.context = context;
    this.hasOffsets = hasOffsets;
    this.timers = new ClassicTimers(context.timeouts());
    this.rebalance = new ClassicRebalance(context, timers);
    this.joining = new ClassicJoin(context, rebalance, timers);
  }

  @Override
  public void apply(String groupId, StateRecord record, Machine.Provenance provenance) {
    ClassicGroup group = find(groupId);
    if (!(record.value() instanceof GroupMetadataValue value)) {
      writtenBytes -= ClassicRecords.heapBytes(written.remove(groupId));
      if (group != null) {
        remove(group);
      }
    } else if (hasBegun && group != null) {
      // The decision that wrote this record also stores the group, which holds more than the
      // record.
      remember(group.id(), value);
    } else {
      ClassicGroup loaded = ClassicGroup.load(groupId, value);
      context.groups().put(loaded);
      remember(groupId, ClassicRecords.value(loaded));
    }
  }

  private void remember(String groupId, GroupMetadataValue value) {
    writtenBytes +=
        ClassicRecords.heapBytes(value) - ClassicRecords.heapBytes(written.put(groupId, value));
  }

  /// The heap size of the records. The groups themselves are counted with those of other kinds.
  public long heapBytes() {
    return writtenBytes;
  }

  /// Removes a group. If members are waiting for a response, the group is changing to another
  /// protocol.
  private void remove(ClassicGroup group) {
    timers.cancelAll(group);
    for (ClassicMember member : group.members()) {
      ClassicRebalance.refuse(member, member.id(), ErrorCode.REBALANCE_IN_PROGRESS);
    }
    context.groups().remove(group.id());
  }

  /// The last record of each group.
  @Override
  public Map<String, GroupMetadataValue> hardState() {
    return written;
  }

  @Override
  public void begin(Now now) {
    hasBegun = true;
    int maxSize = context.settings().broker().get(BrokerKeys.GROUP_MAX_SIZE);
    for (ClassicGroup group : context.groups().all(ClassicGroup.class)) {
      group.members().forEach(member -> timers.awaitHeartbeat(group.id(), member));
      if (group.size() > maxSize) {
        rebalanceAtOnce(group, "it has more members than group.max.size allows", now);
      }
    }
  }

  @Override
  public void onMetadata(ImageDelta delta) {}

  /// Takes over a group that has changed to the classic protocol, after its record is applied:
  /// `group` also has the protocols of the members, which the record lacks. The members have to
  /// rejoin.
  public void adopt(ClassicGroup group, Now now) {
    group.members().forEach(member -> timers.awaitHeartbeat(group.id(), member));
    rebalanceAtOnce(group, "it changes to the classic protocol", now);
  }

  private void rebalanceAtOnce(ClassicGroup group, String reason, Now now) {
    ClassicDraft draft = draft(group);
    rebalance.prepare(draft, new Reason(Cause.OTHER, reason), now);
    draft.takeEffectWithoutRecords();
  }

  @Override
  public Decision<Void> onTimeout(ClassicTimeout timeout, Now now) {
    ClassicGroup group = find(timeout.groupId());
    if (group == null) {
      return Decision.none();
    }
    ClassicDraft draft = draft(group);
    switch (timeout) {
      case ClassicTimeout.Session(_, String memberId) -> onSilence(draft, memberId, now);
      case ClassicTimeout.MoreMembers wait -> rebalance.onMoreMembers(draft, wait, now);
      case ClassicTimeout.Joins _ -> rebalance.complete(draft, now);
      case ClassicTimeout.Syncs(_, int generation) ->
          rebalance.onSyncTimeout(draft, generation, now);
    }
    return draft.decision();
  }

  public @Nullable ClassicGroup find(String groupId) {
    return context.groups().find(groupId, ClassicGroup.class);
  }

  private ClassicDraft draft(ClassicGroup group) {
    return new ClassicDraft(group, this::store);
  }

  /// Stores a group, or removes it if it is not needed any more: it has no record, no offsets, no
  /// members, and no member is about to join.
  private void store(ClassicGroup group) {
    if (group.isEmpty()
        && !group.isExpectingMembers()
        && !written.containsKey(group.id())
        && !hasOffsets.test(group.id())) {
      context.groups().remove(group.id());
    } else {
      context.groups().put(group);
    }
  }

  /// A member joins, or rejoins for a rebalance. The response waits for the rebalance.
  public Decision<JoinGroupResponse> join(JoinGroupRequest request, Caller caller, Now now) {
    ClassicGroup group = find(request.groupId());
    if (group == null && !request.memberId().isEmpty()) {
      return ClassicJoin.refuse(request.memberId(), ErrorCode.UNKNOWN_MEMBER_ID);
    }
    ClassicGroup joined = group == null ? new ClassicGroup(request.groupId()) : group;
    return joining.join(draft(joined), request, caller, now);
  }

  /// A member requests its assignment; the leader's request carries all assignments.
  public Decision<SyncGroupResponse> sync(SyncGroupRequest request, Now now) {
    ClassicGroup group = find(request.groupId());
    if (group == null) {
      return refuseSync(ErrorCode.UNKNOWN_MEMBER_ID);
    }
    ErrorCode error = checkSync(group, request);
    ClassicMember member = group.member(request.memberId());
    if (error != ErrorCode.NONE || member == null) {
      return refuseSync(error);
    }
    ClassicDraft draft = draft(group);
    return switch (group.classicState()) {
      case EMPTY -> refuseSync(ErrorCode.UNKNOWN_MEMBER_ID);
      case PREPARING_REBALANCE -> refuseSync(ErrorCode.REBALANCE_IN_PROGRESS);
      case COMPLETING_REBALANCE -> {
        rebalance.syncReceived(draft, member.id());
        rebalance.answerSync(
            draft, member, ClassicRebalance.syncError(ErrorCode.REBALANCE_IN_PROGRESS));
        Answer<SyncGroupResponse> answer = context.answers().open();
        draft.set(member.awaitingSync(answer));
        if (group.isLeader(member.id())) {
          assign(draft, request, now);
        }
        yield draft.decision(answer);
      }
      case STABLE -> {
        rebalance.syncReceived(draft, member.id());
        // Counts as a heartbeat: the member also restarts its session timer here.
        draft.afterwards(() -> timers.awaitHeartbeat(group.id(), member));
        yield draft.decision(synced(group, member));
      }
    };
  }

  private static ErrorCode checkSync(ClassicGroup group, SyncGroupRequest request) {
    if (group.isEmpty()) {
      return ErrorCode.UNKNOWN_MEMBER_ID;
    }
    ErrorCode error = group.checkMember(request.memberId(), request.groupInstanceId());
    if (error != ErrorCode.NONE) {
      return error;
    } else if (request.generationId() != group.generation()) {
      return ErrorCode.ILLEGAL_GENERATION;
    } else if (differs(request.protocolType(), group.protocolTypeOrNull())
        || differs(request.protocolName(), group.protocolName())) {
      return ErrorCode.INCONSISTENT_GROUP_PROTOCOL;
    }
    return ErrorCode.NONE;
  }

  private static boolean differs(@Nullable String said, @Nullable String is) {
    return said != null && !said.equals(is);
  }

  private static Decision<SyncGroupResponse> refuseSync(ErrorCode error) {
    return Decision.reply(ClassicRebalance.syncError(error));
  }

  private static SyncGroupResponse synced(ClassicGroup group, ClassicMember member) {
    return SyncGroupResponse.builder()
        .protocolType(group.protocolTypeOrNull())
        .protocolName(group.protocolName())
        .assignment(ByteBuffer.wrap(member.assignment()))
        .build();
  }

  /// Persists the assignments that the leader sent, and responds to the members that wait for
  /// theirs.
  private void assign(ClassicDraft draft, SyncGroupRequest request, Now now) {
    long before =
        draft.group().heapBytes() + ClassicRecords.heapBytes(written.get(draft.group().id()));
    Map<String, byte[]> assignments = new TreeMap<>();
    for (SyncGroupRequest.SyncGroupRequestAssignment each : request.assignments()) {
      assignments.put(each.memberId(), Bytes.copy(each.assignment()));
    }
    for (ClassicMember member : draft.group().members()) {
      // A leader need not name the members that get no assignment.
      draft.set(member.assigned(assignments.getOrDefault(member.id(), ClassicMember.NO_BYTES)));
    }
    if (!context.limit().fits(List.of(draft.group().record()))) {
      LOG.warn(
          "The subscriptions and assignments of {} take more than max.message.bytes of"
              + " __consumer_offsets allows, {}: raise it, or subscribe to fewer topics",
          draft.group(),
          context.limit().bytes());
      rebalance.cancelAssignment(draft, ErrorCode.UNKNOWN_SERVER_ERROR);
      rebalance.prepare(draft, new Reason(Cause.OTHER, "its assignment is too large"), now);
      return;
    }
    long after =
        draft.group().heapBytes() + ClassicRecords.heapBytes(ClassicRecords.value(draft.group()));
    if (!context.budget().hasRoom(StateBudget.Claim.ESSENTIAL, after - before)) {
      String what = "the assignment of group " + draft.group().id();
      draft.afterwards(() -> context.budget().noteRefusal(what, now));
      rebalance.cancelAssignment(draft, ErrorCode.GROUP_MAX_SIZE_REACHED);
      rebalance.prepare(
          draft, new Reason(Cause.OTHER, "no memory is left for its assignment"), now);
      return;
    }
    ClassicGroup group = draft.group().in(ClassicState.STABLE, now.wallMs());
    draft.set(group);
    draft.write(group.record());
    for (ClassicMember member : group.members()) {
      rebalance.answerSync(draft, member, synced(group, member));
    }
  }

  /// Handles a member's heartbeat.
  public Decision<HeartbeatResponse> heartbeat(HeartbeatRequest request) {
    ClassicGroup group = find(request.groupId());
    ClassicMember member = group == null ? null : group.member(request.memberId());
    ErrorCode error =
        group == null
            ? ErrorCode.UNKNOWN_MEMBER_ID
            : group.checkMember(request.memberId(), request.groupInstanceId());
    if (error != ErrorCode.NONE || group == null || member == null) {
      return heartbeatAnswer(error);
    } else if (request.generationId() != group.generation()) {
      return heartbeatAnswer(ErrorCode.ILLEGAL_GENERATION);
    }
    return heartbeatAnswer(
            group.is(ClassicState.PREPARING_REBALANCE)
                ? ErrorCode.REBALANCE_IN_PROGRESS
                : ErrorCode.NONE)
        .changing(() -> timers.awaitHeartbeat(group.id(), member));
  }

  private static Decision<HeartbeatResponse> heartbeatAnswer(ErrorCode error) {
    return Decision.reply(HeartbeatResponse.builder().errorCode(error.code()).build());
  }

  /// Extends the session of the committing member, if the commit came from a member.
  public void onCommit(OffsetCommitRequest request, short version) {
    ClassicGroup group = find(request.groupId());
    ClassicMember member = group == null ? null : group.member(request.memberId());
    if (group != null
        && member != null
        && group.checkOffsetCommit(
                request.memberId(),
                request.groupInstanceId(),
                request.generationIdOrMemberEpoch(),
                false,
                version)
            == ErrorCode.NONE) {
      timers.awaitHeartbeat(group.id(), member);
    }
  }

  private void onSilence(ClassicDraft draft, String memberId, Now now) {
    ClassicGroup group = draft.group();
    ClassicMember member = group.member(memberId);
    if (group.isPending(memberId)) {
      draft.set(group.without(memberId));
      if (group.is(ClassicState.PREPARING_REBALANCE)) {
        rebalance.afterRemoval(
            draft, new Reason(Cause.OTHER, memberId + " did not complete its join"), now);
      }
    } else if (member != null && !member.mayBeSilent()) {
      draft.afterwards(
          () ->
              LOG.info(
                  "Member {} of {} sent no heartbeat within its session timeout", memberId, group));
      rebalance.remove(draft, member, Cause.SESSION_TIMEOUT, now);
      rebalance.afterRemoval(
          draft, new Reason(Cause.SESSION_TIMEOUT, memberId + " missed its session timeout"), now);
    }
  }

  /// Handles a LeaveGroup.
  public Decision<LeaveGroupResponse> leave(LeaveGroupRequest request, Now now) {
    ClassicGroup group = find(request.groupId());
    ClassicDraft draft = draft(group == null ? new ClassicGroup(request.groupId()) : group);
    List<LeaveGroupResponse.MemberResponse> responses = new ArrayList<>();
    boolean hasLeft = false;
    Cause cause = Cause.LEFT;
    for (LeaveGroupRequest.MemberIdentity identity : request.members()) {
      ErrorCode error = leave(draft, identity, now);
      cause = cause == Cause.LEFT ? Cause.ofLeaving(identity.reason()) : cause;
      hasLeft |= error == ErrorCode.NONE;
      responses.add(
          LeaveGroupResponse.MemberResponse.builder()
              .memberId(identity.memberId())
              .groupInstanceId(identity.groupInstanceId())
              .errorCode(error.code())
              .build());
    }
    LeaveGroupResponse response = LeaveGroupResponse.builder().members(responses).build();
    if (!hasLeft) {
      return Decision.reply(response);
    }
    if (draft.group().is(ClassicState.PREPARING_REBALANCE) && draft.group().size() > 0) {
      rebalance.completeIfAllJoined(draft, now);
    } else {
      rebalance.afterRemoval(draft, new Reason(cause, "members left"), now);
    }
    return draft.decision(response);
  }

  private ErrorCode leave(ClassicDraft draft, LeaveGroupRequest.MemberIdentity identity, Now now) {
    ClassicGroup group = draft.group();
    String memberId = identity.memberId();
    String instanceId = identity.groupInstanceId();
    if (memberId.isEmpty()) {
      // An administrator names a static member by its instance id only.
      String current = instanceId == null ? null : group.memberIdOf(instanceId);
      if (current == null) {
        return ErrorCode.UNKNOWN_MEMBER_ID;
      }
      memberId = current;
    } else if (group.isPending(memberId)) {
      draft.set(group.without(memberId));
      draft.afterwards(() -> timers.cancelHeartbeat(group.id(), identity.memberId()));
      return ErrorCode.NONE;
    }
    ErrorCode error = group.checkMember(memberId, instanceId);
    ClassicMember member = group.member(memberId);
    if (error == ErrorCode.NONE && member != null) {
      draft.afterwards(() -> LOG.info("Member {} leaves {}", member.id(), group));
      rebalance.remove(draft, member, Cause.ofLeaving(identity.reason()), now);
    }
    return error;
  }

  /// Describes a group as DescribeGroups shows it.
  public DescribeGroupsResponse.DescribedGroup describe(String groupId, short version) {
    ClassicGroup group = find(groupId);
    return group == null
        ? ClassicDescription.missing(groupId, context.groups().find(groupId) != null, version)
        : ClassicDescription.of(group);
  }
}
