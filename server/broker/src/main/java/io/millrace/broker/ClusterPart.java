package io.millrace.broker;

import io.millrace.broker.api.Controllers;
import io.millrace.broker.api.controller.ControllerRoutes;
import io.millrace.cluster.Node;
import io.millrace.cluster.Part;
import io.millrace.cluster.topics.ControllerTopics;
import io.millrace.cluster.topics.TopicRequests;
import io.millrace.listeners.route.Route;
import io.millrace.metadata.config.BrokerKeys;
import java.util.ArrayList;
import java.util.List;

/// Describes the cluster, its topics and its settings to clients, and forwards requests that change
/// them to the controller.
final class ClusterPart implements Part {
  private final List<Route<?>> routes = new ArrayList<>();

  ClusterPart(Node node, ControllerPart controller) {
    Controllers controllers =
        new Controllers(() -> controller.runtime().quorum().describe().leaderId());
    TopicRequests topics =
        new TopicRequests(controller.channel(), controller.metadata(), node.host().clock());
    ControllerRoutes subjects = controller.subjects();
    routes.addAll(
        subjects
            .topics()
            .atBroker(
                controllers,
                new ControllerTopics(topics, node.config().topics()),
                node.config().settings().get(BrokerKeys.MAX_REQUEST_PARTITION_SIZE_LIMIT)));
    routes.addAll(subjects.cluster().atBroker(controllers));
    routes.addAll(subjects.settings().atBroker());
    routes.addAll(subjects.forwarded(controller.link()));
  }

  @Override
  public List<Route<?>> routes() {
    return routes;
  }
}
