package io.millrace.client.fetch;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.client.internal.observe.Observation;
import io.millrace.client.internal.observe.RetryTracker;
import io.millrace.host.Deadline;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// The fetch state of a partition: its position, and how much is prefetched.
public final class PartitionFeed {
  private final TopicPartition partition;

  private final ReadAhead ahead;
  private final Sink sink;
  private final ReentrantLock lock = new ReentrantLock();

  @GuardedBy("lock")
  private FetchPosition fetchPosition;

  /// Whether the position is known to belong to the current topic id.
  @GuardedBy("lock")
  private boolean isConfirmed;

  /// The position in a topic that appears to have been replaced, until a broker confirms the new
  /// topic id. Brokers learn of changes at different times, so the old id may reappear.
  @GuardedBy("lock")
  private @Nullable FetchPosition before;

  @GuardedBy("lock")
  private long held;

  /// Runs when buffer space is available again.
  @GuardedBy("lock")
  private @Nullable Runnable onRoom;

  /// The number of consecutive responses with corrupt data.
  @GuardedBy("lock")
  private int corruptResponses;

  /// The preferred read replica; -1 to fetch from the leader.
  private volatile int preferredNode = -1;

  /// When to ask the leader again for a preferred read replica.
  private volatile Deadline preferredUntil = Deadline.NEVER;

  /// Whether no batch was read yet, so that the position may be inside one.
  private volatile boolean isAtStart = true;

  /// The end offset for this reader at the last fetch; -1 before the first.
  private volatile long end = -1;

  private volatile @Nullable RetryTracker retries;

  private volatile boolean isClosed;

  /// The fetch position.
  ///
  /// @param topic the topic id; zero while unknown
  /// @param epoch the last batch's leader epoch, which lets the leader detect log divergence
  record FetchPosition(Uuid topic, long position, int epoch) {}

  PartitionFeed(TopicPartition partition, long position, ReadAhead ahead, Sink sink) {
    this.partition = partition;
    this.ahead = ahead;
    this.fetchPosition = new FetchPosition(sink.topicOfStart(), position, -1);
    this.isConfirmed = !sink.topicOfStart().isZero();
    this.sink = sink;
  }

  public TopicPartition partition() {
    return partition;
  }

  /// Returns the next offset to fetch.
  public long position() {
    return fetchPosition().position;
  }

  /// Returns the id of the topic being fetched; zero while unknown.
  public Uuid topic() {
    return fetchPosition().topic;
  }

  FetchPosition fetchPosition() {
    lock.lock();
    try {
      return fetchPosition;
    } finally {
      lock.unlock();
    }
  }

  /// Switches to the topic that currently has this name.
  ///
  /// @param topic its id; zero if unknown
  void follow(Uuid topic) {
    lock.lock();
    try {
      if (topic.isZero() || topic.equals(fetchPosition.topic)) {
        return;
      }
      if (before != null && topic.equals(before.topic)) {
        fetchPosition = before;
        before = null;
        isConfirmed = true;
      } else if (isConfirmed) {
        before = fetchPosition;
        fetchPosition = new FetchPosition(topic, 0, -1);
        isConfirmed = false;
      } else {
        fetchPosition = new FetchPosition(topic, fetchPosition.position, fetchPosition.epoch);
      }
    } finally {
      lock.unlock();
    }
  }

  /// Notes that the partition has no leader, which could confirm the id. A topic that replaces this
  /// one in the meantime must not be read from the same position.
  void noteLeaderless(Uuid topic) {
    lock.lock();
    try {
      if (before == null && !topic.isZero() && topic.equals(fetchPosition.topic)) {
        isConfirmed = true;
      }
    } finally {
      lock.unlock();
    }
  }

  /// Records that a broker has confirmed the topic id. Returns whether the topic replaced a deleted
  /// one.
  boolean confirm() {
    lock.lock();
    try {
      boolean isRenewed = before != null;
      before = null;
      isConfirmed = true;
      return isRenewed;
    } finally {
      lock.unlock();
    }
  }

  Sink sink() {
    return sink;
  }

  boolean isClosed() {
    return isClosed;
  }

  /// Releases all buffered bytes now, because not every chunk will be released.
  void close() {
    long rest;
    lock.lock();
    try {
      if (isClosed) {
        return;
      }
      isClosed = true;
      rest = held;
    } finally {
      lock.unlock();
    }
    ahead.end(rest);
  }

  /// Returns the partition's size limit for one response.
  int maxFetchBytes() {
    return ahead.ofPartition();
  }

  int preferredNode() {
    return preferredNode;
  }

  void prefer(int node, Deadline until) {
    preferredUntil = until;
    preferredNode = node;
  }

  void preferLeader() {
    prefer(-1, Deadline.NEVER);
  }

  Deadline preferredUntil() {
    return preferredUntil;
  }

  /// Returns the partition's end offset at the last fetch; -1 before the first.
  public long end() {
    return end;
  }

  void noteEnd(long offset) {
    end = offset;
  }

  /// Whether the position is a batch boundary.
  boolean isBetweenBatches() {
    return !isAtStart && fetchPosition().epoch >= 0;
  }

  RetryTracker retries(Observation observation) {
    RetryTracker known = retries;
    if (known == null) {
      known = observation.retryTracker("fetching " + partition);
      retries = known;
    }
    return known;
  }

  void endTrouble() {
    RetryTracker known = retries;
    if (known != null) {
      known.end();
    }
  }

  /// Sets the position: at the start, after an out-of-range offset, or after a log truncation.
  void moveTo(long offset, int leaderEpoch) {
    lock.lock();
    try {
      fetchPosition = new FetchPosition(fetchPosition.topic, offset, leaderEpoch);
    } finally {
      lock.unlock();
    }
  }

  /// Counts a response with corrupt data. Returns the number of consecutive ones.
  int countDamage() {
    lock.lock();
    try {
      return ++corruptResponses;
    } finally {
      lock.unlock();
    }
  }

  /// Advances the position and passes the chunk to the sink.
  void deliver(Chunk chunk, int leaderEpoch) {
    lock.lock();
    try {
      if (isClosed) {
        return;
      }
      fetchPosition = new FetchPosition(fetchPosition.topic, chunk.next(), leaderEpoch);
      isAtStart = false;
      corruptResponses = 0;
      held += chunk.bytes().remaining();
      ahead.take(chunk.bytes().remaining());
    } finally {
      lock.unlock();
    }
    sink.take(chunk);
  }

  /// Returns whether there is buffer space to fetch more. If not, registers `whenRoom` to run as
  /// soon as there is.
  boolean checkSpace(Runnable whenRoom) {
    lock.lock();
    try {
      if (checkSpace()) {
        return true;
      }
      onRoom = whenRoom;
      return false;
    } finally {
      lock.unlock();
    }
  }

  /// A topic that appears to be recreated is always fetched, because the old topic's records may
  /// stay buffered until that is confirmed.
  @GuardedBy("lock")
  private boolean checkSpace() {
    return (held == 0 && sink.isReadAlone())
        || before != null
        || (held < maxFetchBytes() && ahead.hasRoom());
  }

  void release(int bytes) {
    boolean counts;
    lock.lock();
    try {
      held -= bytes;
      counts = !isClosed;
    } finally {
      lock.unlock();
    }
    if (counts) {
      ahead.release(bytes);
    }
    Runnable waiting = null;
    lock.lock();
    try {
      if (checkSpace()) {
        waiting = onRoom;
        onRoom = null;
      }
    } finally {
      lock.unlock();
    }
    if (waiting != null) {
      waiting.run();
    }
  }
}
