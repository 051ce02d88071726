package io.millrace.broker;

import io.millrace.broker.api.AliasTranslation;
import io.millrace.broker.api.ApiVersionsHandler;
import io.millrace.broker.api.access.AccessRoutes;
import io.millrace.cluster.Node;
import io.millrace.cluster.Part;
import io.millrace.config.Budgets;
import io.millrace.config.SaslSettings;
import io.millrace.host.Net;
import io.millrace.listeners.Listeners;
import io.millrace.listeners.login.Principal;
import io.millrace.listeners.metrics.Exposition;
import io.millrace.listeners.metrics.Labels;
import io.millrace.listeners.metrics.MetricSource;
import io.millrace.listeners.metrics.Observer;
import io.millrace.listeners.metrics.RequestTimes;
import io.millrace.listeners.metrics.Traffic;
import io.millrace.listeners.net.ConnectionCapacity;
import io.millrace.listeners.net.RequestMemory;
import io.millrace.listeners.net.SocketServer;
import io.millrace.listeners.quota.ClientQuotas;
import io.millrace.listeners.quota.ConnectionRate;
import io.millrace.listeners.quota.Metering;
import io.millrace.listeners.request.ApiHandler;
import io.millrace.listeners.request.ApiRegistry;
import io.millrace.listeners.route.Route;
import io.millrace.listeners.settings.ConnectionSettings;
import io.millrace.listeners.tunnel.Tunnels;
import io.millrace.metadata.Broker;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.ConfigResource;
import io.millrace.metadata.ImageDelta;
import io.millrace.metadata.ScramCredentials;
import io.millrace.metadata.config.BrokerKeys;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.message.ApiKey;
import io.millrace.security.tls.Tls;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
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
import org.jspecify.annotations.Nullable;

/// The connections of a node. Other nodes are accepted first, and clients once all parts have
/// started.
final class ConnectionsPart implements Part, Tunnels.LocalServer {
  private final Node node;
  private final ControllerPart controller;

  private final SecurityPart security;
  private final Listeners listeners;
  private final ConnectionSettings settings;
  private final ClientQuotas quotas;
  private final ConnectionRate rate;
  private final Map<String, ConnectionRate> listenerRates = new TreeMap<>();
  private final Authentication authentication;
  private final Observer observer;
  private final SocketServer server;

  /// Set before the first client is accepted.
  private volatile @Nullable ApiRegistry clientApis;

  ConnectionsPart(
      Node node, ControllerPart controller, SecurityPart security, Listeners listeners) {
    this.security = security;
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
    server.limitHeldRecordsBy(node.config().node().budgets().coordinators().shareBytes());
  }

  private ConnectionCapacity capacity() {
    Budgets budgets = node.config().node().budgets();
    Set<String> encrypted =
        Stream.concat(listeners.clients().stream(), listeners.controllers().stream())
            .filter(listener -> listener.tls().isPresent())
            .map(Listeners.Bound::name)
            .collect(Collectors.toUnmodifiableSet());
    return new ConnectionCapacity(
        budgets.descriptors().maxConnections(),
        budgets.connectionBytes(),
        budgets.directMemory().connections(),
        encrypted,
        Optional.of(node.config().network().interBroker())
            .filter(
                _ -> !listeners.controllers().isEmpty() || !node.config().node().isController()));
  }

  Observer observer() {
    return observer;
  }

  /// The address of this broker for other brokers.
  Net.Endpoint interBrokerEndpoint() {
    Listeners.Bound bound =
        listeners.clients().stream()
            .filter(each -> each.name().equals(node.config().network().interBroker()))
            .findFirst()
            .orElseThrow();
    return bound.settings().advertisedAt(bound.socket().endpoint().port());
  }

  /// Serves a connection within this process. It gets the addresses of the inter-broker listener.
  @Override
  public void adopt(Net.Connection connection, Principal user) throws IOException {
    server.adopt(
        node.config().network().interBroker(),
        connection,
        user,
        Objects.requireNonNull(clientApis));
  }

  @Override
  public Closeable reserveOutgoing() throws IOException {
    return server.reserveOutgoing(node.config().network().interBroker());
  }

  @Override
  public Optional<String> shortage() {
    return server.shortage(node.config().network().interBroker());
  }

  /// The principal that other controllers see for this node; empty without a controller listener.
  Optional<Principal> controllerPrincipal() {
    return listeners.controllers().stream().findFirst().map(Listeners.Bound::ownPrincipal);
  }

  Authentication authentication() {
    return authentication;
  }

