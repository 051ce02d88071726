package io.millrace.client.internal.queue;

import io.millrace.client.internal.work.Pauses;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The records that wait for a handler or are being handled, and how many more the member should
/// acquire. Guarded by the lock of [Dispatcher].
///
/// A handler would idle for a round trip after each record if only free handlers counted. So the
/// member also acquires what its handlers are expected to start soon. That is nothing for slow
/// handlers, whose records other members could start earlier.
final class Workload {
  private static final Duration SOON = Duration.ofMillis(20);

  /// The most records that are acquired ahead, unless two for each handler are more.
  private static final int MAX_AHEAD = 500;

  /// A new handler time counts as one of this many in the average.
  private static final int SMOOTHING = 16;

  private final QueueSettings settings;
  private final Pauses pauses;
  private final Set<Held> waiting = new LinkedHashSet<>();
  private long waitingBytes;
  private int running;
  private long started;

  /// The handler calls behind `meanNanos`. No more records than that are acquired ahead, so that
  /// one quick call does not fetch hundreds.
  private long samples;

  private double meanNanos;

  Workload(QueueSettings settings, Pauses pauses) {
    this.settings = settings;
    this.pauses = pauses;
  }

  void add(Held record) {
    waiting.add(record);
    waitingBytes += record.bytes();
  }

  /// Takes a record back before its handler starts.
  void withdraw(Held record) {
    if (waiting.remove(record)) {
      waitingBytes -= record.bytes();
    }
  }

  /// Marks the next record as started, and returns it; null if none can start now.
  @Nullable Held start() {
    if (running >= settings.concurrency() || started >= settings.limit()) {
      return null;
    }
    for (Held record : waiting) {
      if (!pauses.has(record.partition.name())) {
        withdraw(record);
        record.isStarted = true;
        running++;
        started++;
        return record;
      }
    }
    return null;
  }

  /// Notes that a handler has returned after this time.
  void finish(long nanos) {
    running--;
    samples++;
    meanNanos += (nanos - meanNanos) / Math.min(samples, SMOOTHING);
  }

  /// Stops acquiring ahead for now, because handlers have become slower than expected.
  void forgetSpeed() {
    samples = 0;
  }

  int running() {
    return running;
  }

  /// Whether no handler runs, and none can start.
  boolean isIdle() {
    return running == 0 && (started >= settings.limit() || startable() == 0);
  }

  /// How many more records the member should hold. Paused records leave their handlers free.
  int room() {
    long wanted = (long) settings.concurrency() + ahead() - running - startable();
    return Math.clamp(Math.min(wanted, remaining()), 0, Integer.MAX_VALUE);
  }

  /// How many more records the limit on handler calls allows.
  long remaining() {
    return settings.limit() - started - waiting.size();
  }

  private long startable() {
    return pauses.isEmpty()
        ? waiting.size()
        : waiting.stream().filter(record -> !pauses.has(record.partition.name())).count();
  }

  private long ahead() {
    if (waitingBytes >= settings.bufferBytes()) {
      return 0;
    }
    long soon = (long) ((double) settings.concurrency() * SOON.toNanos() / Math.max(1, meanNanos));
    return Math.min(Math.min(soon, samples), Math.max(MAX_AHEAD, 2L * settings.concurrency()));
  }
}
