package io.millrace.broker;

import io.millrace.broker.api.ControllerLink;
import io.millrace.broker.api.LatestMetadata;
import io.millrace.broker.api.LocalController;
import io.millrace.broker.api.controller.ControllerRoutes;
import io.millrace.broker.metrics.ClusterMetrics;
import io.millrace.cluster.Node;
import io.millrace.cluster.Part;
import io.millrace.cluster.membership.ConnectionProbe;
import io.millrace.cluster.membership.HeartbeatTiming;
import io.millrace.cluster.membership.InitialAdministrator;
import io.millrace.cluster.membership.InitialFeatures;
import io.millrace.cluster.membership.VoterProbe;
import io.millrace.cluster.metadata.ClusterMetadata;
import io.millrace.cluster.metadata.MetadataFeed;
import io.millrace.cluster.metadata.MetadataLogFactory;
import io.millrace.cluster.metadata.QuorumDescriber;
import io.millrace.cluster.peer.ControllerChannel;
import io.millrace.cluster.peer.PeerCalls;
import io.millrace.cluster.peer.QuorumChannel;
import io.millrace.connection.ConnectionPool;
import io.millrace.host.Clock;
import io.millrace.host.Host;
import io.millrace.listeners.StoreChanges;
import io.millrace.listeners.metrics.MetricSource;
import io.millrace.listeners.net.UrgentApis;
import io.millrace.listeners.request.ApiRegistry;
import io.millrace.listeners.request.OwnRequests;
import io.millrace.listeners.route.Route;
import io.millrace.listeners.settings.UnusableSettings;
import io.millrace.metadata.ImageDelta;
import io.millrace.metadata.config.BrokerKeys;
import io.millrace.metadata.config.Config;
import io.millrace.metadata.controller.BrokerSessions;
import io.millrace.metadata.controller.ControllerRuntime;
import io.millrace.metadata.controller.balance.Balancer;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.message.ApiKey;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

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
  private final ControllerChannel heartbeats;
  private final ControllerLink link;

  private final OwnRequests own;

  /// @param opened the metadata log, which [#close] closes
  /// @param forwarding for the requests to the controller that clients cause
  /// @param stores the key stores of the listeners
  ControllerPart(
      Node node,
      MetadataLogFactory.Opened opened,
      ConnectionPool network,
      ConnectionPool forwarding,
      StoreChanges stores,
      Function<LocalController, List<Route<?>>> featureRoutes) {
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
    BooleanSupplier isViewStale = () -> node.directories().metadata().state().hangs();
    feed =
        new MetadataFeed(
            host,
            node.clusterId(),
            metadata,
            runtime.quorum()::describe,
            () -> isViewStale.getAsBoolean() && !runtime.isLeading());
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
    channel =
        new QuorumChannel(
            clock,
            node.clusterId(),
            new PeerCalls(host, forwarding, network, UrgentApis.ALL),
            runtime,
            this::answerOwn,
            isViewStale);
    heartbeats = new VoterProbe(host, channel, network, node.clusterId());
    link = new ControllerLink(runtime::isLeading, channel, metadata, clock);

    LocalController local =
        new LocalController(node.id(), node.clusterId(), runtime, metadata, clock);
    routes =
        ControllerRoutes.of(
            local,
            new LatestMetadata(link),
            node.settings(),
            node.config(),
            stores,
            new QuorumDescriber(runtime.quorum(), sessions, metadata, clock)::describe,
            balancer);
    listenerRoutes = new ArrayList<>(routes.atController(sessions, balancer));
    listenerRoutes.addAll(routes.ofMetadataLog(opened, feed));
    listenerRoutes.addAll(featureRoutes.apply(local));
    own =
        new OwnRequests(
            new ApiRegistry(Route.unguarded(listenerRoutes)),
            node.config().settings().get(BrokerKeys.CONTROLLER_LISTENER_NAMES).getFirst());
  }

  private ApiMessage answerOwn(ApiKey api, short version, ApiMessage request)
      throws IOException, InterruptedException {
    return own.answer(api, version, request);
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

  /// Like [#channel], for the task that sends this broker's heartbeats.
  ControllerChannel heartbeatChannel() {
    return heartbeats;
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
