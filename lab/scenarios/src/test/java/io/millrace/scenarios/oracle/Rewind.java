package io.millrace.scenarios.oracle;

/// The step back in time of a restore, or of disks that were put back.
///
/// @param nanos what was acknowledged before this time has to be there
/// @param latestNanos nothing from after this time is there, except records
/// @param isRestore whether it is a restore, which must not assign an offset or id again
/// @param notes what a restore has told the operator
/// @param isWhole false for the restore of one topic
public record Rewind(
    long nanos, long latestNanos, boolean isRestore, RestoreNotes notes, boolean isWhole) {
  public Rewind(long nanos, long latestNanos, boolean isRestore, RestoreNotes notes) {
    this(nanos, latestNanos, isRestore, notes, true);
  }
}
