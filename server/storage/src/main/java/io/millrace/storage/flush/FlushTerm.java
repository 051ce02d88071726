package io.millrace.storage.flush;

import io.millrace.storage.checkpoint.FlushPoint;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;

/// The period between two truncations of a log, with the point up to which the log is durable. A
/// flush from an earlier term moves a point that is no longer read, so it needs no lock of the log.
public final class FlushTerm {
  private final AtomicReference<FlushPoint> point;
  private volatile boolean isOver;

  /// The first frame of the last journal file with entries of this term. Used under the lock of the
  /// [Journal].
  private long journalFile;

  FlushTerm(FlushPoint start) {
    this.point = new AtomicReference<>(start);
  }

  FlushPoint point() {
    return Objects.requireNonNull(point.get());
  }

  /// Returns false if the point was there already.
  boolean advance(FlushPoint end) {
    for (FlushPoint known = point(); end.isAfter(known); known = point()) {
      if (point.compareAndSet(known, end)) {
        return true;
      }
    }
    return false;
  }

  /// Returns whether this is the term's first entry in the journal file that begins with this
  /// frame.
  boolean tryEnter(long firstFrame) {
    boolean isFirst = journalFile != firstFrame;
    journalFile = firstFrame;
    return isFirst;
  }

  void end() {
    isOver = true;
  }

  boolean isOver() {
    return isOver;
  }
}
