package io.millrace.replication;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import io.millrace.host.Host;
import io.millrace.host.Tasks;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.storage.flush.Wakeups;
import io.millrace.storage.segment.SliceCopies;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The partitions that one client fetches, remembered between its fetches (KIP-227). A sessionless
/// fetch uses a session that lives for a single request.
///
/// Every partition of a session watches its [HostedPartition], and is queued when that changes. So
/// the cost of a fetch grows with the changed partitions, not with the subscribed ones. A partition
/// leaves the queue when a fetch finds nothing new in it for the client. After returning records it
/// moves to the end of the queue, so that it cannot starve others.
///
/// In a *stream*, a follower's requests and the responses are independent of each other. One task
/// waits for responses all the time, and another applies the requests.
///
/// A read may wait for a disk, so no lock is held during one. Instead, one task at a time has the
/// session's turn, and owns its partitions. An update or close that arrives meanwhile is queued,
/// and that task applies it when it ends its turn. Only another fetch of the same session waits for
/// the turn. `lock` is held only briefly, and is taken after a partition's lock.

public final class FetchSession {
  /// The id that stands for "no session".
  public static final int NO_SESSION = 0;

  /// A response takes no further partitions with so many aborted transactions. Unlike its records,
  /// they stay in the heap until the client has read them.
  private static final int MAX_ABORTED = 2_000;

  /// The heap used by one partition of a session, including its watchers but not its topic name.
  private static final int PARTITION_BYTES = 320;

  /// A stream sends a new high watermark by itself after this time. After half of it, the high
  /// watermark goes with the records of any partition.
  private static final Duration COMMIT_DELAY = Duration.ofMillis(50);

  /// A fetch gives way to other tasks when its polls have taken this long without a result.
  private static final Duration TIME_SLICE = Duration.ofMillis(2);

  private final int id;
  private final boolean byTopicId;
  private final FetchReader reader;
  private final Clock clock;
  private final Tasks tasks;
  private final SliceCopies copies;
  private final Function<PartitionKey, Optional<HostedPartition>> partitions;
  private final Function<PartitionKey, ErrorCode> whyMissing;

  private final ReentrantLock lock = new ReentrantLock();
  private final Condition news = lock.newCondition();
  private final Condition turnEnded = lock.newCondition();

  // Used by the task that has the turn.
  private final LinkedHashMap<PartitionKey, PartitionFetch> fetches = new LinkedHashMap<>();
  private final ArrayDeque<PartitionFetch> ready = new ArrayDeque<>();
  private final Wakeups wakeups = new Wakeups();
  private int appliedEpoch;

  /// The `appliedEpoch` of the last result.
  private volatile int resultEpoch;

  /// Until then, the commit of records that a stream has sent is likely to come.
  private volatile Deadline commitsExpected = Deadline.NEVER;

  @GuardedBy("lock")
  private boolean isTurnTaken;

  /// Partition changes deferred until the end of the turn.
  @GuardedBy("lock")
  private final ArrayDeque<Runnable> changes = new ArrayDeque<>();

  /// The partitions that have changed since the session last checked its queue.
  @GuardedBy("lock")
  private final ArrayDeque<PartitionFetch> arrived = new ArrayDeque<>();

  /// The partitions of a stream that have nothing new but their high watermark, and when they are
  /// sent at the latest.
  @GuardedBy("lock")
  private final ArrayDeque<PartitionFetch> committed = new ArrayDeque<>();

  @GuardedBy("lock")
  private Deadline commitsDue = Deadline.NEVER;

  /// Until when a fetch waits at the moment; null if none does.
  @GuardedBy("lock")
  private @Nullable Deadline waitingUntil;

  private final Runnable signal = this::signal;

  /// Counts change notifications, so that a waiting fetch knows whether to poll again.
  @GuardedBy("lock")
  private long changeCount;

  @GuardedBy("lock")
  private int nextEpoch = 1;

  /// The earliest time at which records throttled in the last poll may be sent.
  private volatile Deadline release = Deadline.NEVER;

  private volatile boolean closed;
  private volatile int size;
  private final AtomicLong heapBytes = new AtomicLong();

