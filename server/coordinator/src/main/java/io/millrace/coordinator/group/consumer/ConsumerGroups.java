package io.millrace.coordinator.group.consumer;

import io.millrace.coordinator.Decision;
import io.millrace.coordinator.Machine;
import io.millrace.coordinator.Now;
import io.millrace.coordinator.StateBudget;
import io.millrace.coordinator.StateRecord;
import io.millrace.coordinator.group.assignor.Assignment;
import io.millrace.coordinator.group.context.Caller;
import io.millrace.coordinator.group.context.Group;
import io.millrace.coordinator.group.context.GroupContext;
import io.millrace.coordinator.group.context.GroupPart;
import io.millrace.coordinator.group.context.Groups;
import io.millrace.coordinator.group.context.Rebalances.Cause;
import io.millrace.coordinator.group.context.Rebalances.Reason;
import io.millrace.coordinator.group.context.Refusal;
import io.millrace.coordinator.group.membership.GroupDraft;
import io.millrace.coordinator.group.membership.MemberState;
import io.millrace.coordinator.group.membership.TargetAssignments;
import io.millrace.coordinator.group.record.ConsumerGroupMemberMetadataKey;
import io.millrace.coordinator.group.record.ConsumerGroupRegularExpressionKey;
import io.millrace.metadata.ImageDelta;
import io.millrace.protocol.message.ConsumerGroupDescribeResponse.DescribedGroup;
import io.millrace.protocol.message.ConsumerGroupHeartbeatRequest;
import io.millrace.protocol.message.ConsumerGroupHeartbeatResponse;
import io.millrace.protocol.message.ErrorCode;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The groups of the consumer protocol (KIP-848). Members send their subscription and their
/// partitions in heartbeats. The coordinator computes a target assignment, and each response moves
/// the member a step towards it.
///
/// The groups themselves ([ConsumerGroup]) are hard state.
public final class ConsumerGroups implements GroupPart<ConsumerTimeout> {
  private static final Logger LOG = LoggerFactory.getLogger(ConsumerGroups.class);

  private final GroupContext<ConsumerTimeout> context;
  private final ProtocolChanges changes;
  private final ConsumerSettings settings;
  private final ConsumerTimers timers;
  private final TargetAssignments<ConsumerGroup, Assignment> targets;
  private final TopicSearches searches;
  private final ConsumerRebalance rebalance;
  private final ConsumerLeave leaving;
  private final ClassicProtocolMembers classicMembers;

  public ConsumerGroups(GroupContext<ConsumerTimeout> context, ProtocolChanges changes) {
    this.context = context;
    this.changes = changes;
    this.settings = new ConsumerSettings(context.settings());
    this.timers = new ConsumerTimers(context.timeouts(), settings);
    this.targets =
        new TargetAssignments<>(context, new ConsumerAssignments(context, settings, timers));
    this.searches = new TopicSearches(context);
    this.rebalance = new ConsumerRebalance(context, settings, timers, targets, searches);
    this.leaving = new ConsumerLeave(rebalance, timers, changes);
    this.classicMembers =
        new ClassicProtocolMembers(context, settings, timers, rebalance, targets, leaving, changes);
  }

  @Override
  public void apply(String groupId, StateRecord record, Machine.Provenance provenance) {
    ConsumerGroup group = find(groupId);
    if (group == null && record.value() == null) {
      return;
    }
    ConsumerGroup next = (group == null ? ConsumerGroup.empty(groupId) : group).with(record);
    if (group != null && record.key() instanceof ConsumerGroupMemberMetadataKey member) {
      forgetTimers(group, next, member.memberId());
    }
    if (record.key() instanceof ConsumerGroupRegularExpressionKey regex && record.value() == null) {
      searches.forget(groupId, regex.regularExpression());
    }
    if (next == null) {
      context.groups().remove(groupId);
      rebalance.forget(groupId);
      searches.forget(groupId);
    } else {
      context.groups().put(next);
    }
  }

