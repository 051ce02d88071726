package io.millrace.client.internal.work;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.client.record.Header;
import io.millrace.client.record.StoredRecord;
import java.util.LinkedHashSet;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/// Limits the memory of a subscription's records from when they are decoded until they are done.
///
/// A partition may exceed the limit up to its equal share, and by one record, so that paused or
/// failing partitions cannot starve the others.
final class RecordBudget {
  /// The approximate size of the objects around a record's or a header's bytes.
  private static final int OVERHEAD = 128;

  private final long limit;
  private final int concurrency;
  private final ReentrantLock lock = new ReentrantLock();

  @GuardedBy("lock")
  private long totalBytes;

  @GuardedBy("lock")
  private int totalRecords;

  @GuardedBy("lock")
  private int partitions;

  @GuardedBy("lock")
  private final LinkedHashSet<Share> waiting = new LinkedHashSet<>();

  /// @param concurrency this many records are admitted whatever their size
  RecordBudget(long limit, int concurrency) {
    this.limit = limit;
    this.concurrency = concurrency;
  }

  static long size(StoredRecord<byte[], byte[]> record) {
    long size = OVERHEAD;
    size += record.key() == null ? 0 : record.key().length;
    size += record.value() == null ? 0 : record.value().length;
    for (Header header : record.headers()) {
      size += OVERHEAD + header.name().length();
      size += header.value() == null ? 0 : header.value().length;
    }
    return size;
  }

  /// Adds a partition.
  Share newShare() {
    lock.lock();
    try {
      partitions++;
      return new Share();
    } finally {
      lock.unlock();
    }
  }

  /// One partition's part of the budget.
  final class Share {
    private final Condition freed = lock.newCondition();

    // Guarded by the budget's lock.
    private long bytes;
    private int records;
    private boolean isClosed;

    /// Whether another record may be decoded. Always true if the partition holds none.
    boolean hasRoom() {
      lock.lock();
      try {
        return records == 0
            || totalBytes < limit
            || totalRecords < concurrency
            || bytes < limit / partitions;
      } finally {
        lock.unlock();
      }
    }

    /// Waits until there is room or this share is closed, and then counts a record.
    void acquire(long size) throws InterruptedException {
      lock.lock();
      try {
        while (!hasRoom()) {
          waiting.add(this);
          freed.await();
          waiting.remove(this);
        }
        add(size);
      } finally {
        lock.unlock();
      }
    }

    /// Counts a record, even if there is no room.
    void add(long size) {
      change(size, 1);
    }

    void release(long size) {
      change(-size, -1);
    }

    private void change(long size, int count) {
      lock.lock();
      try {
        if (isClosed) {
          return;
        }
        bytes += size;
        totalBytes += size;
        records += count;
        totalRecords += count;
        if (count < 0 && !waiting.isEmpty()) {
          freed.signal();
          // Wake only one other partition: hundreds may wait for the room of one record.
          if (totalBytes < limit || totalRecords < concurrency) {
            waiting.removeFirst().freed.signal();
          }
        }
      } finally {
        lock.unlock();
      }
    }

    /// Removes the partition and releases all its records.
    void close() {
      lock.lock();
      try {
        if (!isClosed) {
          change(-bytes, -records);
          isClosed = true;
          partitions--;
        }
      } finally {
        lock.unlock();
      }
    }
  }
}
