package io.millrace.storage.flush;

/// The period between two truncations of a log. The result of a flush from an earlier term no
/// longer applies to the log.
public final class FlushTerm {
  private volatile boolean isOver;

  public void end() {
    isOver = true;
  }

  boolean isOver() {
    return isOver;
  }
}
