package io.millrace.storage.health;

import java.util.concurrent.atomic.AtomicLong;

/// Counts the bytes by which the logs and journals of a node have grown.
///
/// All directories share one count, because several may take from the same free space: on one file
/// system, or in a pool such as ZFS, where nothing shows it.
public final class WrittenBytes {
  private final AtomicLong total = new AtomicLong();
  private final AtomicLong claimed = new AtomicLong();

  /// Bytes that are about to be written.
  public final class Claim implements AutoCloseable {
    private final int bytes;

    private Claim(int bytes) {
      this.bytes = bytes;
    }

    /// The total once all open claims are written. An append counts before its claim is closed, so
    /// in this order none is missed.
    long totalAfter() {
      return claimed.get() + total.get();
    }

    @Override
    public void close() {
      claimed.addAndGet(-bytes);
    }
  }

  Claim claim(int bytes) {
    claimed.addAndGet(bytes);
    return new Claim(bytes);
  }

  void add(long bytes) {
    total.addAndGet(bytes);
  }

  long total() {
    return total.get();
  }
}
