package io.millrace.queue.window;

import io.millrace.coordinator.Now;
import io.millrace.coordinator.group.context.Refusal;
import io.millrace.coordinator.share.OffsetSet;
import io.millrace.coordinator.share.StateMarks;
import io.millrace.coordinator.share.StateRange;
import io.millrace.coordinator.share.StateRange.Status;
import io.millrace.coordinator.share.StateResult;
import io.millrace.host.Deadline;
import io.millrace.host.Entropy;
import io.millrace.metadata.config.ConfigKey;
import io.millrace.metadata.config.GroupKeys;
import io.millrace.queue.window.QueueCounters.Event;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The unfinished records of a share partition at its leader.
///
/// ```
/// unread --> scheduled --> waiting for key --> waiting for retry --> ready --> acquired
///                              ^                                                  |
///                              +------------------- storing <---------------------+
///                                                    |    |
///                      waiting for dead-letter topic <    > finished
/// ```
///
/// A record skips each wait that does not apply to it. The end of a delivery takes effect only when
/// it is stored ([#takeChanges], [#onStored]). So a new leader never goes back on a key's order, a
/// delivery count or a backoff. Acquisitions are not stored.
public final class Window {
  /// The number of unstored ranges at which no more records are read, as happens while the share
  /// coordinator is away.
  private static final int MAX_UNSTORED_RANGES = 20_000;

  private static final int JITTER_STEPS = 1_000;

  private final Runs runs = new Runs();
  private final KeyOrder keys = new KeyOrder(runs);
  private final Intake intake = new Intake(runs, keys);
  private final Entropy entropy;
  private final QueueCounters counters;
  private final Losses losses;

  /// All unfinished offsets, including all future ones.
  private final OffsetSet unfinished = new OffsetSet();

  private QueuePolicy policy;
  private Changes changes = new Changes();
  private long logStart;

  /// Below this offset, all unfinished records are held, being stored or dead.
  private long sweptEnd;

  /// Restores a window from its stored state.
  public Window(
      QueuePolicy policy,
      StateResult stored,
      Entropy entropy,
      QueueCounters counters,
      Losses losses) {
    this.policy = policy;
    this.entropy = entropy;
    this.counters = counters;
    this.losses = losses;
    unfinished.add(stored.startOffset(), OffsetSet.MAX);
    intake.unread.add(stored.startOffset(), OffsetSet.MAX);
    intake.allowSparse(stored.marks().sparseEnd());
    stored.ranges().forEach(this::restore);
  }

  private void restore(StateRange range) {
    if (range.status() == Status.AVAILABLE) {
      intake.restore(range);
      return;
    }
    intake.unread.remove(range.first(), range.last());
    if (range.status() == Status.FINISHED) {
      unfinished.remove(range.first(), range.last());
    } else {
      Run run = new Run(range.first(), range.last(), Run.NO_KEY, 0);
      run.deliveryCount = range.deliveryCount();
      run.outcome = range.status();
      runs.add(run);
      runs.move(run, RecordState.WAITING_FOR_DEAD_LETTER_TOPIC);
    }
  }

  public QueuePolicy policy() {
    return policy;
  }

  /// Applies changed settings, which must have the same [QueuePolicy#selection].
  public void setPolicy(QueuePolicy next) {
    policy = next;
  }

  // --- Reading the log

  /// The lowest offset that has not been read from the log.
  public long nextUnread() {
    return intake.unread.first();
  }

  /// Whether the limits allow reading more records.
  public boolean hasRoom() {
    return intake.fullLimit(policy.limits(), unfinished.first()) == null
        && changes.ranges().size() < MAX_UNSTORED_RANGES;
  }

  /// Whether no record is in the window or scheduled, so that only reading the log can free memory.
  public boolean isStarved() {
    return runs.count() == 0 && intake.scheduledCount() == 0;
  }

  public boolean hasScheduledRecords() {
    return intake.scheduledCount() > 0;
  }

  /// Takes the records for this group from [#nextUnread] up to `end`. All other unread offsets
  /// below `end` are finished: they are markers, aborted, or meant for another group.
  public void admit(List<Found> records, long end, int bytesPerRecord, Now now) {
    long next = nextUnread();
    for (Found found : records) {
      intake.unread.forEach(next, found.first() - 1, this::finishUndelivered);
      intake.admit(found, bytesPerRecord, now);
      next = found.last() + 1;
    }
    intake.unread.forEach(next, end - 1, this::finishUndelivered);
    intake.markRead(end);
  }

