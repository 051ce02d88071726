package io.millrace.ops.record;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.client.record.Receipt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Tracks unacknowledged records, and the first failure among them.
public final class InFlight {
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition allEnded = lock.newCondition();

  @GuardedBy("lock")
  private long count;

  @GuardedBy("lock")
  private @Nullable Throwable failure;

  /// Tracks a record that was sent.
  ///
  /// @param onStored receives its receipt
  void add(CompletableFuture<Receipt> receipt, Consumer<Receipt> onStored) {
    add(receipt, onStored, _ -> {});
  }

  /// The same, with a callback that is notified of a failure first.
  public void add(
      CompletableFuture<Receipt> receipt,
      Consumer<Receipt> onStored,
      Consumer<Throwable> onFailure) {
    lock.lock();
    try {
      count++;
    } finally {
      lock.unlock();
    }
    var _ =
        receipt.whenComplete(
            (stored, reason) -> {
              if (reason == null) {
                onStored.accept(stored);
              } else {
                onFailure.accept(reason);
              }
              end(reason);
            });
  }

  private void end(@Nullable Throwable reason) {
    lock.lock();
    try {
      failure = failure == null ? reason : failure;
      if (--count == 0) {
        allEnded.signalAll();
      }
    } finally {
      lock.unlock();
    }
  }

  /// Throws the first failure, if there was one.
  public void check() {
    lock.lock();
    try {
      if (failure != null) {
        throw failure instanceof RuntimeException e ? e : new IllegalStateException(failure);
      }
    } finally {
      lock.unlock();
    }
  }

  /// Waits until all records are acknowledged or have failed, and throws the first failure.
  public void await() throws InterruptedException {
    settle();
    check();
  }

  /// Waits until all are acknowledged or have failed.
  public void settle() throws InterruptedException {
    lock.lock();
    try {
      while (count > 0) {
        allEnded.await();
      }
    } finally {
      lock.unlock();
    }
  }
}
