package io.millrace.storage.health;

import java.util.concurrent.atomic.AtomicLong;

/// Counts the bytes by which the logs and journals of a node have grown.
///
/// All directories share one count, because several may take from the same free space: on one file
/// system, or in a pool such as ZFS, where nothing shows it.
public final class WrittenBytes {
  private final AtomicLong total = new AtomicLong();

  void add(long bytes) {
    total.addAndGet(bytes);
  }

  long total() {
    return total.get();
  }
}