  /// `partitions` finds a partition that the reader may read here. `whyMissing` gives the error if
  /// there is none.
  FetchSession(
      int id,
      boolean byTopicId,
      FetchReader reader,
      Host host,
      SliceCopies copies,
      Function<PartitionKey, Optional<HostedPartition>> partitions,
      Function<PartitionKey, ErrorCode> whyMissing) {
    this.id = id;
    this.byTopicId = byTopicId;
    this.reader = reader;
    this.clock = host.clock();
    this.tasks = host.tasks();
    this.copies = copies;
    this.partitions = partitions;
    this.whyMissing = whyMissing;
  }

  public int id() {
    return id;
  }

  /// Whether partitions are named by topic id. This never changes in a session.
  public boolean isByTopicId() {
    return byTopicId;
  }

  /// The client that fetches. It never changes either.
  public FetchReader reader() {
    return reader;
  }

  public int size() {
    return size;
  }

  /// An estimate of the heap that the partitions of the session take.
  long heapBytes() {
    return heapBytes.get();
  }

  static long heapBytes(PartitionKey key) {
    return PARTITION_BYTES + 2L * key.topic().length();
  }

  /// Advances to the next epoch if the client sent the expected one. Epochs count 1, 2, … and wrap
  /// around to 1 after the maximum.
  boolean advanceEpoch(int clientEpoch) {
    lock.lock();
    try {
      if (clientEpoch != nextEpoch) {
        return false;
      }
      nextEpoch = nextEpoch == Integer.MAX_VALUE ? 1 : nextEpoch + 1;
      return true;
    } finally {
      lock.unlock();
    }
  }

  /// Adds partitions or changes their positions, then removes those in `forgotten`.
  public void update(Map<PartitionKey, FetchPosition> positions, List<PartitionKey> forgotten) {
    update(positions, forgotten, 0);
  }

  /// The same for the request of a stream with this session epoch.
  public void update(
      Map<PartitionKey, FetchPosition> positions, List<PartitionKey> forgotten, int epoch) {
    change(
        () -> {
          appliedEpoch = epoch;
          try {
            apply(positions, forgotten);
          } finally {
            wakeups.run();
          }
        });
  }

  /// The epoch of the last request that had been applied when the last result was read.
  public int resultEpoch() {
    return resultEpoch;
  }

  public boolean isClosed() {
    return closed;
  }

  private void apply(Map<PartitionKey, FetchPosition> positions, List<PartitionKey> forgotten) {
    if (closed) {
      return;
    }
    for (Map.Entry<PartitionKey, FetchPosition> entry : positions.entrySet()) {
      PartitionFetch fetch = fetches.get(entry.getKey());
      if (reader.isStream() && entry.getValue().windowBytes() > 0) {
        if (fetch != null && fetch.onReport(entry.getValue(), wakeups)) {
          markReady(fetch, wakeups);
        }
        continue;
      }
      if (fetch == null) {
        fetch = new PartitionFetch(this, entry.getKey(), entry.getValue());
        fetches.put(entry.getKey(), fetch);
        heapBytes.addAndGet(heapBytes(entry.getKey()));
      } else {
        fetch.moveTo(entry.getValue());
      }
      enqueue(fetch);
      if (reader.isStream()) {
        markReady(fetch, wakeups);
      }
    }
    for (PartitionKey key : forgotten) {
      PartitionFetch fetch = fetches.remove(key);
      if (fetch != null) {
        heapBytes.addAndGet(-heapBytes(key));
        fetch.remove();
      }
    }
    size = fetches.size();
  }

  /// Applies a change now, or leaves it to the task that has the turn.
  private void change(Runnable change) {
    lock.lock();
    try {
      changes.add(change);
      if (isTurnTaken) {
        return;
      }
      isTurnTaken = true;
    } finally {
      lock.unlock();
    }
    endTurn();
  }

  private void takeTurn() {
    lock.lock();
    try {
      while (isTurnTaken) {
        turnEnded.awaitUninterruptibly();
      }
      isTurnTaken = true;
    } finally {
      lock.unlock();
    }
  }

