package io.millrace.simulator;

import org.jspecify.annotations.Nullable;

/// An event at a point of simulated time. Timers with the same time fire in the order in which they
/// were set.
final class Timer implements Comparable<Timer> {
  private final long atNanos;
  private final long sequence;
  private final String name;
  private final @Nullable Node owner;
  private final Runnable action;
  private boolean fired;

  /// `action` runs between the steps of tasks and must not wait. If there is an `owner`, the timer
  /// is dropped when the owner goes down.
  Timer(long atNanos, long sequence, String name, @Nullable Node owner, Runnable action) {
    this.atNanos = atNanos;
    this.sequence = sequence;
    this.name = name;
    this.owner = owner;
    this.action = action;
  }

  long atNanos() {
    return atNanos;
  }

  String name() {
    return name;
  }

  boolean isOwnedBy(Node node) {
    return node.equals(owner);
  }

  boolean isPaused() {
    return owner != null && owner.isPaused();
  }

  boolean hasFired() {
    return fired;
  }

  void fire() {
    fired = true;
    action.run();
  }

  @Override
  public int compareTo(Timer other) {
    int order = Long.compare(atNanos, other.atNanos);
    return order != 0 ? order : Long.compare(sequence, other.sequence);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return this == other;
  }

  @Override
  public int hashCode() {
    return Long.hashCode(sequence);
  }
}
