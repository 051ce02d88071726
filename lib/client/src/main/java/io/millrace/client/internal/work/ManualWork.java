package io.millrace.client.internal.work;

import io.millrace.client.fetch.Chunk;
import io.millrace.client.record.StoredRecord;
import io.millrace.client.work.Checkpoint;
import io.millrace.host.Deadline;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;

/// A partition task whose records count as done only when the application commits a [Checkpoint].
final class ManualWork implements PartitionTask {
  private final AssignedPartition held;
  private final PartitionTask work;

  /// The highest offset that the application has asked to commit; initially the start offset.
  private final AtomicLong wanted;

  /// The offset after the last record passed to the handler.
  private volatile long handedOutTo;

  /// Whether another member may own the partition, which invalidates all checkpoints.
  private volatile boolean isReleased;

  /// @param maker creates the task that dispatches the records in order
  ManualWork(
      AssignedPartition held,
      long start,
      CheckpointHandler handler,
      Function<Handler, PartitionTask> maker) {
    this.held = held;
    this.wanted = new AtomicLong(start);
    this.work =
        maker.apply(
            new Handler() {
              @Override
              public void handle(StoredRecord<byte[], byte[]> record) throws Exception {
                long next = record.offset() + 1;
                handedOutTo = next;
                handler.handle(record, () -> commit(next));
              }

              @Override
              public void giveUp(StoredRecord<byte[], byte[]> record, Throwable reason)
                  throws Exception {
                handler.giveUp(record, reason);
              }
            });
  }

  private boolean commit(long offset) {
    wanted.accumulateAndGet(offset, Math::max);
    return held.commitWhile(() -> !isReleased, wanted::get);
  }

  @Override
  public void take(Chunk chunk) {
    work.take(chunk);
  }

  /// Once all records are committed, also advances past the transaction markers and gaps after
  /// them.
  @Override
  public long doneTo() {
    long passed = work.doneTo(); // read first: all records below it were dispatched
    return wanted.get() >= handedOutTo ? wanted.accumulateAndGet(passed, Math::max) : wanted.get();
  }

  @Override
  public void stop() {
    work.stop();
  }

  @Override
  public void setPaused(boolean isPaused) {
    work.setPaused(isPaused);
  }

  @Override
  public boolean finish(Deadline deadline) {
    return work.finish(deadline);
  }

  /// Invalidates checkpoints only now, so that handlers and `onRevoked` can still commit.
  @Override
  public long release() {
    isReleased = true;
    return doneTo();
  }

  @Override
  public void abandon() {
    isReleased = true;
    work.abandon();
  }
}