  /// Gives up the unread and waiting records between `first` and `last`, which the log lacks.
  public void dropMissing(long first, long last) {
    OffsetSet.Visitor drop =
        (from, to) -> {
          losses.add(Loss.Cause.MISSING, from, to);
          finishUndelivered(from, to);
        };
    intake.unread.forEach(first, last, drop);
    intake.unread.remove(first, last);
    for (Run run : runs.isolate(first, last)) {
      if (run.state.isIdle()) {
        remove(run);
        drop.visit(run.first, run.last);
      }
    }
  }

  /// Nothing depends on storing this, because a new leader would come to the same conclusion.
  private void finishUndelivered(long first, long last) {
    unfinished.remove(first, last);
    changes.add(StateRange.finished(first, last));
  }

  private void remove(Run run) {
    keys.remove(run);
    runs.remove(run);
  }

  /// Gives up the records below the log start offset. Those that are held or dead stay unfinished,
  /// so that the stored state keeps them for a new leader. Returns whether any were given up.
  public boolean startAt(long offset) {
    logStart = Math.max(logStart, offset);
    long from = Math.max(sweptEnd, unfinished.first());
    sweptEnd = logStart;
    if (from >= logStart) {
      return false;
    }
    intake.dropBelow(logStart);
    boolean isChanged = false;
    for (Run run : runs.isolate(from, logStart - 1)) {
      if (run.state.isIdle()) {
        remove(run);
      } else {
        isChanged |= dropDeleted(from, run.first - 1);
        from = run.last + 1;
      }
    }
    isChanged |= dropDeleted(from, logStart - 1);
    return isChanged;
  }

  private boolean dropDeleted(long first, long last) {
    if (first > last || unfinished.isDisjoint(first, last)) {
      return false;
    }
    unfinished.forEach(first, last, (from, to) -> losses.add(Loss.Cause.DELETED, from, to));
    finishUndelivered(first, last);
    return true;
  }

  // --- Time

  /// Ends the locks and waits whose time has come. Returns whether records may have become ready.
  public boolean advance(Now now) {
    while (!runs.leases().isEmpty() && now.isPast(runs.leases().first().endNanos)) {
      for (Run run : runs.leases().first().runs()) {
        counters.add(Event.LOCK_EXPIRED, run.count());
        fail(run, Status.LOCK_EXPIRED, now);
      }
    }
    boolean isChanged = intake.admitDue(policy.limits(), now);
    for (Run run = runs.nextRetry();
        run != null && run.dueMs <= now.wallMs();
        run = runs.nextRetry()) {
      runs.move(run, RecordState.READY);
      run.dueMs = 0;
      isChanged = true;
    }
    return isChanged;
  }

  /// When [#advance] has something to do next.
  public Deadline nextEvent(Now now) {
    Deadline next =
        runs.leases().isEmpty()
            ? Deadline.NEVER
            : new Deadline(runs.leases().first().endNanos, false);
    // A scheduled record that is overdue waits for room, not for time.
    long scheduledMs = intake.nextDueMs() > now.wallMs() ? intake.nextDueMs() : Long.MAX_VALUE;
    long dueMs = Math.min(scheduledMs, nextRetryMs());
    return dueMs == Long.MAX_VALUE
        ? next
        : next.earlier(
            new Deadline(now.nanosIn(Duration.ofMillis(Math.max(0, dueMs - now.wallMs()))), false));
  }

  private long nextRetryMs() {
    Run run = runs.nextRetry();
    return run == null ? Long.MAX_VALUE : run.dueMs;
  }

  // --- Deliveries

  /// The offset of the first ready record from `offset` on; `Long.MAX_VALUE` if there is none.
  public long nextReady(long offset) {
    Run run = runs.readyFrom(offset);
    return run == null ? Long.MAX_VALUE : run.first;
  }

  /// Begins to lock records for a fetch. Their locks do not run until the acquisition ends.
  public Acquisition acquire(String memberId, Acquisition.Limits limits, Now now) {
    long maxLocks = isByDistance() ? Long.MAX_VALUE : policy.limits().locks();
    return new Acquisition(runs, keys, policy, newLease(memberId, now), limits, maxLocks);
  }

  /// Takes back the records of an acquisition that are still locked, because they were not sent.
  public void undo(Acquisition acquisition) {
    takeBack(acquisition.lease);
  }

  private void takeBack(Lease lease) {
    for (Run run : lease.runs()) {
      run.deliveryCount--;
      offerAgain(run);
    }
  }

