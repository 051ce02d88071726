package io.millrace.storage.flush;

import java.util.ArrayList;
import java.util.List;

/// The appends that one write of the journal makes durable. The [FlushQueue] guards a round while
/// it is open; then it belongs to the task that runs it.
final class Round {
  final JournalFrame frame;

  /// One for each log with bytes in the frame.
  final List<Flush> flushes = new ArrayList<>();

  /// The logs whose bytes did not fit. They are the first in the next round.
  final List<FlushedLog> waiting = new ArrayList<>();

  Round(JournalFrame frame) {
    this.frame = frame;
  }

  boolean isEmpty() {
    return flushes.isEmpty() && waiting.isEmpty();
  }

  void clear() {
    frame.clear();
    flushes.clear();
    waiting.clear();
  }
}