  /// Connections from other nodes do not count against the node-wide limit if clients have a
  /// separate listener.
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
        "When the certificate of a listener with TLS expires, in seconds since 1970.");
    for (Map.Entry<String, Instant> each : certificateEnds().entrySet()) {
      page.sample(Labels.of("listener", each.getKey()), each.getValue().getEpochSecond());
    }
  }

  Map<String, Instant> certificateEnds() {
    Map<String, Instant> ends = new LinkedHashMap<>();
    for (Listeners.Bound listener : listeners.all()) {
      listener.tls().flatMap(Tls::expiry).ifPresent(end -> ends.put(listener.name(), end));
    }
    return ends;
  }

  /// Accepts connections from other voters, because an election needs a majority of them.
  @Override
  public void start() throws IOException {
    authentication.start();
    List<Route<?>> routes = new ArrayList<>(AccessRoutes.authentication(node.host().clock()));
    controller.listenerRoutes().forEach(route -> routes.add(route.decorate(observer::over)));
    serve(listeners.controllers(), routes, UnaryOperator.identity(), ApiRegistry::new);
  }

  /// Has the users of the controller listener authenticate again if passwords have changed. A node
  /// that catches up may have accepted one that was replaced long ago.
  void closeOutdatedLogins(ImageDelta delta) {
    for (Listeners.Bound listener : listeners.controllers()) {
      if (listener
          .settings()
          .security()
          .sasl()
          .filter(sasl -> replacesPassword(delta, sasl))
          .isPresent()) {
        server.closeAll(listener.name());
      }
    }
  }

  private static boolean replacesPassword(ImageDelta delta, SaslSettings sasl) {
    ScramCredentials before = delta.before().passwords();
    ScramCredentials after = delta.after().passwords();
    // While the first image is read, logins see each of its earlier states.
    return !before.equals(after)
        && (delta.before().offset() < 0
            || Stream.concat(
                    before.byUser().keySet().stream(),
                    sasl.users().passwords(true).keySet().stream())
                .anyMatch(user -> !before.of(user).equals(after.of(user))));
  }

  /// Closes the connections of clients and other brokers, which then reconnect.
  void closeClients() {
    listeners.clients().forEach(listener -> server.closeAll(listener.name()));
  }

  /// Starts accepting connections from clients and other brokers.
  void serveClients(List<Part> parts, Hooks hooks, UnaryOperator<ApiHandler<?>> gate) {
    // A broker has caught up by now.
    followStores(controller.metadata().committed(), node.config().node().isBroker());
    List<Route<?>> routes = new ArrayList<>(AccessRoutes.authentication(node.host().clock()));
    for (Part part : parts) {
      part.routes()
          .forEach(route -> routes.add(route.decorate(hooks::intercept).decorate(observer::over)));
    }
    Metering metering =
        new Metering(quotas, controller.metadata(), node.host().clock(), node.config().topics());
    routes.replaceAll(route -> route.decorate(gate).decorate(metering::over));
    AliasTranslation aliases = new AliasTranslation(controller.link());
    serve(
        listeners.clients(),
        routes,
        gate,
        all -> {
          ApiRegistry apis =
              new ApiRegistry(all.stream().<ApiHandler<?>>map(aliases::over).toList(), metering);
          clientApis = apis;
          return apis;
        });
  }

  /// The handler of an API as clients reach it, behind ACLs and quotas. It is for handlers that
  /// send a request on behalf of their client.
  ApiHandler<ApiMessage> clientHandler(ApiKey api) {
    return Objects.requireNonNull(clientApis).find(api.id()).orElseThrow();
  }

  private void serve(
      List<Listeners.Bound> bound,
      List<Route<?>> routes,
      UnaryOperator<ApiHandler<?>> gate,
      Function<List<ApiHandler<?>>, ApiRegistry> registry) {
    List<ApiHandler<?>> all = new ArrayList<>(security.protect(routes));
    // Clients send ApiVersions before they authenticate.
    all.add(
        gate.apply(
            ApiVersionsHandler.announcing(
                all, node.clusterId(), node.id(), controller.metadata())));
    ApiRegistry apis = registry.apply(all);
    for (Listeners.Bound listener : bound) {
      if (listeners.controllers().contains(listener)) {
        server.serveNodes(
            listener.name(), listener.socket(), authentication.at(listener.name()), apis);
      } else {
        server.serve(listener.name(), listener.socket(), authentication.at(listener.name()), apis);
      }
    }
  }

  @Override
  public void onImage(ImageDelta delta) {
    settings.follow(delta, server);
    authentication.onImage(delta);
    followStores(delta.after(), false);
    quotas.refresh();
    server.expectBrokers(newBrokerHosts(delta));
  }

  private List<String> newBrokerHosts(ImageDelta delta) {
    return delta.changedBrokers().stream()
        .filter(id -> id != node.id())
        .flatMap(id -> delta.after().broker(id).stream())
        .filter(
            now ->
                delta.before().broker(now.id()).filter(old -> old.epoch() == now.epoch()).isEmpty())
        .flatMap(now -> now.endpoint(node.config().network().interBroker()).stream())
        .map(Broker.Endpoint::host)
        .toList();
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
