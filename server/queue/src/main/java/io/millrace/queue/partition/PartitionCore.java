package io.millrace.queue.partition;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.coordinator.HeapSizes;
import io.millrace.coordinator.Now;
import io.millrace.coordinator.share.SharePartitionKey;
import io.millrace.coordinator.share.StateRange;
import io.millrace.coordinator.share.StateResult;
import io.millrace.host.Deadline;
import io.millrace.queue.window.Changes;
import io.millrace.queue.window.Losses;
import io.millrace.queue.window.QueueCounters;
import io.millrace.queue.window.QueuePolicy;
import io.millrace.queue.window.Window;
import io.millrace.replication.LedPartition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The loaded window of a share partition, its lock, and the *rounds* in which its changes are
/// stored. One round is in flight at a time, and all changes meanwhile share the next.
///
/// A caller that depends on its changes notes the number of the next round, and waits for it. A
/// round without changes shows that no operator has replaced the state.
final class PartitionCore implements DeadLetterWriter.Source {
  /// The heap size of a share partition without its window, its task included.
  private static final int BASE_BYTES = 4 << 10;

  private static final int DEAD_LETTERS_PER_ROUND = 1_000;

  /// How long the task sleeps at most. It then notices a changed wall clock, and retention.
  private static final Duration MAX_SLEEP = Duration.ofSeconds(1);

  final ReentrantLock lock = new ReentrantLock();
  final Waiters waiters = new Waiters();

  private final Condition work = lock.newCondition();
  private final Condition stored = lock.newCondition();
  private final SharePartitionKey key;
  private final LedPartition led;
  private final QueueServices services;
  private final GroupPolicy policy;

  @GuardedBy("lock")
  private @Nullable Window window;

  @GuardedBy("lock")
  private @Nullable LossLog lossLog;

  @GuardedBy("lock")
  private long nextRound = 1;

  @GuardedBy("lock")
  private boolean isRoundWanted;

  /// The offsets that the next round reopens.
  @GuardedBy("lock")
  private final TreeSet<Long> redriven = new TreeSet<>();

  @GuardedBy("lock")
  private Deadline wakeAt = Deadline.NEVER;

  @GuardedBy("lock")
  private long chargedBytes;

  @GuardedBy("lock")
  private boolean isWritingDeadLetters;

  private volatile long storedRound;
  private volatile boolean isClosed;

  /// What the task of the partition does next.
  ///
  /// @param reopened finished offsets that become available again
  record Round(long number, Changes changes, List<StateRange> reopened) {}

  PartitionCore(
      SharePartitionKey key, LedPartition led, QueueServices services, GroupPolicy policy) {
    this.key = key;
    this.led = led;
    this.services = services;
    this.policy = policy;
    this.chargedBytes = baseBytes();
    services.memory().add(baseBytes());
  }

  private long baseBytes() {
    return BASE_BYTES + 3 * HeapSizes.of(key.groupId());
  }

  /// Creates the window. Its state was read before some callers asked for a round, so that round
  /// still checks it.
  void open(StateResult loaded) {
    Losses losses =
        new Losses(loaded.marks().lostCount(), services.counters(), led.log()::reservedBetween);
    Window restored =
        new Window(policy.get(), loaded, services.host().entropy(), services.counters(), losses);
    lock.lock();
    try {
      window = isClosed ? null : restored;
      lossLog = new LossLog(key.groupId(), led.name(), losses, services.host().clock());
    } finally {
      lock.unlock();
    }
  }

  /// Returns the window after applying the time, the log start offset and the settings to it; null
  /// if it is not loaded or is closed. The caller ends its changes with [#settle].
  @GuardedBy("lock")
  private @Nullable Window current(Now now) {
    Window open = window;
    if (open == null || isClosed) {
      return null;
    }
    QueuePolicy next = policy.get();
    if (led.isClosed() || !next.selection().equals(open.policy().selection())) {
      close();
      return null;
    }
    boolean isChanged = !next.equals(open.policy());
    open.setPolicy(next);
    isChanged |= open.startAt(led.log().firstOffset());
    if (open.advance(now) || isChanged) {
      waiters.noteChange();
    }
    return open;
  }

  /// Runs an action on the window, under its lock. Returns `otherwise` if there is no window.
  <R> R withWindow(BiFunction<Window, Now, R> action, Supplier<R> otherwise) {
    lock.lock();
    try {
      Now now = services.now();
      Window open = current(now);
      if (open == null) {
        return otherwise.get();
      }
      R result = action.apply(open, now);
      settle(open, now);
      return result;
    } finally {
      lock.unlock();
    }
  }

  /// Changes the window, if there is one, in a way that may give waiting fetches records.
  void wakeAfter(Consumer<Window> change) {
    withWindow(
        (open, _) -> {
          change.accept(open);
          waiters.noteChange();
          return true;
        },
        () -> false);
  }

