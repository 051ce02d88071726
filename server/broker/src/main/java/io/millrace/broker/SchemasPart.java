package io.millrace.broker;

import io.millrace.broker.api.Guard;
import io.millrace.broker.api.LatestMetadata;
import io.millrace.broker.api.Route;
import io.millrace.broker.peer.PeerConnections;
import io.millrace.broker.replicas.PartitionLocator;
import io.millrace.broker.request.BatchCheck;
import io.millrace.broker.schemas.FetchSchemasHandler;
import io.millrace.broker.schemas.LazyRegistry;
import io.millrace.broker.schemas.RegistryService;
import io.millrace.broker.schemas.RegistryTopic;
import io.millrace.broker.schemas.SchemaChecks;
import io.millrace.broker.schemas.SchemaRegistryHandler;
import io.millrace.broker.topics.StateTopics;
import io.millrace.host.Clock;
import io.millrace.protocol.message.FetchSchemasRequest;
import java.util.List;

/// The schema registry, and the validation of records against it.
final class SchemasPart implements Part {
  private final LazyRegistry registry;
  private final SchemaChecks checks;
  private final List<Route<?>> routes;

  SchemasPart(
      Node node,
      ControllerPart controller,
      SecurityPart security,
      StateTopics topics,
      PartitionLocator partitions,
      PeerConnections peers) {
    RegistryTopic topic = RegistryTopic.of(node.config().settings());
    Clock clock = node.host().clock();
    Route<FetchSchemasRequest> fetch =
        new Route<>(new FetchSchemasHandler(topic, partitions), Guard.nodesOnly());
    registry =
        new LazyRegistry(
            topic,
            new RegistryService.Surroundings(
                node.id(),
                clock,
                controller.metadata(),
                new LatestMetadata(controller.link()),
                topics,
                partitions,
                node.withSelf(List.of(fetch), peers),
                node.config().node().budgets().coordinators().schemaBytes()));
    checks = new SchemaChecks(topic, registry, controller.metadata(), clock);
    routes =
        List.of(
            fetch,
            new Route<>(new SchemaRegistryHandler(registry, security.authorizer()), Guard.none()));
  }

  LazyRegistry registry() {
    return registry;
  }

  BatchCheck checks() {
    return checks;
  }

  @Override
  public List<Route<?>> routes() {
    return routes;
  }
}
