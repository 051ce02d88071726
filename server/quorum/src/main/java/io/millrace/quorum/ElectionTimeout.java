package io.millrace.quorum;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.time.Duration;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Adapts the upper bound of the election timeout to slow disks and links.
///
/// A candidate and its voter make about eight fsyncs in a row, and the engine waits one timeout for
/// them. With 100 ms for each, no election would ever succeed. So every failed election doubles the
/// timeout. Under a leader it falls again, as far as the recent delays allow. The lower bound, on
/// which the leader's lease depends, never changes.
final class ElectionTimeout {
  private static final Logger LOG = LoggerFactory.getLogger(ElectionTimeout.class);

  private static final int MAX_FACTOR = 32;

  /// The engine draws each timeout at random below the bound, and most must exceed the delay.
  private static final int DELAYS_PER_TIMEOUT = 4;

  /// A delay counts for at least this long, and at most twice as long.
  private static final Duration MEMORY = Duration.ofMinutes(5);

  private final Duration configured;
  private final Consumer<Duration> onChange;
  private final ReentrantLock lock = new ReentrantLock();

  /// Written under the lock.
  private volatile Duration current;

  /// The term of the last election, until there is a leader; -1 afterwards.
  @GuardedBy("lock")
  private long undecidedTerm = -1;

  /// The longest delays of the current period of [#MEMORY], and of the one before it.
  @GuardedBy("lock")
  private long longestNanos;

  @GuardedBy("lock")
  private long earlierLongestNanos;

  @GuardedBy("lock")
  private long period;

  ElectionTimeout(Duration configured, Consumer<Duration> onChange) {
    this.configured = configured;
    this.current = configured;
    this.onChange = onChange;
  }

  Duration current() {
    return current;
  }

  /// Notes that this node is a candidate or a voter in `term`.
  void noteElection(long term) {
    lock.lock();
    try {
      if (undecidedTerm >= 0 && term > undecidedTerm) {
        set(Math.min(2 * current.toNanos(), MAX_FACTOR * configured.toNanos()));
        LOG.warn(
            "The metadata quorum has elected no leader in term {}, and now waits up to {} ms for votes. If this repeats, check the disks of the voters and the links between them",
            undecidedTerm,
            current.toMillis());
      }
      undecidedTerm = Math.max(undecidedTerm, term);
    } finally {
      lock.unlock();
    }
  }

  /// Notes a request that was handled here or by another voter.
  ///
  /// @param leaderTerm the term of the leader that has sent it; -1 for the request of a candidate
  void noteRequest(long beganNanos, long endedNanos, long leaderTerm) {
    lock.lock();
    try {
      long now = Math.floorDiv(endedNanos, MEMORY.toNanos());
      if (now != period) {
        period = now;
        earlierLongestNanos = longestNanos;
        longestNanos = 0;
      }
      longestNanos = Math.max(longestNanos, endedNanos - beganNanos);
      if (leaderTerm >= 0 && leaderTerm >= undecidedTerm) {
        undecidedTerm = -1;
        long needed = DELAYS_PER_TIMEOUT * Math.max(longestNanos, earlierLongestNanos);
        set(Math.clamp(needed, configured.toNanos(), current.toNanos()));
      }
    } finally {
      lock.unlock();
    }
  }

  @GuardedBy("lock")
  private void set(long nanos) {
    if (nanos != current.toNanos()) {
      current = Duration.ofNanos(nanos);
      onChange.accept(current);
    }
  }
}