  /// Cancels the timers of a member that is gone, or that speaks another protocol now.
  private void forgetTimers(ConsumerGroup group, @Nullable ConsumerGroup next, String memberId) {
    ConsumerMember before = group.member(memberId);
    ConsumerMember after = next == null ? null : next.member(memberId);
    if (before != null
        && (after == null || before.usesClassicProtocol() != after.usesClassicProtocol())) {
      timers.cancelAll(group.id(), memberId);
    }
  }

  /// The consumer groups by their ids.
  @Override
  public SortedMap<String, ConsumerGroup> hardState() {
    TreeMap<String, ConsumerGroup> state = new TreeMap<>();
    context.groups().all(ConsumerGroup.class).forEach(group -> state.put(group.id(), group));
    return state;
  }

  @Override
  public void begin(Now now) {
    rebalance.begin();
    for (ConsumerGroup group : context.groups().all(ConsumerGroup.class)) {
      for (ConsumerMember member : group.members().values()) {
        if (member.metadata().equals(ConsumerMember.NO_METADATA)) {
          timers.expireNow(group.id(), member);
          continue;
        }
        timers.awaitHeartbeat(group.id(), member);
        if (member.current().state() == MemberState.UNREVOKED_PARTITIONS
            && !member.usesClassicProtocol()) {
          timers.awaitRevocation(group.id(), member);
        }
      }
      if (group.epoch() > group.target().epoch()) {
        timers.awaitAssignment(group.id(), targets.delayMs(group, now));
      }
    }
  }

  @Override
  public void onMetadata(ImageDelta delta) {
    rebalance.onMetadata(delta);
  }

  public @Nullable ConsumerGroup find(String groupId) {
    return context.groups().find(groupId, ConsumerGroup.class);
  }

  @Override
  public Decision<Void> onTimeout(ConsumerTimeout timeout, Now now) {
    ConsumerGroup group = find(timeout.groupId());
    if (group == null) {
      // The searches of other groups wait for their turn.
      return timeout instanceof ConsumerTimeout.Searched slice
          ? searches.take(slice)
          : Decision.none();
    }
    return switch (timeout) {
      case ConsumerTimeout.Member(_, String memberId, Reason failure) ->
          fence(group, group.member(memberId), failure, now);
      case ConsumerTimeout.Revocation(_, String memberId, int epoch) -> {
        ConsumerMember member = group.member(memberId);
        yield member != null && member.epoch() == epoch
            ? fence(
                group,
                member,
                new Reason(Cause.REBALANCE_TIMEOUT, "did not revoke its partitions in time"),
                now)
            : Decision.none();
      }
      case ConsumerTimeout.NextAssignment _ -> assign(group, now);
      case ConsumerTimeout.Searched slice -> searches.take(slice);
      case ConsumerTimeout.Computed computed -> {
        GroupDraft<ConsumerGroup> draft = new GroupDraft<>(group);
        targets.take(draft, computed.computation(), computed.targets(), now);
        yield draft.decision();
      }
    };
  }

  /// Removes a member that has missed a timeout.
  private Decision<Void> fence(
      ConsumerGroup group, @Nullable ConsumerMember member, Reason failure, Now now) {
    if (member == null) {
      return Decision.none();
    }
    GroupDraft<ConsumerGroup> draft = leaving.remove(group, List.of(member), failure.cause(), now);
    draft.afterwards(
        () ->
            LOG.info(
                "Member {} of group {} is fenced: it {}", member.id(), group.id(), failure.text()));
    return draft.decision();
  }

  /// Computes a target assignment that had to wait for the assignment interval.
  private Decision<Void> assign(ConsumerGroup group, Now now) {
    GroupDraft<ConsumerGroup> draft = new GroupDraft<>(group);
    if (!group.isEmpty()) {
      targets.update(draft, now);
    }
    return draft.decision();
  }

