package io.millrace.client.internal.queue;

import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/// The records that a member holds at one broker, from their acquisition until the response to
/// their acknowledgement. Guarded by the lock of [Dispatcher].
final class RecordLocks {
  /// Locks are checked, and are old enough to be renewed, after this part of their duration. So
  /// each is renewed before half of it has passed.
  private static final int CHECKS_PER_LOCK = 4;

  private final Clock clock;
  private final Workload workload;
  private final SortedMap<QueuePartition, SortedMap<Long, Held>> held = new TreeMap<>();

  /// The records whose outcome or renewal is to be sent.
  private final SortedMap<QueuePartition, SortedMap<Long, Held>> due = new TreeMap<>();

  private final List<Loss> losses = new ArrayList<>();
  private Duration lockDuration = Duration.ofSeconds(30);
  private Deadline nextCheck = Deadline.NEVER;
  private long lastLease;
  private int unfinished;

  RecordLocks(Clock clock, Workload workload) {
    this.clock = clock;
    this.workload = workload;
  }

  void setLockDuration(Duration duration) {
    lockDuration = duration;
  }

  /// Takes the offsets that one response has acquired.
  void add(List<Held> acquired) {
    long lease = ++lastLease;
    long now = clock.nanos();
    for (Held each : acquired) {
      Held before = in(held, each.partition).get(each.first);
      if (before != null
          && before.record != null
          && each.record != null
          && before.outcome != AcknowledgeType.RELEASE) {
        adopt(before, each.deliveryCount);
        relock(before, lease, now);
        continue;
      } else if (before != null) {
        forget(before);
      }
      relock(each, lease, now);
      in(held, each.partition).put(each.first, each);
      if (each.outcome == null) {
        unfinished++;
        workload.add(each);
      } else {
        markDue(each);
      }
    }
    if (!acquired.isEmpty()) {
      nextCheck = nextCheck.earlier(clock.deadlineIn(lockDuration.dividedBy(CHECKS_PER_LOCK)));
    }
  }

  /// A record has come again after its lock ended. Its handler is not called a second time, but its
  /// outcome counts for the new delivery.
  private void adopt(Held record, int deliveryCount) {
    if (record.isStarted && record.outcome == null && record.isRenewable) {
      losses.add(Loss.ofLocks(List.of(record), "this member has acquired it again"));
    }
    record.deliveryCount = deliveryCount;
    record.isRenewable = true;
  }

  private static void relock(Held record, long lease, long now) {
    record.lease = lease;
    record.lockedNanos = now;
    record.isSuspect = false;
  }

  private static SortedMap<Long, Held> in(
      SortedMap<QueuePartition, SortedMap<Long, Held>> all, QueuePartition partition) {
    return all.computeIfAbsent(partition, key -> new TreeMap<>());
  }

  private static void remove(SortedMap<QueuePartition, SortedMap<Long, Held>> all, Held record) {
    SortedMap<Long, Held> ofPartition = all.get(record.partition);
    if (ofPartition != null && ofPartition.remove(record.first, record) && ofPartition.isEmpty()) {
      all.remove(record.partition);
    }
  }

  private void markDue(Held record) {
    in(due, record.partition).put(record.first, record);
  }

  private void forget(Held record) {
    if (record.isWaiting()) {
      workload.withdraw(record);
    }
    if (record.outcome == null) {
      unfinished--;
    }
    remove(held, record);
    remove(due, record);
  }

  boolean contains(Held record) {
    SortedMap<Long, Held> ofPartition = held.get(record.partition);
    return ofPartition != null && record.equals(ofPartition.get(record.first));
  }

  List<Held> all() {
    return held.values().stream().flatMap(each -> each.values().stream()).toList();
  }

  void finish(Held record, AcknowledgeType outcome) {
    if (contains(record)) {
      record.outcome = outcome;
      unfinished--;
      markDue(record);
    }
  }

  /// When [#renewOld] has work next.
  Deadline nextCheck() {
    return nextCheck;
  }

  /// Schedules the renewal of old locks. A record that still waits for a handler is released for
  /// other members instead, unless that might use up its last delivery. Returns whether one was.
  boolean renewOld() {
    if (!clock.isPast(nextCheck)) {
      return false;
    }
    Duration interval = lockDuration.dividedBy(CHECKS_PER_LOCK);
    nextCheck = held.isEmpty() ? Deadline.NEVER : clock.deadlineIn(interval);
    boolean hasReleased = false;
    for (Held record : all()) {
      if (record.outcome != null || !isOlder(record, interval)) {
        continue;
      }
      if (record.isWaiting() && record.deliveryCount == 1) {
        workload.withdraw(record);
        finish(record, AcknowledgeType.RELEASE);
        hasReleased = true;
      } else if (record.isRenewable) {
        markDue(record);
      }
    }
    return hasReleased;
  }

