package io.millrace.observe;

import io.millrace.cluster.Node;
import io.millrace.cluster.Part;
import io.millrace.cluster.metadata.ClusterMetadata;
import io.millrace.listeners.metrics.MetricSource;
import io.millrace.listeners.route.Route;
import io.millrace.metadata.config.BrokerKeys;
import io.millrace.observe.telemetry.TelemetryHandlers;
import java.util.List;

/// The metrics that clients push.
final class TelemetryPart implements Part {
  private final TelemetryHandlers handlers;

  TelemetryPart(Node node, ClusterMetadata metadata) {
    handlers =
        new TelemetryHandlers(
            node.host(), metadata, node.config().settings().get(BrokerKeys.TELEMETRY_MAX_BYTES));
  }

  @Override
  public List<Route<?>> routes() {
    return handlers.routes();
  }

  @Override
  public List<MetricSource> metrics() {
    return List.of(handlers.metrics());
  }
}
