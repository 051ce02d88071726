package io.millrace.replication;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import io.millrace.protocol.message.ErrorCode;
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

/// The partitions that one client fetches, remembered between its fetches (KIP-227). A fetch
/// without a session uses one that lives for a single request.
///
/// Every partition of a session is registered with its [HostedPartition]. When that has news, the
/// partition is put into a queue. So the work of a fetch grows with the partitions that have news,
/// not with those that are subscribed. A partition leaves the queue when a fetch finds nothing in
/// it that the client lacks. After it gave records it goes to the end of the queue, so that it
/// cannot starve others.
///
/// News arrive while other sessions fetch: the fetch of one replica moves the high watermark, which
/// is news to others. So a task that brings news takes only `newsLock`, which is held for moments,
/// and never waits for a session that reads. Locks are taken in this order: lock of a session, lock
/// of a partition, `newsLock`.
public final class FetchSession {
  /// The id that stands for "no session".
  public static final int NO_SESSION = 0;

  /// The heap of a partition in a session without the name of its topic, with its watchers.
  private static final int PARTITION_BYTES = 280;

  private final int id;
  private final boolean byTopicId;
  private final FetchReader reader;
  private final Clock clock;
  private final Function<PartitionKey, Optional<HostedPartition>> partitions;
  private final Function<PartitionKey, ErrorCode> whyMissing;

  private final ReentrantLock lock = new ReentrantLock();
  private final ReentrantLock newsLock = new ReentrantLock();
  private final Condition news = newsLock.newCondition();

  @GuardedBy("lock")
  private final LinkedHashMap<PartitionKey, PartitionFetch> fetches = new LinkedHashMap<>();

  @GuardedBy("lock")
  private final ArrayDeque<PartitionFetch> ready = new ArrayDeque<>();

  /// The partitions that have had news since the session last looked at its queue.
  @GuardedBy("newsLock")
  private final ArrayDeque<PartitionFetch> arrived = new ArrayDeque<>();

  /// Counts the news, so that a waiting fetch knows whether to look again.
  @GuardedBy("newsLock")
  private long newsCount;

  /// When the first records may be sent that a throttle held back at the last look.
  private volatile Deadline release = Deadline.NEVER;

  private volatile boolean closed;

  @GuardedBy("lock")
  private int nextEpoch = 1;

  /// Written under the lock.
  private final AtomicLong heapBytes = new AtomicLong();

  /// `partitions` finds a partition that the reader may read here. `whyMissing` gives the error if
  /// there is none.
  FetchSession(
      int id,
      boolean byTopicId,
      FetchReader reader,
      Clock clock,
      Function<PartitionKey, Optional<HostedPartition>> partitions,
      Function<PartitionKey, ErrorCode> whyMissing) {
    this.id = id;
    this.byTopicId = byTopicId;
    this.reader = reader;
    this.clock = clock;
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
    lock.lock();
    try {
      return fetches.size();
    } finally {
      lock.unlock();
    }
  }

  /// An estimate of the heap that the partitions of the session take.
  long heapBytes() {
    return heapBytes.get();
  }

  static long heapBytes(PartitionKey key) {
    return PARTITION_BYTES + 2L * key.topic().length();
  }

