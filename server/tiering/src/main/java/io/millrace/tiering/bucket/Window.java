package io.millrace.tiering.bucket;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

/// The number of bytes that a broker may have on their way to the store. It follows the speed of
/// the link, so that each request ends long before its timeout. Otherwise the requests on a slow
/// link would all time out, again and again.
public final class Window {
  /// The number of parts that share the window.
  static final int PARTS = 4;

  private static final long FIRST_BYTES = 1 << 20;
  private static final long MIN_BYTES = 256 << 10;

  /// The share of the timeout that a request should take.
  private static final int SHARE = 4;

  /// How many windows are uploaded before a commit, on a slow link.
  private static final int WINDOWS_PER_COMMIT = 4;

  private final int maxPartBytes;
  private final AtomicLong bytes = new AtomicLong(FIRST_BYTES);

  public Window(int maxPartBytes) {
    this.maxPartBytes = maxPartBytes;
  }

  /// The size of the parts of a new object.
  public int partBytes() {
    return (int) Math.min(maxPartBytes, bytes.get() / PARTS);
  }

  /// The most that is uploaded before a commit, so that a failure costs little.
  public long commitBytes() {
    return partBytes() == maxPartBytes && bytes.get() > FIRST_BYTES
        ? Long.MAX_VALUE
        : WINDOWS_PER_COMMIT * bytes.get();
  }

  /// How many parts of this size may be on their way.
  int parts(int partBytes) {
    return Math.clamp(bytes.get() / Math.max(1, partBytes), 1, PARTS);
  }

  /// Learns from a request. A quick one with few bytes says nothing against a large window.
  ///
  /// @param sharing its size, times the number of requests that shared the link
  void note(long sharing, Duration took, Duration timeout, boolean hasFailed) {
    double ratio = (double) timeout.toNanos() / SHARE / Math.max(1, took.toNanos());
    long fitting = Math.clamp((long) (sharing * ratio), MIN_BYTES, 1L << 40);
    if (ratio < 1) {
      bytes.set(fitting);
    } else if (!hasFailed) {
      bytes.accumulateAndGet(fitting, Math::max);
    }
  }
}
