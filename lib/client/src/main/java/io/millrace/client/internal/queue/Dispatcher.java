package io.millrace.client.internal.queue;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.client.cluster.Node;
import io.millrace.client.internal.work.Pauses;
import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import io.millrace.protocol.TopicPartition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// The state that a member's handlers and share sessions have in common, behind one lock. It does
/// no I/O, and calls no application code.
final class Dispatcher {
  /// The steps of closing.
  private enum Phase {
    RUNNING,
    /// No more records are acquired.
    DRAINING,
    /// No more handlers start, and each session ends after its last acknowledgement.
    ENDING
  }

  /// A started record.
  record Job(Held held, int deliveryCount) {}

  private final Clock clock;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();

  @GuardedBy("lock")
  private final SortedMap<Integer, Lane> lanes = new TreeMap<>();

  @GuardedBy("lock")
  private final Pauses pauses = new Pauses();

  @GuardedBy("lock")
  private final Workload workload;

  @GuardedBy("lock")
  private final Planner planner;

  @GuardedBy("lock")
  private Phase phase = Phase.RUNNING;

  Dispatcher(Clock clock, QueueSettings settings) {
    this.clock = clock;
    this.workload = new Workload(settings, pauses);
    this.planner = new Planner(clock, workload, pauses, lanes.values());
  }

  /// Sets the partitions to fetch from each broker. Returns the new lanes, which need a task.
  List<Lane> route(Map<Node, SortedSet<QueuePartition>> byLeader) {
    lock.lock();
    try {
      List<Lane> added = new ArrayList<>();
      if (phase != Phase.RUNNING) {
        return added;
      }
      lanes.values().forEach(lane -> lane.assigned = new TreeSet<>());
      for (var each : byLeader.entrySet()) {
        Lane lane = lanes.get(each.getKey().id());
        if (lane == null) {
          lane = new Lane(each.getKey(), clock, workload);
          lanes.put(each.getKey().id(), lane);
          added.add(lane);
        }
        lane.node = each.getKey();
        lane.assigned = each.getValue();
      }
      changed.signalAll();
      return added;
    } finally {
      lock.unlock();
    }
  }

  /// Waits for a lane's next request. Returns null once the lane has ended and has no session.
  @Nullable Exchange awaitExchange(Lane lane, boolean isOpen) throws InterruptedException {
    lock.lock();
    try {
      while (true) {
        long now = clock.nanos();
        if (phase == Phase.ENDING && !lane.locks.hasDue()) {
          return isOpen ? Exchange.closing(lane.node) : null;
        }
        if (lane.locks.renewOld()) {
          workload.forgetSpeed();
        }
        boolean wasNext = planner.isNext(lane);
        Exchange next = planner.plan(lane, isOpen, phase == Phase.RUNNING);
        if (planner.hasTurns() && !planner.isNext(lane) && (wasNext || next != null)) {
          changed.signalAll();
        }
        if (next != null) {
          return next;
        }
        clock.await(lock, changed, planner.nextChange(lane, now));
      }
    } finally {
      lock.unlock();
    }
  }

  /// Applies a response without an error of the whole request.
  ///
  /// @param backoff the pause if acknowledgements have to be sent again
  /// @return whether they have to be
  @CanIgnoreReturnValue
  boolean complete(
      Lane lane,
      Exchange exchange,
      SessionResponse response,
      List<Held> acquired,
      Duration backoff) {
    lock.lock();
    try {
      if (response.lockMs() > 0) {
        lane.locks.setLockDuration(Duration.ofMillis(response.lockMs()));
      }
      boolean retries = false;
      for (var each : exchange.acknowledgements().entrySet()) {
        retries |= lane.locks.settle(each.getValue(), response.acknowledged(each.getKey()));
      }
      for (SessionResponse.Part part : response.parts()) {
        if (part.fetched().isMoved() || part.acknowledged().isMoved()) {
          lane.locks.dropUnstarted(part.partition()::equals);
        }
      }
      lane.locks.add(acquired);
      if (exchange.maxRecords() > 0) {
        lane.isFlowing = !acquired.isEmpty();
      }
      if (!acquired.isEmpty()) {
        planner.noteActivity();
      }
      endExchange(
          lane, Duration.ofMillis(response.throttleMs()).plus(retries ? backoff : Duration.ZERO));
      return retries;
    } finally {
      lock.unlock();
    }
  }