  private void offerAgain(Run run) {
    keys.offer(run);
    sweptEnd = Math.min(sweptEnd, run.first);
  }

  private boolean isByDistance() {
    return intake.isByDistance(policy.limits(), unfinished.first());
  }

  private Lease newLease(String memberId, Now now) {
    return runs.newLease(memberId, now.nanosIn(policy.locks().duration()));
  }

  /// Applies ascending acknowledgements, or returns why none of them is applied.
  public @Nullable Refusal acknowledge(String memberId, List<Acknowledgement> all, Now now) {
    Refusal refusal = Acknowledgements.check(all, memberId, runs, unfinished, logStart, policy);
    if (refusal != null) {
      return refusal;
    }
    Lease renewal = newLease(memberId, now);
    runs.start(renewal, renewal.endNanos);
    for (Acknowledgement each : all) {
      for (Run run : runs.isolate(each.first(), each.last())) {
        Lease lease = run.lease;
        if (lease != null && lease.memberId.equals(memberId)) {
          apply(each.type(), run, renewal, now);
        }
      }
    }
    return null;
  }

  private void apply(Acknowledgement.Type type, Run run, Lease renewal, Now now) {
    switch (type) {
      case GAP -> store(run, Status.FINISHED);
      case ACCEPT -> {
        counters.add(Event.ACCEPTED, run.count());
        store(run, Status.FINISHED);
      }
      case RELEASE -> {
        counters.add(Event.RELEASED, run.count());
        fail(run, Status.RELEASED, now);
      }
      case REJECT -> {
        counters.add(Event.REJECTED, run.count());
        giveUp(run, Status.REJECTED);
      }
      case RENEW -> {
        counters.add(Event.RENEWED, run.count());
        runs.lock(run, renewal);
      }
    }
  }

  /// Releases the records of a member whose share session has ended.
  public void release(String memberId, Now now) {
    for (Lease lease : List.copyOf(runs.leases())) {
      if (lease.memberId.equals(memberId)) {
        for (Run run : lease.runs()) {
          counters.add(Event.CONSUMER_CLOSED, run.count());
          fail(run, Status.CONSUMER_CLOSED, now);
        }
      }
    }
  }

  /// Takes back the records of a member that the broker has disconnected. As after a leader change,
  /// their deliveries do not count.
  public void revoke(String memberId) {
    List.copyOf(runs.leases()).stream()
        .filter(lease -> lease.memberId.equals(memberId))
        .forEach(this::takeBack);
  }

  /// Ends a delivery that has not finished its records.
  private void fail(Run run, Status how, Now now) {
    if (run.deliveryCount >= policy.retries().deliveryLimit()) {
      giveUp(run, how);
      return;
    }
    run.wasReleased = how == Status.RELEASED;
    // A consumer that closes says nothing about its records.
    if (policy.retries().backoffMs() > 0 && how != Status.CONSUMER_CLOSED) {
      double random = entropy.nextInt(JITTER_STEPS) / (double) JITTER_STEPS;
      run.dueMs = now.wallMs() + policy.retries().delayMs(run.deliveryCount, random);
    }
    store(run, Status.AVAILABLE);
  }

  private void giveUp(Run run, Status how) {
    if (!policy.deadLetters().isSet()) {
      counters.add(Event.SKIPPED, run.count());
      if (how != Status.REJECTED) {
        losses.add(Loss.Cause.EXHAUSTED, run.first, run.last);
      }
    }
    store(run, policy.deadLetters().isSet() ? how : Status.FINISHED);
  }

  private void store(Run run, Status outcome) {
    runs.move(run, RecordState.STORING);
    run.outcome = outcome;
    changes.add(run.toRange());
    changes.runs.add(run);
  }

  // --- Storing

  public boolean hasChanges() {
    return !changes.isEmpty();
  }

  public Changes takeChanges() {
    Changes taken = changes;
    taken.marks = new StateMarks(losses.count(), intake.sparseEnd());
    changes = new Changes();
    return taken;
  }

  /// Gives effect to changes that the share coordinator has stored.
  public void onStored(Changes stored) {
    for (Run run : stored.runs) {
      if (run.outcome == Status.FINISHED) {
        remove(run);
        unfinished.remove(run.first, run.last);
      } else if (run.outcome.isDead()) {
        // The key does not wait for the dead-letter topic, which may be unavailable.
        keys.remove(run);
        runs.move(run, RecordState.WAITING_FOR_DEAD_LETTER_TOPIC);
      } else {
        offerAgain(run);
      }
    }
  }