  /// Accounts for the memory of a changed window, and wakes the task if it has work.
  @GuardedBy("lock")
  private void settle(Window open, Now now) {
    if (isClosed) {
      return;
    }
    long bytes = baseBytes() + open.heapBytes();
    if (bytes != chargedBytes) {
      services.memory().add(bytes - chargedBytes);
      chargedBytes = bytes;
    }
    Deadline next = wakeAt.earlier(open.nextEvent(now));
    if (open.hasChanges() || !next.equals(wakeAt)) {
      wakeAt = next;
      work.signal();
    }
  }

  /// Returns the number of a round that begins after this call.
  long requestRound() {
    lock.lock();
    try {
      isRoundWanted = true;
      work.signal();
      return nextRound;
    } finally {
      lock.unlock();
    }
  }

  /// Lets the next round reopen these offsets. Returns false if they would make it too large.
  @GuardedBy("lock")
  boolean tryRedrive(Collection<Long> offsets, int maxPerRound) {
    boolean fits = redriven.size() + offsets.size() <= maxPerRound;
    if (fits) {
      redriven.addAll(offsets);
    }
    return fits;
  }

  boolean isStored(long round) {
    return storedRound >= round;
  }

  /// Waits until a round is stored, the partition is closed, or the deadline has passed.
  void awaitStored(long round, Deadline deadline) throws InterruptedException {
    if (isStored(round)) {
      return;
    }
    lock.lock();
    try {
      while (!isStored(round)
          && !isClosed
          && services.host().clock().await(lock, stored, deadline)) {
        // woken by an earlier round
      }
    } finally {
      lock.unlock();
    }
  }

  /// Waits for work for a while. Returns null if there is none.
  @Nullable Round awaitRound() throws InterruptedException {
    lock.lock();
    try {
      Round round = takeRound();
      if (round == null && !isClosed) {
        services.host().clock().await(lock, work, wakeAt);
        round = takeRound();
      }
      return round;
    } finally {
      lock.unlock();
    }
  }

  @GuardedBy("lock")
  private @Nullable Round takeRound() {
    Now now = services.now();
    Window open = current(now);
    if (open == null) {
      return null;
    }
    Objects.requireNonNull(lossLog).writeIfDue();
    wakeAt = open.nextEvent(now).earlier(new Deadline(now.nanosIn(MAX_SLEEP), false));
    if (!isRoundWanted && !open.hasChanges()) {
      return null;
    }
    isRoundWanted = false;
    List<StateRange> reopened = new ArrayList<>(0);
    while (!redriven.isEmpty()) {
      long offset = redriven.removeFirst();
      // An earlier round may have reopened it.
      if (open.isFinished(offset)) {
        open.prepareReopening(offset);
        reopened.add(StateRange.fresh(offset, offset));
      }
    }
    return new Round(nextRound++, open.takeChanges(), reopened);
  }

  /// Gives effect to a round. Returns whether the caller must start the dead-letter writer.
  boolean onStored(Round round) {
    lock.lock();
    try {
      Window open = window;
      storedRound = round.number();
      stored.signalAll();
      if (open == null || isClosed) {
        return false;
      }
      open.onStored(round.changes());
      round.reopened().forEach(range -> open.reopen(range.first(), range.last()));
      services.counters().add(QueueCounters.Event.REDRIVEN, round.reopened().size());
      settle(open, services.now());
      waiters.noteChange();
      boolean starts = open.hasDeadRecords() && !isWritingDeadLetters;
      isWritingDeadLetters |= starts;
      return starts;
    } finally {
      lock.unlock();
    }
  }

  @Override
  public boolean continueWriting() {
    lock.lock();
    try {
      isWritingDeadLetters = window != null && !isClosed && window.hasDeadRecords();
      return isWritingDeadLetters;
    } finally {
      lock.unlock();
    }
  }

  @Override
  public List<StateRange> deadRecords(long offset) {
    lock.lock();
    try {
      return window == null || isClosed
          ? List.of()
          : window.deadRecords(offset, DEAD_LETTERS_PER_ROUND);
    } finally {
      lock.unlock();
    }
  }

  @Override
  public void finishDead(List<Long> offsets, List<Long> uncopied) {
    lock.lock();
    try {
      Window open = window;
      if (open != null) {
        offsets.forEach(open::finishDead);
        uncopied.forEach(open::noteUncopied);
        settle(open, services.now());
      }
    } finally {
      lock.unlock();
    }
  }

  /// Closes the partition unless that would lose locks or work. Returns whether it did.
  boolean closeIfQuiet() {
    lock.lock();
    try {
      if (!isRoundWanted && (window == null || window.isQuiet())) {
        close();
      }
      return isClosed;
    } finally {
      lock.unlock();
    }
  }

  boolean isClosed() {
    return isClosed;
  }

  /// Forgets the window, and with it all locks.
  void close() {
    lock.lock();
    try {
      isClosed = true;
      window = null;
      if (lossLog != null) {
        lossLog.write();
      }
      services.memory().add(-chargedBytes);
      chargedBytes = 0;
      work.signal();
      stored.signalAll();
      waiters.wakeAll();
    } finally {
      lock.unlock();
    }
  }
}