  /// Applies the queued changes, and releases the turn.
  private void endTurn() {
    for (Runnable change = nextChange(); change != null; change = nextChange()) {
      try {
        change.run();
      } catch (RuntimeException | Error e) {
        endTurn();
        throw e;
      }
    }
  }

  /// Returns null, and ends the turn, if no change is queued.
  private @Nullable Runnable nextChange() {
    lock.lock();
    try {
      if (changes.isEmpty()) {
        isTurnTaken = false;
        turnEnded.signal();
      }
      return changes.poll();
    } finally {
      lock.unlock();
    }
  }

  /// Returns a result if there are `minBytes` of records or something urgent, otherwise empty.
  public Optional<List<FetchedPartition>> poll(FetchLimits limits) {
    return poll(limits, false);
  }

  private Optional<List<FetchedPartition>> poll(FetchLimits limits, boolean evenIfTooLittle) {
    takeTurn();
    try {
      takeNews();
      return read(limits, evenIfTooLittle);
    } finally {
      endTurn();
    }
  }

  /// Waits until [#poll] has a result. At `deadline`, or when [#wake] is called and `abandoned` is
  /// true, it returns whatever is available.
  public List<FetchedPartition> await(
      FetchLimits limits, Deadline deadline, BooleanSupplier abandoned)
      throws InterruptedException {
    long busyNanos = 0;
    while (true) {
      long began = clock.nanos();
      long seen = changeCount();
      boolean isLast = closed || abandoned.getAsBoolean() || clock.isPast(deadline);
      Optional<List<FetchedPartition>> answer = poll(limits, isLast);
      if (answer.isPresent()) {
        return answer.get();
      }
      // While records trickle into many partitions, there is news after every poll, and no wait.
      busyNanos += clock.nanos() - began;
      if (busyNanos >= TIME_SLICE.toNanos()) {
        busyNanos = 0;
        tasks.giveWayAsCostly();
      }
      awaitNews(seen, deadline.earlier(release));
    }
  }

  private long changeCount() {
    lock.lock();
    try {
      return changeCount;
    } finally {
      lock.unlock();
    }
  }

  private void awaitNews(long seen, Deadline deadline) throws InterruptedException {
    lock.lock();
    try {
      while (seen == changeCount && !clock.isPast(deadline.earlier(commitsDue))) {
        // A short wait saves the commit a wake-up, which would only shorten a long one.
        Deadline until = deadline.earlier(commitsDue);
        until = clock.isPast(commitsExpected) ? until : until.earlier(commitsExpected);
        waitingUntil = until;
        clock.await(lock, news, until);
      }
      waitingUntil = null;
    } finally {
      lock.unlock();
    }
  }

  /// Ends the session. Its partitions are unregistered, and a waiting fetch returns immediately.
  public void close() {
    closed = true;
    change(
        () -> {
          fetches.values().forEach(PartitionFetch::remove);
          fetches.clear();
          ready.clear();
          size = 0;
        });
    wake();
  }

  /// Makes a waiting fetch poll again.
  public void wake() {
    lock.lock();
    try {
      changeCount++;
      news.signalAll();
    } finally {
      lock.unlock();
    }
  }

  private void signal() {
    lock.lock();
    try {
      news.signalAll();
    } finally {
      lock.unlock();
    }
  }

  void markCommitted(PartitionFetch fetch, Wakeups later) {
    lock.lock();
    try {
      if (fetch.hasCommit) {
        return;
      }
      fetch.hasCommit = true;
      committed.add(fetch);
      if (commitsDue.isNever()) {
        commitsDue = clock.deadlineIn(COMMIT_DELAY);
        if (waitingUntil != null && !waitingUntil.earlier(commitsDue).equals(waitingUntil)) {
          later.add(signal);
        }
      }
    } finally {
      lock.unlock();
    }
  }

  void markReady(PartitionFetch fetch, Wakeups later) {
    lock.lock();
    try {
      if (!fetch.hasArrived) {
        fetch.hasArrived = true;
        arrived.add(fetch);
      }
      changeCount++;
      if (lock.hasWaiters(news)) {
        later.add(signal);
      }
    } finally {
      lock.unlock();
    }
  }

