package io.millrace.storage.compaction;

import io.millrace.host.DiskFullException;
import io.millrace.storage.health.LogFileLimit;
import io.millrace.storage.log.PartitionLog;
import java.io.IOException;

/// The disk space that the rewrite of some segments may use.
///
/// If the input fits, the rewrite will succeed, and may borrow half of the reserve. Otherwise it is
/// still tried, because an input of superseded records needs almost no space. Such an attempt may
/// fail every time, so it stays away from the reserve, unless the disk is short of space already.
final class CompactionSpace {
  private final PartitionLog log;

  /// The space that must stay free.
  private final long floor;

  CompactionSpace(PartitionLog log, long inputBytes) throws IOException {
    this.log = log;
    long free = freeBytes(log);
    long reserve = log.home().reserve().sizeInBytes();
    long lowest = Math.max(LogFileLimit.MIN_FREE_BYTES, Math.min(reserve, free) / 2);
    // Below this, deleted topics are purged and retention runs early.
    long comfortable = reserve + reserve / 2;
    if (free - inputBytes >= lowest) {
      this.floor = lowest;
    } else if (free > comfortable && free < inputBytes) {
      this.floor = Math.max(lowest, comfortable);
    } else {
      this.floor = Math.max(lowest, free > reserve + reserve / 8 ? reserve : free - reserve / 4);
    }
  }

  static long freeBytes(PartitionLog log) throws IOException {
    return log.home().host().disk().space(log.path()).usableBytes();
  }

  void require(int bytes) throws IOException {
    if (freeBytes(log) - bytes < floor) {
      throw new DiskFullException("no space to compact " + log.path());
    }
  }
}
