package io.millrace.storage.log;

import io.millrace.host.Disk;
import io.millrace.host.DiskFullException;
import io.millrace.storage.checkpoint.SwapMark;
import io.millrace.storage.health.LogFileLimit;
import io.millrace.storage.producer.LogFiles;
import io.millrace.storage.segment.LogSegments;
import io.millrace.storage.segment.Segment;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;

/// Replaces sealed segments of a log in use by one segment with the same offsets. After a crash at
/// any moment, either the old segments or the new one exist.
///
/// Nothing else replaces segments of the log meanwhile ([LogReshaping#lock]). Appends and reads
/// continue, except while files are renamed. The steps:
///
/// - The old segments are made durable, and a checkpoint records that. Their journal entries are
///   invalidated, because a replay would write the old bytes into the new segment.
/// - A [SwapMark] describes the swap. From here on, recovery finishes it.
/// - The files are renamed, and the log switches to the new segment.
/// - After a checkpoint with the new segment, the mark is removed. If there is no space for a
///   checkpoint, the next start scans the whole log.
public final class SegmentSwap {
  private final PartitionLog log;
  private final LogHome home;
  private final Disk disk;
  private final Path path;
  private boolean hasBegun;

  public SegmentSwap(PartitionLog log) {
    this.log = log;
    this.home = log.home();
    this.disk = home.host().disk();
    this.path = log.path();
  }

  /// Returns false, and changes nothing, if the log no longer contains `old` because it was
  /// truncated or closed, or has deleted these segments.
  ///
  /// @param old consecutive sealed segments
  /// @param replacement a complete, durable segment that begins where they do
  public boolean run(List<Segment> old, Segment replacement) throws IOException {
    return run(old, replacement, false);
  }

  /// Swaps segments as above, when the old ones are damaged.
  ///
  /// @param isKept whether the old files are kept, as `.quarantined`
  public boolean run(List<Segment> old, Segment replacement, boolean isKept) throws IOException {
    ReentrantLock reshaping = log.reshaping().lock();
    reshaping.lock();
    // It checks the space itself, and a refusal halfway would fail the directory.
    try (LogFileLimit.Exemption _ = home.reserve().logFiles().exempt(path)) {
      int first = log.view().segments().indexOf(old.getFirst().baseOffset());
      if (log.isOffline() || !isThere(old, first)) {
        return false;
      }
      // A swap cannot be left half done.
      if (disk.space(path).usableBytes() < LogFileLimit.MIN_FREE_BYTES) {
        throw new DiskFullException("no space to replace segments of " + path);
      }
      log.flush();
      home.checkpoints().write();
      long end = log.view().segments().get(first + old.size()).baseOffset();
      old.forEach(Segment::markReplaced);
      home.flusher().forgetBelow(path, end);
      mark(new SwapMark(end, replacement.state(), isKept));
      log.guarded.write(
          state -> {
            long delayMs = state.config().retention().fileDeleteDelayMs();
            List<Segment> replaced = state.replace(first, first + old.size(), replacement);
            if (isKept) {
              setAside(replaced);
            } else {
              home.deletions().addReplaced(replaced, delayMs);
            }
            replacement.takeName();
            return end;
          });
      disk.forceDirectory(path);
      LogMarks.settle(home, path);
      return true;
    } catch (IOException e) {
      if (e instanceof DiskFullException && !hasBegun) {
        throw e;
      }
      if (log.isOffline()) {
        return false; // deleted or moved: its files are gone or no longer needed
      }
      throw home.failure().happen(e);
    } finally {
      reshaping.unlock();
    }
  }

  /// Whether the replacement's files now belong to the log, regardless of the swap's outcome: if it
  /// was interrupted, the next start finishes it with them.
  public boolean hasBegun() {
    return hasBegun;
  }

  private void mark(SwapMark mark) throws IOException {
    hasBegun = true; // the mark may exist even after an error
    try {
      mark.write(disk, path);
    } catch (DiskFullException e) {
      hasBegun = false;
      throw e;
    }
  }

  private void setAside(List<Segment> damaged) throws IOException {
    for (Segment segment : damaged) {
      String suffix = LogFiles.quarantined(disk, segment.file().path());
      segment.rename(suffix);
      segment.file().retire();
    }
  }

  private boolean isThere(List<Segment> old, int first) {
    LogSegments segments = log.view().segments();
    return first + old.size() < segments.count()
        && segments.subList(first, first + old.size()).equals(old);
  }
}
