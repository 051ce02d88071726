package io.millrace.broker;

import io.millrace.broker.access.Authorizer;
import io.millrace.broker.api.ConfigDescriber;
import io.millrace.broker.api.ControllerHandlers;
import io.millrace.broker.api.FollowMetadataHandler;
import io.millrace.broker.api.QuorumMessageHandler;
import io.millrace.broker.audit.AuditQueue;
import io.millrace.broker.config.ListenerSecurity;
import io.millrace.broker.guard.Guards;
import io.millrace.broker.login.NodeCredentials;
import io.millrace.broker.membership.ConnectionProbe;
import io.millrace.broker.membership.HeartbeatTiming;
import io.millrace.broker.membership.InitialAdministrator;
import io.millrace.broker.membership.InitialFeatures;
import io.millrace.broker.membership.SupportedFeatures;
import io.millrace.broker.metadata.ClusterMetadata;
import io.millrace.broker.metadata.MetadataFeed;
import io.millrace.broker.metadata.MetadataLogFactory;
import io.millrace.broker.metadata.QuorumDescriber;
import io.millrace.broker.metrics.ClusterMetrics;
import io.millrace.broker.metrics.MetricSource;
import io.millrace.broker.pages.PageAccess;
import io.millrace.broker.peer.ControllerChannel;
import io.millrace.broker.peer.QuorumChannel;
import io.millrace.broker.request.ApiHandler;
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
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The metadata of the cluster on a node. Every node follows the metadata log. A node that keeps
/// the log also sends it to others, and decides about changes while it leads.
final class ControllerPart implements Part {
  private final ControllerRuntime runtime;
  private final UnusableSettings unusable;
  private final ClusterMetrics metrics;
  private final ClusterMetadata metadata;
  private final BrokerSessions sessions;
  private final MetadataFeed feed;
  private final ControllerHandlers decisions;
  private final List<ApiHandler<?>> handlers;
  private final ControllerChannel channel;
  private final Optional<AuditQueue> audit;
  private final Optional<Authorizer> authorizer;
  private final boolean areTopicsAutomatic;
  private final PageAccess access;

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
    node.config()
        .settings()
        .find(BrokerKeys.INITIAL_ADMINISTRATOR)
        .ifPresent(
            named -> runtime.addLeadershipListener(new InitialAdministrator(host, runtime, named)));
    audit =
        node.config()
            .settings()
            .find(BrokerKeys.ACCESS_AUDIT_TOPIC)
            .filter(topic -> !topic.isBlank())
            .map(topic -> new AuditQueue(topic.strip()));
    authorizer =
        Authorizer.of(
            node.config().settings(),
            metadata,
            refusal -> audit.ifPresent(queue -> queue.offer(refusal)),
            clock);
    areTopicsAutomatic = node.config().topics().autoCreate();
    access =
        new PageAccess(
            host,
            authorizer,
            metadata,
            NodeCredentials.of(node.config().network().nodes()),
            node.config().network().web().stream()
                .filter(listener -> listener.security().tls().isPresent())
                .map(listener -> listener.security().names())
                .reduce(ListenerSecurity.NONE.names(), (_, last) -> last),
            node.config().settings().get(BrokerKeys.CONNECTION_FAILED_AUTHENTICATION_DELAY_MS));
    decisions =
        new ControllerHandlers(
            runtime,
            metadata,
            new ControllerHandlers.Node(
                node.id(), node.clusterId(), SupportedFeatures.ranges(), authorizer.isPresent()),
            clock,
            new ConfigDescriber(node.settings()),
            new QuorumDescriber(runtime.quorum(), sessions, metadata, clock)::describe);
    handlers = new ArrayList<>(decisions.all(sessions));
    handlers.add(
        new QuorumMessageHandler(
            node.clusterId(), opened.messages()::answer, opened.messages()::onDisconnected));
    handlers.add(new FollowMetadataHandler(feed));
    OwnRequests own =
        new OwnRequests(
            new ApiRegistry(handlers),
            node.config().settings().get(BrokerKeys.CONTROLLER_LISTENER_NAMES).getFirst());
    channel =
        new QuorumChannel(
            clock,
            network,
            runtime,
            own::answer,
            () -> node.directories().metadata().state().hangs());
  }

  /// The handlers, each behind its guard if there are access rules.
  List<ApiHandler<?>> guarded(List<ApiHandler<?>> handlers) {
    if (authorizer.isEmpty()) {
      return handlers;
    }
    Guards guards = new Guards(authorizer.get(), metadata, areTopicsAutomatic);
    return handlers.stream().<ApiHandler<?>>map(guards::over).toList();
  }

  private static BrokerSessions.Settings timing(Node node) {
    Config settings = node.config().settings();
    boolean isBalancing = settings.get(BrokerKeys.AUTO_LEADER_REBALANCE_ENABLE);
    HeartbeatTiming heartbeats = HeartbeatTiming.of(settings);
    return new BrokerSessions.Settings(
        node.id(),
        // No other broker could take over from one that is alone.
        node.isAlone() ? Config.FOREVER : heartbeats.sessionTimeout(),
        heartbeats.pace(),
        isBalancing
            ? settings.get(BrokerKeys.LEADER_IMBALANCE_CHECK_INTERVAL_SECONDS)
            : Duration.ZERO,
        settings.get(BrokerKeys.UNCLEAN_LEADER_ELECTION_INTERVAL_MS));
  }

  /// Decides about changes while this node leads the metadata.
  ControllerRuntime runtime() {
    return runtime;
  }

  ClusterMetadata metadata() {
    return metadata;
  }

  /// The way to the active controller, on this node or on another.
  ControllerChannel channel() {
    return channel;
  }

  /// The handlers of requests that brokers forward to the controller.
  ControllerHandlers decisions() {
    return decisions;
  }

  /// The handlers of the controller listener, for other nodes and for tools.
  List<ApiHandler<?>> controllerHandlers() {
    return handlers;
  }

  /// Begins to follow the metadata log. Returns when the metadata are up to date on this node.
  void follow() throws IOException {
    runtime.start();
  }

  @Override
  public void onImage(ImageDelta delta) {
    unusable.onImage(delta);
    authorizer.ifPresent(rules -> rules.warnOfIdleRules(delta));
    metrics.onImage(delta);
  }

  /// The refusals for the audit topic, if there is one.
  Optional<AuditQueue> audit() {
    return audit;
  }

  /// Decides who may do what, if the settings ask for that.
  Optional<Authorizer> authorizer() {
    return authorizer;
  }

  /// Decides who sees the metrics.
  PageAccess pageAccess() {
    return access;
  }

  @Override
  public List<MetricSource> metrics() {
    return List.of(metrics);
  }

  @Override
  public void close() throws IOException {
    feed.close();
    sessions.close();
    runtime.close();
  }
}
