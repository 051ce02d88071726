package io.millrace.client.produce;

import io.millrace.client.internal.observe.CallbackScope;
import io.millrace.client.internal.observe.Observation;
import io.millrace.client.observe.ClientEvent.Kind;
import io.millrace.client.observe.Metric;
import io.millrace.client.observe.Tracer;
import io.millrace.client.record.Receipt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// The future of a record. It counts the outcome, reports a failure, and ends the record's span.
final class PendingReceipt extends CompletableFuture<Receipt> {
  private final Observation observation;
  private final String topic;
  private final Tracer.Span span;

  /// Whether the program is sure to hear of a failure. Most do not look at the future of `post`.
  private final boolean isWatched;

  PendingReceipt(Observation observation, String topic, Outgoing record, boolean isWatched) {
    this.observation = observation;
    this.topic = topic;
    this.span = record.span();
    this.isWatched = isWatched;
  }

  @Override
  public boolean complete(Receipt receipt) {
    observation.metrics().add(Metric.RECORDS_SENT, 1);
    span.end(null);
    return super.complete(receipt);
  }

  @Override
  public boolean completeExceptionally(Throwable failure) {
    observation.metrics().add(Metric.SEND_FAILURES, 1);
    span.end(failure);
    String subject = "topic '" + topic + "'";
    String text = "a record was not sent: " + failure.getMessage();
    if (isWatched) {
      observation.events().reportQuietly(Kind.SEND_FAILED, subject, text, failure);
    } else {
      observation.events().report(Kind.SEND_FAILED, subject, text, failure);
    }
    return super.completeExceptionally(failure);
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
    return super.get(timeout, unit);
  }

  private void checkMayWait() {
    if (!isDone()) {
      CallbackScope.checkMayWait("waiting for a receipt");
    }
  }
}
