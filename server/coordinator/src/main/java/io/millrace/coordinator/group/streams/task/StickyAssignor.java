package io.millrace.coordinator.group.streams.task;

import io.millrace.coordinator.group.streams.task.Workload.Worker;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.function.Predicate;

/// Divides tasks among members, and moves as few as possible, because a task that moves has to
/// restore its state. A pure function: equal inputs have equal outputs.
///
/// **Active tasks** are balanced first: the counts of two members differ by at most one. Members
/// keep their tasks up to that count. Each other task goes to a process that has its state, else to
/// the least loaded member.
///
/// **Standby tasks** exist only for subtopologies with state. The copies of a task are in different
/// processes, so there are fewer if processes are lacking. They stay where the state is, and then
/// move one by one for as long as that evens out the load.
public final class StickyAssignor {
  /// The name by which settings select this assignor.
  public static final String NAME = "sticky";

  private final List<Subtopology> subtopologies;
  private final Workload workload;

  /// The member for which each task was active.
  private final Map<TaskId, Worker> owners = new HashMap<>();

  /// The members that have the state of each task, the most recent state first.
  private final Map<TaskId, List<Copy>> copies = new HashMap<>();

  /// The number of active tasks that every member gets.
  private int share;

  /// How many more members may get one active task beyond the share.
  private int spare;

  /// A subtopology whose tasks are to be assigned.
  ///
  /// @param isStateful whether its tasks have stores with changelogs
  public record Subtopology(String id, int taskCount, boolean isStateful) {}

  /// A member, with what is known about its state.
  ///
  /// @param previous its last target assignment
  /// @param offsets the sums of the changelog offsets of the state that it has on disk
  public record Member(String processId, TaskAssignment previous, Map<TaskId, Long> offsets) {}

  /// Why a member has the state of a task. Earlier constants are preferred.
  private enum Origin {
    STANDBY,
    ACTIVE,
    DISK
  }

  private record Copy(Worker worker, Origin origin, long offset) {}

  private StickyAssignor(List<Subtopology> subtopologies, SortedMap<String, Member> members) {
    this.subtopologies = subtopologies;
    TreeMap<String, String> processIds = new TreeMap<>();
    members.forEach((id, member) -> processIds.put(id, member.processId()));
    this.workload = new Workload(processIds);
    for (Worker worker : workload.workers()) {
      noteState(worker, Objects.requireNonNull(members.get(worker.id)));
    }
    Comparator<Copy> order =
        Comparator.comparing(Copy::origin).thenComparing(Copy::offset, Comparator.reverseOrder());
    copies.values().forEach(each -> each.sort(order));
  }

  /// Returns the tasks of each member, including members that get none.
  ///
  /// @param standbys the number of standby tasks wanted for each task with state
  public static SortedMap<String, TaskAssignment> assign(
      List<Subtopology> subtopologies, SortedMap<String, Member> members, int standbys) {
    TreeMap<String, TaskAssignment> result = new TreeMap<>();
    if (!members.isEmpty()) {
      StickyAssignor assignor = new StickyAssignor(subtopologies, members);
      assignor.assignActive();
      assignor.assignStandby(Math.min(standbys, assignor.workload.processCount() - 1));
      assignor.workload.workers().forEach(worker -> result.put(worker.id, worker.tasks));
    }
    return result;
  }

  private void noteState(Worker worker, Member member) {
    TaskAssignment previous = member.previous();
    previous.active().forEach(task -> owners.putIfAbsent(task, worker));
    SortedSet<TaskId> known = previous.all();
    known.addAll(member.offsets().keySet());
    for (TaskId task : known) {
      Origin origin =
          previous.standby().contains(task)
              ? Origin.STANDBY
              : previous.active().contains(task) ? Origin.ACTIVE : Origin.DISK;
      copies
          .computeIfAbsent(task, _ -> new ArrayList<>())
          .add(new Copy(worker, origin, member.offsets().getOrDefault(task, 0L)));
    }
  }

  private List<Copy> copiesOf(TaskId task) {
    return copies.getOrDefault(task, List.of());
  }

