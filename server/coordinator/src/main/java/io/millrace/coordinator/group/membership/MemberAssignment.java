package io.millrace.coordinator.group.membership;

/// The epoch and the partitions that a member has reached.
///
/// @param epoch the assignment epoch of the member
/// @param previousEpoch the epoch before, which the member still uses until it gets the response
///   with `epoch`
/// @param assigned the partitions that it may read
/// @param pendingRevocation the partitions that it must revoke and may still read
public record MemberAssignment(
    int epoch,
    int previousEpoch,
    MemberState state,
    OwnedPartitions assigned,
    OwnedPartitions pendingRevocation) {
  public static final MemberAssignment NEW =
      new MemberAssignment(0, -1, MemberState.STABLE, OwnedPartitions.NONE, OwnedPartitions.NONE);

  public MemberAssignment withEpochs(int newEpoch, int newPreviousEpoch) {
    return new MemberAssignment(newEpoch, newPreviousEpoch, state, assigned, pendingRevocation);
  }

  public boolean isReconciledTo(int targetEpoch) {
    return state == MemberState.STABLE && epoch == targetEpoch;
  }
}
