package io.millrace.queue.window;

import java.util.Locale;

/// The states of a record that was read from the log and is not finished.
public enum RecordState {
  READY,
  /// An earlier record with the same key is unfinished.
  WAITING_FOR_KEY,
  WAITING_FOR_RETRY,
  ACQUIRED,
  /// Its delivery has ended. The outcome takes effect when the share coordinator has stored it.
  STORING,
  WAITING_FOR_DEAD_LETTER_TOPIC;

  /// The state as messages and metrics name it.
  public String label() {
    return name().toLowerCase(Locale.ROOT);
  }

  /// Whether the record waits for a delivery.
  boolean isIdle() {
    return this == READY || this == WAITING_FOR_KEY || this == WAITING_FOR_RETRY;
  }
}
