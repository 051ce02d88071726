package io.millrace.ops.cluster;

import io.millrace.client.error.ClientException;
import io.millrace.host.Deadline;
import java.io.IOException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// A question that is being asked on a thread of its own, so that a silent broker delays no other.
/// One that is given up runs on until its request times out.
public final class Pending<T> {
  private final String what;
  private final FutureTask<T> answer;

  /// @param what names the subject in the reason for a failure
  public Pending(String what, Seen.Question<T> question) {
    this.what = what;
    this.answer = new FutureTask<>(question::ask);
    Thread.startVirtualThread(answer);
  }

  /// Returns the answer, or why there is none by a deadline of `System.nanoTime`.
  public Seen<T> await(Deadline deadline) {
    try {
      return new Seen.Known<>(
          answer.get(deadline.remainingNanos(System.nanoTime()), TimeUnit.NANOSECONDS));
    } catch (TimeoutException e) {
      return Seen.failed(what, new IOException("no response in time"));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return Seen.failed(what, new IOException("interrupted"));
    } catch (ExecutionException e) {
      if (e.getCause() instanceof IOException || e.getCause() instanceof ClientException) {
        return Seen.failed(what, (Exception) e.getCause());
      }
      throw new IllegalStateException("describing " + what + " has failed", e.getCause());
    }
  }
}
