package io.millrace.coordinator.group.streams;

import io.millrace.coordinator.BatchLimit;
import io.millrace.coordinator.Decision;
import io.millrace.coordinator.Now;
import io.millrace.coordinator.StateBudget;
import io.millrace.coordinator.group.context.Caller;
import io.millrace.coordinator.group.context.Group;
import io.millrace.coordinator.group.context.GroupContext;
import io.millrace.coordinator.group.context.Groups;
import io.millrace.coordinator.group.context.Rebalances;
import io.millrace.coordinator.group.context.Rebalances.Cause;
import io.millrace.coordinator.group.context.Refusal;
import io.millrace.coordinator.group.membership.GroupDraft;
import io.millrace.coordinator.group.membership.TargetAssignments;
import io.millrace.coordinator.group.record.StreamsGroupMemberMetadataValue;
import io.millrace.coordinator.group.record.StreamsGroupMemberMetadataValue.KeyValue;
import io.millrace.coordinator.group.streams.task.MemberTasks;
import io.millrace.coordinator.group.streams.task.TaskAssignment;
import io.millrace.coordinator.group.streams.task.TaskId;
import io.millrace.coordinator.group.streams.topology.StreamsStatus;
import io.millrace.coordinator.group.streams.topology.Topology;
import io.millrace.metadata.config.BrokerKeys;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.StreamsGroupHeartbeatRequest;
import io.millrace.protocol.message.StreamsGroupHeartbeatResponse;
import io.millrace.protocol.message.StreamsGroupHeartbeatResponse.Status;
import io.millrace.protocol.message.StreamsGroupHeartbeatResponse.TaskIds;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Handles one heartbeat of a joining or existing member, in these steps: check the member and its
/// topology; write its changes; bump the group epoch if members, topics or settings have changed;
/// compute a target assignment for a new epoch; move the member a step towards its target; respond.
final class StreamsHeartbeat {
  private static final int WAITING_INTERVAL_MS = 500;
  private static final short FIRST_VERSION_WITH_TAG_STATUS = 1;

  private final StreamsRebalance rebalance;
  private final GroupContext<StreamsTimeout> context;
  private final GroupDraft<StreamsGroup> draft;
  private final StreamsGroupHeartbeatRequest request;
  private final Caller caller;
  private final Now now;
  private final StreamsSettings settings;
  private final @Nullable TaskAssignment reported;
  private final String groupId;
  private final String memberId;
  private final boolean isJoining;

  StreamsHeartbeat(
      StreamsRebalance rebalance,
      GroupDraft<StreamsGroup> draft,
      StreamsGroupHeartbeatRequest request,
      Caller caller,
      Now now) {
    this.rebalance = rebalance;
    this.context = rebalance.context();
    this.draft = draft;
    this.request = request;
    this.caller = caller;
    this.now = now;
    this.groupId = request.groupId();
    this.memberId = request.memberId();
    this.settings = StreamsSettings.of(context, groupId);
    this.reported = RequestChecks.reported(request);
    this.isJoining = request.memberEpoch() == StreamsMember.JOIN_EPOCH;
  }

  /// @param sent the topology of a joining member; null for others
  Decision<HeartbeatResult> decide(@Nullable Topology sent) {
    Refusal refusal = sent == null ? checkMember() : admit(sent);
    if (refusal != null) {
      return HeartbeatResult.refuse(refusal);
    }
    Topology topology = draft.group().topology();
    if (topology == null) {
      return HeartbeatResult.refuse(
          new Refusal(
              ErrorCode.FENCED_MEMBER_EPOCH,
              "The topology of group " + groupId + " was lost. The member must rejoin."));
    }
    GroupTopics.Snapshot topics = rebalance.topics().of(groupId, topology);
    StreamsMember before = draft.group().memberOrNew(memberId);
    StreamsMember updated = before.with(metadata(before.metadata()));
    refusal = MemberChecks.checkTasks(before.tasks(), topics.resolved(), reported);
    if (refusal == null && !updated.metadata().equals(before.metadata())) {
      refusal = checkSize(updated);
    }
    return refusal == null ? decide(topics, before, updated) : HeartbeatResult.refuse(refusal);
  }

