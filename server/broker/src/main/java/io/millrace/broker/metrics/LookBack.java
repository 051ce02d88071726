package io.millrace.broker.metrics;

import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Keeps an earlier sample of a value, to tell how the value changes. Samples that are too close in
/// time would show mostly noise.
final class LookBack<T> {
  /// Consumers commit their offsets every five seconds.
  private static final double APART_SECONDS = 10;

  private @Nullable Look<T> base;

  /// Replaces the base once it is old enough.
  private @Nullable Look<T> next;

  record Look<T>(long atNs, T value) {
    private double secondsTo(Look<T> later) {
      return (later.atNs - atNs) / 1e9;
    }
  }

  /// An earlier value and its age.
  record Earlier<T>(T value, double seconds) {}

  /// Stores the current value. Returns a value that is at least ten seconds old; empty if there is
  /// none yet.
  Optional<Earlier<T>> look(long nowNs, T value) {
    Look<T> now = new Look<>(nowNs, value);
    if (next == null || next.secondsTo(now) >= APART_SECONDS) {
      base = next == null ? now : next;
      next = now;
    }
    Look<T> from = base;
    return from == null || from.secondsTo(now) < APART_SECONDS
        ? Optional.empty()
        : Optional.of(new Earlier<>(from.value, from.secondsTo(now)));
  }
}
