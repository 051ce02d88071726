package io.millrace.protocol;

/// Who decides where the replicas of a partition are.
///
/// @param isPinned whether an operator has chosen the brokers, so that the balancer leaves them
/// @param isBalancing whether the balancer has started the current reassignment
/// @param isThrottled whether the current reassignment is limited by `balancer.throttled.rate`
public record Placement(boolean isPinned, boolean isBalancing, boolean isThrottled) {
  public static final Placement FREE = new Placement(false, false, false);
  public static final Placement PINNED = new Placement(true, false, false);

  /// Reads the field of a message. Returns `otherwise` if it is missing.
  public static Placement ofBits(long bits, Placement otherwise) {
    return bits < 0 ? otherwise : new Placement((bits & 1) != 0, (bits & 2) != 0, (bits & 4) != 0);
  }

  public long bits() {
    return (isPinned ? 1 : 0) | (isBalancing ? 2 : 0) | (isThrottled ? 4 : 0);
  }

  /// The placement once no reassignment is in progress.
  public Placement settled() {
    return isPinned ? PINNED : FREE;
  }
}