  private @Nullable Refusal checkMember() {
    Refusal refusal = MemberChecks.checkKnown(draft.group(), request);
    return refusal != null
        ? refusal
        : MemberChecks.checkEpoch(
            draft.group().memberOrNew(memberId).tasks(), request.memberEpoch(), reported);
  }

  /// Stores the topology of the first member, and hands a static member its predecessor's tasks.
  private @Nullable Refusal admit(Topology sent) {
    Refusal refusal =
        MemberChecks.checkJoin(
            draft.group(),
            request,
            context.settings().broker().get(BrokerKeys.GROUP_STREAMS_MAX_SIZE));
    if (refusal != null) {
      return refusal;
    }
    Topology stored = draft.group().topology();
    if (stored == null) {
      draft.write(StreamsRecords.topology(groupId, sent));
      draft.cut();
    } else if (sent.epoch() >= stored.epoch() && !sent.isSameAs(stored)) {
      return RequestChecks.invalid(
          "Group "
              + groupId
              + " has another topology, which cannot be updated. Use a new application.id, or stop all members and delete the group.");
    }
    StreamsMember predecessor = draft.group().staticMember(request.instanceId());
    if (predecessor != null && predecessor.epoch() == StreamsMember.LEAVE_STATIC_EPOCH) {
      StreamsRebalance.replace(draft, predecessor, memberId);
    }
    return null;
  }

  private @Nullable Refusal checkSize(StreamsMember member) {
    BatchLimit limit = context.limit();
    return limit.fits(List.of(StreamsRecords.member(groupId, member)), limit.bytes() / 4 * 3)
        ? null
        : RequestChecks.invalid(
            "The ids and tags of the member take more than a quarter of a record: max.message.bytes of __consumer_offsets is "
                + limit.bytes()
                + ".");
  }

  private Decision<HeartbeatResult> decide(
      GroupTopics.Snapshot topics, StreamsMember before, StreamsMember updated) {
    InitialDelays delays = rebalance.delays();
    MemberReports reports = rebalance.reports();
    boolean isDelayed =
        draft.group().isEmpty() ? delays.delayFirst(draft, settings) : delays.isDelayed(groupId);
    rebalance.updateEpoch(draft, topics, settings, write(before, updated));
    MemberReports.TaskOffsets known = reports.offsetsOf(groupId, memberId);
    MemberReports.TaskOffsets offsets = known.updatedBy(request);
    Function<String, MemberReports.TaskOffsets> offsetsOf =
        id -> id.equals(memberId) ? offsets : reports.offsetsOf(groupId, id);
    TargetAssignments.Status outcome =
        isDelayed
            ? TargetAssignments.Status.INITIAL_DELAY
            : rebalance
                .targets()
                .update(
                    draft,
                    group ->
                        rebalance.assignments().computation(group, topics, settings, offsetsOf),
                    now)
                .status();
    draft.cut();
    StreamsMember after = rebalance.reconcile(draft, updated, reported);
    if (outcome == TargetAssignments.Status.REFUSED
        || !hasRoom(offsets.heapBytes() - known.heapBytes())) {
      StateBudget budget = context.budget();
      return HeartbeatResult.refuse(
              new Refusal(
                  ErrorCode.GROUP_MAX_SIZE_REACHED,
                  "Not enough memory for the member and its tasks: " + budget.explanation() + "."))
          .changing(() -> budget.noteRefusal("a member of group " + groupId, now));
    }
    draft.afterwards(
        () -> {
          rebalance.timers().awaitHeartbeat(groupId, memberId, settings.sessionTimeoutMs());
          reports.setOffsets(groupId, memberId, offsets);
          if (request.shutdownApplication()) {
            reports.noteShutdown(groupId, memberId);
          }
        });
    return draft.decision(
        new HeartbeatResult(response(topics, before, after, outcome), topics.resolved().missing()));
  }

