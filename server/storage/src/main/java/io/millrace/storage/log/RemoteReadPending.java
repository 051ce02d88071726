package io.millrace.storage.log;

import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import io.millrace.host.StopSignal;
import java.io.IOException;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Says that a read needs data which is still being downloaded. The download goes on whether or not
/// the reader waits for it.
public final class RemoteReadPending extends IOException {
  private static final long serialVersionUID = 1;

  /// How long a task waits before it asks again, in case the download has not even begun.
  private static final Duration RETRY = Duration.ofMillis(200);

  private final transient Consumer<Runnable> listeners;
  private final boolean hasFailed;

  /// A read that may have to be tried again.
  @FunctionalInterface
  public interface Read<T> {
    T run() throws IOException;
  }

  /// @param listeners registers a listener with the download
  /// @param failure why the last attempt has failed; null if none has
  public RemoteReadPending(Consumer<Runnable> listeners, @Nullable String failure) {
    super(failure == null ? "the records are being downloaded from the store" : failure);
    this.listeners = listeners;
    this.hasFailed = failure != null;
  }

  /// Has `listener` called once when the read is worth another attempt. It may never be called, and
  /// must return quickly. A listener that is registered twice is called once.
  public void whenDone(Runnable listener) {
    listeners.accept(listener);
  }

  /// Whether the store has refused or missed an earlier attempt.
  public boolean hasFailed() {
    return hasFailed;
  }

  /// Waits until the read is worth another attempt, or the deadline has passed.
  public void await(Clock clock, Deadline deadline) throws InterruptedException {
    StopSignal done = new StopSignal(clock);
    whenDone(done::give);
    done.await(clock.deadlineIn(RETRY).earlier(deadline));
  }

  /// Repeats a read until it has its data. Throws the last [RemoteReadPending] at the deadline.
  public static <T> T await(Clock clock, Deadline deadline, Read<T> read)
      throws IOException, InterruptedException {
    while (true) {
      try {
        return read.run();
      } catch (RemoteReadPending pending) {
        if (clock.isPast(deadline)) {
          throw pending;
        }
        pending.await(clock, deadline);
      }
    }
  }

  @Override
  public synchronized Throwable fillInStackTrace() {
    return this; // an expected outcome, on the path of every cold fetch
  }
}
