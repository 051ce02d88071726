package io.millrace.broker.transactions;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.protocol.message.ErrorCode;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/// Hands out producer ids from blocks that the controller reserves for this broker. So no id is
/// used twice, even after a crash. The rest of a block is lost with the process.
public final class ProducerIds {
  private final BlockSource source;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition reserved = lock.newCondition();

  @GuardedBy("lock")
  private long next;

  @GuardedBy("lock")
  private long end;

  @GuardedBy("lock")
  private boolean isReserving;

  /// The number of blocks that were requested.
  @GuardedBy("lock")
  private long rounds;

  /// The error of the last request.
  @GuardedBy("lock")
  private ErrorCode failure = ErrorCode.NONE;

  public ProducerIds(BlockSource source) {
    this.source = source;
  }

  /// The next id. Waits for the controller when the block is used up: one task requests a new
  /// block, and all others wait for its result.
  public Next next() throws InterruptedException {
    lock.lock();
    try {
      while (next >= end) {
        if (!isReserving) {
          reserve();
        } else {
          long round = rounds;
          while (rounds == round) {
            reserved.await();
          }
        }
        if (next >= end && failure != ErrorCode.NONE) {
          return new Next.Failed(failure);
        }
      }
      return new Next.Id(next++);
    } finally {
      lock.unlock();
    }
  }

  /// Requests a block. Releases the lock meanwhile.
  @GuardedBy("lock")
  private void reserve() throws InterruptedException {
    isReserving = true;
    Reserved outcome = new Reserved.Failed(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS);
    lock.unlock();
    try {
      outcome = source.reserve();
    } finally {
      lock.lock();
      isReserving = false;
      rounds++;
      failure = ErrorCode.NONE;
      switch (outcome) {
        case Reserved.Failed(ErrorCode error) -> failure = error;
        case Reserved.Block(long first, int count) -> {
          next = first;
          end = first + count;
        }
      }
      reserved.signalAll();
    }
  }

  /// Reserves blocks of ids.
  @FunctionalInterface
  public interface BlockSource {
    Reserved reserve() throws InterruptedException;
  }

  /// Outcome of reserving a block.
  public sealed interface Reserved {
    /// `count` ids from `first` on, at least one.
    record Block(long first, int count) implements Reserved {}

    record Failed(ErrorCode error) implements Reserved {}
  }

  /// Outcome of [#next].
  public sealed interface Next {
    record Id(long producerId) implements Next {}

    record Failed(ErrorCode error) implements Next {}
  }
}