  /// Moves on to the next epoch if the client sent that one. Epochs count 1, 2, … and start again
  /// at 1 after the largest number.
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
    lock.lock();
    try {
      if (closed) {
        return;
      }
      for (Map.Entry<PartitionKey, FetchPosition> entry : positions.entrySet()) {
        PartitionFetch fetch = fetches.get(entry.getKey());
        if (fetch == null) {
          fetch = new PartitionFetch(this, entry.getKey(), entry.getValue());
          fetches.put(entry.getKey(), fetch);
          heapBytes.addAndGet(heapBytes(entry.getKey()));
        } else {
          fetch.moveTo(entry.getValue());
        }
        enqueue(fetch);
      }
      for (PartitionKey key : forgotten) {
        PartitionFetch fetch = fetches.remove(key);
        if (fetch != null) {
          heapBytes.addAndGet(-heapBytes(key));
          fetch.remove();
        }
      }
    } finally {
      lock.unlock();
    }
  }

  /// Returns an answer if there are `minBytes` of records or something that cannot wait, else
  /// nothing.
  public Optional<List<FetchedPartition>> poll(FetchLimits limits) {
    return poll(limits, false);
  }

  private Optional<List<FetchedPartition>> poll(FetchLimits limits, boolean evenIfTooLittle) {
    lock.lock();
    try {
      takeNews();
      return pollLocked(limits, evenIfTooLittle);
    } finally {
      lock.unlock();
    }
  }

  /// Waits until [#poll] has an answer. At `deadline`, or when [#wake] is called and `abandoned` is
  /// true, it returns what there is.
  public List<FetchedPartition> await(
      FetchLimits limits, Deadline deadline, BooleanSupplier abandoned)
      throws InterruptedException {
    while (true) {
      long seen = newsCount();
      boolean isLast = closed || abandoned.getAsBoolean() || clock.isPast(deadline);
      Optional<List<FetchedPartition>> answer = poll(limits, isLast);
      if (answer.isPresent()) {
        return answer.get();
      }
      awaitNews(seen, deadline.earlier(release));
    }
  }

  private long newsCount() {
    newsLock.lock();
    try {
      return newsCount;
    } finally {
      newsLock.unlock();
    }
  }

  private void awaitNews(long seen, Deadline deadline) throws InterruptedException {
    newsLock.lock();
    try {
      while (seen == newsCount && !clock.isPast(deadline)) {
        clock.await(newsLock, news, deadline);
      }
    } finally {
      newsLock.unlock();
    }
  }

  /// Ends the session. Its partitions are unregistered, and a waiting fetch is answered at once.
  public void close() {
    lock.lock();
    try {
      closed = true;
      fetches.values().forEach(PartitionFetch::remove);
      fetches.clear();
      ready.clear();
    } finally {
      lock.unlock();
    }
    wake();
  }

  /// Makes a waiting fetch look again.
  public void wake() {
    newsLock.lock();
    try {
      newsCount++;
      news.signalAll();
    } finally {
      newsLock.unlock();
    }
  }

  void markReady(PartitionFetch fetch) {
    newsLock.lock();
    try {
      if (!fetch.hasArrived) {
        fetch.hasArrived = true;
        arrived.add(fetch);
      }
      newsCount++;
      news.signalAll();
    } finally {
      newsLock.unlock();
    }
  }

  @GuardedBy("lock")
  private void takeNews() {
    newsLock.lock();
    try {
      for (PartitionFetch fetch = arrived.poll(); fetch != null; fetch = arrived.poll()) {
        fetch.hasArrived = false;
        enqueue(fetch);
      }
    } finally {
      newsLock.unlock();
    }
  }

  @Nullable HostedPartition find(PartitionKey key) {
    return partitions.apply(key).orElse(null);
  }

  boolean isPast(Deadline deadline) {
    return clock.isPast(deadline);
  }

  ErrorCode whyMissing(PartitionKey key) {
    return whyMissing.apply(key);
  }

  @GuardedBy("lock")
  private void enqueue(PartitionFetch fetch) {
    if (!fetch.isReady) {
      fetch.isReady = true;
      ready.add(fetch);
    }
  }

  @GuardedBy("lock")
  private Optional<List<FetchedPartition>> pollLocked(FetchLimits limits, boolean evenIfTooLittle) {
    List<PartitionFetch> looked = new ArrayList<>(ready.size());
    List<FetchedPartition> results = new ArrayList<>(ready.size());
    int bytes = 0;
    boolean urgent = false;
    Deadline earliest = Deadline.NEVER;
    for (PartitionFetch fetch = ready.poll(); fetch != null; fetch = ready.poll()) {
      if (fetch.isRemoved()) {
        continue;
      }
      FetchedPartition result = fetch.read(limits, limits.maxBytes() - bytes, bytes == 0);
      earliest = earliest.earlier(fetch.release());
      bytes += fetch.countedBytes();
      urgent |= fetch.isUrgent(result) || result.isCut();
      looked.add(fetch);
      results.add(result);
    }
    release = earliest;
    if (bytes < limits.minBytes() && !urgent && !evenIfTooLittle) {
      ready.addAll(looked);
      results.forEach(FetchedPartition::release);
      return Optional.empty();
    }
    return Optional.of(settle(looked, results, limits.onlyNews()));
  }

  /// Decides which partitions stay in the queue and which results the client gets. Partitions that
  /// gave records go to the end.
  @GuardedBy("lock")
  private List<FetchedPartition> settle(
      List<PartitionFetch> looked, List<FetchedPartition> results, boolean onlyNews) {
    List<FetchedPartition> told = new ArrayList<>(results.size());
    List<PartitionFetch> served = new ArrayList<>();
    for (int i = 0; i < looked.size(); i++) {
      PartitionFetch fetch = looked.get(i);
      FetchedPartition result = results.get(i);
      if (!onlyNews || fetch.isNews(result)) {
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
