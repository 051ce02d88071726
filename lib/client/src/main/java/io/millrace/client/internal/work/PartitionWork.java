package io.millrace.client.internal.work;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.client.error.ClientException;
import io.millrace.client.fetch.Chunk;
import io.millrace.client.fetch.ChunkReader;
import io.millrace.client.internal.work.Progress.Entry;
import io.millrace.client.record.StoredRecord;
import io.millrace.client.work.Retry;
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

/// Dispatches one partition's records. Records that must be handled in order form a lane, which has
/// its own task while it is not empty. Lanes can overtake each other, up to a limit.
final class PartitionWork implements PartitionTask {
  /// The number of records that may wait in lanes, per concurrent handler.
  private static final int WAITING_PER_HANDLER = 20;

  private static final int MIN_WAITING = 1000;

  /// The approximate size of a lane's task, which a record keeps while it waits for a retry.
  private static final int TASK_BYTES = 1024;

  /// The group operations that the partition needs.
  interface Group {
    TopicPartition partition();

    /// Commits an offset. Returns false if the partition is no longer assigned.
    boolean commit(long offset);

    void failed(ClientException reason);
  }

  private final Host host;
  private final TopicPartition partition;
  private final WorkSettings settings;
  private final Slots slots;
  private final RecordBudget.Share budget;
  private final HandlerCalls calls;
  private final Handler handler;
  private final Group group;
  private final int maxWaiting;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();

  /// Closed when the partition is revoked.
  private final Mailbox<Chunk> chunks = new Mailbox<>();

  @GuardedBy("lock")
  private final Progress progress;

  @GuardedBy("lock")
  private final Map<ByteBuffer, ArrayDeque<Item>> lanes = new HashMap<>();

  @GuardedBy("lock")
  private int waiting;

  /// The highest offset handed out; initially `start - 1`.
  @GuardedBy("lock")
  private long highestStarted;

  /// No record above this offset is started.
  @GuardedBy("lock")
  private long maxOffsetToStart = Long.MAX_VALUE;

  /// The number of records that must finish before the partition is released.
  @GuardedBy("lock")
  private int toFinish;

  @GuardedBy("lock")
  private boolean isStopping;

  @GuardedBy("lock")
  private boolean isPaused;

  /// The first record that could not be decoded. No later record is started.
  @GuardedBy("lock")
  private ClientException.@Nullable Unreadable unreadable;

  private record Item(StoredRecord<byte[], byte[]> record, Entry entry, long size) {}

