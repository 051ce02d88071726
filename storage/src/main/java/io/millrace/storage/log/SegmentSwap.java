package io.millrace.storage.log;

import io.millrace.host.Disk;
import io.millrace.host.DiskFullException;
import io.millrace.storage.checkpoint.SwapMark;
import io.millrace.storage.producer.LogFiles;
import io.millrace.storage.segment.LogSegments;
import io.millrace.storage.segment.Segment;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;

/// Replaces sealed segments of a log in use by one with the same offsets. After a crash at any
/// moment, either the old ones are there or the new one.
///
/// Nothing else replaces segments of the log meanwhile ([LogReshaping#lock]). Appends and reads go
/// on, except while files are renamed.
///
/// - All that the old segments hold is made durable, and a checkpoint knows it. The journal forgets
///   them, because it would write the old bytes into the new segment after a crash.
/// - A [SwapMark] says what is to be done. From here on a start finishes the swap.
/// - The files get their names, and the log its new segment.
/// - After a checkpoint that knows the new segment, the mark goes. Without room for a checkpoint,
///   the next start reads all of the log.
public final class SegmentSwap {
  /// A swap begins only with so much free space, because it cannot be left half done.
  private static final long LEAST_FREE_BYTES = 8 << 20;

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

  /// Returns false, and changes nothing, if the log does not consist of `old` any more because it
  /// was cut, closed, or has deleted them.
  ///
  /// @param old consecutive sealed segments
  /// @param replacement a complete, durable segment that begins where they do
  public boolean run(List<Segment> old, Segment replacement) throws IOException {
    return run(old, replacement, false);
  }

  /// The same for damaged segments.
  ///
  /// @param isKept whether the old files are kept, as `.quarantined`
  public boolean run(List<Segment> old, Segment replacement, boolean isKept) throws IOException {
    ReentrantLock reshaping = log.reshaping().lock();
    reshaping.lock();
    try {
      int first = log.view().segments().indexOf(old.getFirst().baseOffset());
      if (log.isOffline() || !isThere(old, first)) {
        return false;
      }
      if (disk.space(path).usableBytes() < LEAST_FREE_BYTES) {
        throw new DiskFullException("no room to replace segments of " + path);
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
        return false; // deleted or moved: its files are gone, or nobody needs them
      }
      throw home.failure().happen(e);
    } finally {
      reshaping.unlock();
    }
  }

  /// Whether the files of the replacement belong to the log now, whatever became of the swap: if it
  /// was interrupted, the next start finishes it with them.
  public boolean hasBegun() {
    return hasBegun;
  }

  private void mark(SwapMark mark) throws IOException {
    hasBegun = true; // after an error, the mark may be there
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
