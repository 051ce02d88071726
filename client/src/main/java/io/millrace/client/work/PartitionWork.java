package io.millrace.client.work;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.client.error.ClientException;
import io.millrace.client.fetch.Chunk;
import io.millrace.client.fetch.ChunkReader;
import io.millrace.client.record.StoredRecord;
import io.millrace.client.work.Progress.Entry;
import io.millrace.host.Deadline;
import io.millrace.host.Host;
import io.millrace.host.Mailbox;
import io.millrace.protocol.TopicPartition;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// Hands out the records of one partition. Records that have to wait for each other form a lane; a
/// lane has one task as long as it has records. Records of other lanes pass by, up to a limit.
final class PartitionWork implements PartitionTask {
  /// How many records may wait in lanes, for each handler that may run.
  private static final int WAITING_PER_HANDLER = 20;

  private static final int LEAST_WAITING = 1000;

  /// The operations of the group that the partition uses.
  interface Group {
    /// Stores how far the partition is done. Returns false if it is no longer ours.
    boolean commit(long offset);

    void failed(ClientException reason);
  }

  private final Host host;
  private final TopicPartition partition;
  private final WorkSettings settings;
  private final Slots slots;
  private final Handler handler;
  private final Group group;
  private final int mostWaiting;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();

  /// Closed when the partition is given back.
  private final Mailbox<Chunk> chunks = new Mailbox<>();

  @GuardedBy("lock")
  private final Progress progress;

  @GuardedBy("lock")
  private final Map<ByteBuffer, ArrayDeque<Item>> lanes = new HashMap<>();

  @GuardedBy("lock")
  private int waiting;

  /// The last offset that was begun. Before the first one, that before it.
  @GuardedBy("lock")
  private long highestBegun;

  /// What begins after this is not begun any more.
  @GuardedBy("lock")
  private long last = Long.MAX_VALUE;

  /// How many records have to end before the partition is given back.
  @GuardedBy("lock")
  private int toFinish;

  @GuardedBy("lock")
  private boolean isStopping;

  private record Item(StoredRecord<byte[], byte[]> record, Entry entry) {}

  PartitionWork(
      Host host,
      TopicPartition partition,
      long start,
      WorkSettings settings,
      Slots slots,
      Handler handler,
      Group group) {
    this.host = host;
    this.partition = partition;
    this.settings = settings;
    this.slots = slots;
    this.handler = handler;
    this.group = group;
    this.mostWaiting = Math.max(LEAST_WAITING, WAITING_PER_HANDLER * settings.concurrency());
    this.progress = new Progress(start);
    this.highestBegun = start - 1;
    host.tasks().start("work on " + partition, this::distribute);
  }

  @Override
  public void take(Chunk chunk) {
    chunks.put(chunk);
  }

  @Override
  public long doneTo() {
    lock.lock();
    try {
      return progress.doneTo();
    } finally {
      lock.unlock();
    }
  }

  /// The body of the task that puts records into lanes.
  private void distribute() throws InterruptedException {
    for (Chunk chunk = chunks.take(); chunk != null; chunk = chunks.take()) {
      if (settings.commitsFirst() && !isCommitted(chunk.next())) {
        return;
      }
      try (ChunkReader records = chunk.records()) {
        for (var record = records.next(); record != null; record = records.next()) {
          if (!add(record)) {
            return;
          }
        }
      } catch (ClientException e) {
        if (awaitHandled()) {
          group.failed(e);
        }
        return;
      }
      passed(chunk);
    }
  }

  /// Waits until the records in the lanes are done. A program that hears of damage moves its group
  /// past it, and would skip them otherwise. Returns false if the partition is given back first.
  private boolean awaitHandled() throws InterruptedException {
    lock.lock();
    try {
      while (!progress.isAllDone() && !isStopping) {
        changed.await();
      }
      return !isStopping;
    } finally {
      lock.unlock();
    }
  }

  /// Commits records before they are handled, as often as it takes. Returns false if the partition
  /// is being given back.
  private boolean isCommitted(long offset) {
    for (int failures = 1; ; failures++) {
      try {
        if (group.commit(offset)) {
          return true;
        }
      } catch (ClientException.TimedOut e) {
        // The partition is still ours.
      } catch (ClientException e) {
        group.failed(e);
        return false;
      }
      if (isStoppedWithin(Retry.FOREVER.pause(failures))) {
        return false;
      }
    }
  }

  private void passed(Chunk chunk) {
    lock.lock();
    try {
      progress.skipTo(chunk.next());
    } finally {
      lock.unlock();
    }
    chunk.release();
  }

