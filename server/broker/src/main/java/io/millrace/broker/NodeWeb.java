package io.millrace.broker;

import io.millrace.cluster.Node;
import io.millrace.config.BrokerConfig;
import io.millrace.config.Listener;
import io.millrace.config.ListenerSecurity;
import io.millrace.config.NetworkConfig;
import io.millrace.config.SaslSettings;
import io.millrace.host.Net;
import io.millrace.http.Authenticator;
import io.millrace.http.HttpRequest;
import io.millrace.http.Pages;
import io.millrace.http.WebServer;
import io.millrace.listeners.SecureNet;
import io.millrace.listeners.metrics.MetricSource;
import io.millrace.listeners.metrics.WebArea;
import io.millrace.listeners.metrics.WebMetrics;
import io.millrace.listeners.pages.NodePages;
import io.millrace.listeners.pages.UserPages;
import io.millrace.listeners.pages.WebPasswords;
import io.millrace.listeners.pages.WebTokens;
import io.millrace.listeners.pages.WebUsers;
import io.millrace.listeners.route.Guard;
import io.millrace.listeners.route.Route;
import io.millrace.listeners.tunnel.AssumeUserHandler;
import io.millrace.listeners.tunnel.Tunnels;
import io.millrace.metadata.CommittedMetadata;
import io.millrace.metadata.config.BrokerKeys;
import io.millrace.metadata.config.Config;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The HTTP listeners of a node. They open before its parts exist, because recovery may take long
/// and probes must be answered meanwhile.
final class NodeWeb {
  private static final Logger LOG = LoggerFactory.getLogger(NodeWeb.class);

  private final BrokerConfig config;
  private final SecureNet net;
  private final NodePages pages;
  private final UserPages userPages;
  private final Map<String, WebArea> featureAreas = new TreeMap<>();
  private final List<Net.Endpoint> endpoints = new ArrayList<>();

  /// @param process the metrics of the process
  /// @param application creates the pages for all paths that neither the node nor a feature serves
  NodeWeb(
      BrokerConfig config,
      SecureNet net,
      List<Feature> features,
      MetricSource process,
      Optional<Function<Authenticator, Pages>> application) {
    this.config = config;
    this.net = net;
    pages =
        new NodePages(
            process,
            config.settings().get(BrokerKeys.METRICS_NAMES).equals("grafana"),
            config.settings().get(BrokerKeys.METRICS_MAX_SERIES));
    for (Feature feature : features) {
      feature.httpPaths().forEach(path -> featureAreas.put(path, feature.httpArea()));
    }
    userPages =
        new UserPages(
            featureAreas.keySet(), application.orElse(_ -> pages), config.node().isBroker());
  }

  /// Opens the listeners. If an address is taken, the node starts without it and logs a warning.
  void listen(WebServer server) {
    for (Listener listener : config.network().web()) {
      try {
        Net.Listener socket =
            net.of(listener.security(), BrokerKeys.HTTP_LISTENERS.name()).listen(listener.bind());
        server.serve(
            socket,
            new HttpRequest.Entrance(listener.isLoopback(), listener.security().tls().isPresent()),
            pages.and(userPages));
        endpoints.add(socket.endpoint());
      } catch (IOException e) {
        LOG.warn(
            "No metrics and health checks over HTTP: {}. Set {} to another address, or leave it empty",
            e.getMessage(),
            BrokerKeys.HTTP_LISTENERS);
      }
    }
  }

  List<Net.Endpoint> endpoints() {
    return List.copyOf(endpoints);
  }

  /// The areas of the features, by the first segments of their paths.
  Map<String, WebArea> featureAreas() {
    return featureAreas;
  }

  /// The metrics and the health of the node.
  NodePages pages() {
    return pages;
  }

  /// The route by which the pages of other brokers act as their users here.
  static Route<?> tunnelRoute(Node node) {
    return new Route<>(
        new AssumeUserHandler(node.config().network().interBroker()), Guard.nodesOnly());
  }

  /// Lets users in, once the broker serves clients.
  void admitUsers(
      Node node,
      CommittedMetadata metadata,
      ConnectionsPart connections,
      SecurityPart security,
      WebPasswords passwords,
      WebTokens tokens,
      WebMetrics metrics,
      Hooks hooks)
      throws IOException {
    NetworkConfig network = node.config().network();
    Config settings = node.config().settings();
    ListenerSecurity brokers = network.nodes().brokers();
    Tunnels tunnels =
        new Tunnels(
            node.host(),
            connections.interBrokerEndpoint(),
            () -> metadata.committed().brokers().size() <= 1,
            connections,
            new Tunnels.Peers(
                net.of(brokers, "connections to other nodes"),
                brokers.sasl().flatMap(SaslSettings::own),
                security.authorizer().isPresent()));
    String anonymous = settings.get(BrokerKeys.HTTP_ANONYMOUS_ACCESS);
    WebUsers.Rules rules =
        new WebUsers.Rules(
            anonymous.equals("local")
                && network.listeners().stream().anyMatch(Listener::allowsAnonymous),
            anonymous.equals("all"),
            settings.get(BrokerKeys.HTTP_PASSWORDS_REQUIRE_TLS),
            security.webNames());
    userPages.begin(
        new WebUsers(
            rules,
            passwords,
            tokens,
            connections.authentication().signOn(tunnels, metrics),
            tunnels),
        hooks.pages(),
        security.authorizer());
  }

  /// The parts are about to close.
  void end() {
    userPages.end();
    pages.end();
  }
}
