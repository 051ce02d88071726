package io.millrace.coordinator.group.share;

import io.millrace.coordinator.Decision;
import io.millrace.coordinator.Machine;
import io.millrace.coordinator.Now;
import io.millrace.coordinator.StateRecord;
import io.millrace.coordinator.group.context.Caller;
import io.millrace.coordinator.group.context.GroupContext;
import io.millrace.coordinator.group.context.GroupPart;
import io.millrace.coordinator.group.context.Rebalances;
import io.millrace.coordinator.group.context.Refusal;
import io.millrace.coordinator.group.membership.GroupDraft;
import io.millrace.metadata.ImageDelta;
import io.millrace.protocol.message.ShareGroupDescribeResponse;
import io.millrace.protocol.message.ShareGroupHeartbeatRequest;
import io.millrace.protocol.message.ShareGroupHeartbeatResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;

/// The share groups (KIP-932). The coordinator only tells members which partitions to fetch from.
/// Partition leaders hand out the records, and the share coordinator stores what became of them.
public final class ShareGroups implements GroupPart<ShareTimeout> {
  private final GroupContext<ShareTimeout> context;
  private final ShareRebalance rebalance;
  private final ShareStates states;
  private final ShareHeartbeats heartbeats;

  /// The ids of the share groups, which are usually few among many other groups.
  private final TreeSet<String> ids = new TreeSet<>();

  public ShareGroups(GroupContext<ShareTimeout> context) {
    this.context = context;
    this.rebalance = new ShareRebalance(context);
    this.states = new ShareStates(context, rebalance);
    this.heartbeats = new ShareHeartbeats(context, rebalance, states);
  }

  @Override
  public void apply(String groupId, StateRecord record, Machine.Provenance provenance) {
    ShareGroup group = states.find(groupId, false);
    if (group == null && record.value() == null) {
      return;
    }
    ShareGroup next = (group == null ? ShareGroup.empty(groupId) : group).with(record);
    if (next == null) {
      ids.remove(groupId);
      context.groups().remove(groupId);
      rebalance.targets().forget(groupId);
      states.forget(groupId);
    } else {
      ids.add(groupId);
      context.groups().put(next);
    }
  }

  @Override
  public void begin(Now now) {
    for (ShareGroup group : context.groups().all(ShareGroup.class)) {
      group.members().keySet().forEach(member -> heartbeats.awaitHeartbeat(group.id(), member));
      rebalance.schedule(group.id(), 0);
    }
  }

  @Override
  public void onMetadata(ImageDelta delta) {
    if (delta.changesTrash()) {
      states.onTrashChange();
    }
    if (rebalance.onMetadata(delta)) {
      ids.forEach(groupId -> rebalance.schedule(groupId, 0));
    }
  }

  @Override
  public Decision<?> onTimeout(ShareTimeout timeout, Now now) {
    ShareGroup group = states.find(timeout.groupId(), false);
    if (group == null) {
      return Decision.none();
    }
    GroupDraft<ShareGroup> draft = new GroupDraft<>(group);
    switch (timeout) {
      case ShareTimeout.Session(_, String memberId) -> {
        if (group.members().containsKey(memberId)) {
          draft = heartbeats.remove(group, memberId, Rebalances.Cause.SESSION_TIMEOUT, now);
        }
      }
      case ShareTimeout.Review _ -> {
        rebalance.updateEpoch(draft, null);
        rebalance.targets().update(draft, now);
      }
      case ShareTimeout.Computed computed ->
          rebalance.targets().take(draft, computed.computation(), computed.targets(), now);
    }
    return draft.decision(timeout);
  }

  /// The share groups by their ids.
  @Override
  public Map<String, ShareGroup> hardState() {
    TreeMap<String, ShareGroup> state = new TreeMap<>();
    context.groups().all(ShareGroup.class).forEach(group -> state.put(group.id(), group));
    return state;
  }

  /// Handles a ShareGroupHeartbeat, with which members also join and leave.
  public Decision<ShareAnswer<ShareGroupHeartbeatResponse>> heartbeat(
      ShareGroupHeartbeatRequest request, Caller caller, Now now) {
    return heartbeats.decide(request, caller, now);
  }

  /// Claims the work at the share coordinator that no heartbeat has done.
  public Decision<List<StateWork>> claimOverdueWork(Now now) {
    return states.claimOverdueWork(ids, now);
  }

  public ShareStates states() {
    return states;
  }

  public ShareGroupDescribeResponse.DescribedGroup describe(String groupId) {
    var described = ShareGroupDescribeResponse.DescribedGroup.builder().groupId(groupId);
    ShareGroup group = states.find(groupId, false);
    if (group == null) {
      Refusal refusal = states.notFound(groupId);
      return described.errorCode(refusal.error().code()).errorMessage(refusal.message()).build();
    }
    return described
        .groupState(group.state())
        .groupEpoch(group.epoch())
        .assignmentEpoch(group.target().epoch())
        .assignorName(SimpleAssignor.NAME)
        .members(group.members().values().stream().map(this::describe).toList())
        .build();
  }

  private ShareGroupDescribeResponse.Member describe(ShareMember member) {
    List<ShareGroupDescribeResponse.TopicPartitions> topics = new ArrayList<>();
    member
        .assigned()
        .toMap()
        .forEach(
            (id, partitions) ->
                context
                    .image()
                    .topic(id)
                    .ifPresent(
                        topic ->
                            topics.add(
                                new ShareGroupDescribeResponse.TopicPartitions(
                                    id, topic.name(), partitions, List.of()))));
    return ShareGroupDescribeResponse.Member.builder()
        .memberId(member.id())
        .rackId(member.metadata().rackId())
        .memberEpoch(member.epoch())
        .clientId(member.metadata().clientId())
        .clientHost(member.metadata().clientHost())
        .subscribedTopicNames(member.topics())
        .assignment(new ShareGroupDescribeResponse.Assignment(topics, List.of()))
        .build();
  }
}
