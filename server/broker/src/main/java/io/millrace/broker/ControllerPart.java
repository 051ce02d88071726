package io.millrace.broker;

import io.millrace.broker.api.ControllerLink;
import io.millrace.broker.api.LocalController;
import io.millrace.broker.api.Route;
import io.millrace.broker.api.controller.ControllerRoutes;
import io.millrace.broker.membership.ConnectionProbe;
import io.millrace.broker.membership.HeartbeatTiming;
import io.millrace.broker.membership.InitialAdministrator;
import io.millrace.broker.membership.InitialFeatures;
import io.millrace.broker.metadata.ClusterMetadata;
import io.millrace.broker.metadata.MetadataFeed;
import io.millrace.broker.metadata.MetadataLogFactory;
import io.millrace.broker.metadata.QuorumDescriber;
import io.millrace.broker.metrics.ClusterMetrics;
import io.millrace.broker.metrics.MetricSource;
import io.millrace.broker.peer.ControllerChannel;
import io.millrace.broker.peer.QuorumChannel;
import io.millrace.broker.request.ApiRegistry;
import io.millrace.broker.request.OwnRequests;
import io.millrace.broker.settings.UnusableSettings;
import io.millrace.connection.ConnectionPool;
import io.millrace.host.Clock;
import io.millrace.host.Host;
import io.millrace.metadata.ImageDelta;
import io.millrace.metadata.config.BrokerKeys;
import io.millrace.metadata.config.Config;
import io.millrace.metadata.controller.BrokerSessions;
import io.millrace.metadata.controller.ControllerRuntime;
import io.millrace.metadata.controller.balance.Balancer;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// The cluster metadata on a node. Every node follows the metadata log. A node that stores the log
/// also serves it to others, and is the active controller while it leads.
final class ControllerPart implements Part {
  private final ControllerRuntime runtime;
  private final UnusableSettings unusable;
  private final ClusterMetrics metrics;
  private final ClusterMetadata metadata;
  private final BrokerSessions sessions;
  private final Balancer balancer;
  private final MetadataFeed feed;
  private final ControllerRoutes routes;
  private final List<Route<?>> listenerRoutes;
  private final ControllerChannel channel;
  private final ControllerLink link;

  /// @param opened the metadata log, which [#close] closes
  ControllerPart(Node node, MetadataLogFactory.Opened opened, ConnectionPool network) {
    Host host = node.host();
    Clock clock = host.clock();
    runtime = new ControllerRuntime(host, opened.log(), node.config().settings());
    unusable = new UnusableSettings(node.config().settings());
    metadata = new ClusterMetadata(runtime::image, clock);
    metrics =
        new ClusterMetrics(
            node.id(), metadata, runtime.quorum()::describe, runtime::commits, clock);
    sessions =
        new BrokerSessions(
            host,
            runtime,
            timing(node),
            new ConnectionProbe(host.net(), clock, node.config().network().interBroker()));
    feed = new MetadataFeed(host, node.clusterId(), metadata, runtime.quorum()::describe);
    runtime.addCommitListener(feed);
    runtime.addLeadershipListener(sessions);
    runtime.addLeadershipListener(new InitialFeatures(host, runtime));
    runtime.addLeadershipListener(feed);
    balancer = new Balancer(host, runtime, node.config().settings());
    runtime.addLeadershipListener(balancer);
    node.config()
        .settings()
        .find(BrokerKeys.INITIAL_ADMINISTRATOR)
        .ifPresent(
            named -> runtime.addLeadershipListener(new InitialAdministrator(host, runtime, named)));
    routes =
        ControllerRoutes.of(
            new LocalController(node.id(), node.clusterId(), runtime, metadata, clock),
            node.settings(),
            node.config(),
            new QuorumDescriber(runtime.quorum(), sessions, metadata, clock)::describe,
            balancer);
    listenerRoutes = new ArrayList<>(routes.atController(sessions, balancer));
    listenerRoutes.addAll(routes.ofMetadataLog(opened, feed));

    OwnRequests own =
        new OwnRequests(
            new ApiRegistry(Route.unguarded(listenerRoutes)),
            node.config().settings().get(BrokerKeys.CONTROLLER_LISTENER_NAMES).getFirst());
    channel =
        new QuorumChannel(
            clock,
            network,
            runtime,
            own::answer,
            () -> node.directories().metadata().state().hangs());
    link = new ControllerLink(runtime::isLeading, channel, metadata, clock);
  }

  private static BrokerSessions.Settings timing(Node node) {
    Config settings = node.config().settings();
    boolean isBalancing = !node.isAlone() && settings.get(BrokerKeys.AUTO_LEADER_REBALANCE_ENABLE);
    HeartbeatTiming heartbeats = HeartbeatTiming.of(settings);
    return new BrokerSessions.Settings(
        node.id(),
        // A single node has no other broker to fail over to.
        node.isAlone() ? Config.FOREVER : heartbeats.sessionTimeout(),
        heartbeats.pace(),
        isBalancing
            ? settings.get(BrokerKeys.LEADER_IMBALANCE_CHECK_INTERVAL_SECONDS)
            : Duration.ZERO,
        settings.get(BrokerKeys.UNCLEAN_LEADER_ELECTION_INTERVAL_MS));
  }

  /// Decides on metadata changes while this node is the active controller.
  ControllerRuntime runtime() {
    return runtime;
  }

  ClusterMetadata metadata() {
    return metadata;
  }

  /// The channel to the active controller, on this node or another.
  ControllerChannel channel() {
    return channel;
  }

  ControllerLink link() {
    return link;
  }

  /// The APIs of the controller, by subject.
  ControllerRoutes subjects() {
    return routes;
  }

  /// The APIs of the controller listener, for other nodes and for tools.
  List<Route<?>> listenerRoutes() {
    return listenerRoutes;
  }

  /// Starts following the metadata log. Returns once this node has caught up.
  void follow() throws IOException {
    runtime.start();
  }

  @Override
  public void onImage(ImageDelta delta) {
    unusable.onImage(delta);

    metrics.onImage(delta);
  }

  @Override
  public List<MetricSource> metrics() {
    return List.of(metrics);
  }

  @Override
  public void close() throws IOException {
    feed.close();
    balancer.close();
    sessions.close();
    runtime.close();
  }
}
