package io.millrace.quorum;

import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import io.millrace.metadata.CommandFailedException;
import io.millrace.protocol.message.ErrorCode;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.exceptions.AlreadyClosedException;
import org.apache.ratis.protocol.exceptions.LeaderNotReadyException;
import org.apache.ratis.protocol.exceptions.LeaderSteppingDownException;
import org.apache.ratis.protocol.exceptions.NotLeaderException;
import org.jspecify.annotations.Nullable;

/// Waits for the engine's asynchronous replies.
final class Replies {
  private Replies() {}

  /// Returns when the engine has completed the request. Throws `NOT_CONTROLLER` if this node does
  /// not lead, and `REQUEST_TIMED_OUT` if the request was not completed by `deadline` or failed for
  /// another reason.
  static void await(CompletableFuture<RaftClientReply> future, Clock clock, Deadline deadline)
      throws CommandFailedException, InterruptedException {
    ReentrantLock lock = new ReentrantLock();
    Condition done = lock.newCondition();
    var _ =
        future.whenComplete(
            (reply, failure) -> {
              lock.lock();
              try {
                done.signalAll();
              } finally {
                lock.unlock();
              }
            });
    lock.lock();
    try {
      while (!future.isDone()) {
        if (!clock.await(lock, done, deadline) && !future.isDone()) {
          throw new CommandFailedException(
              ErrorCode.REQUEST_TIMED_OUT,
              "The voters did not agree to the change in time; they still may");
        }
      }
    } finally {
      lock.unlock();
    }
    check(future);
  }

  private static void check(CompletableFuture<RaftClientReply> future)
      throws CommandFailedException {
    @Nullable Throwable failure = failure(future);
    if (failure != null) {
      throw failed(failure);
    }
  }

  /// The error in the engine's reply. Null if there is no error, or no reply yet.
  static @Nullable Throwable failure(CompletableFuture<RaftClientReply> future) {
    if (!future.isDone()) {
      return null;
    }
    try {
      return future.join().getException();
    } catch (CompletionException e) {
      return e.getCause() == null ? e : e.getCause();
    }
  }

  static CommandFailedException failed(Throwable failure) {
    boolean isNotLeader =
        failure instanceof NotLeaderException
            || failure instanceof LeaderNotReadyException
            || failure instanceof LeaderSteppingDownException
            || failure instanceof AlreadyClosedException;
    // Some of the engine's messages end with a stack trace.
    String reason = String.valueOf(failure.getMessage()).lines().findFirst().orElse("");
    return isNotLeader
        ? new CommandFailedException(
            ErrorCode.NOT_CONTROLLER, "This node does not lead the metadata quorum")
        : new CommandFailedException(
            ErrorCode.REQUEST_TIMED_OUT,
            "The change of the voters failed, and may be retried: " + reason);
  }
}