  /// Returns false if the partition is being given back.
  private boolean add(StoredRecord<byte[], byte[]> record) throws InterruptedException {
    ByteBuffer key = lane(record);
    ArrayDeque<Item> lane;
    lock.lock();
    try {
      while (waiting >= mostWaiting && !isStopping) {
        changed.await();
      }
      if (isStopping) {
        return false;
      }
      Item item = new Item(record, progress.begin(record.offset()));
      waiting++;
      lane = key == null ? null : lanes.get(key);
      if (lane != null) {
        lane.addLast(item);
        return true;
      }
      lane = new ArrayDeque<>();
      lane.addLast(item);
      if (key != null) {
        lanes.put(key, lane);
      }
    } finally {
      lock.unlock();
    }
    slots.take();
    ArrayDeque<Item> started = lane;
    host.tasks().start("handler", () -> work(key, started));
    return true;
  }

  /// Which records wait for this one; null if none do.
  private @Nullable ByteBuffer lane(StoredRecord<byte[], byte[]> record) {
    byte[] key = record.key();
    return switch (settings.order()) {
      case NONE -> null;
      case PARTITION -> ByteBuffer.allocate(0);
      case KEY -> key == null ? null : ByteBuffer.wrap(key);
    };
  }

  /// The body of the task of a lane.
  private void work(@Nullable ByteBuffer key, ArrayDeque<Item> lane) {
    try {
      for (Item item = next(key, lane); item != null; item = next(key, lane)) {
        boolean isDone = handle(item.record);
        boolean hasMore;
        lock.lock();
        try {
          toFinish--;
          if (isDone) {
            progress.end(item.entry);
          } else if (!settings.commitsFirst()) {
            leaveRest(lane);
          }
          if (isStopping || progress.isAllDone()) {
            changed.signalAll();
          }
          hasMore = !lane.isEmpty();
        } finally {
          lock.unlock();
        }
        if (hasMore) {
          slots.giveWay();
        }
      }
    } finally {
      slots.release();
    }
  }

  /// What comes after a record that is given back is for the next owner, too.
  @GuardedBy("lock")
  private void leaveRest(ArrayDeque<Item> lane) {
    for (Item item = lane.pollFirst(); item != null; item = lane.pollFirst()) {
      if (item.entry.offset <= last) {
        toFinish--;
      }
    }
  }

  private @Nullable Item next(@Nullable ByteBuffer key, ArrayDeque<Item> lane) {
    lock.lock();
    try {
      Item item = lane.pollFirst();
      while (item != null && item.entry.offset > last) {
        item = lane.pollFirst();
      }
      if (item == null) {
        if (key != null) {
          lanes.remove(key);
        }
        return null;
      }
      highestBegun = Math.max(highestBegun, item.entry.offset);
      if (waiting-- == mostWaiting) {
        changed.signalAll();
      }
      return item;
    } finally {
      lock.unlock();
    }
  }

  /// Runs the handler until it succeeds or has had its attempts. Returns false if the partition is
  /// given back before.
  private boolean handle(StoredRecord<byte[], byte[]> record) {
    for (int failures = 0; ; ) {
      try {
        handler.handle(record);
        return true;
      } catch (Throwable e) {
        // The client interrupts no handler, so an interrupt is a failure like others.
        Thread.interrupted();
        failures++;
        if (settings.retry().isOver(failures) && isGivenUp(record, e)) {
          return true;
        }
        if (isStoppedWithoutSlot(settings.retry().pause(failures))) {
          return false;
        }
      }
    }
  }

  private boolean isGivenUp(StoredRecord<byte[], byte[]> record, Throwable reason) {
    try {
      handler.giveUp(record, reason);
      return true;
    } catch (Throwable e) {
      Thread.interrupted();
      reason.addSuppressed(e);
      return false;
    }
  }

  /// Waits before a record is tried again, without the slot, which others can use meanwhile.
  private boolean isStoppedWithoutSlot(Duration pause) {
    slots.release();
    boolean isStopped = isStoppedWithin(pause);
    try {
      slots.take();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      isStopped = true;
    }
    return isStopped;
  }

  private boolean isStoppedWithin(Duration pause) {
    Deadline deadline = host.clock().deadlineIn(pause);
    lock.lock();
    try {
      while (!isStopping && !host.clock().isPast(deadline)) {
        host.clock().await(lock, changed, deadline);
      }
      return isStopping;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return true;
    } finally {
      lock.unlock();
    }
  }

  /// Begins only the records that come before one that was begun. So nothing that is done has to be
  /// done again by the next owner.
  @Override
  public void stop() {
    lock.lock();
    try {
      isStopping = true;
      chunks.close();
      last = highestBegun;
      toFinish = progress.openUpTo(last);
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }

  /// Returns where the next owner has to begin.
  @Override
  public long finish(Deadline deadline) {
    lock.lock();
    try {
      while (toFinish > 0 && !host.clock().isPast(deadline)) {
        host.clock().await(lock, changed, deadline);
      }
      if (toFinish > 0) {
        last = -1;
      }
      return settings.commitsFirst() ? highestBegun + 1 : progress.doneTo();
    } catch (InterruptedException e) {
      throw new ClientException.Interrupted("finishing the work on " + partition);
    } finally {
      lock.unlock();
    }
  }

  @Override
  public void abandon() {
    lock.lock();
    try {
      isStopping = true;
      chunks.close();
      last = -1;
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }
}