  /// Handles a ConsumerGroupHeartbeat, with which members also join and leave.
  public Decision<ConsumerGroupHeartbeatResponse> heartbeat(
      ConsumerGroupHeartbeatRequest request, Caller caller, Now now) {
    if (!settings.isProtocolEnabled()) {
      return ConsumerHeartbeat.refuse(
          new Refusal(ErrorCode.UNSUPPORTED_VERSION, ConsumerSettings.PROTOCOL_DISABLED));
    }
    Refusal invalid = HeartbeatChecks.check(request, caller.version(), settings.assignorNames());
    if (invalid != null) {
      return ConsumerHeartbeat.refuse(invalid);
    }
    boolean isJoining = request.memberEpoch() == ConsumerMember.JOIN_EPOCH;
    return switch (open(request.groupId(), isJoining)) {
      case Opened.Refused(Refusal refusal) -> ConsumerHeartbeat.refuse(refusal);
      case Opened.Found(GroupDraft<ConsumerGroup> draft) ->
          request.memberEpoch() < 0
              ? leaving.leave(draft, request, now)
              : withinBudget(
                  new ConsumerHeartbeat(
                          context, settings, timers, rebalance, targets, request, caller, now)
                      .decide(draft),
                  draft,
                  request,
                  now);
    };
  }

  /// Returns the decision, or an error if it would exceed the budget.
  private Decision<ConsumerGroupHeartbeatResponse> withinBudget(
      Decision<ConsumerGroupHeartbeatResponse> decision,
      GroupDraft<ConsumerGroup> draft,
      ConsumerGroupHeartbeatRequest request,
      Now now) {
    if (decision.records().isEmpty()) {
      return decision;
    }
    String groupId = request.groupId();
    Group before = context.groups().find(groupId);
    long growth =
        draft.group().heapBytes()
            + (before == null ? Groups.heapBytesOfNew(groupId) : -before.heapBytes());
    StateBudget budget = context.budget();
    if (budget.hasRoom(Groups.claim(before, request.memberId(), request.instanceId()), growth)) {
      return decision;
    }
    return ConsumerHeartbeat.refuse(
            new Refusal(
                ErrorCode.GROUP_MAX_SIZE_REACHED,
                "Not enough memory for the member: " + budget.explanation() + "."))
        .changing(() -> budget.noteRefusal("a member of group " + groupId, now));
  }

  /// The group of a request, or the reason why there is none.
  private sealed interface Opened {
    /// The group exists, or the request may create it.
    record Found(GroupDraft<ConsumerGroup> draft) implements Opened {}

    record Refused(Refusal refusal) implements Opened {}
  }

  /// Finds the group of a request.
  ///
  /// @param isJoining whether to create the group if it does not exist, or to convert a classic
  ///   group
  private Opened open(String groupId, boolean isJoining) {
    Group found = context.groups().find(groupId);
    ConsumerGroup group = find(groupId);
    if (group != null) {
      return new Opened.Found(new GroupDraft<>(group));
    }
    if (!isJoining || (found != null && !changes.isClassic(found))) {
      String message =
          found == null
              ? "Consumer group " + groupId + " not found."
              : "Group " + groupId + " is not a consumer group.";
      return new Opened.Refused(new Refusal(ErrorCode.GROUP_ID_NOT_FOUND, message));
    }
    GroupDraft<ConsumerGroup> draft = new GroupDraft<>(ConsumerGroup.empty(groupId));
    if (found != null) {
      draft.writeForeign(found.tombstones());
      Refusal refusal = found.isEmpty() ? null : changes.addMembers(found, draft);
      if (refusal != null) {
        return new Opened.Refused(refusal);
      }
      draft.afterwards(() -> takeOver(groupId));
    }
    return new Opened.Found(draft);
  }

  private void takeOver(String groupId) {
    LOG.info("Group {} changes to the consumer protocol", groupId);
    ConsumerGroup group = find(groupId);
    if (group != null) {
      group.members().values().forEach(member -> timers.awaitHeartbeat(groupId, member));
    }
  }

  /// The requests of members that speak the classic protocol.
  public ClassicProtocolMembers classicMembers() {
    return classicMembers;
  }

  public DescribedGroup describe(String groupId) {
    if (!settings.isProtocolEnabled()) {
      return ConsumerDescription.disabled(groupId);
    }
    ConsumerGroup group = find(groupId);
    return group == null
        ? ConsumerDescription.missing(groupId, context.groups().find(groupId) != null)
        : ConsumerDescription.of(group, context.image(), settings.defaultAssignor());
  }
}
