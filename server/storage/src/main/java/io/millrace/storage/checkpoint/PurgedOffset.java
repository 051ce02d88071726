package io.millrace.storage.checkpoint;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.host.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.locks.ReentrantLock;

/// The file `purged-to` of a log: the offset below which compaction may have removed tombstones and
/// transaction markers, here or at the replica that the log was copied from.
///
/// Another copy that ends below this offset cannot be continued from this log. It might keep the
/// value of a deleted key, or a transaction that never ends.
public final class PurgedOffset {
  private static final String FILE = "purged-to";
  private static final long UNKNOWN = -1;

  private final Disk disk;
  private final Path log;
  private final ReentrantLock lock = new ReentrantLock();
  private volatile long offset = UNKNOWN;

  @GuardedBy("lock")
  private boolean isStored;

  public PurgedOffset(Disk disk, Path log) {
    this.disk = disk;
    this.log = log;
  }

  /// Without the file, as in a log of an earlier version, all that is compacted counts as purged.
  public long get() throws IOException {
    long known = offset;
    if (known != UNKNOWN) {
      return known;
    }
    lock.lock();
    try {
      if (offset == UNKNOWN) {
        long stored = OffsetFile.find(disk, log.resolve(FILE)).orElse(UNKNOWN);
        isStored = stored != UNKNOWN;
        offset = isStored ? stored : CompactedOffset.read(disk, log);
      }
      return offset;
    } finally {
      lock.unlock();
    }
  }

  /// Raises the offset, durably. Call it before the log lacks anything below `to`.
  public void raise(long to) throws IOException {
    lock.lock();
    try {
      long raised = Math.max(to, get());
      if (raised > offset || !isStored) {
        OffsetFile.writeDurably(disk, log.resolve(FILE), raised);
        offset = raised;
        isStored = true;
      }
    } finally {
      lock.unlock();
    }
  }
}
