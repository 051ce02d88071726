package io.millrace.coordinator.share;

import io.millrace.protocol.OwnField;
import io.millrace.protocol.RawTaggedField;
import java.util.ArrayList;
import java.util.List;

/// The numbers that a partition leader stores beside the ranges. They only grow, so a write can be
/// repeated. Setting the start offset of a group clears them.
///
/// @param lostCount the offsets that the log has lost while they were unfinished
/// @param sparseEnd the offset after the last record that was scheduled or redriven. Such a record
///   may be unfinished far behind the others
public record StateMarks(long lostCount, long sparseEnd) {
  public static final StateMarks NONE = new StateMarks(0, 0);

  /// Reads the marks from the unknown tagged fields of a message.
  public static StateMarks in(List<RawTaggedField> tags) {
    return NONE.max(new StateMarks(OwnField.LOST_COUNT.in(tags), OwnField.SPARSE_END.in(tags)));
  }

  /// Returns tagged fields with lower tags, followed by the marks.
  public List<RawTaggedField> after(List<RawTaggedField> others) {
    List<RawTaggedField> tags = new ArrayList<>(others);
    tags.addAll(OwnField.LOST_COUNT.of(lostCount > 0 ? lostCount : OwnField.ABSENT));
    tags.addAll(OwnField.SPARSE_END.of(sparseEnd > 0 ? sparseEnd : OwnField.ABSENT));
    return tags;
  }

  StateMarks max(StateMarks other) {
    return new StateMarks(
        Math.max(lostCount, other.lostCount), Math.max(sparseEnd, other.sparseEnd));
  }
}
