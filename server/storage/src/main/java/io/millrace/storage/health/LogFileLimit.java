package io.millrace.storage.health;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// Limits how much of the [DiskReserve] the files beside the segments may take: indexes, snapshots
/// and copies. Most are small, but a job that writes one in each of thousands of logs would leave
/// nothing for the metadata.
public final class LogFileLimit {
  /// Far more than the files that are written to seal or delete a segment.
  public static final long LARGE_SEGMENT_BYTES = 1 << 20;

  /// Writes files of a log.
  @FunctionalInterface
  public interface Job {
    void run() throws IOException;
  }

  private final DiskReserve reserve;

  /// The directories of the logs that are in [#whileFreeing].
  private final Set<Path> freeing = ConcurrentHashMap.newKeySet();

  LogFileLimit(DiskReserve reserve) {
    this.reserve = reserve;
  }

  /// Whether there is space for files that can be written later instead. They stop well before
  /// followers, groups and transactions do.
  public boolean admitsOptional() {
    return reserve.keepsFree(0.75, 0);
  }

  /// Whether any file in the directory `log` may grow by `bytes`.
  public boolean admits(Path log, long bytes) {
    return freeing.contains(log) || reserve.keepsFree(1.0 / 16, bytes);
  }

  /// Runs a job that must precede the deletion of `bytes` from the directory `log`, with a lower
  /// limit.
  public void whileFreeing(Path log, long bytes, Job job) throws IOException {
    boolean isExempt =
        (bytes >= LARGE_SEGMENT_BYTES || reserve.keepsFree(1.0 / 32, 0)) && freeing.add(log);
    try {
      job.run();
    } finally {
      if (isExempt) {
        freeing.remove(log);
      }
    }
  }
}
