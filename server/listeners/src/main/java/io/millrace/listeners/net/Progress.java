package io.millrace.listeners.net;

import io.millrace.host.Clock;

/// Measures how long a transfer from or to a client has made no progress.
///
/// A slow client is allowed: only a transfer that stops counts, not one that takes long. Written by
/// the task that transfers the bytes, read by any.
final class Progress {
  /// A transfer must move this many bytes within the stall timeout. Otherwise a client that
  /// trickles bytes could hold the memory of a request forever.
  private static final int STEP_BYTES = 16 * 1024;

  private final Clock clock;
  private int sinceLastStep;

  /// The time of the last step, of this transfer or of the one before.
  private volatile long stepNanos;

  private volatile boolean isInProgress;

  Progress(Clock clock) {
    this.clock = clock;
    this.stepNanos = clock.nanos();
  }

  /// Starts measuring.
  void begin() {
    sinceLastStep = 0;
    stepNanos = clock.nanos();
    isInProgress = true;
  }

  void moved(int bytes) {
    sinceLastStep += bytes;
    if (sinceLastStep >= STEP_BYTES) {
      begin();
    }
  }

  /// Stops measuring: the transfer is over, or waits for the broker.
  void end() {
    isInProgress = false;
  }

  boolean isInProgress() {
    return isInProgress;
  }

  boolean isStalled(long now, long stallNanos) {
    return isInProgress && now - stepNanos > stallNanos;
  }

  /// The time since the last progress.
  long restNanos(long now) {
    return isInProgress ? 0 : now - stepNanos;
  }
}