  /// Writes the changes of the member. Returns why they need a new assignment; null if they do not.
  private @Nullable Cause write(StreamsMember before, StreamsMember updated) {
    boolean isNew = draft.group().member(memberId) == null;
    StreamsGroupMemberMetadataValue old = before.metadata();
    StreamsGroupMemberMetadataValue sent = updated.metadata();
    if (!isNew && sent.equals(old)) {
      return null;
    }
    draft.write(StreamsRecords.member(groupId, updated));
    if (isNew) {
      Rebalances rebalances = context.groups().rebalances();
      if (!rebalances.hasLeft(groupId, memberId)) {
        return Cause.JOINED;
      }
      draft.afterwards(() -> rebalances.noteReturn(groupId, memberId));
      return Cause.RETURNED;
    }
    // A static member may restart at another address without a rebalance.
    boolean isSameInstance =
        request.instanceId() != null
            && sent.topologyEpoch() == old.topologyEpoch()
            && sent.processId().equals(old.processId())
            && Objects.equals(sent.rackId(), old.rackId())
            && sent.clientTags().equals(old.clientTags());
    return isSameInstance ? null : Cause.CHANGED;
  }

  private boolean hasRoom(long moreOffsetBytes) {
    Group stored = context.groups().find(groupId);
    long growth =
        moreOffsetBytes
            + draft.group().heapBytes()
            + (stored == null ? Groups.heapBytesOfNew(groupId) : -stored.heapBytes());
    return growth <= 0
        || context.budget().hasRoom(Groups.claim(stored, memberId, request.instanceId()), growth);
  }

  /// The properties of the member after the request. Those that it does not mention stay as they
  /// are, except that a joining member without an endpoint has none.
  private StreamsGroupMemberMetadataValue metadata(StreamsGroupMemberMetadataValue before) {
    StreamsGroupMemberMetadataValue.Builder after =
        before.toBuilder().clientId(caller.clientId()).clientHost(caller.clientHost());
    Optional.ofNullable(request.instanceId()).ifPresent(after::instanceId);
    Optional.ofNullable(request.rackId()).ifPresent(after::rackId);
    Optional.ofNullable(request.processId()).ifPresent(after::processId);
    Optional.ofNullable(request.topology())
        .ifPresent(topology -> after.topologyEpoch(topology.epoch()));
    if (request.rebalanceTimeoutMs() >= 0) {
      after.rebalanceTimeoutMs(request.rebalanceTimeoutMs());
    }
    StreamsGroupHeartbeatRequest.Endpoint endpoint = request.userEndpoint();
    if (endpoint != null) {
      after.userEndpoint(
          StreamsGroupMemberMetadataValue.Endpoint.builder()
              .host(endpoint.host())
              .port(endpoint.port())
              .build());
    } else if (isJoining) {
      after.userEndpoint(null);
    }
    List<StreamsGroupHeartbeatRequest.KeyValue> tags = request.clientTags();
    if (tags != null) {
      after.clientTags(
          tags.stream()
              .map(tag -> KeyValue.builder().key(tag.key()).value(tag.value()).build())
              .sorted(Comparator.comparing(KeyValue::key))
              .toList());
    }
    return after.build();
  }

