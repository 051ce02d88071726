package io.millrace.quorum;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import io.millrace.host.Host;
import io.millrace.host.Tasks;
import io.millrace.metadata.log.MetadataLog.NotLeaderException;
import io.millrace.metadata.log.MetadataLog.TooLargeException;
import io.millrace.metadata.record.MetadataRecord;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.jspecify.annotations.Nullable;

/// Appends entries while this node leads. Each entry gets its base offset and running hash, and is
/// passed to the engine without waiting for the commit.
///
/// An entry is valid only if it is committed in the epoch and at the offset that it was built for
/// ([LogStateMachine]). If one is lost, all later ones are invalid too. This node could then append
/// nothing more, so it resigns. It also resigns if an entry is not committed in time, for any
/// reason. The callers that wait for the entry then get a response, and another leader, or this
/// node in a later epoch, continues.
final class Leader {
  /// The maximum number of uncommitted entries. Beyond that the next append blocks, and commands
  /// that arrive meanwhile are combined into one entry.
  static final int MAX_UNCOMMITTED = 16;

  /// How long an entry may take to be committed. That is enough for several elections. If a disk
  /// needs longer to fsync a few bytes, its node should not lead.
  static final Duration COMMIT_LIMIT = Duration.ofSeconds(5);

  private final Clock clock;
  private final Tasks tasks;
  private final FollowerDelivery handOver;
  private final Engine engine;
  private final ReentrantLock lock = new ReentrantLock();

  /// Signalled when an entry was committed, or the leadership has ended.
  private final Condition room = lock.newCondition();

  private final Condition ended = lock.newCondition();

  /// Null if this node does not lead.
  @GuardedBy("lock")
  private @Nullable Leadership current;

  /// This node no longer leads in this epoch or any earlier one. The end of a leadership may be
  /// reported before its beginning.
  @GuardedBy("lock")
  private int endedEpoch = -1;

  /// An epoch in which this node leads. Entries that are not committed by its end do not affect the
  /// next one.
  private static final class Leadership {
    final int epoch;
    long nextOffset;
    long hash;

    /// The commit deadlines of the uncommitted entries, oldest first.
    final ArrayDeque<Deadline> uncommitted = new ArrayDeque<>();

    Leadership(int epoch, long nextOffset, long hash) {
      this.epoch = epoch;
      this.nextOffset = nextOffset;
      this.hash = hash;
    }
  }

  /// The engine as the leader uses it.
  interface Engine {
    /// Appends an entry, and returns when it has its position in the log. The result is completed
    /// when the entry is committed.
    CompletableFuture<RaftClientReply> submit(ByteBuffer entry) throws IOException;

    /// Makes this node step down in `epoch`, without waiting.
    void resign(int epoch);
  }

  Leader(Host host, FollowerDelivery handOver, Engine engine) {
    this.clock = host.clock();
    this.tasks = host.tasks();
    this.handOver = handOver;
    this.engine = engine;
  }

  /// Records that this node leads in `epoch`, and that all entries of earlier epochs were applied.
  void begin(int epoch, long nextOffset, long hash) {
    lock.lock();
    try {
      if (epoch <= endedEpoch) {
        return;
      }
      Leadership begun = new Leadership(epoch, nextOffset, hash);
      current = begun;
      handOver.leading(epoch);
      tasks.startDedicated("metadata-commits", () -> watch(begun));
    } finally {
      lock.unlock();
    }
  }

  /// Records that this node no longer leads in `epoch` or any earlier one. Returns whether it led
  /// until now.
  boolean end(int epoch) {
    lock.lock();
    try {
      endedEpoch = Math.max(endedEpoch, epoch);
      if (current == null || current.epoch > endedEpoch) {
        return false;
      }
      current = null;
      handOver.notLeading();
      room.signalAll();
      ended.signalAll();
      return true;
    } finally {
      lock.unlock();
    }
  }

