package io.millrace.listeners.metrics;

import io.millrace.host.Clock;
import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;

/// Request latencies by request type: Kafka's `RequestMetrics`. There are no queues between a
/// connection and its handler, so there are no queue times.
public final class RequestTimes implements MetricSource {
  private static final double[] SHARES = {0.5, 0.75, 0.95, 0.98, 0.99, 0.999};

  private final Clock clock;
  private final ConcurrentHashMap<String, Times> byRequest = new ConcurrentHashMap<>();

  public RequestTimes(Clock clock) {
    this.clock = clock;
  }

  private record Durations(LongAdder count, LongAdder nanos, RecentTimes recent) {
    static Durations from(long nowNanos) {
      return new Durations(new LongAdder(), new LongAdder(), new RecentTimes(nowNanos));
    }

    void add(long duration, long nowNanos) {
      count.increment();
      nanos.add(duration);
      recent.add(duration, nowNanos);
    }
  }

  private record Times(Durations local, Durations total) {}

  private Times of(String request, long nowNanos) {
    Times known = byRequest.get(request);
    return known != null
        ? known
        : byRequest.computeIfAbsent(
            request, _ -> new Times(Durations.from(nowNanos), Durations.from(nowNanos)));
  }

  /// Records that a request was handled. Its response may still have to wait, for example for a
  /// flush.
  void noteHandled(String request, long beginNanos, long nowNanos) {
    of(request, nowNanos).local.add(nowNanos - beginNanos, nowNanos);
  }

  /// Records that the response to a request is ready.
  void noteAnswered(String request, long beginNanos, long nowNanos) {
    of(request, nowNanos).total.add(nowNanos - beginNanos, nowNanos);
  }

  /// Returns recent quantiles of the time to respond, in milliseconds; NaN if there was no request.
  public double[] recentTotals(String request, double... shares) {
    Times times = byRequest.get(request);
    return (times == null ? new RecentTimes(0) : times.total.recent)
        .quantiles(clock.nanos(), shares);
  }

  @Override
  public void writeTo(Exposition page) throws IOException {
    long nowNanos = clock.nanos();
    Map<String, Times> all = new TreeMap<>(byRequest);
    page.summary(
        "kafka_network_requestmetrics_localtimems",
        "Milliseconds to handle a request, without waits.");
    for (Map.Entry<String, Times> each : all.entrySet()) {
      write(page, each.getKey(), each.getValue().local, nowNanos);
    }
    page.summary(
        "kafka_network_requestmetrics_totaltimems",
        "Milliseconds from a request to its response, with waits.");
    for (Map.Entry<String, Times> each : all.entrySet()) {
      write(page, each.getKey(), each.getValue().total, nowNanos);
    }
    page.counter("kafka_network_requestmetrics_requests_total", "Number of requests.");
    for (Map.Entry<String, Times> each : all.entrySet()) {
      page.sample(Labels.of("request", each.getKey()), each.getValue().local.count.sum());
    }
  }

  private static void write(Exposition page, String request, Durations times, long nowNanos)
      throws IOException {
    Labels labels = Labels.of("request", request);
    double[] quantiles = times.recent.quantiles(nowNanos, SHARES);
    for (int i = 0; i < SHARES.length; i++) {
      page.sample(labels.and("quantile", String.valueOf(SHARES[i])), quantiles[i]);
    }
    page.total(labels, times.count.sum(), times.nanos.sum() / 1e6);
  }
}