  /// The tasks in the order of their subtopologies.
  private List<TaskId> tasks(Predicate<Subtopology> wanted) {
    List<TaskId> tasks = new ArrayList<>();
    for (Subtopology subtopology : subtopologies) {
      for (int i = 0; wanted.test(subtopology) && i < subtopology.taskCount(); i++) {
        tasks.add(new TaskId(subtopology.id(), i));
      }
    }
    return tasks;
  }

  private void assignActive() {
    List<TaskId> tasks = tasks(_ -> true);
    share = tasks.size() / workload.workers().size();
    spare = tasks.size() % workload.workers().size();
    Set<TaskId> placed = new HashSet<>();
    for (TaskId task : inOrderOfKeeping(tasks)) {
      Worker owner = owners.get(task);
      if (owner != null && tryActivate(owner, task)) {
        placed.add(task);
      }
    }
    for (TaskId task : tasks) {
      if (!placed.contains(task) && tryActivateCopy(task)) {
        placed.add(task);
      }
    }
    // Dealing the tasks out by subtopology spreads each of them over all members.
    for (TaskId task : tasks) {
      if (!placed.contains(task)) {
        workload.addActive(workload.idlestWithout(task), task);
      }
    }
  }

  /// A member with too many tasks gives up those that come last: the tasks whose state a member
  /// with too few has, and otherwise the highest partitions of all subtopologies alike.
  private List<TaskId> inOrderOfKeeping(List<TaskId> tasks) {
    Map<String, Integer> counts = new HashMap<>();
    owners.values().forEach(owner -> counts.merge(owner.id, 1, Integer::sum));
    Set<TaskId> wanted = new HashSet<>();
    for (TaskId task : tasks) {
      if (copiesOf(task).stream()
          .anyMatch(
              copy ->
                  copy.origin() != Origin.ACTIVE
                      && counts.getOrDefault(copy.worker().id, 0) < share)) {
        wanted.add(task);
      }
    }
    return tasks.stream()
        .sorted(
            Comparator.<TaskId, Boolean>comparing(wanted::contains)
                .thenComparingInt(TaskId::partition))
        .toList();
  }

  private boolean tryActivateCopy(TaskId task) {
    for (Copy copy : copiesOf(task)) {
      // Only the thread that runs a standby task can take it over without reopening its stores.
      if ((copy.origin() == Origin.STANDBY && tryActivate(copy.worker(), task))
          || tryActivate(copy.worker().idlestSibling(), task)) {
        return true;
      }
    }
    return false;
  }

  private boolean tryActivate(Worker worker, TaskId task) {
    if (worker.load() > share || (worker.load() == share && spare == 0)) {
      return false;
    }
    spare -= worker.load() == share ? 1 : 0;
    workload.addActive(worker, task);
    return true;
  }

  private void assignStandby(int count) {
    List<TaskId> missing = new ArrayList<>();
    for (TaskId task : tasks(Subtopology::isStateful)) {
      int placed = 0;
      for (Copy copy : copiesOf(task)) {
        if (placed < count && !copy.worker().hasInProcess(task)) {
          workload.addStandby(
              copy.origin() == Origin.DISK ? copy.worker().idlestSibling() : copy.worker(), task);
          placed++;
        }
      }
      missing.addAll(Collections.nCopies(Math.max(0, count - placed), task));
    }
    missing.forEach(task -> workload.addStandby(workload.idlestWithout(task), task));
    // Each move lowers the sum of the squared loads, so this ends.
    boolean hasMoved = true;
    while (hasMoved) {
      hasMoved = false;
      for (Worker worker : workload.workers()) {
        hasMoved |= shedStandbys(worker);
      }
    }
  }

  /// Moves standby tasks to members that have at least two tasks fewer. Returns whether any moved.
  private boolean shedStandbys(Worker worker) {
    boolean hasMoved = false;
    for (TaskId task : List.copyOf(worker.tasks.standby())) {
      workload.removeStandby(worker, task);
      Worker idlest = workload.idlestWithout(task);
      boolean isBetter = idlest.load() < worker.load();
      workload.addStandby(isBetter ? idlest : worker, task);
      hasMoved |= isBetter;
    }
    return hasMoved;
  }
}
