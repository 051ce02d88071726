package io.millrace.coordinator.group.classic;

/// The state of a classic group in the course of its rebalances.
enum ClassicState {
  /// No members: the group only keeps offsets.
  EMPTY("Empty"),
  /// The members must rejoin. JoinGroup requests that have arrived wait for the others.
  PREPARING_REBALANCE("PreparingRebalance"),
  /// All members have joined. They wait for the assignment that their leader computes.
  COMPLETING_REBALANCE("CompletingRebalance"),
  /// Every member has its assignment.
  STABLE("Stable");

  private final String text;

  ClassicState(String text) {
    this.text = text;
  }

  /// The name of the state in responses.
  @Override
  public String toString() {
    return text;
  }
}
