package io.millrace.observe.telemetry;

import io.millrace.listeners.metrics.Exposition;
import io.millrace.listeners.metrics.Labels;
import io.millrace.protocol.ProtoWriter;
import java.io.IOException;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Encodes metrics for an OpenTelemetry collector, as `ExportMetricsServiceRequest` messages. A
/// message is sent as soon as it is large enough.
final class OtlpExposition implements Exposition {
  // Fields of the messages.
  private static final int RESOURCE_METRICS = 1;
  private static final int RESOURCE = 1;
  private static final int ATTRIBUTES = 1;
  private static final int SCOPE_METRICS = 2;
  private static final int SCOPE = 1;
  private static final int METRICS = 2;
  private static final int NAME = 1;
  private static final int DESCRIPTION = 2;
  private static final int GAUGE = 5;
  private static final int SUM = 7;
  private static final int DATA_POINTS = 1;
  private static final int TEMPORALITY = 2;
  private static final int IS_MONOTONIC = 3;
  private static final int START_TIME = 2;
  private static final int TIME = 3;
  private static final int AS_DOUBLE = 4;
  private static final int AS_INT = 6;
  private static final int POINT_ATTRIBUTES = 7;
  private static final int KEY = 1;
  private static final int VALUE = 2;
  private static final int STRING = 1;

  private static final int CUMULATIVE = 2;

  /// The size at which a message is sent.
  private static final int MESSAGE_BYTES = 512 << 10;

  /// Receives the messages.
  interface Collector {
    void send(byte[] message) throws IOException;
  }

  private final Collector collector;
  private final Map<String, String> resource;
  private final long startNs;
  private final long nowNs;
  private ProtoWriter scope = newScope();
  private @Nullable Metric open;

  /// @param isSum whether it only grows
  /// @param sums and counts, of a summary
  private record Metric(
      String name,
      String help,
      boolean isSum,
      ProtoWriter points,
      ProtoWriter sums,
      ProtoWriter counts) {}

  /// @param resource the attributes that identify this node
  /// @param startMs when counters began at 0, in milliseconds since the epoch
  OtlpExposition(Map<String, String> resource, long startMs, long nowMs, Collector collector) {
    this.collector = collector;
    this.resource = resource;
    this.startNs = startMs * 1_000_000;
    this.nowNs = nowMs * 1_000_000;
  }

  private static ProtoWriter newScope() {
    return new ProtoWriter().message(SCOPE, new ProtoWriter().text(NAME, "io.millrace"));
  }

  @Override
  public void counter(String metric, String help) {
    begin(metric, help, true);
  }

  @Override
  public void gauge(String metric, String help) {
    begin(metric, help, false);
  }

  /// As in Prometheus: a gauge with the quantiles, and two counters.
  @Override
  public void summary(String metric, String help) {
    begin(metric, help, false);
  }

  private void begin(String name, String help, boolean isSum) {
    end();
    open = new Metric(name, help, isSum, new ProtoWriter(), new ProtoWriter(), new ProtoWriter());
  }

  /// Writes the metric that was begun last.
  private void end() {
    Metric done = open;
    if (done != null) {
      write(done.name, done.help, done.isSum, done.points);
      write(done.name + "_sum", done.help, true, done.sums);
      write(done.name + "_count", done.help, true, done.counts);
    }
    open = null;
  }

  private void write(String name, String help, boolean isSum, ProtoWriter points) {
    if (points.isEmpty()) {
      return;
    }
    if (isSum) {
      points.number(TEMPORALITY, CUMULATIVE).number(IS_MONOTONIC, 1);
    }
    scope.message(
        METRICS,
        new ProtoWriter()
            .text(NAME, name)
            .text(DESCRIPTION, help)
            .message(isSum ? SUM : GAUGE, points));
  }

  private ProtoWriter point(Labels labels) {
    ProtoWriter point = new ProtoWriter().fixed64(START_TIME, startNs).fixed64(TIME, nowNs);
    for (int i = 0; i < labels.namesAndValues().size(); i += 2) {
      point.message(
          POINT_ATTRIBUTES,
          attribute(labels.namesAndValues().get(i), labels.namesAndValues().get(i + 1)));
    }
    return point;
  }

  private static ProtoWriter attribute(String key, String value) {
    return new ProtoWriter().text(KEY, key).message(VALUE, new ProtoWriter().text(STRING, value));
  }

  /// The metric for the next sample. It continues in another message if this one is large.
  private Metric open() throws IOException {
    Metric metric = open;
    if (metric == null) {
      throw new IllegalStateException("a sample without a metric");
    }
    if (scope.size() + metric.points.size() < MESSAGE_BYTES) {
      return metric;
    }
    send();
    begin(metric.name, metric.help, metric.isSum);
    return open();
  }

  @Override
  public void sample(Labels labels, long value) throws IOException {
    open().points.message(DATA_POINTS, point(labels).fixed64(AS_INT, value));
  }

  @Override
  public void sample(Labels labels, double value) throws IOException {
    open().points.message(DATA_POINTS, point(labels).real(AS_DOUBLE, value));
  }

  @Override
  public void total(Labels labels, long count, double sum) throws IOException {
    open().sums.message(DATA_POINTS, point(labels).real(AS_DOUBLE, sum));
    open().counts.message(DATA_POINTS, point(labels).fixed64(AS_INT, count));
  }

  /// Sends what was written since the last message.
  void send() throws IOException {
    end();
    ProtoWriter attributes = new ProtoWriter();
    resource.forEach((key, value) -> attributes.message(ATTRIBUTES, attribute(key, value)));
    ProtoWriter ofResource =
        new ProtoWriter().message(RESOURCE, attributes).message(SCOPE_METRICS, scope);
    scope = newScope();
    collector.send(new ProtoWriter().message(RESOURCE_METRICS, ofResource).toBytes());
  }
}
