package io.millrace.host;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// A FIFO queue between tasks. Any task adds items without blocking, and usually one task takes
/// them. Multiple consumers are allowed if they only use [#take].
public final class Mailbox<T> {
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition filled = lock.newCondition();
  private final Condition emptied = lock.newCondition();

  @GuardedBy("lock")
  private final ArrayDeque<T> items = new ArrayDeque<>();

  @GuardedBy("lock")
  private boolean isClosed;

  /// Appends an item. A closed mailbox drops it.
  public void put(T item) {
    lock.lock();
    try {
      if (!isClosed) {
        items.addLast(item);
        filled.signal();
      }
    } finally {
      lock.unlock();
    }
  }

  /// Inserts items at the head, keeping their order. A closed mailbox drops them.
  public void putFirst(List<T> first) {
    lock.lock();
    try {
      if (!isClosed) {
        first.reversed().forEach(items::addFirst);
        filled.signal();
      }
    } finally {
      lock.unlock();
    }
  }

  /// Waits until there are fewer than `limit` items, or the mailbox is closed. Applies backpressure
  /// to a task that adds items faster than they are processed.
  public void awaitRoom(int limit) throws InterruptedException {
    lock.lock();
    try {
      while (items.size() >= limit && !isClosed) {
        emptied.await();
      }
    } finally {
      lock.unlock();
    }
  }

  /// Waits until there is an item. Returns false once the mailbox is closed and empty.
  public boolean awaitItem() throws InterruptedException {
    lock.lock();
    try {
      while (items.isEmpty() && !isClosed) {
        filled.await();
      }
      return !items.isEmpty();
    } finally {
      lock.unlock();
    }
  }

  /// Waits for an item and takes it. Returns null once the mailbox is closed and empty.
  public @Nullable T take() throws InterruptedException {
    lock.lock();
    try {
      awaitItem();
      emptied.signal();
      return items.pollFirst();
    } finally {
      lock.unlock();
    }
  }

  /// Waits for an item and takes all queued items. Returns an empty list once the mailbox is closed
  /// and empty.
  public List<T> takeAll() throws InterruptedException {
    lock.lock();
    try {
      awaitItem();
      List<T> taken = List.copyOf(items);
      items.clear();
      emptied.signalAll();
      return taken;
    } finally {
      lock.unlock();
    }
  }

  /// Stops accepting items; queued items can still be taken.
  public void finish() {
    lock.lock();
    try {
      isClosed = true;
      filled.signalAll();
      emptied.signalAll();
    } finally {
      lock.unlock();
    }
  }

  /// Stops accepting items, and drops the queued ones.
  public void close() {
    lock.lock();
    try {
      items.clear();
      finish();
    } finally {
      lock.unlock();
    }
  }
}
