package io.millrace.broker;

import io.millrace.broker.api.ApiVersionsHandler;
import io.millrace.broker.api.CheckedSettings;
import io.millrace.broker.api.ForwardedToController;
import io.millrace.broker.api.LatestMetadata;
import io.millrace.broker.api.LoginHandlers;
import io.millrace.broker.api.NodeSecurityChecks;
import io.millrace.broker.api.NodeUserCheck;
import io.millrace.broker.api.OneChangePerUser;
import io.millrace.broker.config.Budgets;
import io.millrace.broker.listeners.Listeners;
import io.millrace.broker.metrics.Exposition;
import io.millrace.broker.metrics.Labels;
import io.millrace.broker.metrics.MetricSource;
import io.millrace.broker.metrics.Observer;
import io.millrace.broker.metrics.RequestTimes;
import io.millrace.broker.metrics.Traffic;
import io.millrace.broker.net.ConnectionCapacity;
import io.millrace.broker.net.RequestMemory;
import io.millrace.broker.net.SocketServer;
import io.millrace.broker.quota.ClientQuotas;
import io.millrace.broker.quota.ConnectionRate;
import io.millrace.broker.quota.Metering;
import io.millrace.broker.request.ApiHandler;
import io.millrace.broker.request.ApiRegistry;
import io.millrace.broker.settings.ConnectionSettings;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.ConfigResource;
import io.millrace.metadata.ImageDelta;
import io.millrace.metadata.config.BrokerKeys;
import io.millrace.security.tls.Tls;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The connections of a node. Other nodes are let in first, and clients when all parts have
/// started.
final class ConnectionsPart implements Part {
  private final Node node;
  private final ControllerPart controller;
  private final Listeners listeners;
  private final ConnectionSettings settings;
  private final ClientQuotas quotas;
  private final ConnectionRate rate;
  private final Map<String, ConnectionRate> listenerRates = new TreeMap<>();
  private final Authentication authentication;
  private final Observer observer;
  private final SocketServer server;

  ConnectionsPart(Node node, ControllerPart controller, Listeners listeners) {
    this.node = node;
    this.controller = controller;
    this.listeners = listeners;
    this.settings = new ConnectionSettings(node.config().network(), node.settings());
    this.quotas = new ClientQuotas(controller.metadata(), node.host());
    this.rate =
        new ConnectionRate(
            () ->
                node.settings()
                    .effective(controller.metadata().committed())
                    .get(BrokerKeys.MAX_CONNECTION_CREATION_RATE),
            node.host().clock());
    for (Listeners.Bound listener : listeners.all()) {
      listenerRates.put(
          listener.name(),
          new ConnectionRate(() -> settings.creationRate(listener.name()), node.host().clock()));
    }
    this.authentication = new Authentication(node, controller.metadata(), listeners);
    this.observer =
        new Observer(
            new Traffic(controller.metadata()),
            new RequestTimes(node.host().clock()),
            node.host().clock());
    this.server =
        new SocketServer(
            node.host(),
            settings.limits(),
            new RequestMemory(node.config().network().requests().queuedMaxBytes()),
            this::pauseFor);
    server.limitTo(capacity(), node.resources()::noteConnections);
  }

  private ConnectionCapacity capacity() {
    Budgets budgets = node.config().node().budgets();
    Set<String> encrypted =
        Stream.concat(listeners.clients().stream(), listeners.controllers().stream())
            .filter(listener -> listener.tls().isPresent())
            .map(Listeners.Bound::name)
            .collect(Collectors.toUnmodifiableSet());
    return new ConnectionCapacity(
        budgets.descriptors().maxConnections(), budgets.connectionBytes(), encrypted);
  }

  /// Connections of other nodes do not count for the limit of the whole node, if clients have
  /// another listener.
  private Duration pauseFor(String listener, String address) {
    Duration pause = quotas.chargeConnection(address);
    if (!pause.equals(ConnectionRate.REFUSED)) {
      pause = longer(pause, Objects.requireNonNull(listenerRates.get(listener)).charge());
    }
    boolean isExempt = settings.limits().admission().exempt().contains(listener);
    return isExempt || pause.equals(ConnectionRate.REFUSED) ? pause : longer(pause, rate.charge());
  }

  private static Duration longer(Duration one, Duration other) {
    return one.compareTo(other) >= 0 ? one : other;
  }

  @Override
  public List<MetricSource> metrics() {
    return List.of(this::writeConnections, observer.traffic(), observer.times(), quotas);
  }

