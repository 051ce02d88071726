package io.millrace.quorum;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Periodically persists the commit index: immediately after an idle period, then every [#PAUSE].
/// At the next start this note distinguishes a torn write from damage ([EngineLog]), and a log
/// shortened by a power loss from a complete one ([VoteShadow]).
final class ProgressNotes {
  private static final Logger LOG = LoggerFactory.getLogger(ProgressNotes.class);

  /// Limits the rate, because each note is a small file that is fsynced.
  private static final Duration PAUSE = Duration.ofMillis(100);

  /// The maximum time between two calls of [Owner#review].
  private static final Duration INTERVAL = Duration.ofSeconds(1);

  private final Clock clock;
  private final Owner owner;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition grown = lock.newCondition();

  @GuardedBy("lock")
  private boolean hasGrown;

  /// Does the work.
  interface Owner {
    /// Persists the commit index.
    void note() throws IOException;

    /// Called about every second.
    void review() throws IOException;
  }

  ProgressNotes(Clock clock, Owner owner) {
    this.clock = clock;
    this.owner = owner;
  }

  /// Signals that the commit index has advanced. Does not block.
  void onCommitted() {
    lock.lock();
    try {
      hasGrown = true;
      grown.signal();
    } finally {
      lock.unlock();
    }
  }

  /// The body of the task. Ends when `isOpen` is false, or with the first failure.
  void run(BooleanSupplier isOpen) throws InterruptedException {
    Deadline review = clock.deadlineIn(INTERVAL);
    try {
      while (isOpen.getAsBoolean()) {
        awaitGrowth(review);
        owner.note();
        if (clock.isPast(review)) {
          owner.review();
          review = clock.deadlineIn(INTERVAL);
        }
        clock.sleep(PAUSE);
      }
    } catch (IOException e) {
      LOG.debug("The progress of the metadata log is no longer recorded: {}", e.getMessage());
    }
  }

  private void awaitGrowth(Deadline deadline) throws InterruptedException {
    lock.lock();
    try {
      while (!hasGrown && clock.await(lock, grown, deadline)) {
        // The condition is checked again.
      }
      hasGrown = false;
    } finally {
      lock.unlock();
    }
  }
}