  // --- Dead letters and redrive

  /// The next records from `offset` on that await the dead-letter topic, at most `maxRecords`.
  public List<StateRange> deadRecords(long offset, int maxRecords) {
    List<StateRange> found = new ArrayList<>();
    long room = maxRecords;
    Run from = runs.atOrAfter(offset);
    for (Run run : from == null ? List.<Run>of() : runs.dead().tailSet(from, true)) {
      if (room == 0) {
        break;
      }
      long first = Math.max(run.first, offset);
      long count = Math.min(room, run.last - first + 1);
      found.add(run.toRange().over(first, first + count - 1));
      room -= count;
    }
    return found;
  }

  public boolean hasDeadRecords() {
    return !runs.dead().isEmpty();
  }

  /// Finishes a dead record, because the dead-letter topic has it or is no longer set.
  public void finishDead(long offset) {
    for (Run run : runs.isolate(offset, offset)) {
      if (run.state == RecordState.WAITING_FOR_DEAD_LETTER_TOPIC) {
        if (!policy.deadLetters().isSet() && run.outcome != Status.REJECTED) {
          losses.add(Loss.Cause.EXHAUSTED, offset, offset);
        }
        store(run, Status.FINISHED);
      }
    }
  }

  /// Notes that the dead letter of a record lacks its content, because the log no longer had it.
  public void noteUncopied(long offset) {
    losses.add(Loss.Cause.UNCOPIED, offset, offset);
  }

  public boolean isFinished(long offset) {
    return !unfinished.contains(offset);
  }

  /// Whether a record will not be delivered again, but is not finished yet.
  public boolean isFinishing(long offset) {
    Run run = runs.atOrAfter(offset);
    return run != null && run.first <= offset && run.outcome != Status.AVAILABLE;
  }

  /// Keeps a record that is about to be reopened from holding up those far ahead of it.
  public void prepareReopening(long offset) {
    intake.allowSparse(offset + 1);
  }

  /// Makes finished records unread again, after the share coordinator has stored that.
  public void reopen(long first, long last) {
    unfinished.add(first, last);
    intake.unread.add(first, last);
    sweptEnd = Math.min(sweptEnd, first);
  }

  // --- Status

  /// Whether discarding the window would lose neither locks nor work.
  public boolean isQuiet() {
    return changes.isEmpty() && runs.count(RecordState.ACQUIRED) == 0 && !hasDeadRecords();
  }

  /// The heap size, and that of the ranges at the share coordinator.
  public long heapBytes() {
    return runs.heapBytes()
        + keys.heapBytes()
        + intake.heapBytes()
        + 2L * OffsetSet.RANGE_BYTES * unfinished.rangeCount();
  }

  /// Counts the unfinished records by state.
  ///
  /// @param end the offset after the last record that the group may read
  /// @param findsBlocker whether to search all keys for the record that holds up the most others
  public WindowStatus status(long end, boolean findsBlocker, Now now) {
    Map<RecordState, Long> counts = new EnumMap<>(RecordState.class);
    for (RecordState state : RecordState.values()) {
      counts.put(state, runs.count(state));
    }
    long[] unread = {0};
    intake.unread.forEach(
        0, end - 1, (first, last) -> unread[0] += losses.possibleRecords(first, last));
    long dueMs = Math.min(intake.nextDueMs(), nextRetryMs());
    ConfigKey<?> full =
        unread[0] == 0 ? null : intake.fullLimit(policy.limits(), unfinished.first());
    if (full == null
        && !isByDistance()
        && runs.count(RecordState.ACQUIRED) >= policy.limits().locks()) {
      full = GroupKeys.SHARE_PARTITION_MAX_RECORD_LOCKS;
    }
    return new WindowStatus(
        unfinished.first(),
        counts,
        intake.scheduledCount(),
        unread[0],
        losses.count(),
        dueMs == Long.MAX_VALUE ? -1 : dueMs,
        full == null ? null : full.name(),
        findsBlocker ? blocker(now) : null);
  }

  private WindowStatus.@Nullable Blocker blocker(Now now) {
    KeyOrder.Blocker worst = keys.worstBlocker();
    if (worst != null) {
      return WindowStatus.Blocker.of(worst.run(), worst.behind(), now);
    }
    return runs.all().stream()
        .filter(run -> run.deliveryCount > 0)
        .findFirst()
        .map(run -> WindowStatus.Blocker.of(run, 0, now))
        .orElse(null);
  }
}
