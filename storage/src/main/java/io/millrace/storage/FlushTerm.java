package io.millrace.storage;

/// The time between two truncations of a log. The result of a flush from an earlier term says
/// nothing about the log.
final class FlushTerm {
  private volatile boolean isOver;

  void end() {
    isOver = true;
  }

  boolean isOver() {
    return isOver;
  }
}
