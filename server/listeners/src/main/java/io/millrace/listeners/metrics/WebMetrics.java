package io.millrace.listeners.metrics;

import io.millrace.host.Clock;
import io.millrace.http.HttpReply;
import io.millrace.http.Limit;
import io.millrace.http.WebWatcher;
import java.io.IOException;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.IntConsumer;

/// The metrics of a node's HTTP server. The number of series is fixed, whatever clients send.
public final class WebMetrics implements WebWatcher, MetricSource {
  private static final String PREFIX = "millrace_http_";
  private static final double[] SHARES = {0.5, 0.95, 0.99};
  private static final List<String> STATUSES = List.of("2xx", "3xx", "4xx", "5xx");

  /// How a user has tried to authenticate.
  public enum Method {
    PASSWORD,
    TOKEN,
    SIGN_ON
  }

  /// The requests of one area.
  ///
  /// @param byStatus in the order of [#STATUSES]
  /// @param timed how many of them are in `nanos` and `recent`
  private record Requests(
      AtomicLongArray byStatus, LongAdder timed, LongAdder nanos, RecentTimes recent) {}

  private final Clock clock;
  private final Map<String, WebArea> featureAreas;
  private final int maxConnections;
  private final IntConsumer onConnections;
  private final Map<WebArea, Requests> byArea = new EnumMap<>(WebArea.class);
  private final EnumCounts<Limit> refusals = new EnumCounts<>("limit", Limit.values());
  private final EnumCounts<Method> failures = new EnumCounts<>("method", Method.values());
  private final LongAdder evictions = new LongAdder();
  private final LongAdder streams = new LongAdder();
  private volatile int connections;

  /// @param featureAreas by the first segments of the features' paths
  /// @param onConnections is told the number of connections too
  public WebMetrics(
      Clock clock,
      Map<String, WebArea> featureAreas,
      int maxConnections,
      IntConsumer onConnections) {
    this.clock = clock;
    this.featureAreas = featureAreas;
    this.maxConnections = maxConnections;
    this.onConnections = onConnections;
    for (WebArea area : WebArea.values()) {
      byArea.put(
          area,
          new Requests(
              new AtomicLongArray(STATUSES.size()),
              new LongAdder(),
              new LongAdder(),
              new RecentTimes(clock.nanos())));
    }
  }

  @Override
  public void noteConnections(int count) {
    connections = count;
    onConnections.accept(count);
  }

  @Override
  public void noteEviction() {
    evictions.increment();
  }

  @Override
  public void noteRefusal(Limit limit) {
    refusals.increment(limit);
  }

  @Override
  public void noteStreams(int change) {
    streams.add(change);
  }

  @Override
  public void noteResponse(List<String> path, int status) {
    count(WebArea.of(path, featureAreas), status);
  }

  @Override
  public void noteMalformed() {
    count(WebArea.OTHER, HttpReply.BAD_REQUEST);
  }

  private void count(WebArea area, int status) {
    of(area).byStatus.incrementAndGet(Math.clamp(status / 100 - 2, 0, STATUSES.size() - 1));
  }

  @Override
  public void noteDuration(List<String> path, long nanos) {
    Requests requests = of(WebArea.of(path, featureAreas));
    requests.nanos.add(nanos);
    requests.recent.add(nanos, clock.nanos());
    requests.timed.increment();
  }

  /// Records that credentials were checked and refused. A request without any is no failure.
  public void noteFailedAuthentication(Method method) {
    failures.increment(method);
  }

  private Requests of(WebArea area) {
    return Objects.requireNonNull(byArea.get(area));
  }

  @Override
  public void writeTo(Exposition page) throws IOException {
    writeRequests(page);
    writeDurations(page);
    page.gauge(PREFIX + "connections", "Open HTTP connections.");
    page.sample(connections);
    page.gauge(PREFIX + "max_connections", "Limit of that: http.max.connections, or less.");
    page.sample(maxConnections);
    page.gauge(PREFIX + "streams", "Long-lived responses in progress, such as event streams.");
    page.sample(streams.sum());
    page.counter(
        PREFIX + "evicted_connections_total",
        "Waiting connections that were closed to make room for new ones.");
    page.sample(evictions.sum());
    page.counter(PREFIX + "refusals_total", "Requests and connections that a limit has refused.");
    refusals.sample(page, Labels.NONE);
    page.counter(
        PREFIX + "authentication_failures_total", "Passwords, tokens and sign-ons that failed.");
    failures.sample(page, Labels.NONE);
  }

  private void writeRequests(Exposition page) throws IOException {
    page.counter(PREFIX + "requests_total", "HTTP requests, by the status of their response.");
    for (WebArea area : WebArea.values()) {
      for (int i = 0; i < STATUSES.size(); i++) {
        page.sample(labels(area).and("status", STATUSES.get(i)), of(area).byStatus.get(i));
      }
    }
  }

  private void writeDurations(Exposition page) throws IOException {
    page.summary(
        PREFIX + "request_duration_seconds",
        "Time from the head of a request to the end of its response, unless that is long-lived.");
    for (WebArea area : WebArea.values()) {
      Requests requests = of(area);
      double[] millis = requests.recent.quantiles(clock.nanos(), SHARES);
      for (int i = 0; i < SHARES.length; i++) {
        page.sample(labels(area).and("quantile", String.valueOf(SHARES[i])), millis[i] / 1e3);
      }
      page.total(labels(area), requests.timed.sum(), requests.nanos.sum() / 1e9);
    }
  }

  private static Labels labels(WebArea area) {
    return Labels.of("area", EnumCounts.text(area));
  }
}