  /// The offset after the last record that this leader has appended; -1 if this node does not lead.
  long endOffset() {
    lock.lock();
    try {
      return current == null ? -1 : current.nextOffset;
    } finally {
      lock.unlock();
    }
  }

  /// Returns the offset of the last record. Called by one task at a time.
  long append(int epoch, List<MetadataRecord> records) throws IOException, NotLeaderException {
    Leadership leadership;
    Deadline deadline;
    ByteBuffer entry;
    long lastOffset;
    lock.lock();
    try {
      leadership = awaitCapacity(epoch);
      long baseOffset = leadership.nextOffset;
      entry = LogEntry.encode(leadership.hash, epoch, baseOffset, clock.wallMs(), records);
      if (entry.remaining() > EngineSettings.LARGEST_CONTENT) {
        // An entry of this size would make the engine step down.
        throw new TooLargeException(
            "The change takes %d bytes of metadata, but the maximum is %d. Make it in several steps"
                .formatted(entry.remaining(), EngineSettings.LARGEST_CONTENT));
      }
      leadership.hash = LogEntry.hashAfter(leadership.hash, epoch, baseOffset, entry);
      leadership.nextOffset += records.size();
      deadline = clock.deadlineIn(COMMIT_LIMIT);
      leadership.uncommitted.addLast(deadline);
      lastOffset = leadership.nextOffset - 1;
    } finally {
      lock.unlock();
    }
    CompletableFuture<RaftClientReply> committed;
    try {
      committed = engine.submit(entry);
    } catch (IOException e) {
      giveUp(epoch);
      throw notLeader(epoch);
    }
    var _ =
        committed.whenComplete((reply, failure) -> settle(leadership, deadline, reply, failure));
    if (committed.isDone() && endOffset() < 0) {
      throw notLeader(epoch);
    }
    return lastOffset;
  }

  /// Returns when another entry may be appended. That takes at most [#COMMIT_LIMIT], after which an
  /// entry was committed or the leadership is over.
  @GuardedBy("lock")
  private Leadership awaitCapacity(int epoch) throws IOException, NotLeaderException {
    while (true) {
      Leadership leadership = current;
      if (leadership == null || leadership.epoch != epoch) {
        throw notLeader(epoch);
      }
      if (leadership.uncommitted.size() < MAX_UNCOMMITTED) {
        return leadership;
      }
      try {
        room.await();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new InterruptedIOException("interrupted while waiting for the metadata log");
      }
    }
  }

  private void settle(
      Leadership leadership,
      Deadline deadline,
      @Nullable RaftClientReply reply,
      @Nullable Throwable failure) {
    boolean counts =
        failure == null
            && reply != null
            && reply.isSuccess()
            && !LogStateMachine.IGNORED.equals(content(reply));
    if (!counts) {
      giveUp(leadership.epoch);
      return;
    }
    lock.lock();
    try {
      leadership.uncommitted.remove(deadline);
      room.signal();
    } finally {
      lock.unlock();
    }
  }

  private static String content(RaftClientReply reply) {
    @Nullable Message message = reply.getMessage();
    return message == null ? "" : message.getContent().toStringUtf8();
  }

  /// The body of the task that checks whether entries are committed in time.
  private void watch(Leadership watched) throws InterruptedException {
    lock.lock();
    try {
      while (current == watched) {
        // No later entry can have an earlier deadline.
        Deadline next =
            watched.uncommitted.isEmpty()
                ? clock.deadlineIn(COMMIT_LIMIT)
                : watched.uncommitted.getFirst();
        boolean isLate = !watched.uncommitted.isEmpty() && clock.isPast(next);
        if (isLate) {
          break;
        }
        clock.await(lock, ended, next);
      }
    } finally {
      lock.unlock();
    }
    giveUp(watched.epoch);
  }

  private void giveUp(int epoch) {
    if (end(epoch)) {
      engine.resign(epoch);
    }
  }

  private static NotLeaderException notLeader(int epoch) {
    return new NotLeaderException("this node does not lead the metadata log in epoch " + epoch);
  }
}
