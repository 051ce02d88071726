package io.millrace.client.internal.produce;

import io.millrace.client.error.ClientException;
import io.millrace.client.internal.observe.CallbackScope;
import io.millrace.client.internal.observe.Failures;
import io.millrace.client.internal.observe.Observation;
import io.millrace.client.observe.ClientEvent.Kind;
import io.millrace.client.observe.Metric;
import io.millrace.client.observe.Tracer;
import io.millrace.client.record.Receipt;
import io.millrace.client.record.SendCallback;
import io.millrace.host.StopSignal;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/// A record's future. On completion it updates the metrics, reports a failure, and ends the
/// record's span.
final class PendingReceipt extends CompletableFuture<Receipt> {
  private final Observation observation;
  private final String topic;
  private final Tracer.Span span;

  /// Whether the application is certain to see a failure. Most callers ignore the future of `post`.
  private final boolean isWatched;

  /// Runs on the thread that completes the record. As a dependent stage it could run on any thread
  /// that waits for the future, such as one in `flush`, and so out of order.
  private final @Nullable SendCallback callback;

  /// Prevents double counting: a stopping client fails records whose response may still arrive.
  private final AtomicBoolean hasOutcome = new AtomicBoolean();

  private volatile @Nullable StopSignal completion;

  PendingReceipt(
      Observation observation, String topic, SerializedRecord record, boolean isWatched) {
    this(observation, topic, record, isWatched, null);
  }

  PendingReceipt(
      Observation observation,
      String topic,
      SerializedRecord record,
      boolean isWatched,
      @Nullable SendCallback callback) {
    this.observation = observation;
    this.topic = topic;
    this.span = record.span();
    this.isWatched = isWatched;
    this.callback = callback;
  }

  @Override
  public boolean complete(Receipt receipt) {
    if (!hasOutcome.getAndSet(true)) {
      observation.metrics().add(Metric.RECORDS_SENT, 1);
      span.end(null);
    }
    boolean isFirst = super.complete(receipt);
    if (isFirst) {
      runCallback(receipt, null);
    }
    return isFirst;
  }

  /// The application can call this too, for example through `orTimeout`. The record is then still
  /// being sent.
  @Override
  public boolean completeExceptionally(Throwable failure) {
    if (failure instanceof ClientException && !hasOutcome.getAndSet(true)) {
      report(failure);
    }
    boolean isFirst = super.completeExceptionally(failure);
    if (isFirst) {
      runCallback(null, failure);
    }
    return isFirst;
  }

  private void runCallback(@Nullable Receipt receipt, @Nullable Throwable failure) {
    if (callback == null) {
      return;
    }
    try {
      callback.completed(receipt, (ClientException) failure);
    } catch (Throwable e) {
      String text = "a callback threw " + Failures.describe(e);
      observation.events().report(Kind.CALLBACK_FAILED, "topic '" + topic + "'", text, e);
    }
  }

  private void report(Throwable failure) {
    observation.metrics().add(Metric.SEND_FAILURES, 1);
    span.end(failure);
    String subject = "topic '" + topic + "'";
    String text = "a record was not sent: " + failure.getMessage();
    if (isWatched) {
      observation.events().reportQuietly(Kind.SEND_FAILED, subject, text, failure);
    } else {
      observation.events().report(Kind.SEND_FAILED, subject, text, failure);
    }
  }

  @Override
  public Receipt join() {
    checkMayWait();
    return super.join();
  }

  @Override
  public Receipt get() throws InterruptedException, ExecutionException {
    checkMayWait();
    return super.get();
  }

  @Override
  public Receipt get(long timeout, TimeUnit unit)
      throws InterruptedException, ExecutionException, TimeoutException {
    checkMayWait();
    if (!isDone()) {
      // Wait on the client's clock, which may be simulated.
      Duration limit = Duration.ofNanos(Math.clamp(unit.toNanos(timeout), 0, Long.MAX_VALUE / 4));
      if (!completion().await(limit) && !isDone()) {
        throw new TimeoutException("a record for topic '" + topic + "' has no receipt yet");
      }
    }
    return super.get();
  }

  /// All waits share one signal, so that polling does not accumulate callbacks on the future.
  private StopSignal completion() {
    StopSignal signal = completion;
    if (signal == null) {
      StopSignal added = new StopSignal(observation.clock());
      var unused = whenComplete((receipt, failure) -> added.give());
      completion = signal = added;
    }
    return signal;
  }

  private void checkMayWait() {
    if (!isDone()) {
      CallbackScope.checkMayWait("waiting for a receipt");
    }
  }
}