  private StreamsGroupHeartbeatResponse response(
      GroupTopics.Snapshot topics,
      StreamsMember before,
      StreamsMember after,
      TargetAssignments.Status outcome) {
    int endpointEpoch = Endpoints.epoch(draft.group());
    StreamsGroupHeartbeatResponse.Builder response =
        StreamsGroupHeartbeatResponse.builder()
            .memberId(memberId)
            .memberEpoch(after.epoch())
            .heartbeatIntervalMs(intervalMs(topics, after, outcome))
            .taskOffsetIntervalMs(settings.taskOffsetIntervalMs())
            .acceptableRecoveryLag(settings.acceptableRecoveryLag())
            .status(statuses(topics, after, outcome))
            .endpointInformationEpoch(endpointEpoch);
    TaskAssignment assigned = after.tasks().assigned();
    // A member that reports other tasks may have missed a response.
    if (isJoining
        || !assigned.equals(before.tasks().assigned())
        || (reported != null && !reported.equals(assigned))) {
      response
          .activeTasks(ids(assigned.active()))
          .standbyTasks(ids(assigned.standby()))
          .warmupTasks(List.of());
    }
    if (endpointEpoch != request.endpointInformationEpoch()) {
      response.partitionsByUserEndpoint(
          Endpoints.of(draft.group(), topics.topology(), context.image()));
    }
    return response.build();
  }

  private static List<TaskIds> ids(SortedSet<TaskId> tasks) {
    return TaskId.grouped(
        tasks,
        (subtopology, partitions) ->
            TaskIds.builder().subtopologyId(subtopology).partitions(partitions).build());
  }

  /// The interval until the member's next heartbeat: short if it is about to get tasks, which are
  /// not processed meanwhile. Kafka always uses the full interval. A member that waits for topics
  /// must get the full one, because it derives its patience from it.
  private int intervalMs(
      GroupTopics.Snapshot topics, StreamsMember member, TargetAssignments.Status outcome) {
    boolean waits =
        member.tasks().state() == MemberTasks.State.UNRELEASED_TASKS
            || outcome == TargetAssignments.Status.ASSIGNMENT_INTERVAL
            || outcome == TargetAssignments.Status.COMPUTING;
    int intervalMs = settings.heartbeatIntervalMs();
    return waits && topics.resolved().isReady()
        ? Math.min(intervalMs, WAITING_INTERVAL_MS)
        : intervalMs;
  }

  private List<Status> statuses(
      GroupTopics.Snapshot topics, StreamsMember member, TargetAssignments.Status outcome) {
    List<Status> statuses = new ArrayList<>();
    int ownEpoch = member.metadata().topologyEpoch();
    if (ownEpoch < topics.topology().epoch()) {
      statuses.add(
          StreamsStatus.STALE_TOPOLOGY.with(
              "The member has topology epoch %d, but the group has %d."
                  .formatted(ownEpoch, topics.topology().epoch())));
    }
    switch (outcome) {
      case INITIAL_DELAY ->
          statuses.add(
              StreamsStatus.ASSIGNMENT_DELAYED.with(
                  "The group waits for more members (streams.initial.rebalance.delay.ms)."));
      case ASSIGNMENT_INTERVAL ->
          statuses.add(
              StreamsStatus.ASSIGNMENT_DELAYED.with(
                  "The next assignment is not due yet (streams.assignment.interval.ms)."));
      case COMPUTING ->
          statuses.add(
              StreamsStatus.ASSIGNMENT_DELAYED.with("The next assignment is being computed."));
      case UP_TO_DATE, REFUSED -> {}
    }
    Optional.ofNullable(topics.resolved().problem()).ifPresent(statuses::add);
    String requester = rebalance.reports().shutdownBy(groupId);
    if (requester != null || request.shutdownApplication()) {
      statuses.add(
          StreamsStatus.SHUTDOWN_APPLICATION.with(
              "Member "
                  + (requester == null ? memberId : requester)
                  + " has asked all members to shut down."));
    }
    List<String> missingTags = new ArrayList<>(settings.tags());
    member.metadata().clientTags().forEach(tag -> missingTags.remove(tag.key()));
    if (!missingTags.isEmpty() && caller.version() >= FIRST_VERSION_WITH_TAG_STATUS) {
      statuses.add(
          StreamsStatus.MISSING_CLIENT_TAGS.with(
              "The member lacks the tags "
                  + missingTags
                  + " of streams.rack.aware.assignment.tags. Set client.tag.NAME for each."));
    }
    return statuses;
  }
}
