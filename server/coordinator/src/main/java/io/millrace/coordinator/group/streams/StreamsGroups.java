package io.millrace.coordinator.group.streams;

import io.millrace.coordinator.Decision;
import io.millrace.coordinator.Machine;
import io.millrace.coordinator.Now;
import io.millrace.coordinator.StateRecord;
import io.millrace.coordinator.group.context.Caller;
import io.millrace.coordinator.group.context.Group;
import io.millrace.coordinator.group.context.GroupContext;
import io.millrace.coordinator.group.context.GroupPart;
import io.millrace.coordinator.group.context.Groups;
import io.millrace.coordinator.group.context.Rebalances.Cause;
import io.millrace.coordinator.group.context.Refusal;
import io.millrace.coordinator.group.membership.GroupDraft;
import io.millrace.coordinator.group.record.StreamsGroupMemberMetadataKey;
import io.millrace.coordinator.group.streams.topology.Topology;
import io.millrace.coordinator.group.streams.topology.TopologyChecks;
import io.millrace.metadata.ImageDelta;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.StreamsGroupDescribeResponse.DescribedGroup;
import io.millrace.protocol.message.StreamsGroupHeartbeatRequest;
import io.millrace.protocol.message.StreamsGroupHeartbeatResponse;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The groups of the streams protocol (KIP-1071). The first member sends the topology. The
/// coordinator checks its topics, names the internal topics that are missing, and computes a target
/// assignment of tasks. Each heartbeat response moves the member a step towards it.
///
/// The groups themselves ([StreamsGroup]) are hard state.
public final class StreamsGroups implements GroupPart<StreamsTimeout> {
  private static final Logger LOG = LoggerFactory.getLogger(StreamsGroups.class);

  private final GroupContext<StreamsTimeout> context;
  private final Predicate<Group> isClassic;
  private final StreamsRebalance rebalance;

  /// @param isClassic whether a group is a classic group, which becomes a streams group when a
  ///   member joins it while it is empty
  public StreamsGroups(GroupContext<StreamsTimeout> context, Predicate<Group> isClassic) {
    this.context = context;
    this.isClassic = isClassic;
    this.rebalance = StreamsRebalance.of(context);
  }

  public @Nullable StreamsGroup find(String groupId) {
    return context.groups().find(groupId, StreamsGroup.class);
  }

  /// A record replaces a group of another kind: compaction may have removed that one's tombstone
  /// while the log was loaded. A tombstone never does.
  @Override
  public void apply(String groupId, StateRecord record, Machine.Provenance provenance) {
    StreamsGroup group = find(groupId);
    if (group == null && record.value() == null) {
      return;
    }
    StreamsGroup next = (group == null ? StreamsGroup.empty(groupId) : group).with(record);
    if (record.key() instanceof StreamsGroupMemberMetadataKey key && record.value() == null) {
      rebalance.timers().shared().cancelMember(groupId, key.memberId());
      rebalance.reports().setOffsets(groupId, key.memberId(), MemberReports.TaskOffsets.NONE);
    }
    if (next == null) {
      context.groups().remove(groupId);
      rebalance.delays().forget(groupId);
      rebalance.targets().forget(groupId);
      rebalance.topics().forget(groupId);
    } else {
      context.groups().put(next);
    }
  }

  /// The streams groups by their ids.
  @Override
  public SortedMap<String, StreamsGroup> hardState() {
    TreeMap<String, StreamsGroup> state = new TreeMap<>();
    context.groups().all(StreamsGroup.class).forEach(group -> state.put(group.id(), group));
    return state;
  }

  /// The heap size of the soft state. The groups are counted with those of other kinds.
  public long heapBytes() {
    return rebalance.reports().heapBytes();
  }

  @Override
  public void begin(Now now) {
    StreamsTimers timers = rebalance.timers();
    for (StreamsGroup group : context.groups().all(StreamsGroup.class)) {
      int sessionTimeoutMs = StreamsSettings.of(context, group.id()).sessionTimeoutMs();
      for (StreamsMember member : group.members().values()) {
        // A member whose properties are missing in the log is removed, so that it rejoins.
        boolean isLost = member.metadata().equals(StreamsMember.NO_METADATA);
        timers.awaitHeartbeat(group.id(), member.id(), isLost ? 0 : sessionTimeoutMs);
        timers.followRevocation(group.id(), member);
      }
    }
  }

  @Override
  public void onMetadata(ImageDelta delta) {
    rebalance.topics().onMetadata(delta);
  }

  @Override
  public Decision<Void> onTimeout(StreamsTimeout timeout, Now now) {
    StreamsGroup group = find(timeout.groupId());
    if (group == null) {
      return Decision.none();
    }
    GroupDraft<StreamsGroup> draft = new GroupDraft<>(group);
    switch (timeout) {
      case StreamsTimeout.Session(_, String memberId) ->
          fence(draft, group.member(memberId), Cause.SESSION_TIMEOUT, now);
      case StreamsTimeout.Revocation(_, String memberId, int epoch) -> {
        if (group.memberOrNew(memberId).epoch() == epoch) {
          fence(draft, group.member(memberId), Cause.REBALANCE_TIMEOUT, now);
        }
      }
      case StreamsTimeout.InitialDelay _ -> {
        draft.afterwards(() -> rebalance.delays().endDelay(group.id()));
        rebalance.assign(draft, now);
      }
      case StreamsTimeout.NextAssignment _ -> {
        if (!rebalance.delays().isDelayed(group.id())) {
          rebalance.assign(draft, now);
        }
      }
      case StreamsTimeout.Computed computed -> rebalance.take(draft, computed, now);
    }
    return draft.decision();
  }