  private boolean isOlder(Held record, Duration age) {
    return clock.nanos() - record.lockedNanos >= age.toNanos();
  }

  boolean isEmpty() {
    return held.isEmpty();
  }

  /// Whether a handler is going to finish a record, so that a request will be due.
  boolean hasUnfinished() {
    return unfinished > 0;
  }

  boolean hasDue() {
    return !due.isEmpty();
  }

  /// Whether the due acknowledgements can travel with a fetch from these partitions. A renewal
  /// cannot, and naming another partition would add it to the session.
  boolean fitInto(Set<QueuePartition> fetched) {
    return fetched.containsAll(due.keySet())
        && due.values().stream()
            .flatMap(each -> each.values().stream())
            .allMatch(record -> record.outcome != null);
  }

  /// Returns the acknowledgements for the next request.
  SortedMap<QueuePartition, List<Acknowledgement>> takeDue() {
    SortedMap<QueuePartition, List<Acknowledgement>> taken = new TreeMap<>();
    due.forEach((partition, records) -> taken.put(partition, choose(records.values())));
    taken.values().forEach(chosen -> chosen.forEach(each -> remove(due, each.held())));
    return taken;
  }

  private static List<Acknowledgement> choose(Collection<Held> records) {
    List<Acknowledgement> all = new ArrayList<>(records.size());
    for (Held record : records) {
      all.add(
          new Acknowledgement(
              record, Objects.requireNonNullElse(record.outcome, AcknowledgeType.RENEW)));
    }
    return all.stream()
        .filter(each -> each.held().isSuspect)
        .findFirst()
        .map(suspect -> all.stream().filter(suspect::sharesFateWith).toList())
        .orElse(all);
  }

  /// Applies the broker's response to the acknowledgements of one partition. Returns whether they
  /// are sent again after a backoff.
  boolean settle(List<Acknowledgement> sent, Refusal result) {
    if (!result.isError()) {
      long lease = ++lastLease;
      long now = clock.nanos();
      for (Acknowledgement each : sent) {
        if (each.isRenewal()) {
          relock(each.held(), lease, now);
        } else {
          forget(each.held());
        }
      }
    } else if (result.code().isRetriable() && !result.isMoved()) {
      retry(sent, result.describe());
      return true;
    } else if (result.isMoved()
        || result.isFatal()
        || sent.stream().allMatch(sent.getFirst()::sharesFateWith)) {
      lose(sent, result.describe());
    } else {
      for (Acknowledgement each : sent) {
        each.held().isSuspect = true;
        markDue(each.held());
      }
    }
    return false;
  }

  /// Sends acknowledgements again, as long as their locks can still exist.
  void retry(List<Acknowledgement> sent, String reason) {
    List<Acknowledgement> expired = new ArrayList<>();
    for (Acknowledgement each : sent) {
      if (isOlder(each.held(), lockDuration)) {
        expired.add(each);
      } else {
        markDue(each.held());
      }
    }
    lose(expired, reason);
  }

  /// Gives up the due acknowledgements.
  ///
  /// @param isFinal false to give up only those whose locks have expired
  void giveUp(boolean isFinal, String reason) {
    for (SortedMap<Long, Held> records : List.copyOf(due.values())) {
      lose(
          records.values().stream()
              .filter(record -> isFinal || isOlder(record, lockDuration))
              .map(
                  record ->
                      new Acknowledgement(
                          record,
                          Objects.requireNonNullElse(record.outcome, AcknowledgeType.RENEW)))
              .toList(),
          reason);
    }
  }

  /// The outcome of a running handler is still sent later, since the group may only have renewals
  /// turned off.
  private void lose(List<Acknowledgement> failed, String reason) {
    List<Held> running = new ArrayList<>();
    List<Held> finished = new ArrayList<>();
    for (Acknowledgement each : failed) {
      Held record = each.held();
      if (each.isRenewal() && record.isStarted) {
        record.isRenewable = false;
        record.isSuspect = true;
        running.add(record);
        if (record.outcome == null) {
          remove(due, record);
        }
      } else {
        forget(record);
        if (record.isStarted) {
          finished.add(record);
        }
      }
    }
    if (!running.isEmpty()) {
      losses.add(Loss.ofLocks(running, reason));
    }
    if (!finished.isEmpty()) {
      losses.add(Loss.ofAcknowledgements(finished, reason));
    }
  }

  /// Forgets the offsets that no handler has got, because the broker has released them.
  void dropUnstarted(Predicate<QueuePartition> isAffected) {
    for (Held record : all()) {
      if (!record.isStarted && isAffected.test(record.partition)) {
        forget(record);
      }
    }
  }

  /// Returns the losses since the last call.
  List<Loss> takeLosses() {
    List<Loss> taken = List.copyOf(losses);
    losses.clear();
    return taken;
  }
}
