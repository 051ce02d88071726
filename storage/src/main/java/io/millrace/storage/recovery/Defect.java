package io.millrace.storage.recovery;

import io.millrace.storage.offline.LogInspection;

/// Offsets of a log that are lost, cannot be read or will be cut off, as [LogInspection] finds
/// them.
///
/// @param file the segment
/// @param position the first byte that cannot be read; the size of the file if bytes are missing
/// @param fromOffset the first offset that is concerned
/// @param toOffset the offset of what follows; -1 if nothing does
public record Defect(String file, long position, long fromOffset, long toOffset, Effect effect) {
  /// The effect of the defect at the start of a broker.
  public enum Effect {
    /// It is the unfinished write of a crash, which is cut off. Nothing that was acknowledged is
    /// lost.
    CUT_OFF(false),

    /// The file is set aside, and replaced by what can be read of it.
    SET_ASIDE(true),

    /// The start does not read it. Whoever fetches these offsets gets an error.
    NOT_NOTICED(true),

    /// The records are gone, with their file or the end of it.
    MISSING(true),

    /// The records are in a format of Kafka from before version 0.11, which is not read.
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
