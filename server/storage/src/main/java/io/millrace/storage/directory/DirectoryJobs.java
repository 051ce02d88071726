package io.millrace.storage.directory;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import io.millrace.host.Tasks;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;
import io.millrace.storage.file.Helpers;
import io.millrace.storage.health.DirectoryHealth;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Opens, moves and deletes the logs of one directory, on a task of its own. These jobs wait for
/// fsyncs, and the task that orders them applies the metadata for all disks. So it waits for them
/// only until the disk counts as hung, or has failed.
///
/// Jobs run in order, except that an urgent one passes those that concern other logs: a failover
/// must not wait for the deletion of a large topic. Jobs report their failures themselves.
public final class DirectoryJobs {
  /// So many removals run together, and an urgent job waits for them.
  private static final int BATCH = 64;

  private static final int REMOVALS_PER_HELPER = 4;

  private final Tasks tasks;
  private final Clock clock;
  private final DirectoryHealth health;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition done = lock.newCondition();

  @GuardedBy("lock")
  private final Deque<Job> passing = new ArrayDeque<>();

  @GuardedBy("lock")
  private final Deque<Job> queued = new ArrayDeque<>();

  /// For each subject, the last unfinished job that went through `queued`.
  @GuardedBy("lock")
  private final Map<Object, Long> lastQueued = new HashMap<>();

  @GuardedBy("lock")
  private final TreeSet<Long> unfinished = new TreeSet<>();

  @GuardedBy("lock")
  private long lastTicket;

  @GuardedBy("lock")
  private boolean isRunning;

  @GuardedBy("lock")
  private boolean isClosed;

  @GuardedBy("lock")
  private Tasks.@Nullable Task task;

  private enum Subject {
    ALL_LOGS
  }

  /// @param subjects partitions, topic ids, or [Subject#ALL_LOGS]
  /// @param removed the log that it removes, if that is all it does
  private record Job(
      long ticket, List<Object> subjects, @Nullable TopicPartition removed, Runnable work) {}

  DirectoryJobs(Tasks tasks, Clock clock, DirectoryHealth health) {
    this.tasks = tasks;
    this.clock = clock;
    this.health = health;
  }

  /// Adds a job that every urgent one may pass.
  public void add(Runnable work) {
    add(List.of(), null, work, false);
  }

  /// Adds a job that none may pass.
  public void addForAllLogs(Runnable work) {
    add(List.of(Subject.ALL_LOGS), null, work, false);
  }

  /// Adds a job that deletes a log, or keeps it for an undelete under `topicId`.
  public void addRemoval(TopicPartition partition, Uuid topicId, Runnable work) {
    add(
        topicId.isZero() ? List.of(partition) : List.of(partition, topicId),
        partition,
        work,
        false);
  }

  /// Adds a job that somebody is about to wait for. Returns its ticket for [#await].
  public long addUrgent(
      Collection<TopicPartition> partitions, Collection<Uuid> topicIds, Runnable work) {
    List<Object> subjects = new ArrayList<>(partitions);
    subjects.addAll(topicIds);
    return add(subjects, null, work, true);
  }

  @CanIgnoreReturnValue
  private long add(
      List<Object> subjects, @Nullable TopicPartition removed, Runnable work, boolean isUrgent) {
    lock.lock();
    try {
      Job job = new Job(++lastTicket, subjects, removed, work);
      if (isClosed) {
        return job.ticket;
      }
      unfinished.add(job.ticket);
      if (isUrgent
          && !lastQueued.containsKey(Subject.ALL_LOGS)
          && Collections.disjoint(lastQueued.keySet(), subjects)) {
        passing.add(job);
      } else {
        queued.add(job);
        for (Object subject : subjects) {
          lastQueued.put(subject, job.ticket);
        }
      }
      return job.ticket;
    } finally {
      lock.unlock();
    }
  }

  /// Begins to run the jobs.
  void start() {
    lock.lock();
    try {
      if (!isRunning && !unfinished.isEmpty()) {
        isRunning = true;
        task = tasks.startDedicated("log-directory-jobs", this::work);
      }
    } finally {
      lock.unlock();
    }
  }

  /// Runs the jobs. Returns when this one is done, or when the disk hangs or has failed.
  @SuppressWarnings("GuardedBy") // awaitUnless asks under the lock
  public void await(long ticket) {
    lock.lock();
    try {
      awaitUnless(() -> !unfinished.contains(ticket), Deadline.NEVER);
    } finally {
      lock.unlock();
    }
  }

  /// Like [#await], for all present jobs, and no longer than until `deadline`.
  public void awaitAll(Deadline deadline) {
    lock.lock();
    try {
      awaitPresent(deadline);
    } finally {
      lock.unlock();
    }
  }

  @GuardedBy("lock")
  @SuppressWarnings("GuardedBy") // awaitUnless asks under the lock
  private void awaitPresent(Deadline deadline) {
    long last = lastTicket;
    awaitUnless(() -> unfinished.floor(last) == null, deadline);
  }

  /// Like [#await], for all present jobs, unless they are so many that it would take long.
  void awaitFew() {
    lock.lock();
    try {
      if (unfinished.size() <= BATCH) {
        awaitPresent(Deadline.NEVER);
      }
    } finally {
      lock.unlock();
    }
  }

  /// Whether a job for the log of a partition waits behind others.
  boolean isQueuedFor(TopicPartition partition) {
    lock.lock();
    try {
      return lastQueued.containsKey(partition);
    } finally {
      lock.unlock();
    }
  }

  @GuardedBy("lock")
  private void awaitUnless(BooleanSupplier isDone, Deadline deadline) {
    start();
    try {
      while (!isDone.getAsBoolean() && health.responds() && !clock.isPast(deadline)) {
        clock.await(lock, done, deadline.earlier(clock.deadlineIn(DirectoryWatch.TICK)));
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /// Whether a job has not ended yet.
  public boolean arePending() {
    lock.lock();
    try {
      return !unfinished.isEmpty();
    } finally {
      lock.unlock();
    }
  }

  private void work() throws IOException {
    Helpers helpers = new Helpers(tasks, "log-removal-", _ -> {});
    for (List<Job> some = next(List.of()); !some.isEmpty(); some = next(some)) {
      List<Helpers.Job> work = some.stream().<Helpers.Job>map(job -> job.work::run).toList();
      helpers.begin(work, (work.size() - 1) / REMOVALS_PER_HELPER).finish();
    }
    helpers.stop();
  }

  /// Returns the jobs to run together; none if the task has to end.
  private List<Job> next(List<Job> finished) {
    lock.lock();
    try {
      for (Job job : finished) {
        unfinished.remove(job.ticket);
        for (Object subject : job.subjects) {
          lastQueued.remove(subject, job.ticket);
        }
      }
      done.signalAll();
      if (!passing.isEmpty()) {
        return List.of(passing.remove());
      }
      isRunning = !queued.isEmpty();
      if (isRunning && queued.element().removed == null) {
        return List.of(queued.remove());
      }
      List<Job> removals = new ArrayList<>();
      Set<TopicPartition> partitions = new HashSet<>();
      while (removals.size() < BATCH
          && !queued.isEmpty()
          && queued.element().removed != null
          && partitions.add(queued.element().removed)) {
        removals.add(queued.remove());
      }
      return removals;
    } finally {
      lock.unlock();
    }
  }

  /// Waits for the jobs that have begun to run, and accepts no more.
  void close() throws IOException {
    Tasks.Task last;
    lock.lock();
    try {
      isClosed = true;
      last = task;
    } finally {
      lock.unlock();
    }
    if (last != null) {
      last.joinOnClose();
    }
  }
}
