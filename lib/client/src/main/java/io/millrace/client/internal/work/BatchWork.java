package io.millrace.client.internal.work;

import io.millrace.client.error.ClientException;
import io.millrace.client.fetch.Chunk;
import io.millrace.client.record.StoredRecord;
import io.millrace.client.work.Retry;
import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import io.millrace.host.Host;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Dispatches one partition's records in batches, one batch at a time. The records of a permanently
/// failed batch are retried individually, so that only the failing ones are dead-lettered or
/// skipped.
final class BatchWork implements PartitionTask {
  private final Clock clock;
  private final Retry retry;
  private final Batching batching;
  private final Slots slots;
  private final RecordBudget.Share budget;
  private final HandlerCalls calls;
  private final Consumer<ClientException> onFailure;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();

  // Guarded by the lock.
  private final ArrayDeque<Chunk> chunks = new ArrayDeque<>();

  private boolean isPaused;

  private boolean isStopping;

  /// Whether a batch holds a slot and is being handled.
  private boolean isHandling;

  private volatile long doneTo;

  // Accessed only by this partition's task.
  private final ArrayDeque<StoredRecord<byte[], byte[]>> pending = new ArrayDeque<>();
  private final UnreadChunks unread;
  private Deadline due = Deadline.NEVER;

  /// The read error to throw once the pending records are done.
  private @Nullable ClientException damage;

  BatchWork(
      Host host,
      AssignedPartition held,
      long start,
      Retry retry,
      Batching batching,
      Slots slots,
      RecordBudget.Share budget,
      HandlerCalls calls) {
    this.clock = host.clock();
    this.retry = retry;
    this.batching = batching;
    this.slots = slots;
    this.budget = budget;
    this.calls = calls;
    this.onFailure = held::failed;
    this.doneTo = start;
    this.unread = new UnreadChunks(start);
    host.tasks().start("batches of " + held.partition, this::run);
  }

  @Override
  public void take(Chunk chunk) {
    change(() -> chunks.addLast(chunk));
  }

  private void run() throws InterruptedException {
    try (unread) {
      while (gather() && handleNext()) {
        due = Deadline.NEVER;
      }
    } catch (ClientException e) {
      onFailure.accept(e);
    }
  }

  /// Reads chunks until a batch is due. Returns false if the partition is revoked.
  private boolean gather() throws InterruptedException {
    while (true) {
      read();
      if (pending.isEmpty()) {
        doneTo = unread.position();
        if (damage != null) {
          throw damage;
        }
      }
      boolean wantsMore = wantsMore();
      lock.lock();
      try {
        while (!isStopping
            && wantsMore
            && unread.isEmpty()
            && chunks.isEmpty()
            && !clock.isPast(due)) {
          clock.await(lock, changed, due);
        }
        if (isStopping || !wantsMore || (unread.isEmpty() && chunks.isEmpty())) {
          return !isStopping;
        }
        chunks.forEach(unread::add);
        chunks.clear();
      } finally {
        lock.unlock();
      }
    }
  }

  /// A batch is also full if the subscription has no memory for more records.
  private boolean wantsMore() {
    return pending.size() < batching.maxRecords() && damage == null && budget.hasRoom();
  }

  private void read() {
    try {
      while (wantsMore()) {
        StoredRecord<byte[], byte[]> record = unread.next();
        if (record == null) {
          return;
        }
        due = pending.isEmpty() ? clock.deadlineIn(batching.maxWait()) : due;
        pending.addLast(record);
        budget.add(RecordBudget.size(record));
      }
    } catch (ClientException e) {
      damage = e;
    }
  }

  /// Returns false if the partition is revoked.
  private boolean handleNext() throws InterruptedException {
    if (!begin()) {
      return false;
    }
    try {
      return handle(List.copyOf(pending));
    } finally {
      slots.release();
      change(() -> isHandling = false);
    }
  }

  /// Acquires a slot once the partition is not paused. Returns false if it is revoked.
  private boolean begin() throws InterruptedException {
    while (sleep(Duration.ZERO)) {
      slots.take();
      lock.lock();
      try {
        isHandling = !isStopping && !isPaused;
        if (isHandling) {
          return true;
        }
      } finally {
        lock.unlock();
      }
      slots.release();
    }
    return false;
  }

  private boolean handle(List<StoredRecord<byte[], byte[]>> batch) {
    for (int attempt = 1; batch.size() > 1; attempt++) {
      Throwable failure =
          calls.monitor().call(batch, attempt, () -> batching.handler().handle(batch));
      if (failure == null) {
        batch.forEach(record -> noteDone());
        return true;
      } else if (calls.judge(batch, attempt, failure) != HandlerCalls.Verdict.RETRY) {
        break;
      } else if (!sleepWithoutSlot(retry.pause(attempt))) {
        return false;
      }
    }
    for (StoredRecord<byte[], byte[]> record : batch) {
      if (!calls.deliver(record, new Single(), this::sleepWithoutSlot)) {
        return false;
      }
      noteDone();
      if (!sleepWithoutSlot(Duration.ZERO)) {
        return false;
      }
    }
    return true;
  }

  private void noteDone() {
    budget.release(RecordBudget.size(pending.removeFirst()));
    doneTo = pending.isEmpty() ? unread.position() : pending.getFirst().offset();
  }

  /// Dispatches a record as a batch of one.
  private final class Single implements Handler {
    @Override
    public void handle(StoredRecord<byte[], byte[]> record) throws Exception {
      batching.handler().handle(List.of(record));
    }

    @Override
    public void giveUp(StoredRecord<byte[], byte[]> record, Throwable reason) throws Exception {
      batching.handler().giveUp(record, reason);
    }
  }

  private boolean sleepWithoutSlot(Duration pause) {
    slots.release();
    try {
      return sleep(pause);
    } catch (InterruptedException e) {
      return false;
    } finally {
      slots.takeUninterruptibly();
    }
  }

  /// Sleeps for `pause`, and then while the partition is paused. Returns false as soon as it is
  /// revoked.
  private boolean sleep(Duration pause) throws InterruptedException {
    Deadline end = clock.deadlineIn(pause);
    lock.lock();
    try {
      while (!isStopping && (isPaused || !clock.isPast(end))) {
        clock.await(lock, changed, isPaused ? Deadline.NEVER : end);
      }
      return !isStopping;
    } finally {
      lock.unlock();
    }
  }

  @Override
  public long doneTo() {
    return doneTo;
  }

  @Override
  public void setPaused(boolean value) {
    change(() -> isPaused = value);
  }

  @Override
  public void stop() {
    change(() -> isStopping = true);
    budget.close();
  }

  @Override
  public boolean finish(Deadline deadline) {
    lock.lock();
    try {
      while (isHandling && !clock.isPast(deadline)) {
        clock.await(lock, changed, deadline);
      }
      return !isHandling;
    } catch (InterruptedException e) {
      throw new ClientException.Interrupted("finishing a batch");
    } finally {
      lock.unlock();
    }
  }

  @Override
  public void abandon() {
    stop();
  }

  private void change(Runnable change) {
    lock.lock();
    try {
      change.run();
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }
}
