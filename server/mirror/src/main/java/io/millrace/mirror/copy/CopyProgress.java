package io.millrace.mirror.copy;

/// How far a copy is behind its source, and whether clients write to the source directly. Times are
/// those of the monotonic clock. Guarded by the lock of its [PartitionCopy].
final class CopyProgress {
  private static final long STALL_NANOS = 5_000_000_000L;

  private long sourceEnd = -1;

  /// An earlier end of the source that the copy is yet to reach, and when it was seen.
  private long target = -1;

  private long targetNanos;
  private boolean wasComplete;
  private long completeNanos;
  private long foreignNanos;
  private int forwarding;

  /// The offsets that forwarded batches may still take at the source.
  private long expectedOffsets;

  private long forwardedNanos;

  /// The end at which the copy stands although the source's is higher, and since when; -1 if none.
  private long stalledEnd = -1;

  private long stalledNanos;

  /// Notes the source's high watermark. Growth that no forwarded batch explains is a direct write.
  void noteSourceEnd(long end, long now) {
    long growth = Math.max(0, end - sourceEnd);
    if (sourceEnd < 0 || growth > expectedOffsets) {
      foreignNanos = now;
    }
    expectedOffsets = Math.max(0, expectedOffsets - growth);
    sourceEnd = Math.max(sourceEnd, end);
  }

  /// Notes the end of the copy after a fetch that began at `askedNanos`.
  void noteFetched(long end, long askedNanos, long now) {
    if (sourceEnd >= 0 && end >= sourceEnd) {
      wasComplete = true;
      completeNanos = now;
      target = -1;
    } else if (end >= target) {
      if (target >= 0) {
        wasComplete = true;
        completeNanos = targetNanos;
      }
      target = sourceEnd;
      targetNanos = now;
    }
    endExpectation(askedNanos);
  }

  /// Notes that a fetch that began at `askedNanos` has shown all that was forwarded before.
  void endExpectation(long askedNanos) {
    if (forwarding == 0 && askedNanos - forwardedNanos > 0) {
      expectedOffsets = 0; // The rest were duplicates, or have failed.
    }
  }

  /// Notes the end of the copy, and returns true each time it has stood behind the source's for
  /// five seconds.
  boolean noteStall(long end, long now) {
    boolean isStanding = end == stalledEnd && end < sourceEnd;
    boolean isDue = isStanding && now - stalledNanos >= STALL_NANOS;
    if (!isStanding || isDue) {
      stalledEnd = end < sourceEnd ? end : -1;
      stalledNanos = now;
    }
    return isDue;
  }

  void beginForward(int records) {
    forwarding++;
    expectedOffsets += records;
  }

  void endForward(long now) {
    forwarding--;
    forwardedNanos = now;
  }

  int forwarding() {
    return forwarding;
  }

  /// The highest high watermark that the source has shown; -1 before its first response.
  long sourceEnd() {
    return sourceEnd;
  }

  /// The time since the copy had all records; -1 if it has not had them under this leader.
  long lagMs(long now) {
    return wasComplete ? (now - completeNanos) / 1_000_000 : -1;
  }

  /// For how long the source was watched without a direct write.
  long quietMs() {
    return wasComplete ? Math.max(0, completeNanos - foreignNanos) / 1_000_000 : 0;
  }
}
