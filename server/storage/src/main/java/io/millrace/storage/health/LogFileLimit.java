package io.millrace.storage.health;

import io.millrace.storage.file.Helpers;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// Limits how much of the [DiskReserve] the files beside the segments may take: indexes, snapshots
/// and copies. Most are small, but a job that writes one in each of thousands of logs would leave
/// nothing for the metadata.
public final class LogFileLimit {
  /// Far more than the files that are written to seal or delete a segment.
  public static final long LARGE_SEGMENT_BYTES = 1 << 20;

  /// The free space that compactions and replacements of segments leave.
  public static final long MIN_FREE_BYTES = 8 << 20;

  /// See [#exempt].
  public interface Exemption extends AutoCloseable {
    @Override
    void close();
  }

  private final DiskReserve reserve;

  /// The number of open exemptions of each directory.
  private final Map<Path, Integer> exempted = new ConcurrentHashMap<>();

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
    return exempted.containsKey(log) || reserve.keepsFree(1.0 / 16, bytes);
  }

  /// Runs a job that must precede the deletion of `bytes` from the directory `log`, with a lower
  /// limit.
  public void whileFreeing(Path log, long bytes, Helpers.Job job) throws IOException {
    try (Exemption _ = exemptToFree(log, bytes)) {
      job.run();
    }
  }

  /// Lowers the limit for the directory `log`, in which `bytes` can be deleted afterwards.
  /// Thousands of small logs would take more than they can free, so those still leave a part of the
  /// reserve.
  public Exemption exemptToFree(Path log, long bytes) {
    return mayExempt(bytes) ? exempt(log) : () -> {};
  }

  /// Lowers the limit for the directory `log`, in which a compaction or upload may free up to
  /// `bytes` afterwards. It may also free nothing, so [#MIN_FREE_BYTES] stay free.
  public Exemption exemptToShrink(Path log, long bytes) {
    return bytes >= LARGE_SEGMENT_BYTES && reserve.keepsFree(0, MIN_FREE_BYTES)
        ? exempt(log)
        : () -> {};
  }

  /// Whether [#exemptToFree] has an effect.
  public boolean mayExempt(long bytes) {
    return bytes >= LARGE_SEGMENT_BYTES || reserve.keepsFree(1.0 / 32, 0);
  }

  /// Lifts the limit for the directory `log` until the result is closed.
  public Exemption exempt(Path log) {
    exempted.merge(log, 1, Integer::sum);
    return () -> exempted.computeIfPresent(log, (_, count) -> count == 1 ? null : count - 1);
  }
}
