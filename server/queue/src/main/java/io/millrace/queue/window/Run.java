package io.millrace.queue.window;

import io.millrace.coordinator.share.StateRange;
import io.millrace.protocol.record.RecordScanner;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/// Consecutive records of one batch in the same state. Work and memory grow with runs, not with
/// records. A record that is ordered by its key is a run of its own.
final class Run {
  static final long NO_KEY = RecordScanner.NO_HASH;

  static final Comparator<Run> BY_OFFSET = (one, other) -> Long.compare(one.first, other.first);

  final long first;
  long last;
  final long key;
  final int bytesPerRecord;

  /// Changed only by [Runs].
  RecordState state = RecordState.WAITING_FOR_KEY;

  /// The deliveries so far, including the current one.
  short deliveryCount;

  /// When the backoff ends, in milliseconds since the Unix epoch; 0 if there is none.
  long dueMs;

  /// How many records were in its last delivery without suspicion.
  int deliverySize = 1;

  /// Whether its consumer has released it, and so has survived it. A new leader does not know.
  boolean wasReleased;

  /// How the last delivery ended.
  StateRange.Status outcome = StateRange.Status.AVAILABLE;

  /// Set while the run is acquired.
  @Nullable Lease lease;

  Run(long first, long last, long key, int bytesPerRecord) {
    this.first = first;
    this.last = last;
    this.key = key;
    this.bytesPerRecord = bytesPerRecord;
  }

  long count() {
    return last - first + 1;
  }

  /// Ends this run before `offset`, and returns the rest.
  Run splitAt(long offset) {
    Run rest = new Run(offset, last, key, bytesPerRecord);
    rest.state = state;
    rest.deliveryCount = deliveryCount;
    rest.dueMs = dueMs;
    rest.deliverySize = deliverySize;
    rest.wasReleased = wasReleased;
    rest.outcome = outcome;
    rest.lease = lease;
    last = offset - 1;
    return rest;
  }

  StateRange toRange() {
    return outcome == StateRange.Status.FINISHED
        ? StateRange.finished(first, last)
        : new StateRange(first, last, outcome, deliveryCount, dueMs);
  }
}
