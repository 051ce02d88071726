package io.millrace.replication;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.host.Host;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.storage.segment.SliceCopies;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BiFunction;
import java.util.function.Function;

/// The fetch sessions of a broker (KIP-227), limited in number and heap. When the cache is full, a
/// new session evicts the least recently used ones, if they have been idle for [#MIN_IDLE].
/// Otherwise the client continues without a session.
public final class FetchSessions {
  /// How long a session has to be idle before a new one may evict it.
  static final Duration MIN_IDLE = Duration.ofMinutes(2);

  /// Sessions take at most the heap size divided by this. So do waiting fetches without a session,
  /// wide fetches while they read, and records from the object store in responses.
  private static final int HEAP_SHARE = 16;

  /// A fetch is small if this many fit.
  private static final int SMALL_FETCHES = 1000;

  /// The heap of a partition while a fetch reads it and builds its response.
  private static final int READ_PARTITION_BYTES = 1000;

  private static final int DECODED_PARTITION_BYTES = 70;

  /// Fetches of fewer partitions take no more heap than their connections may.
  private static final int WIDE_PARTITIONS = 64;

  /// Followers have further slots, so that consumers cannot slow replication down.
  private static final int FOLLOWER_SLOTS = 256;

  private final long maxBytes;
  private final Host host;
  private final SliceCopies copies;
  private final int maxSessions;
  private final BiFunction<PartitionKey, FetchReader, Optional<HostedPartition>> partitions;
  private final Function<PartitionKey, ErrorCode> whyMissing;
  private final ReentrantLock lock = new ReentrantLock();

  /// Ordered by last use.
  @GuardedBy("lock")
  private final LinkedHashMap<Integer, Slot> slots = new LinkedHashMap<>(16, 0.75f, true);

  @GuardedBy("lock")
  private long heapBytes;

  /// The heap of the temporary sessions that wait.
  private final AtomicLong waitingBytes = new AtomicLong();

  /// A permit for each partition that wide fetches may read at the same time.
  private final Semaphore reading;

  private final int maxReading;
  private final AtomicLong queuedPartitions = new AtomicLong();

  /// `partitions` finds a partition that is led or followed here. `whyMissing` gives the error for
  /// a partition that is not.
  public FetchSessions(
      Host host,
      int maxSessions,
      Partitions partitions,
      Function<PartitionKey, ErrorCode> whyMissing) {
    this(host, maxSessions, Runtime.getRuntime().maxMemory() / HEAP_SHARE, partitions, whyMissing);
  }

  FetchSessions(
      Host host,
      int maxSessions,
      long maxBytes,
      Partitions partitions,
      Function<PartitionKey, ErrorCode> whyMissing) {
    this.maxBytes = maxBytes;
    this.maxReading = Math.clamp(maxBytes / READ_PARTITION_BYTES, 1, Integer.MAX_VALUE);
    this.reading = new Semaphore(maxReading, true);
    this.host = host;
    this.copies = new SliceCopies(host.clock(), maxBytes);
    this.maxSessions = maxSessions;
    this.partitions = partitions::find;
    this.whyMissing = whyMissing;
  }

  /// A session for a single request. The caller closes it.
  public FetchSession temporary(boolean byTopicId, FetchReader reader) {
    return newSession(FetchSession.NO_SESSION, byTopicId, reader.withStream(false));
  }

  /// Whether there is heap for a decoded fetch of so many partitions to wait in [#awaitRoom].
  public boolean mayQueue(int partitionCount) {
    return partitionCount < WIDE_PARTITIONS
        || queuedPartitions.get() * DECODED_PARTITION_BYTES < maxBytes;
  }

  /// Waits until there is heap for a consumer's fetch that names so many partitions. The result
  /// gives it back.
  public Runnable awaitRoom(int partitionCount) throws InterruptedException {
    if (partitionCount < WIDE_PARTITIONS) {
      return () -> {};
    }
    int permits = Math.min(partitionCount, maxReading);
    queuedPartitions.addAndGet(partitionCount);
    try {
      reading.acquire(permits);
    } finally {
      queuedPartitions.addAndGet(-partitionCount);
    }
    return () -> reading.release(permits);
  }

  /// Counts a temporary session until the result is run. Empty if there is no room for it to wait.
  public Optional<Runnable> tryHold(FetchSession temporary) {
    long bytes = temporary.heapBytes();
    AtomicLong held = new AtomicLong(bytes);
    Runnable release = () -> waitingBytes.addAndGet(-held.getAndSet(0));
    long total = waitingBytes.addAndGet(bytes);
    // Large fetches leave half to small ones.
    if (total > bytes && total > (bytes > maxBytes / SMALL_FETCHES ? maxBytes / 2 : maxBytes)) {
      release.run();
      return Optional.empty();
    }
    return Optional.of(release);
  }

  private FetchSession newSession(int id, boolean byTopicId, FetchReader reader) {
    return new FetchSession(
        id, byTopicId, reader, host, copies, key -> partitions.apply(key, reader), whyMissing);
  }

