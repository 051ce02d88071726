package io.millrace.scenarios.swarm;

/// The step back in time of a restore, or of disks that were put back.
///
/// @param nanos what was acknowledged before this time has to be there
/// @param latestNanos nothing from after this time is there, except records
/// @param isRestore whether it is a restore, which must not assign an offset or id again
/// @param hasGroups whether the offsets of all groups were restored without a reported problem
record Rewind(long nanos, long latestNanos, boolean isRestore, boolean hasGroups) {}
