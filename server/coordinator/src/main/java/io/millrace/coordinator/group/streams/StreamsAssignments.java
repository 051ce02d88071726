package io.millrace.coordinator.group.streams;

import io.millrace.coordinator.StateBudget;
import io.millrace.coordinator.StateRecord;
import io.millrace.coordinator.group.context.GroupContext;
import io.millrace.coordinator.group.membership.AssignmentProtocol;
import io.millrace.coordinator.group.streams.task.StickyAssignor;
import io.millrace.coordinator.group.streams.task.TaskAssignment;
import io.millrace.coordinator.group.streams.task.TaskId;
import io.millrace.coordinator.group.streams.topology.Topology;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The assignor, records and timers of streams groups, for `TargetAssignments`.
record StreamsAssignments(
    GroupContext<StreamsTimeout> context,
    StreamsTimers timers,
    GroupTopics topics,
    MemberReports reports,
    InitialDelays delays)
    implements AssignmentProtocol<StreamsGroup, TaskAssignment> {
  /// The cost of placing a task, in the steps of `GroupSettings.maxCommandSteps`.
  private static final int STEPS_PER_TASK = 200;

  private record TaskComputation(
      StreamsGroup group,
      List<StickyAssignor.Subtopology> subtopologies,
      SortedMap<String, StickyAssignor.Member> members,
      int standbys,
      long steps)
      implements Computation<StreamsGroup, TaskAssignment> {
    @Override
    public boolean exceeds(long maxSteps) {
      return steps * STEPS_PER_TASK > maxSteps;
    }

    @Override
    public SortedMap<String, TaskAssignment> run() {
      return ofMembers(group, group, StickyAssignor.assign(subtopologies, members, standbys));
    }
  }

  @Override
  public @Nullable Computation<StreamsGroup, TaskAssignment> computation(StreamsGroup group) {
    Topology topology = group.topology();
    return topology == null || group.isEmpty() || delays.isDelayed(group.id())
        ? null
        : computation(
            group,
            topics.of(group.id(), topology),
            StreamsSettings.of(context, group.id()),
            id -> reports.offsetsOf(group.id(), id));
  }

  /// Returns null if the target would exceed the budget.
  ///
  /// @param offsets returns the offsets that a member has reported, by its id
  @Nullable Computation<StreamsGroup, TaskAssignment> computation(
      StreamsGroup group,
      GroupTopics.Snapshot snapshot,
      StreamsSettings settings,
      Function<String, MemberReports.TaskOffsets> offsets) {
    List<StickyAssignor.Subtopology> subtopologies = subtopologies(snapshot);
    int standbys = Math.clamp(settings.standbyReplicas(), 0, Math.max(0, group.size() - 1));
    long tasks =
        subtopologies.stream()
            .mapToLong(each -> each.taskCount() * (each.isStateful() ? 1L + standbys : 1))
            .sum();
    if (!context
        .budget()
        .hasRoom(
            StateBudget.Claim.ESSENTIAL,
            tasks * StreamsSizes.TARGET_TASK_BYTES - group.target().heapBytes())) {
      return null;
    }
    TreeMap<String, StickyAssignor.Member> members = new TreeMap<>();
    long steps = tasks;
    for (StreamsMember member : group.members().values()) {
      SortedMap<TaskId, Long> positions = offsets.apply(member.id()).positions();
      members.put(
          member.id(),
          new StickyAssignor.Member(
              member.metadata().processId(), group.target().of(member.id()), positions));
      steps += 1 + positions.size();
    }
    return new TaskComputation(group, subtopologies, members, standbys, steps);
  }

  private static List<StickyAssignor.Subtopology> subtopologies(GroupTopics.Snapshot topics) {
    return topics.topology().subtopologies().values().stream()
        .map(
            each ->
                new StickyAssignor.Subtopology(
                    each.subtopologyId(),
                    topics.resolved().taskCount(each.subtopologyId()),
                    !each.stateChangelogTopics().isEmpty()))
        .toList();
  }

  @Override
  public void start(Computation<StreamsGroup, TaskAssignment> computation) {
    context.computations().start(() -> new StreamsTimeout.Computed(computation, computation.run()));
  }

  @Override
  public SortedMap<String, TaskAssignment> ofPresentMembers(
      StreamsGroup before, StreamsGroup now, SortedMap<String, TaskAssignment> targets) {
    return ofMembers(before, now, targets);
  }

  /// Every member of `now` gets a target, which is empty if none was computed for it.
  private static SortedMap<String, TaskAssignment> ofMembers(
      StreamsGroup before, StreamsGroup now, SortedMap<String, TaskAssignment> targets) {
    TreeMap<String, TaskAssignment> present = new TreeMap<>();
    for (StreamsMember member : now.members().values()) {
      StreamsMember known =
          member.instanceId() == null
              ? before.member(member.id())
              : before.staticMember(member.instanceId());
      present.put(
          member.id(),
          known == null
              ? TaskAssignment.EMPTY
              : targets.getOrDefault(known.id(), TaskAssignment.EMPTY));
    }
    return present;
  }

  @Override
  public StateRecord targetRecord(String groupId, String memberId, TaskAssignment target) {
    return StreamsRecords.target(groupId, memberId, target);
  }

  @Override
  public StateRecord targetEpochRecord(String groupId, int epoch, long wallMs) {
    return StreamsRecords.targetEpoch(groupId, epoch, wallMs);
  }

  @Override
  public long intervalMs(String groupId) {
    return StreamsSettings.of(context, groupId).assignmentIntervalMs();
  }

  @Override
  public void schedule(String groupId, long delayMs) {
    timers.shared().awaitAssignment(groupId, delayMs, new StreamsTimeout.NextAssignment(groupId));
  }

  @Override
  public void cancelScheduled(String groupId) {
    timers.shared().cancelAssignment(groupId);
  }
}