  /// Creates a session that later fetches can continue, or a temporary one if the cache is full.
  public FetchSession create(boolean byTopicId, FetchReader reader) {
    return create(byTopicId, reader, List.of());
  }

  /// Creates a session as above, for these partitions.
  public FetchSession create(boolean byTopicId, FetchReader reader, Collection<PartitionKey> keys) {
    long bytes = keys.stream().mapToLong(FetchSession::heapBytes).sum();
    long now = host.clock().nanos();
    lock.lock();
    try {
      long maxSlots = (long) maxSessions + (reader.isReplica() ? FOLLOWER_SLOTS : 0);
      if ((slots.size() >= maxSlots && !evictIdle(now)) || !evictToFit(bytes, reader, now)) {
        return temporary(byTopicId, reader);
      }
      int id = newId();
      FetchSession session = newSession(id, byTopicId, reader);
      Slot slot = new Slot(session, now);
      slots.put(id, slot);
      slot.heapBytes = bytes;
      heapBytes += bytes;
      return session;
    } finally {
      lock.unlock();
    }
  }

  /// Accounts for a session that has gained or lost partitions. Closes it and returns false if it
  /// no longer fits.
  public boolean admit(FetchSession session) {
    lock.lock();
    try {
      Slot slot = slots.get(session.id());
      long growth = slot == null ? 0 : session.heapBytes() - slot.heapBytes;
      if (growth > 0 && !evictToFit(growth, session.reader(), host.clock().nanos())) {
        close(session.id());
        return false;
      }
      if (slot != null) {
        slot.heapBytes += growth;
        heapBytes += growth;
      }
      return true;
    } finally {
      lock.unlock();
    }
  }

  /// Consumers leave half of the capacity to followers, which fetch all partitions all the time.
  @GuardedBy("lock")
  private boolean evictToFit(long bytes, FetchReader reader, long now) {
    long most = reader.isReplica() ? maxBytes : maxBytes / 2;
    while (heapBytes + bytes > most) {
      if (bytes > most || !evictIdle(now)) {
        return false;
      }
    }
    return true;
  }

  /// The session that an incremental fetch continues. It belongs to one reader.
  public Found resume(int id, int epoch, boolean byTopicId, FetchReader reader) {
    lock.lock();
    try {
      Slot slot = slots.get(id);
      if (slot == null || !slot.session.reader().equals(reader)) {
        return new Found.Failed(ErrorCode.FETCH_SESSION_ID_NOT_FOUND);
      }
      if (slot.session.isByTopicId() != byTopicId) {
        return new Found.Failed(ErrorCode.FETCH_SESSION_TOPIC_ID_ERROR);
      }
      if (!slot.session.advanceEpoch(epoch)) {
        return new Found.Failed(ErrorCode.INVALID_FETCH_SESSION_EPOCH);
      }
      slot.lastUsedNanos = host.clock().nanos();
      return new Found.Session(slot.session);
    } finally {
      lock.unlock();
    }
  }

  /// Ends a session. Does nothing if there is none with that id.
  public void close(int id) {
    lock.lock();
    try {
      Slot slot = slots.remove(id);
      if (slot != null) {
        heapBytes -= slot.heapBytes;
        slot.session.close();
      }
    } finally {
      lock.unlock();
    }
  }

  /// Ends all sessions when the broker stops.
  public void closeAll() {
    lock.lock();
    try {
      List<Slot> all = new ArrayList<>(slots.values());
      slots.clear();
      heapBytes = 0;
      all.forEach(slot -> slot.session.close());
    } finally {
      lock.unlock();
    }
  }

  /// Ends all sessions but those of followers.
  public void closeConsumers() {
    lock.lock();
    try {
      List.copyOf(slots.values()).stream()
          .filter(slot -> !slot.session.reader().isReplica())
          .forEach(slot -> close(slot.session.id()));
    } finally {
      lock.unlock();
    }
  }

  @GuardedBy("lock")
  private boolean evictIdle(long now) {
    Iterator<Map.Entry<Integer, Slot>> oldest = slots.entrySet().iterator();
    if (!oldest.hasNext()) {
      return false;
    }
    Slot slot = oldest.next().getValue();
    if (now - slot.lastUsedNanos < MIN_IDLE.toNanos()) {
      return false;
    }
    oldest.remove();
    heapBytes -= slot.heapBytes;
    slot.session.close();
    return true;
  }

  /// Ids are random, so that a client cannot guess another client's id.
  @GuardedBy("lock")
  private int newId() {
    while (true) {
      int id = (int) host.entropy().nextLong() & Integer.MAX_VALUE;
      if (id != FetchSession.NO_SESSION && !slots.containsKey(id)) {
        return id;
      }
    }
  }

  /// Outcome of [#resume].
  public sealed interface Found {
    record Session(FetchSession session) implements Found {}

    record Failed(ErrorCode error) implements Found {}
  }

  private static final class Slot {
    final FetchSession session;
    long lastUsedNanos;
    long heapBytes;

    Slot(FetchSession session, long lastUsedNanos) {
      this.session = session;
      this.lastUsedNanos = lastUsedNanos;
    }
  }
}
