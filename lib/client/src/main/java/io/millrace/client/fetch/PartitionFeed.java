package io.millrace.client.fetch;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.client.internal.observe.Observation;
import io.millrace.client.internal.observe.Trouble;
import io.millrace.host.Deadline;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// A partition that is read: where it goes on, and how much was read ahead.
public final class PartitionFeed {
  private final TopicPartition partition;

  private final ReadAhead ahead;
  private final Sink sink;
  private final ReentrantLock lock = new ReentrantLock();

  @GuardedBy("lock")
  private Place place;

  /// Whether a node has answered for the topic of this id.
  @GuardedBy("lock")
  private boolean isConfirmed;

  /// Where reading was in a topic that seems to be deleted, as long as no node has answered for the
  /// one that has its name now. Nodes hear of changes at different times, so it may come back.
  @GuardedBy("lock")
  private @Nullable Place before;

  @GuardedBy("lock")
  private long held;

  /// Run when there is room again.
  @GuardedBy("lock")
  private @Nullable Runnable onRoom;

  /// How often a node has sent something that cannot be read, since it last could.
  @GuardedBy("lock")
  private int damages;

  /// A replica to read from in place of the leader, -1 for none.
  private volatile int preferredNode = -1;

  /// When the leader is asked again which replica to read.
  private volatile Deadline preferredUntil = Deadline.NEVER;

  /// Whether no batch was read yet, so that the position may be inside one.
  private volatile boolean isAtStart = true;

  /// The end of the partition for this reader at the last fetch; -1 before the first.
  private volatile long end = -1;

  private volatile @Nullable Trouble trouble;

  private volatile boolean isClosed;

  /// Where reading goes on.
  ///
  /// @param topic the id of the topic, zero as long as it is not known
  /// @param epoch that of the last batch, by which a leader notices that its log is another one
  record Place(Uuid topic, long position, int epoch) {}

  PartitionFeed(TopicPartition partition, long position, ReadAhead ahead, Sink sink) {
    this.partition = partition;
    this.ahead = ahead;
    this.place = new Place(Uuid.ZERO, position, -1);
    this.sink = sink;
  }

  public TopicPartition partition() {
    return partition;
  }

  /// The next offset to be read.
  public long position() {
    return place().position;
  }

  /// The id of the topic that is read; zero as long as it is not known.
  public Uuid topic() {
    return place().topic;
  }

  Place place() {
    lock.lock();
    try {
      return place;
    } finally {
      lock.unlock();
    }
  }

  /// Reads the topic that has the name now.
  ///
  /// @param topic its id; zero if none is known
  void follow(Uuid topic) {
    lock.lock();
    try {
      if (topic.isZero() || topic.equals(place.topic)) {
        return;
      }
      if (before != null && topic.equals(before.topic)) {
        place = before;
        before = null;
        isConfirmed = true;
      } else if (isConfirmed) {
        before = place;
        place = new Place(topic, 0, -1);
        isConfirmed = false;
      } else {
        place = new Place(topic, place.position, place.epoch);
      }
    } finally {
      lock.unlock();
    }
  }

  /// Notes that a node has answered for the topic. Returns whether it has taken the place of a
  /// deleted one.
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

  /// What is still held counts no more: not all of it is given back.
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

  /// How many bytes may come with one answer.
  int enough() {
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

  /// The end of the partition at the last fetch; -1 before the first.
  public long end() {
    return end;
  }

  void noteEnd(long offset) {
    end = offset;
  }

  /// Whether a batch begins at the position.
  boolean isBetweenBatches() {
    return !isAtStart && place().epoch >= 0;
  }

  Trouble trouble(Observation observation) {
    Trouble known = trouble;
    if (known == null) {
      known = observation.trouble("fetching " + partition);
      trouble = known;
    }
    return known;
  }

  void endTrouble() {
    Trouble known = trouble;
    if (known != null) {
      known.end();
    }
  }

  /// Goes on elsewhere, because the offset is not there.
  void moveTo(long offset, int leaderEpoch) {
    lock.lock();
    try {
      place = new Place(place.topic, offset, leaderEpoch);
    } finally {
      lock.unlock();
    }
  }

  /// Counts an answer that cannot be read. Returns how many there were in a row.
  int countDamage() {
    lock.lock();
    try {
      return ++damages;
    } finally {
      lock.unlock();
    }
  }

  /// Passes records on.
  void deliver(Chunk chunk, int leaderEpoch) {
    lock.lock();
    try {
      if (isClosed) {
        return;
      }
      place = new Place(place.topic, chunk.next(), leaderEpoch);
      isAtStart = false;
      damages = 0;
      held += chunk.bytes().remaining();
      ahead.take(chunk.bytes().remaining());
    } finally {
      lock.unlock();
    }
    sink.take(chunk);
  }

  /// Whether more should be read now. If not, `whenRoom` is run as soon as it should.
  boolean hasRoom(Runnable whenRoom) {
    lock.lock();
    try {
      if (hasRoom()) {
        return true;
      }
      onRoom = whenRoom;
      return false;
    } finally {
      lock.unlock();
    }
  }

  /// If the topic seems to have been recreated, a node is asked in any case: the records of the old
  /// one may be held until that is known.
  @GuardedBy("lock")
  private boolean hasRoom() {
    return held == 0 || before != null || (held < enough() && ahead.hasRoom());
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
      if (hasRoom()) {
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
