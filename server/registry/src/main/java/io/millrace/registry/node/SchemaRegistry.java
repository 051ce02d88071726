package io.millrace.registry.node;

import io.millrace.broker.BrokerServices;
import io.millrace.broker.Feature;
import io.millrace.broker.api.LatestMetadata;
import io.millrace.cluster.Node;
import io.millrace.cluster.Part;
import io.millrace.host.Clock;
import io.millrace.listeners.metrics.MetricSource;
import io.millrace.listeners.metrics.WebArea;
import io.millrace.listeners.pages.UserPage;
import io.millrace.listeners.route.Guard;
import io.millrace.listeners.route.Route;
import io.millrace.protocol.message.FetchSchemasRequest;
import java.util.ArrayList;
import java.util.List;

/// The schema registry, and the validation of records against it.
public final class SchemaRegistry implements Feature {
  @Override
  public List<String> httpPaths() {
    return List.of(
        "subjects", "schemas", "compatibility", "config", "mode", "contexts", "associations");
  }

  @Override
  public WebArea httpArea() {
    return WebArea.REGISTRY;
  }

  @Override
  public List<Part> brokerParts(BrokerServices broker) {
    Node node = broker.node();
    RegistryTopic topic = RegistryTopic.of(node.config().settings());
    Clock clock = node.host().clock();
    Route<FetchSchemasRequest> fetch =
        new Route<>(new FetchSchemasHandler(topic, broker.locator()), Guard.nodesOnly());
    LazyRegistry registry =
        new LazyRegistry(
            topic,
            new RegistryService.Surroundings(
                node.id(),
                clock,
                broker.metadata(),
                new LatestMetadata(broker.controller()),
                broker.stateTopics(),
                broker.locator(),
                node.withSelf(List.of(fetch), broker.peers()),
                node.config().node().budgets().coordinators().schemaBytes()));
    ValidationMetrics validation = new ValidationMetrics(broker.metadata());
    broker
        .hooks()
        .batchChecks()
        .add(
            new SchemaChecks(topic, registry, broker.metadata(), broker.node().host(), validation));
    UserPage page =
        (request, rights) ->
            registry.call(
                request.method(),
                request.target(),
                request.isReadOnly() ? "" : request.text(),
                rights);
    httpPaths().forEach(path -> broker.hooks().pages().put(path, page));
    // The handler authorizes each call by its subject, as the HTTP page does.
    Route<?> call =
        new Route<>(new SchemaRegistryHandler(registry, broker.authorizer()), Guard.none());
    List<MetricSource> metrics = new ArrayList<>(registry.metrics());
    metrics.add(validation);
    return List.of(new RegistryPart(List.of(fetch, call), metrics));
  }

  private record RegistryPart(List<Route<?>> routes, List<MetricSource> metrics) implements Part {}
}