  PartitionWork(
      Host host,
      long start,
      WorkSettings settings,
      Slots slots,
      RecordBudget.Share budget,
      HandlerCalls calls,
      Handler handler,
      Group group) {
    this.host = host;
    this.partition = group.partition();
    this.settings = settings;
    this.slots = slots;
    this.budget = budget;
    this.calls = calls;
    this.handler = handler;
    this.group = group;
    this.maxWaiting = Math.max(MIN_WAITING, WAITING_PER_HANDLER * settings.concurrency());
    this.progress = new Progress(start);
    this.highestStarted = start - 1;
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

  /// The loop of the task that distributes records to lanes.
  private void distribute() throws InterruptedException {
    for (Chunk chunk = chunks.take(); chunk != null; chunk = chunks.take()) {
      if (settings.commitsFirst() && !(awaitResumed() && commitFirst(chunk.next()))) {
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

  /// Waits until all queued records are done. An application reacts to a corrupt record by seeking
  /// past it, which would otherwise skip them. Returns false if the partition is revoked first.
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

  /// Commits an offset before its records are handled, retrying indefinitely. Returns false if the
  /// partition is being revoked.
  private boolean commitFirst(long offset) {
    for (int failures = 1; ; failures++) {
      try {
        if (group.commit(offset)) {
          return true;
        }
      } catch (ClientException.TimedOut e) {
        // The partition is still assigned, so retry.
      } catch (ClientException e) {
        group.failed(e);
        return false;
      }
      if (!sleep(Retry.FOREVER.pause(failures))) {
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

  /// Queues a record. Returns false if the partition is being revoked or has reached an unreadable
  /// record.
  private boolean add(StoredRecord<byte[], byte[]> record) throws InterruptedException {
    long size = RecordBudget.size(record) + TASK_BYTES;
    budget.acquire(size);
    ByteBuffer key = lane(record);
    ArrayDeque<Item> lane;
    lock.lock();
    try {
      while (waiting >= maxWaiting && !isStopping) {
        changed.await();
      }
      if (isStopping || unreadable != null) {
        budget.release(size);
        return false;
      }
      Item item = new Item(record, progress.begin(record.offset()), size);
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

  /// Returns the key of the record's lane, or null if the record is unordered.
  private @Nullable ByteBuffer lane(StoredRecord<byte[], byte[]> record) {
    byte[] key = record.key();
    return switch (settings.order()) {
      case NONE -> null;
      case PARTITION -> ByteBuffer.allocate(0);
      case KEY -> key == null ? null : ByteBuffer.wrap(key);
    };
  }

  /// The loop of a lane's task.
  private void work(@Nullable ByteBuffer key, ArrayDeque<Item> lane) {
    try {
      for (Item item = next(key, lane); item != null; item = next(key, lane)) {
        if (end(item, handle(item), lane)) {
          slots.giveWay();
        }
      }
    } finally {
      slots.release();
    }
  }

  /// Returns whether the record is done.
  private boolean handle(Item item) {
    try {
      return calls.deliver(item.record, handler, this::sleepWithoutSlot);
    } catch (ClientException.Unreadable e) {
      lock.lock();
      try {
        unreadable = unreadable == null || e.offset() < unreadable.offset() ? e : unreadable;
      } finally {
        lock.unlock();
      }
      return false;
    }
  }

  /// Returns whether the lane has more records.
  private boolean end(Item item, boolean isDone, ArrayDeque<Item> lane) {
    ClientException failure;
    boolean hasMore;
    lock.lock();
    try {
      if (isDone) {
        toFinish--;
        progress.end(item.entry);
        budget.release(item.size);
      } else {
        leave(item);
        // The rest of the lane also goes to the next owner, unless it is already committed.
        while (!settings.commitsFirst() && !lane.isEmpty()) {
          leave(lane.removeFirst());
        }
      }
      if (isStopping || progress.isAllDone()) {
        changed.signalAll();
      }
      // The application will seek past the unreadable record, so report it only once all earlier
      // records are done.
      failure = unreadable != null && progress.doneTo() >= unreadable.offset() ? unreadable : null;
      hasMore = !lane.isEmpty();
    } finally {
      lock.unlock();
    }
    if (failure != null) {
      group.failed(failure);
    }
    return hasMore;
  }

  @GuardedBy("lock")
  private void leave(Item item) {
    progress.leave(item.entry);
    budget.release(item.size);
    if (item.entry.offset <= maxOffsetToStart) {
      toFinish--;
      changed.signalAll();
    }
  }

  /// Returns a lane's next record, or null if there is none. Waits while the partition is paused.
  private @Nullable Item next(@Nullable ByteBuffer key, ArrayDeque<Item> lane) {
    while (true) {
      lock.lock();
      try {
        if (!isPaused || isStopping || lane.isEmpty()) {
          return take(key, lane);
        }
      } finally {
        lock.unlock();
      }
      boolean unused = sleepWithoutSlot(Duration.ZERO);
    }
  }

  @GuardedBy("lock")
  private @Nullable Item take(@Nullable ByteBuffer key, ArrayDeque<Item> lane) {
    Item item = lane.pollFirst();
    while (item != null && !mayBegin(item.entry.offset)) {
      leave(item);
      item = lane.pollFirst();
    }
    if (item == null) {
      if (key != null) {
        lanes.remove(key);
      }
      return null;
    }
    highestStarted = Math.max(highestStarted, item.entry.offset);
    if (waiting-- == maxWaiting) {
      changed.signalAll();
    }
    return item;
  }

  @GuardedBy("lock")
  private boolean mayBegin(long offset) {
    return offset <= maxOffsetToStart
        && !isPaused
        && (unreadable == null || offset < unreadable.offset());
  }

  /// Like [#sleep], but releases the slot for other handlers meanwhile.
  private boolean sleepWithoutSlot(Duration pause) {
    slots.release();
    boolean goesOn = sleep(pause);
    slots.takeUninterruptibly();
    return goesOn;
  }

  private boolean awaitResumed() {
    return sleep(Duration.ZERO);
  }

  /// Sleeps for `pause`, and then while the partition is paused. Returns false as soon as it is
  /// revoked.
  private boolean sleep(Duration pause) {
    Deadline deadline = host.clock().deadlineIn(pause);
    lock.lock();
    try {
      while (!isStopping && (isPaused || !host.clock().isPast(deadline))) {
        host.clock().await(lock, changed, isPaused ? Deadline.NEVER : deadline);
      }
      return !isStopping;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    } finally {
      lock.unlock();
    }
  }

  @Override
  public void setPaused(boolean value) {
    lock.lock();
    try {
      // Do not resume while stopping: later records would overtake those that a lane has dropped.
      isPaused = value || (isPaused && isStopping);
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }

  /// From now on, starts only records below the highest started offset. That closes the gaps, so
  /// the next owner does not repeat finished records.
  @Override
  public void stop() {
    lock.lock();
    try {
      isStopping = true;
      chunks.close();
      budget.close();
      maxOffsetToStart = highestStarted;
      toFinish = progress.openUpTo(maxOffsetToStart);
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }

  @Override
  public boolean finish(Deadline deadline) {
    lock.lock();
    try {
      while (toFinish > 0 && !host.clock().isPast(deadline)) {
        host.clock().await(lock, changed, deadline);
      }
      if (toFinish > 0) {
        maxOffsetToStart = -1;
      }
      return toFinish <= 0;
    } catch (InterruptedException e) {
      throw new ClientException.Interrupted("finishing the work on " + partition);
    } finally {
      lock.unlock();
    }
  }

  /// Returns the offset at which the next owner must start.
  @Override
  public long release() {
    lock.lock();
    try {
      return settings.commitsFirst() ? highestStarted + 1 : progress.doneTo();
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
      budget.close();
      maxOffsetToStart = -1;
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }
}
