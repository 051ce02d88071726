package io.millrace.broker;

import io.millrace.broker.api.Route;
import io.millrace.broker.metrics.MetricSource;
import io.millrace.broker.telemetry.TelemetryHandlers;
import io.millrace.metadata.config.BrokerKeys;
import java.util.List;

/// The metrics that clients push.
final class TelemetryPart implements Part {
  private final TelemetryHandlers handlers;

  TelemetryPart(Node node, ControllerPart controller) {
    handlers =
        new TelemetryHandlers(
            node.host(),
            controller.metadata(),
            node.config().settings().get(BrokerKeys.TELEMETRY_MAX_BYTES));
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
