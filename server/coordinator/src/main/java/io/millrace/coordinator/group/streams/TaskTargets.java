package io.millrace.coordinator.group.streams;

import io.millrace.coordinator.Now;
import io.millrace.coordinator.StateBudget;
import io.millrace.coordinator.group.context.GroupContext;
import io.millrace.coordinator.group.streams.task.StickyAssignor;
import io.millrace.coordinator.group.streams.task.TaskAssignment;
import io.millrace.coordinator.group.streams.task.TaskId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;

/// Gives each streams group a target assignment for its epoch.
///
/// The command that bumps the epoch of a small group also computes its target. For a large group a
/// task does, one per group at a time. Members follow the last target meanwhile, as they do during
/// the initial delay and the assignment interval. The fields are soft state.
final class TaskTargets {
  /// The cost of placing a task, in the steps of `GroupSettings.maxCommandSteps`.
  private static final int STEPS_PER_TASK = 200;

  private final GroupContext<StreamsTimeout> context;
  private final StreamsTimers timers;

  /// The groups that wait for more members before their first assignment.
  private final Set<String> delayed = new HashSet<>();

  /// The groups whose targets tasks are computing, as they were when that began.
  private final Map<String, StreamsGroup> running = new HashMap<>();

  /// Whether a group has the target of its epoch, or why not.
  enum Outcome {
    UP_TO_DATE,
    INITIAL_DELAY,
    ASSIGNMENT_INTERVAL,
    COMPUTING,
    /// The target would exceed the budget.
    NO_ROOM
  }

  TaskTargets(GroupContext<StreamsTimeout> context, StreamsTimers timers) {
    this.context = context;
    this.timers = timers;
  }

  /// Starts the initial delay for the first member of a group, unless it is running already.
  /// Returns whether the group now waits.
  boolean delayFirst(StreamsDraft draft, StreamsSettings settings) {
    String groupId = draft.group().id();
    if (!delayed.contains(groupId) && settings.initialDelayMs() > 0) {
      draft.afterwards(
          () -> {
            delayed.add(groupId);
            timers.awaitInitialDelay(groupId, settings.initialDelayMs());
          });
      return true;
    }
    return delayed.contains(groupId);
  }

  boolean isDelayed(String groupId) {
    return delayed.contains(groupId);
  }

  void endDelay(String groupId) {
    delayed.remove(groupId);
  }

  /// Forgets a group that was removed. If a task still computes its target, the result is dropped.
  void forget(String groupId) {
    delayed.remove(groupId);
    running.remove(groupId);
    timers.cancelGroup(groupId);
  }

  /// Computes a target assignment, inline or in a task, if the epoch of the group has none.
  ///
  /// @param offsets returns the offsets that a member has reported, by its id
  Outcome update(
      StreamsDraft draft,
      GroupTopics.Snapshot topics,
      StreamsSettings settings,
      Function<String, MemberReports.TaskOffsets> offsets,
      Now now) {
    StreamsGroup group = draft.group();
    if (group.target().epoch() >= group.epoch()) {
      return Outcome.UP_TO_DATE;
    } else if (running.containsKey(group.id())) {
      return Outcome.COMPUTING;
    }
    long delayMs = delayMs(group.target(), settings, now);
    if (delayMs > 0) {
      draft.afterwards(() -> timers.awaitAssignment(group.id(), delayMs));
      return Outcome.ASSIGNMENT_INTERVAL;
    }
    List<StickyAssignor.Subtopology> subtopologies = subtopologies(topics);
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
      return Outcome.NO_ROOM;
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
    if (steps * STEPS_PER_TASK <= context.settings().maxCommandSteps()) {
      write(draft, group, StickyAssignor.assign(subtopologies, members, standbys), now);
      return Outcome.UP_TO_DATE;
    }
    draft.afterwards(
        () -> {
          running.put(group.id(), group);
          context
              .computations()
              .start(
                  () ->
                      new StreamsTimeout.Computed(
                          group, StickyAssignor.assign(subtopologies, members, standbys)));
        });
    return Outcome.COMPUTING;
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

  /// How long the next target assignment has to wait (KIP-1263). Zero if the clock was set back, or
  /// if the last target had no members.
  private static long delayMs(TaskTarget target, StreamsSettings settings, Now now) {
    long sinceMs = now.wallMs() - target.computedMs();
    return target.byMember().isEmpty() || sinceMs < 0
        ? 0
        : settings.assignmentIntervalMs() - sinceMs;
  }

  /// Handles a target assignment that a task has computed. It is used even if the group has a newer
  /// epoch by now: otherwise a group that changes constantly would never get one.
  @SuppressWarnings(
      "ReferenceEquality") // a group may be removed, and another have its id and epoch
  void take(StreamsDraft draft, StreamsTimeout.Computed computed, Now now) {
    String groupId = computed.groupId();
    if (running.get(groupId) != computed.group()) {
      return;
    }
    draft.afterwards(() -> running.remove(groupId));
    // The group has a target for a newer epoch if it was empty meanwhile.
    if (computed.group().epoch() > draft.group().target().epoch()) {
      write(draft, computed.group(), computed.targets(), now);
    }
    if (draft.group().target().epoch() < draft.group().epoch()) {
      draft.afterwards(() -> timers.awaitAssignment(groupId, 0));
    }
  }

  /// Writes the targets of the present members. Each may be in a batch of its own, as the epoch
  /// comes last. If the log loses the epoch, the group still needs a target assignment for it.
  ///
  /// @param basis the group for which the targets were computed
  private static void write(
      StreamsDraft draft, StreamsGroup basis, SortedMap<String, TaskAssignment> targets, Now now) {
    StreamsGroup group = draft.group();
    draft.cut();
    for (StreamsMember member : group.members().values()) {
      // A static member may have come back with a new id, which does not change the epoch.
      StreamsMember before =
          member.instanceId() == null
              ? basis.member(member.id())
              : basis.staticMember(member.instanceId());
      TaskAssignment target =
          before == null
              ? TaskAssignment.EMPTY
              : targets.getOrDefault(before.id(), TaskAssignment.EMPTY);
      if (!target.equals(group.target().byMember().get(member.id()))) {
        draft.write(StreamsRecords.target(group.id(), member.id(), target));
        draft.cut();
      }
    }
    draft.write(StreamsRecords.targetEpoch(group.id(), basis.epoch(), now.wallMs()));
    draft.cut();
  }
}
