package io.millrace.storage.recovery;

import io.millrace.storage.offline.LogInspection;

/// Offsets of a log that are lost, unreadable or will be truncated, as found by [LogInspection].
///
/// @param file the segment
/// @param position the first unreadable byte; the size of the file if bytes are missing
/// @param fromOffset the first affected offset
/// @param toOffset the next readable offset; -1 if there is none
public record Defect(String file, long position, long fromOffset, long toOffset, Effect effect) {
  /// The effect of the defect at the start of a broker.
  public enum Effect {
    /// A write that a crash interrupted, which is truncated. No acknowledged record is lost.
    CUT_OFF(false),

    /// The file is quarantined, and replaced by its readable batches.
    SET_ASIDE(true),

    /// Startup does not read this part. A fetch of these offsets gets an error.
    NOT_NOTICED(true),

    /// The records are gone, because their file or its end is missing.
    MISSING(true),

    /// The records use a message format from before Kafka 0.11, which is not supported.
    OLD_FORMAT(true);

    private final boolean isDamage;

    Effect(boolean isDamage) {
      this.isDamage = isDamage;
    }

    public boolean isDamage() {
      return isDamage;
    }
  }
}
