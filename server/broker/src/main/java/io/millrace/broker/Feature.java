package io.millrace.broker;

import io.millrace.broker.api.LocalController;
import io.millrace.cluster.Node;
import io.millrace.cluster.Part;
import io.millrace.listeners.metrics.MetricSource;
import io.millrace.listeners.metrics.WebArea;
import io.millrace.listeners.route.Route;
import java.io.IOException;
import java.util.List;

/// Something that a node does beyond Kafka's core. A feature is one module, and the core knows it
/// only by this interface and its [Hooks].
///
/// A node asks its features in their order. Their parts start after the replicas and coordinators,
/// and before clients are served.
public interface Feature {
  /// Creates the parts of a broker. Hooks are registered here, because nothing runs yet.
  List<Part> brokerParts(BrokerServices broker) throws IOException;

  /// Creates the parts of every node, whether it is a broker or only a controller.
  ///
  /// @param metrics all metrics of the node
  default List<Part> nodeParts(Node node, MetricSource metrics) {
    return List.of();
  }

  /// The APIs of the controller listener. Every node serves them, and refuses them unless it is the
  /// active controller.
  default List<Route<?>> controllerRoutes(LocalController controller) {
    return List.of();
  }

  /// The first segments of the HTTP paths that this feature serves with [Hooks#pages]. A node
  /// listens before its parts exist, and answers these paths with 503 until then.
  default List<String> httpPaths() {
    return List.of();
  }

  /// The area under which the metrics count the requests for [#httpPaths].
  default WebArea httpArea() {
    return WebArea.OTHER;
  }
}
