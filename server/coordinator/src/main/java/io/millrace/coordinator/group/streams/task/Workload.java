package io.millrace.coordinator.group.streams.task;

import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/// The tasks of each member while [StickyAssignor] places them. Finds the least loaded member in
/// logarithmic time.
final class Workload {
  private static final Comparator<Worker> WORKERS =
      Comparator.comparingInt(Worker::load).thenComparing(worker -> worker.id);

  private final TreeMap<String, Worker> workers = new TreeMap<>();

  /// Among equally loaded members, those of the less busy process come first.
  private final TreeSet<Instance> instances =
      new TreeSet<>(
          Comparator.<Instance>comparingInt(instance -> instance.workers.first().load())
              .thenComparingDouble(instance -> (double) instance.tasks.size() / instance.size)
              .thenComparing(instance -> instance.id));

  /// A process of the application.
  private static final class Instance {
    final String id;
    final TreeSet<Worker> workers = new TreeSet<>(WORKERS);
    final Set<TaskId> tasks = new HashSet<>();
    int size;

    Instance(String id) {
      this.id = id;
    }
  }

  /// A member, which is a thread of a process.
  static final class Worker {
    final String id;
    final TaskAssignment tasks = new TaskAssignment(new TreeSet<>(), new TreeSet<>());
    private final Instance instance;

    private Worker(String id, Instance instance) {
      this.id = id;
      this.instance = instance;
    }

    int load() {
      return tasks.size();
    }

    boolean hasInProcess(TaskId task) {
      return instance.tasks.contains(task);
    }

    /// The least loaded member of the same process, which may be this one.
    Worker idlestSibling() {
      Worker idlest = instance.workers.first();
      return idlest.load() < load() ? idlest : this;
    }
  }

  /// @param processIds by member id
  Workload(SortedMap<String, String> processIds) {
    TreeMap<String, Instance> byId = new TreeMap<>();
    processIds.forEach(
        (memberId, processId) -> {
          Instance instance = byId.computeIfAbsent(processId, Instance::new);
          Worker worker = new Worker(memberId, instance);
          instance.workers.add(worker);
          instance.size++;
          workers.put(memberId, worker);
        });
    instances.addAll(byId.values());
  }

  int processCount() {
    return instances.size();
  }

  /// The members, ordered by id.
  Collection<Worker> workers() {
    return workers.values();
  }

  /// The least loaded member whose process does not have the task. There must be one.
  Worker idlestWithout(TaskId task) {
    for (Instance instance : instances) {
      if (!instance.tasks.contains(task)) {
        return instance.workers.first();
      }
    }
    throw new IllegalStateException("every process has task " + task);
  }

  void addActive(Worker worker, TaskId task) {
    change(
        worker,
        () -> {
          worker.tasks.active().add(task);
          worker.instance.tasks.add(task);
        });
  }

  void addStandby(Worker worker, TaskId task) {
    change(
        worker,
        () -> {
          worker.tasks.standby().add(task);
          worker.instance.tasks.add(task);
        });
  }

  void removeStandby(Worker worker, TaskId task) {
    change(
        worker,
        () -> {
          worker.tasks.standby().remove(task);
          worker.instance.tasks.remove(task);
        });
  }

  /// The sorted sets must not contain an element while its load changes.
  private void change(Worker worker, Runnable change) {
    instances.remove(worker.instance);
    worker.instance.workers.remove(worker);
    change.run();
    worker.instance.workers.add(worker);
    instances.add(worker.instance);
  }
}