  private void takeNews() {
    lock.lock();
    try {
      if (!commitsDue.isNever()
          && commitsDue.remainingNanos(clock.nanos())
              <= (arrived.isEmpty() ? 0 : COMMIT_DELAY.toNanos() / 2)) {
        commitsDue = Deadline.NEVER;
        for (PartitionFetch fetch = committed.poll(); fetch != null; fetch = committed.poll()) {
          fetch.hasCommit = false;
          enqueue(fetch);
        }
      }
      for (PartitionFetch fetch = arrived.poll(); fetch != null; fetch = arrived.poll()) {
        fetch.hasArrived = false;
        enqueue(fetch);
      }
    } finally {
      lock.unlock();
    }
  }

  @Nullable HostedPartition find(PartitionKey key) {
    return partitions.apply(key).orElse(null);
  }

  SliceCopies copies() {
    return copies;
  }

  boolean isPast(Deadline deadline) {
    return clock.isPast(deadline);
  }

  ErrorCode whyMissing(PartitionKey key) {
    return whyMissing.apply(key);
  }

  private void enqueue(PartitionFetch fetch) {
    if (!fetch.isReady) {
      fetch.isReady = true;
      ready.add(fetch);
    }
  }

  private Optional<List<FetchedPartition>> read(FetchLimits limits, boolean evenIfTooLittle) {
    List<PartitionFetch> looked = new ArrayList<>(ready.size());
    List<FetchedPartition> results = new ArrayList<>(ready.size());
    int bytes = 0;
    boolean urgent = false;
    int aborted = 0;
    Deadline earliest = Deadline.NEVER;
    for (PartitionFetch fetch = ready.poll(); fetch != null; fetch = ready.poll()) {
      if (fetch.isIgnored()) {
        fetch.isReady = false;
        continue;
      }
      int room = aborted < MAX_ABORTED ? limits.maxBytes() - bytes : 0;
      FetchedPartition result = fetch.read(limits, room, bytes == 0);
      aborted += result.aborted().size();
      earliest = earliest.earlier(fetch.release());
      bytes += fetch.countedBytes();
      urgent |= fetch.isUrgent(result) || result.isCut();
      looked.add(fetch);
      results.add(result);
    }
    release = earliest;
    if (bytes < limits.minBytes() && !urgent && !evenIfTooLittle) {
      for (int i = 0; i < looked.size(); i++) {
        PartitionFetch fetch = looked.get(i);
        FetchedPartition result = results.get(i);
        // A stream would otherwise read its idle partitions again for each record of another.
        fetch.isReady = !reader.isStream() || fetch.hasChanges(result) || fetch.staysReady(result);
        if (fetch.isReady) {
          ready.add(fetch);
        }
        result.release();
      }
      return Optional.empty();
    }
    resultEpoch = appliedEpoch;
    if (reader.isStream() && bytes > 0) {
      commitsExpected = clock.deadlineIn(COMMIT_DELAY);
    }
    return Optional.of(settle(looked, results, limits.onlyChanged()));
  }

  /// Decides which partitions stay in the queue and which results the client gets. Partitions that
  /// returned records move to the end.
  private List<FetchedPartition> settle(
      List<PartitionFetch> looked, List<FetchedPartition> results, boolean onlyNews) {
    List<FetchedPartition> told = new ArrayList<>(results.size());
    List<PartitionFetch> served = new ArrayList<>();
    for (int i = 0; i < looked.size(); i++) {
      PartitionFetch fetch = looked.get(i);
      FetchedPartition result = results.get(i);
      if (!onlyNews || fetch.hasChanges(result)) {
        fetch.told(result);
        told.add(result);
      }
      if (!fetch.staysReady(result)) {
        fetch.isReady = false;
      } else if (result.records().sizeInBytes() > 0) {
        served.add(fetch);
      } else {
        ready.add(fetch);
      }
    }
    ready.addAll(served);
    return told;
  }
}