  /// Removes a member that has missed a timeout.
  private void fence(
      GroupDraft<StreamsGroup> draft, @Nullable StreamsMember member, Cause cause, Now now) {
    if (member != null) {
      rebalance.remove(draft, member, cause, now);
      String failure =
          cause == Cause.SESSION_TIMEOUT
              ? "sent no heartbeat within its session timeout"
              : "did not give up its tasks in time";
      draft.afterwards(
          () ->
              LOG.info(
                  "Member {} of group {} is fenced: it {}",
                  member.id(),
                  draft.group().id(),
                  failure));
    }
  }

  /// Handles a StreamsGroupHeartbeat, with which members also join and leave.
  public Decision<HeartbeatResult> heartbeat(
      StreamsGroupHeartbeatRequest request, Caller caller, Now now) {
    Refusal refusal =
        StreamsSettings.isProtocolEnabled(context) ? RequestChecks.check(request) : disabled();
    if (refusal != null) {
      return HeartbeatResult.refuse(refusal);
    }
    StreamsGroupHeartbeatRequest.Topology topology = request.topology();
    if (topology != null) {
      return TopologyChecks.excess(topology)
          .map(why -> HeartbeatResult.refuse(new Refusal(ErrorCode.STREAMS_INVALID_TOPOLOGY, why)))
          .orElseGet(() -> join(request, Topology.of(topology), caller, now));
    }
    StreamsGroup group = find(request.groupId());
    if (group == null) {
      return HeartbeatResult.refuse(notFound(request.groupId()));
    }
    return request.memberEpoch() < 0
        ? leave(group, request, now)
        : new StreamsHeartbeat(rebalance, new GroupDraft<>(group), request, caller, now)
            .decide(null);
  }

  private Decision<HeartbeatResult> join(
      StreamsGroupHeartbeatRequest request, Topology topology, Caller caller, Now now) {
    String groupId = request.groupId();
    Refusal refusal = RequestChecks.check(groupId, topology, context.limit());
    if (refusal != null) {
      return HeartbeatResult.refuse(refusal);
    }
    Group found = context.groups().find(groupId);
    GroupDraft<StreamsGroup> draft;
    if (found == null) {
      draft = new GroupDraft<>(StreamsGroup.empty(groupId));
    } else if (found instanceof StreamsGroup group) {
      draft = new GroupDraft<>(group);
    } else if (!isClassic.test(found)) {
      return HeartbeatResult.refuse(notFound(groupId));
    } else if (!found.isEmpty()) {
      return HeartbeatResult.refuse(
          new Refusal(
              ErrorCode.GROUP_ID_NOT_FOUND,
              "Group "
                  + groupId
                  + " is not a streams group. Stop all its members before you change group.protocol."));
    } else {
      draft = new GroupDraft<>(StreamsGroup.empty(groupId));
      draft.writeForeign(found.tombstones());
      draft.cut();
      draft.afterwards(() -> LOG.info("Group {} changes to the streams protocol", groupId));
    }
    return new StreamsHeartbeat(rebalance, draft, request, caller, now).decide(topology);
  }

  private Decision<HeartbeatResult> leave(
      StreamsGroup group, StreamsGroupHeartbeatRequest request, Now now) {
    Refusal refusal = MemberChecks.checkKnown(group, request);
    if (refusal != null) {
      return HeartbeatResult.refuse(refusal);
    }
    GroupDraft<StreamsGroup> draft = new GroupDraft<>(group);
    StreamsMember member = group.memberOrNew(request.memberId());
    if (request.shutdownApplication()) {
      draft.afterwards(() -> rebalance.reports().noteShutdown(group.id(), member.id()));
    }
    if (request.memberEpoch() == StreamsMember.LEAVE_STATIC_EPOCH) {
      rebalance.suspend(draft, member);
    } else {
      rebalance.remove(draft, member, Cause.LEFT, now);
    }
    return draft.decision(
        new HeartbeatResult(
            StreamsGroupHeartbeatResponse.builder()
                .memberId(member.id())
                .memberEpoch(request.memberEpoch())
                .status(List.of())
                .build(),
            List.of()));
  }

  public DescribedGroup describe(String groupId) {
    if (!StreamsSettings.isProtocolEnabled(context)) {
      return StreamsDescription.refused(groupId, disabled());
    } else if (!Groups.isValidId(groupId)) {
      return StreamsDescription.refused(
          groupId, new Refusal(ErrorCode.INVALID_GROUP_ID, "The group id must not be empty."));
    }
    StreamsGroup group = find(groupId);
    return group == null
        ? StreamsDescription.refused(groupId, notFound(groupId))
        : StreamsDescription.of(group, rebalance);
  }

  private static Refusal disabled() {
    return new Refusal(ErrorCode.UNSUPPORTED_VERSION, StreamsSettings.PROTOCOL_DISABLED);
  }

  private Refusal notFound(String groupId) {
    return new Refusal(
        ErrorCode.GROUP_ID_NOT_FOUND,
        "Group "
            + groupId
            + (context.groups().find(groupId) == null
                ? " not found."
                : " is not a streams group."));
  }
}
