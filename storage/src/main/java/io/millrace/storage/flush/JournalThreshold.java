package io.millrace.storage.flush;

/// The most bytes of one log that a round copies to the [Journal]. For more, it forces the segment.
///
/// The copy saves a force of the segment, and costs writing the bytes twice. So the threshold is
/// what the disk writes in the time of one force: the best rate of the last writes to the journal,
/// times their shortest duration. The best values count because busy processors spoil the others.
///
/// Used by the task that runs a round.
final class JournalThreshold {
  /// Pays even where a force takes only 0.1 ms.
  static final int LEAST_BYTES = 32 << 10;

  /// Leaves room for other logs in a frame of the journal.
  static final int MOST_BYTES = 256 << 10;

  /// A round up to this size goes to the journal whole. The disk is far from busy then, and a file
  /// that does not grow is forced in half the time. Five batches of a producer with Kafka's
  /// defaults fit.
  static final int SMALL_ROUND_BYTES = 128 << 10;

  /// The number of writes from which the next threshold is taken.
  static final int WINDOW = 256;

  private int bytes = LEAST_BYTES;
  private int writes;
  private long shortestNanos = Long.MAX_VALUE;
  private double bestBytesPerNano;

  /// The threshold in a round that has so many bytes of all logs.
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
      bytes = Math.clamp(Math.round(bestBytesPerNano * shortestNanos), LEAST_BYTES, MOST_BYTES);
      writes = 0;
      shortestNanos = Long.MAX_VALUE;
      bestBytesPerNano = 0;
    }
  }
}
