package io.millrace.tables.node;

import io.millrace.broker.BrokerServices;
import io.millrace.broker.Feature;
import io.millrace.broker.api.ControllerReply;
import io.millrace.broker.api.LocalController;
import io.millrace.cluster.Part;
import io.millrace.listeners.metrics.WebArea;
import io.millrace.listeners.route.Guard;
import io.millrace.listeners.route.Route;
import java.util.List;

/// Topics as Apache Iceberg tables.
public final class TopicTables implements Feature {
  private static final String PATH = "iceberg";

  @Override
  public List<String> httpPaths() {
    return List.of(PATH);
  }

  @Override
  public WebArea httpArea() {
    return WebArea.CATALOG;
  }

  @Override
  public List<Part> brokerParts(BrokerServices broker) {
    return List.of(new TablesPart(broker, PATH));
  }

  @Override
  public List<Route<?>> controllerRoutes(LocalController controller) {
    return List.of(
        DropTableHandler.route(controller),
        new Route<>(
            new WriteTablesHandler(new ControllerReply(controller.runtime(), controller.clock())),
            Guard.nodesOnly()));
  }
}