  private void writeConnections(Exposition page) throws IOException {
    page.gauge(
        "kafka_server_socket_server_metrics_connection_count",
        "Connections of a listener. All of them have the same processor.");
    Map<String, Integer> counts = new TreeMap<>(server.connectionCounts());
    listeners.all().forEach(listener -> counts.putIfAbsent(listener.name(), 0));
    for (Map.Entry<String, Integer> listener : counts.entrySet()) {
      page.sample(
          Labels.of("listener", listener.getKey(), "networkProcessor", "0"), listener.getValue());
    }
    page.gauge(
        "millrace_certificate_end_timestamp_seconds",
        "When the certificate of a listener with TLS ceases to be valid, since 1970.");
    for (Listeners.Bound listener : listeners.all()) {
      Optional<Instant> end = listener.tls().flatMap(Tls::end);
      if (end.isPresent()) {
        page.sample(Labels.of("listener", listener.name()), end.get().getEpochSecond());
      }
    }
  }

  /// Lets other voters in, because an election needs a majority of them.
  @Override
  public void start() throws IOException {
    authentication.start();
    List<ApiHandler<?>> handlers = new ArrayList<>(LoginHandlers.all(node.host().clock()));
    controller.controllerHandlers().forEach(handler -> handlers.add(observer.over(handler)));
    serve(
        listeners.controllers(),
        checked(handlers, true),
        UnaryOperator.identity(),
        ApiRegistry::new);
  }

  /// Closes the connections of clients and other brokers, which connect again.
  void closeClients() {
    listeners.clients().forEach(listener -> server.closeAll(listener.name()));
  }

  /// Lets clients and other brokers in.
  void serveClients(List<Part> parts, UnaryOperator<ApiHandler<?>> gate) {
    // A broker has caught up by now.
    followStores(controller.metadata().committed(), node.config().node().isBroker());
    List<ApiHandler<?>> handlers = new ArrayList<>(LoginHandlers.all(node.host().clock()));
    handlers.replaceAll(gate);
    for (Part part : parts) {
      part.handlers().forEach(handler -> handlers.add(gate.apply(observer.over(handler))));
    }
    Metering metering =
        new Metering(quotas, controller.metadata(), node.host().clock(), node.config().topics());
    handlers.replaceAll(metering::over);
    serve(
        listeners.clients(), checked(handlers, false), gate, all -> new ApiRegistry(all, metering));
  }

  /// The handlers behind what this node does before the controller or its metadata are asked.
  private List<ApiHandler<?>> checked(List<ApiHandler<?>> handlers, boolean isForController) {
    NodeSecurityChecks checks =
        new NodeSecurityChecks(
            node.config(), controller.metadata(), listeners.stores(), isForController);
    Map<String, String> passwords = authentication.nodePasswords();
    LatestMetadata latest =
        new LatestMetadata(
            new ForwardedToController.Route(
                controller.runtime()::isLeading,
                controller.channel(),
                controller.metadata(),
                node.host().clock()));
    List<ApiHandler<?>> all = new ArrayList<>(handlers);
    all.replaceAll(handler -> CheckedSettings.over(handler, checks));
    all.replaceAll(handler -> NodeUserCheck.over(handler, passwords));
    if (!isForController) {
      all.replaceAll(OneChangePerUser::over);
    }
    all.replaceAll(latest::before);
    return all;
  }

  private void serve(
      List<Listeners.Bound> bound,
      List<ApiHandler<?>> handlers,
      UnaryOperator<ApiHandler<?>> gate,
      Function<List<ApiHandler<?>>, ApiRegistry> registry) {
    List<ApiHandler<?>> all = new ArrayList<>(controller.guarded(handlers));
    all.add(
        gate.apply(
            ApiVersionsHandler.announcing(
                all, node.clusterId(), node.id(), controller.metadata())));
    ApiRegistry apis = registry.apply(all);
    for (Listeners.Bound listener : bound) {
      server.serve(listener.name(), listener.socket(), authentication.at(listener.name()), apis);
    }
  }

  @Override
  public void onImage(ImageDelta delta) {
    settings.follow(delta, server);
    authentication.onImage(delta);
    followStores(delta.after(), false);
    quotas.refresh();
  }

  private void followStores(ClusterImage image, boolean isCurrent) {
    listeners
        .stores()
        .follow(image.offset(), image.config(ConfigResource.broker(node.id())), isCurrent);
  }

  @Override
  public void close() throws InterruptedException {
    server.stop();
    authentication.stop();
  }
}