  /// Notes that a request has failed as a whole, and its session is gone.
  ///
  /// @param isDisconnected whether the connection is gone too, so that the broker releases the
  ///   member's records
  void fail(Lane lane, Exchange exchange, String reason, boolean isDisconnected, Duration backoff) {
    lock.lock();
    try {
      exchange.acknowledgements().values().forEach(sent -> lane.locks.retry(sent, reason));
      if (isDisconnected) {
        lane.locks.dropUnstarted(partition -> true);
      }
      lane.locks.giveUp(
          isDisconnected && (phase == Phase.ENDING || lane.assigned.isEmpty()), reason);
      lane.isFlowing = false;
      endExchange(lane, backoff);
    } finally {
      lock.unlock();
    }
  }

  @GuardedBy("lock")
  private void endExchange(Lane lane, Duration pause) {
    lane.reserved = 0;
    lane.reservedUntil = Deadline.NEVER;
    lane.notBefore = clock.deadlineIn(pause);
    changed.signalAll();
  }

  /// Leaves a partition out of the next fetches.
  void rest(Lane lane, QueuePartition partition, Duration time) {
    lock.lock();
    try {
      lane.resting.put(partition, clock.deadlineIn(time));
    } finally {
      lock.unlock();
    }
  }

  /// Gives up the acknowledgements that a lane has not sent.
  void giveUp(Lane lane, String reason) {
    lock.lock();
    try {
      lane.locks.giveUp(true, reason);
      endExchange(lane, Duration.ZERO);
    } finally {
      lock.unlock();
    }
  }

  List<Loss> takeLosses(Lane lane) {
    lock.lock();
    try {
      return lane.locks.takeLosses();
    } finally {
      lock.unlock();
    }
  }

  /// Returns the records for which a handler is free. The caller runs them.
  List<Job> startJobs() {
    lock.lock();
    try {
      List<Job> jobs = new ArrayList<>();
      for (Job job = start(); job != null; job = start()) {
        jobs.add(job);
      }
      return jobs;
    } finally {
      lock.unlock();
    }
  }

  @GuardedBy("lock")
  private @Nullable Job start() {
    Held next = phase == Phase.ENDING ? null : workload.start();
    return next == null ? null : new Job(next, Math.max(1, next.deliveryCount));
  }

  /// Notes a handler's outcome. Returns the next record for its thread; null if there is none.
  @CanIgnoreReturnValue
  @Nullable Job finish(Job job, AcknowledgeType outcome, long nanos) {
    lock.lock();
    try {
      lanes.values().forEach(lane -> lane.locks.finish(job.held, outcome));
      workload.finish(nanos);
      planner.noteActivity();
      changed.signalAll();
      return start();
    } finally {
      lock.unlock();
    }
  }

  void setPaused(@Nullable Collection<TopicPartition> partitions, boolean isPaused) {
    lock.lock();
    try {
      pauses.set(partitions, isPaused);
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }

  boolean isPaused(TopicPartition partition) {
    lock.lock();
    try {
      return pauses.has(partition);
    } finally {
      lock.unlock();
    }
  }

  /// Waits until the acknowledgements of the records that are finished now have succeeded or
  /// failed. Returns false if the deadline passes first.
  boolean awaitAcknowledged(Deadline deadline) throws InterruptedException {
    lock.lock();
    try {
      Map<Held, Lane> finished = new LinkedHashMap<>();
      for (Lane lane : lanes.values()) {
        lane.locks.all().stream()
            .filter(record -> record.outcome != null)
            .forEach(record -> finished.put(record, lane));
      }
      while (!finished.isEmpty() && clock.await(lock, changed, deadline)) {
        finished.entrySet().removeIf(each -> !each.getValue().locks.contains(each.getKey()));
      }
      return finished.isEmpty();
    } finally {
      lock.unlock();
    }
  }

  /// Stops acquiring records. Those already acquired are still handled, because giving one back
  /// would count as a delivery.
  void drain() {
    lock.lock();
    try {
      phase = phase == Phase.RUNNING ? Phase.DRAINING : phase;
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }

  /// Waits until no fetch is in flight and no record is left to handle, and then ends the lanes.
  /// Returns the number of handlers that are still running at the deadline.
  int end(Deadline deadline) throws InterruptedException {
    lock.lock();
    try {
      while (isBusy() && !clock.isPast(deadline)) {
        clock.await(lock, changed, deadline);
      }
      phase = Phase.ENDING;
      changed.signalAll();
      return workload.running();
    } finally {
      lock.unlock();
    }
  }

  @GuardedBy("lock")
  private boolean isBusy() {
    return !workload.isIdle() || lanes.values().stream().anyMatch(lane -> lane.reserved > 0);
  }
}
