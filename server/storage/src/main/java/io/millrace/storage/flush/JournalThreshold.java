package io.millrace.storage.flush;

/// The maximum number of bytes per log that a round copies to the [Journal]. Above it, the round
/// forces the segment.
///
/// The copy saves a force of the segment, but writes the bytes twice. So the threshold is the
/// amount that the disk writes in the time of one force: the best rate of the recent journal
/// writes, times their shortest duration. The best values are used because busy CPUs distort the
/// others.
///
/// Used by the task that runs a round.
final class JournalThreshold {
  /// Worthwhile even where a force takes only 0.1 ms.
  static final int MIN_BYTES = 32 << 10;

  /// Leaves space for other logs in a journal frame.
  static final int MAX_BYTES = 256 << 10;

  /// A round up to this size goes to the journal whole. The disk is far from busy then, and a file
  /// that does not grow is forced in half the time. Five batches of a producer with Kafka's
  /// defaults fit.
  static final int SMALL_ROUND_BYTES = 128 << 10;

  /// The number of writes sampled for the next threshold.
  static final int WINDOW = 256;

  private int bytes = MIN_BYTES;
  private int writes;
  private long shortestNanos = Long.MAX_VALUE;
  private double bestBytesPerNano;

  /// Returns the threshold for a round with `roundBytes` across all logs.
  int bytesIn(long roundBytes) {
    return roundBytes <= SMALL_ROUND_BYTES ? SMALL_ROUND_BYTES : bytes;
  }

  /// Notes how long it took to write and force a frame.
  void note(int frameBytes, long nanos) {
    if (frameBytes == 0 || nanos <= 0) {
      return;
    }
    shortestNanos = Math.min(shortestNanos, nanos);
    bestBytesPerNano = Math.max(bestBytesPerNano, (double) frameBytes / nanos);
    if (++writes == WINDOW) {
      bytes = Math.clamp(Math.round(bestBytesPerNano * shortestNanos), MIN_BYTES, MAX_BYTES);
      writes = 0;
      shortestNanos = Long.MAX_VALUE;
      bestBytesPerNano = 0;
    }
  }
}
