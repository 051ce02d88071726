package io.millrace.coordinator.share;

/// The numbers that a partition leader stores beside the ranges. They only grow, so a write can be
/// repeated. Setting the start offset of a group clears them.
///
/// @param lostCount the offsets that the log has lost while they were unfinished
/// @param sparseEnd the offset after the last record that was scheduled or redriven. Such a record
///   may be unfinished far behind the others
public record StateMarks(long lostCount, long sparseEnd) {
  public static final StateMarks NONE = new StateMarks(0, 0);

  /// Reads the fields of a message, which are -1 if they are missing.
  public static StateMarks of(long lostCount, long sparseEnd) {
    return NONE.max(new StateMarks(lostCount, sparseEnd));
  }

  /// The value for a message, which leaves a zero out.
  public long lostCountField() {
    return lostCount > 0 ? lostCount : -1;
  }

  /// The value for a message, which leaves a zero out.
  public long sparseEndField() {
    return sparseEnd > 0 ? sparseEnd : -1;
  }

  StateMarks max(StateMarks other) {
    return new StateMarks(
        Math.max(lostCount, other.lostCount), Math.max(sparseEnd, other.sparseEnd));
  }
}
