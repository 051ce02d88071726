package io.millrace.coordinator.group.streams;

import io.millrace.coordinator.Now;
import io.millrace.coordinator.group.context.GroupContext;
import io.millrace.coordinator.group.context.Rebalances.Cause;
import io.millrace.coordinator.group.membership.EpochTimers;
import io.millrace.coordinator.group.membership.GroupDraft;
import io.millrace.coordinator.group.membership.TargetAssignments;
import io.millrace.coordinator.group.record.StreamsGroupMetadataValue;
import io.millrace.coordinator.group.streams.task.MemberTasks;
import io.millrace.coordinator.group.streams.task.TaskAssignment;
import io.millrace.coordinator.group.streams.task.TaskReconciliation;
import io.millrace.coordinator.group.streams.topology.Topology;
import io.millrace.protocol.message.StreamsGroupHeartbeatResponse;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The steps by which a streams group gets a new assignment, with the soft state that they share. A
/// change of a member, a topic or a setting bumps the epoch of the group, a new epoch needs a
/// target assignment ([TargetAssignments]), and each member is moved towards its target.
record StreamsRebalance(
    GroupContext<StreamsTimeout> context,
    StreamsTimers timers,
    GroupTopics topics,
    InitialDelays delays,
    StreamsAssignments assignments,
    TargetAssignments<StreamsGroup, TaskAssignment> targets,
    MemberReports reports) {
  private static final Logger LOG = LoggerFactory.getLogger(StreamsRebalance.class);

  static StreamsRebalance of(GroupContext<StreamsTimeout> context) {
    StreamsTimers timers = new StreamsTimers(new EpochTimers<>(context.timeouts(), "streams"));
    GroupTopics topics = new GroupTopics(context);
    InitialDelays delays = new InitialDelays(timers);
    MemberReports reports = new MemberReports();
    StreamsAssignments assignments =
        new StreamsAssignments(context, timers, topics, reports, delays);
    return new StreamsRebalance(
        context,
        timers,
        topics,
        delays,
        assignments,
        new TargetAssignments<>(context, assignments),
        reports);
  }

  /// Bumps the group epoch if `news` is set, or if the topics or settings have changed.
  ///
  /// @param news how the members have changed; null if they have not
  void updateEpoch(
      GroupDraft<StreamsGroup> draft,
      GroupTopics.Snapshot snapshot,
      StreamsSettings settings,
      @Nullable Cause news) {
    String groupId = draft.group().id();
    StreamsGroupMetadataValue before = draft.group().metadata();
    StreamsGroupMetadataValue after =
        before.toBuilder()
            .metadataHash(snapshot.hash())
            .validatedTopologyEpoch(
                snapshot.resolved().isReady() ? snapshot.topology().epoch() : -1)
            .lastAssignmentConfigs(settings.ofAssignment())
            .build();
    draft.afterwards(() -> topics.remember(groupId, snapshot));
    if (news != null || !after.equals(before)) {
      bump(draft, after, news == null ? Cause.CHANGED : news);
      StreamsGroupHeartbeatResponse.Status problem = snapshot.resolved().problem();
      if (problem != null) {
        draft.afterwards(
            () -> LOG.info("Streams group {} is not ready: {}", groupId, problem.statusDetail()));
      }
    }
  }

  private void bump(
      GroupDraft<StreamsGroup> draft, StreamsGroupMetadataValue metadata, Cause cause) {
    String groupId = draft.group().id();
    draft.write(
        StreamsRecords.epoch(groupId, metadata.toBuilder().epoch(metadata.epoch() + 1).build()));
    draft.afterwards(() -> context.groups().rebalances().count(groupId, cause));
  }

  /// Computes a target assignment that had to wait.
  void assign(GroupDraft<StreamsGroup> draft, Now now) {
    StreamsGroup group = draft.group();
    Topology topology = group.topology();
    if (topology != null && !group.isEmpty()) {
      GroupTopics.Snapshot snapshot = topics.of(group.id(), topology);
      StreamsSettings settings = StreamsSettings.of(context, group.id());
      updateEpoch(draft, snapshot, settings, null);
      // If there is no room, the next heartbeat says so.
      targets.update(
          draft,
          current ->
              assignments.computation(
                  current, snapshot, settings, id -> reports.offsetsOf(group.id(), id)),
          now);
    }
  }

  /// Handles a target assignment that a task has computed. It is stale if the topics or settings
  /// have changed meanwhile, and the next one must be for the epoch that says so.
  void take(GroupDraft<StreamsGroup> draft, StreamsTimeout.Computed computed, Now now) {
    StreamsGroup group = draft.group();
    Topology topology = group.topology();
    if (topology != null && !group.isEmpty()) {
      updateEpoch(
          draft, topics.of(group.id(), topology), StreamsSettings.of(context, group.id()), null);
    }
    targets.take(draft, computed.computation(), computed.targets(), now);
  }

  /// Moves a member a step towards its target, and returns the updated member.
  ///
  /// @param reported the tasks that the member reports as its own; null if it does not report any
  StreamsMember reconcile(
      GroupDraft<StreamsGroup> draft, StreamsMember member, @Nullable TaskAssignment reported) {
    StreamsGroup group = draft.group();
    MemberTasks next =
        new TaskReconciliation(
                member.tasks(),
                group.target().epoch(),
                group.target().of(member.id()),
                group.othersThan(member),
                reported)
            .next();
    return next.equals(member.tasks()) ? member : setTasks(draft, member, next);
  }

  private StreamsMember setTasks(
      GroupDraft<StreamsGroup> draft, StreamsMember member, MemberTasks tasks) {
    String groupId = draft.group().id();
    StreamsMember updated = member.with(tasks);
    draft.write(StreamsRecords.current(groupId, member.id(), tasks));
    draft.afterwards(() -> timers.followRevocation(groupId, updated));
    return updated;
  }

  /// Records that a static member has stopped. It keeps its tasks until its session ends.
  void suspend(GroupDraft<StreamsGroup> draft, StreamsMember member) {
    setTasks(
        draft,
        member,
        member
            .tasks()
            .handedOver(StreamsMember.LEAVE_STATIC_EPOCH, member.tasks().previousEpoch()));
    draft.afterwards(() -> reports.endShutdownIfDone(draft.group()));
  }

  /// Replaces a static member that has stopped by its successor, which gets its tasks.
  static void replace(GroupDraft<StreamsGroup> draft, StreamsMember old, String newId) {
    String groupId = draft.group().id();
    TaskAssignment target = draft.group().target().of(old.id());
    StreamsMember successor =
        new StreamsMember(newId, old.metadata(), old.tasks().handedOver(0, 0));
    StreamsRecords.noMember(groupId, old.id()).forEach(draft::write);
    draft.write(StreamsRecords.member(groupId, successor));
    draft.write(StreamsRecords.target(groupId, newId, target));
    draft.write(StreamsRecords.current(groupId, newId, successor.tasks()));
    draft.cut();
  }

  /// Removes a member, so that the others get its tasks.
  void remove(GroupDraft<StreamsGroup> draft, StreamsMember member, Cause cause, Now now) {
    String groupId = draft.group().id();
    StreamsRecords.noMember(groupId, member.id()).forEach(draft::write);
    bump(draft, draft.group().metadata(), cause);
    if (draft.group().isEmpty()) {
      // The retention time of its offsets begins now.
      draft.write(StreamsRecords.targetEpoch(groupId, draft.group().epoch(), now.wallMs()));
    }
    draft.afterwards(
        () -> {
          context.noteDeparture(
              groupId,
              member.id(),
              member.metadata().clientId(),
              member.metadata().clientHost(),
              cause,
              now);
          reports.endShutdownIfDone(draft.group());
        });
  }
}
