package io.millrace.checker.queue;

import java.util.Locale;

/// The time in which a broker has handled a request.
///
/// @param startNanos before the request was sent, on the clock that all clients share
/// @param endNanos after the response was received
/// @param minClockMs the broker's wall clock showed at least this in between
/// @param maxClockMs the broker's wall clock had never shown more than this by the end
public record Span(long startNanos, long endNanos, long minClockMs, long maxClockMs) {

  @Override
  public String toString() {
    return String.format(Locale.ROOT, "%.6fs to %.6fs", startNanos / 1e9, endNanos / 1e9);
  }
}
