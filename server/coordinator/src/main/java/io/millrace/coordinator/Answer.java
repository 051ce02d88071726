package io.millrace.coordinator;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import io.millrace.protocol.message.ErrorCode;
import java.time.Duration;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// The pending response to a command. A state machine *completes* it with a value, the shard
/// *settles* it by recording the offset that must be committed first, and it is released once that
/// offset is committed.
///
/// Machines call [#complete] under the lock of their shard; the task that submitted the command
/// calls [#await].
public final class Answer<A> {
  private final Clock clock;
  private final @Nullable ShardTerm term;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();

  @GuardedBy("lock")
  private boolean isGiven;

  @GuardedBy("lock")
  private @Nullable A value;

  /// The offset that must be committed first; -1 until it is known.
  private volatile long endOffset = -1;

  private volatile @Nullable CoordinatorException failure;
  private final Completion completion;

  /// Notified, under the shard's lock, when an answer is completed.
  @FunctionalInterface
  interface Completion {
    void onGiven(Answer<?> answer);
  }

  Answer(Clock clock, @Nullable ShardTerm term, Completion completion) {
    this.clock = clock;
    this.term = term;
    this.completion = completion;
  }

  /// Completes the answer; later calls are ignored.
  public void complete(A answer) {
    lock.lock();
    try {
      if (isGiven) {
        return;
      }
      isGiven = true;
      value = answer;
    } finally {
      lock.unlock();
    }
    completion.onGiven(this);
  }

  void settle(long newEndOffset) {
    lock.lock();
    try {
      endOffset = newEndOffset;
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }

  void fail(CoordinatorException why) {
    lock.lock();
    try {
      if (endOffset < 0) {
        failure = why;
        changed.signalAll();
      }
    } finally {
      lock.unlock();
    }
  }

  /// Whether [#await] would return without waiting.
  public boolean isReady() {
    long end = endOffset;
    return failure != null || (end >= 0 && (term == null || term.isCommitted(end)));
  }

  /// Waits at most `limit` for a completed answer to be committed. Returns [#isReady].
  public boolean awaitCommit(Duration limit) throws InterruptedException {
    long end = endOffset;
    if (end >= 0 && term != null) {
      term.awaitCommitted(end, clock.deadlineIn(limit));
    }
    return isReady();
  }

  /// Waits without a timeout until the answer is completed, then at most `commitLimit` until it is
  /// committed.
  ///
  /// Throws [CoordinatorException] with `NOT_COORDINATOR` if the shard's term ends first, and with
  /// `COORDINATOR_NOT_AVAILABLE` if the commit times out. In both cases the decision may still take
  /// effect.
  public A await(Duration commitLimit) throws CoordinatorException, InterruptedException {
    A given = awaitSettled();
    if (term != null && !term.isCommitted(endOffset)) {
      Deadline deadline = clock.deadlineIn(commitLimit);
      ErrorCode outcome = term.awaitCommitted(endOffset, deadline);
      if (outcome == ErrorCode.NOT_LEADER_OR_FOLLOWER) {
        throw new CoordinatorException(
            ErrorCode.NOT_COORDINATOR, term.name() + " is no longer led by this broker");
      } else if (outcome != ErrorCode.NONE) {
        throw new CoordinatorException(
            ErrorCode.COORDINATOR_NOT_AVAILABLE,
            "the records are not committed after " + commitLimit);
      }
    }
    return given;
  }

  // The value of an answer may be null if the decision has none; `A` is then a nullable type.
  @SuppressWarnings("NullAway")
  private A awaitSettled() throws CoordinatorException, InterruptedException {
    lock.lock();
    try {
      while (endOffset < 0) {
        CoordinatorException why = failure;
        if (why != null) {
          throw new CoordinatorException(why.error(), String.valueOf(why.getMessage()));
        }
        changed.await();
      }
      return value;
    } finally {
      lock.unlock();
    }
  }

  /// Ends every current and future [#await], because the answer is no longer needed.
  public void abandon() {
    fail(new CoordinatorException(ErrorCode.REQUEST_TIMED_OUT, "the client is gone"));
  }
}
