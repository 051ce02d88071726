package io.millrace.observe.telemetry;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.ConfigResource;
import io.millrace.metadata.config.ClientMetricKeys;
import io.millrace.metadata.config.Config;
import io.millrace.metadata.config.OtherConfigs;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.regex.Pattern;

/// The metrics that a client is asked to push, from the subscriptions that match it (KIP-714).
///
/// @param metrics prefixes of metric names; empty if the client is to push nothing
record MetricSubscription(List<String> metrics, int intervalMs) {
  private static final String ALL = "*";
  private static final int DEFAULT_INTERVAL_MS = 300_000;

  /// @param traits the client's attributes, by the names that patterns use
  static MetricSubscription of(ClusterImage image, Map<String, String> traits) {
    TreeSet<String> metrics = new TreeSet<>();
    int intervalMs = Integer.MAX_VALUE;
    for (var resource : image.settings().byResource().entrySet()) {
      if (resource.getKey().type() == ConfigResource.Type.CLIENT_METRICS) {
        Config wanted = Config.ofValid(OtherConfigs.clientMetrics(), resource.getValue());
        List<String> names = wanted.get(ClientMetricKeys.METRICS);
        if (!names.isEmpty() && matches(wanted.get(ClientMetricKeys.MATCH), traits)) {
          metrics.addAll(names);
          intervalMs = Math.min(intervalMs, wanted.get(ClientMetricKeys.INTERVAL_MS));
        }
      }
    }
    if (metrics.isEmpty()) {
      return new MetricSubscription(List.of(), DEFAULT_INTERVAL_MS);
    }
    return new MetricSubscription(
        metrics.contains(ALL) ? List.of(ALL) : List.copyOf(metrics), intervalMs);
  }

  /// Whether all patterns, such as `client_id=batch-.*`, match.
  private static boolean matches(List<String> patterns, Map<String, String> traits) {
    return patterns.stream()
        .map(pattern -> pattern.split("=", 2))
        .allMatch(
            pattern ->
                Pattern.matches(pattern[1].strip(), traits.getOrDefault(pattern[0].strip(), "")));
  }

  /// The subscription id: the same on all brokers, and different after a change.
  int id() {
    return (intervalMs + " " + String.join(",", metrics)).hashCode();
  }
}
