package io.millrace.checker.queue;

import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A request that acknowledges or redrives records. It is recorded before it is sent, because its
/// client may die. Unless it has succeeded, it may take effect at any later time, or never.
public final class Request {
  private final long startNanos;
  private @Nullable Span success;

  /// @param startNanos before the request is sent
  public Request(long startNanos) {
    this.startNanos = startNanos;
  }

  /// Notes a response without an error.
  public void succeed(Span span) {
    success = span;
  }

  long startNanos() {
    return startNanos;
  }

  boolean hasSucceeded() {
    return success != null;
  }

  /// The time after which it takes no effect any more.
  long endNanos() {
    return success == null ? Long.MAX_VALUE : success.endNanos();
  }

  /// See [Span#minClockMs]. The request must have succeeded.
  long minClockMs() {
    return Objects.requireNonNull(success).minClockMs();
  }

  @Override
  public String toString() {
    return success == null
        ? String.format(Locale.ROOT, "%.6fs, outcome unknown", startNanos / 1e9)
        : success + ", succeeded";
  }
}
