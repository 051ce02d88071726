package io.millrace.client.internal.observe;

import io.millrace.client.observe.ClientEvent.Kind;
import io.millrace.client.observe.Tracer;
import io.millrace.host.Clock;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The events, metrics and tracer of one client.
public record Observation(
    Clock clock, Events events, MetricValues metrics, @Nullable Tracer tracer) {
  public static Observation of(Observers observers, Clock clock) {
    return new Observation(
        clock, new Events(observers, clock), new MetricValues(), observers.tracer());
  }

  /// Tracks the retries of an activity.
  ///
  /// @param subject the activity, such as `fetching orders-3`
  public RetryTracker retryTracker(String subject) {
    return new RetryTracker(this, subject);
  }

  /// Starts a span. Neither starting nor ending it throws.
  public Tracer.Span trace(Function<Tracer, Tracer.Span> begin) {
    if (tracer == null) {
      return Tracer.Span.NONE;
    }
    try {
      Tracer.Span span = begin.apply(tracer);
      return failure -> {
        try {
          span.end(failure);
        } catch (Throwable e) {
          tracerFailed(e);
        }
      };
    } catch (Throwable e) {
      tracerFailed(e);
      return Tracer.Span.NONE;
    }
  }

  private void tracerFailed(Throwable e) {
    events.report(Kind.CALLBACK_FAILED, "the tracer", "it threw " + Failures.describe(e), e);
  }
}
