package io.millrace.storage.log;

import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import io.millrace.host.StopSignal;
import java.io.IOException;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The result of a read that may need the object store. A read never waits for the store: if it
/// lacks data, it starts a download and is [Pending], and its caller reads again later.
public sealed interface Read<T> {
  /// The read has its data.
  record Ready<T>(T value) implements Read<T> {}

  /// The read needs data that is being downloaded. The download continues whether or not the reader
  /// waits for it.
  ///
  /// @param listeners registers a listener with the download
  /// @param failure why the last attempt to download has failed; null if none has
  record Pending<T>(Consumer<Runnable> listeners, @Nullable String failure) implements Read<T> {
    /// How long a task waits before it reads again, in case the download has not even begun.
    private static final Duration RETRY = Duration.ofMillis(200);

    /// Has `listener` called once when the read is worth another attempt. It may never be called,
    /// and must return quickly. A listener that is registered twice is called once.
    public void whenDone(Runnable listener) {
      listeners.accept(listener);
    }

    /// Whether the store has refused or missed an earlier attempt.
    public boolean hasFailed() {
      return failure != null;
    }

    /// Why the data is not there, for a message.
    public String reason() {
      return failure == null ? "the records are being downloaded from the store" : failure;
    }

    /// Waits until the read is worth another attempt, or the deadline has passed.
    public void await(Clock clock, Deadline deadline) throws InterruptedException {
      StopSignal done = new StopSignal(clock);
      whenDone(done::give);
      done.await(clock.deadlineIn(RETRY).earlier(deadline));
    }
  }

  /// A read that can be repeated.
  @FunctionalInterface
  interface Attempt<T> {
    Read<T> run() throws IOException;
  }

  /// What follows a read that is ready.
  @FunctionalInterface
  interface Step<T, U> {
    U apply(T value) throws IOException;
  }

  static <T> Read<T> ready(T value) {
    return new Ready<>(value);
  }

  /// Repeats a read until it is ready. The result is pending only if the deadline has passed.
  static <T> Read<T> await(Clock clock, Deadline deadline, Attempt<T> attempt)
      throws IOException, InterruptedException {
    while (true) {
      Read<T> read = attempt.run();
      if (!(read instanceof Pending<T> pending) || clock.isPast(deadline)) {
        return read;
      }
      pending.await(clock, deadline);
    }
  }

  /// Converts the value, if there is one.
  default <U> Read<U> map(Step<T, U> step) throws IOException {
    return this instanceof Ready<T>(T value) ? ready(step.apply(value)) : asPending();
  }

  /// Continues with another read, if this one is ready.
  default <U> Read<U> then(Step<T, Read<U>> step) throws IOException {
    return this instanceof Ready<T>(T value) ? step.apply(value) : asPending();
  }

  /// Returns this read, which must be pending, as the result of a read that depends on it.
  default <U> Read<U> asPending() {
    return switch (this) {
      case Pending<T> pending -> new Pending<>(pending.listeners, pending.failure);
      case Ready<T> _ -> throw new IllegalStateException("the read is ready");
    };
  }

  /// Returns the value, for a caller that has waited long enough. Throws an exception with the
  /// reason if the read is pending.
  default T orThrow() throws IOException {
    return switch (this) {
      case Ready<T>(T value) -> value;
      case Pending<T> pending -> throw new IOException(pending.reason());
    };
  }
}
