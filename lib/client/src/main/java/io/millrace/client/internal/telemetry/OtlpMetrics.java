package io.millrace.client.internal.telemetry;

import io.millrace.client.internal.observe.MetricValues;
import io.millrace.client.observe.Metric;
import io.millrace.protocol.ProtoWriter;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/// Encodes a client's metrics as OpenTelemetry `MetricsData`. Metrics that Kafka's clients also
/// have use Kafka's names, so that subscriptions and dashboards cover all clients.
final class OtlpMetrics {
  private static final String KAFKA = "org.apache.kafka.";
  private static final int DELTA = 1;
  private static final int CUMULATIVE = 2;

  private final long startMs;

  /// The counter values and the time of the last accepted push.
  private final Map<Metric, Long> pushed = new EnumMap<>(Metric.class);

  private long pushedMs;

  /// The counter values and the time of the push in flight.
  private final Map<Metric, Long> encoded = new EnumMap<>(Metric.class);

  private long encodedMs;

  OtlpMetrics(long startMs) {
    this.startMs = startMs;
    this.pushedMs = startMs;
  }

  static String name(Metric metric) {
    return switch (metric) {
      case RECORDS_SENT -> KAFKA + "producer.record.send.total";
      case SEND_FAILURES -> KAFKA + "producer.record.error.total";
      case PRODUCE_REQUESTS -> KAFKA + "producer.request.total";
      case BYTES_FETCHED -> KAFKA + "consumer.fetch.manager.bytes.consumed.total";
      case RECORDS_HANDLED -> KAFKA + "consumer.fetch.manager.records.consumed.total";
      case COMMITS -> KAFKA + "consumer.coordinator.commit.total";
      case ASSIGNED_PARTITIONS -> KAFKA + "consumer.coordinator.assigned.partitions";
      default -> "io." + metric.metricName();
    };
  }

  /// @param prefixes the requested name prefixes; `*` matches all
  /// @param isDelta whether counters are relative to the last accepted push instead of the start
  byte[] encode(MetricValues values, List<String> prefixes, boolean isDelta, long nowMs) {
    encoded.clear();
    ProtoWriter scope = new ProtoWriter();
    for (Metric metric : Metric.values()) {
      String name = name(metric);
      if (prefixes.stream().noneMatch(prefix -> prefix.equals("*") || name.startsWith(prefix))) {
        continue;
      }
      long value = values.get(metric);
      ProtoWriter point = new ProtoWriter().fixed64(3, nowMs * 1_000_000);
      ProtoWriter entry = new ProtoWriter().text(1, name);
      if (metric.isCounter()) {
        point.fixed64(2, (isDelta ? pushedMs : startMs) * 1_000_000);
        point.fixed64(6, isDelta ? value - pushed.getOrDefault(metric, 0L) : value);
        encoded.put(metric, value);
        entry.message(
            7,
            new ProtoWriter()
                .message(1, point)
                .number(2, isDelta ? DELTA : CUMULATIVE)
                .number(3, 1));
      } else {
        entry.message(5, new ProtoWriter().message(1, point.fixed64(6, value)));
      }
      scope.message(2, entry);
    }
    encodedMs = nowMs;
    return new ProtoWriter().message(1, new ProtoWriter().message(2, scope)).toBytes();
  }

  /// Records that the cluster accepted the last push. The deltas of a failed push are included in
  /// the next one.
  void noteAccepted() {
    pushed.putAll(encoded);
    pushedMs = encodedMs;
  }
}
