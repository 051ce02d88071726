package io.millrace.broker.api.controller;

import io.millrace.broker.api.ControllerLink;
import io.millrace.broker.api.LatestMetadata;
import io.millrace.broker.api.LocalController;
import io.millrace.broker.api.access.AccessRoutes;
import io.millrace.broker.api.cluster.ClusterRoutes;
import io.millrace.broker.api.setting.ConfigDescriber;
import io.millrace.broker.api.setting.SettingRoutes;
import io.millrace.broker.api.topic.TopicRoutes;
import io.millrace.cluster.membership.SupportedFeatures;
import io.millrace.cluster.metadata.MetadataFeed;
import io.millrace.cluster.metadata.MetadataLogFactory;
import io.millrace.config.BrokerConfig;
import io.millrace.host.Clock;
import io.millrace.listeners.StoreChanges;
import io.millrace.listeners.request.ApiHandler;
import io.millrace.listeners.route.Guard;
import io.millrace.listeners.route.Route;
import io.millrace.listeners.settings.BrokerSettings;
import io.millrace.metadata.controller.BrokerSessions;
import io.millrace.metadata.controller.ControllerRuntime;
import io.millrace.metadata.controller.balance.Balancer;
import io.millrace.metadata.log.Quorum;
import io.millrace.protocol.ApiMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/// The APIs that the controller serves: those between nodes, and the APIs of each subject that
/// change the metadata. Brokers forward the latter.
public record ControllerRoutes(
    LocalController local,
    TopicRoutes topics,
    SettingRoutes settings,
    ClusterRoutes cluster,
    AccessRoutes access) {
  /// Creates the routes of all subjects.
  ///
  /// @param quorum the response to DescribeQuorum while this node is the active controller
  public static ControllerRoutes of(
      LocalController local,
      LatestMetadata latest,
      BrokerSettings settings,
      BrokerConfig config,
      StoreChanges stores,
      Supplier<Quorum.Description> quorum,
      Balancer balancer) {
    ConfigDescriber describer = new ConfigDescriber(settings, config.node().budgets());
    return new ControllerRoutes(
        local,
        new TopicRoutes(local, describer, config.topics().autoCreate()),
        new SettingRoutes(local, latest, describer, config, stores),
        new ClusterRoutes(local, SupportedFeatures.ranges(), quorum, balancer),
        new AccessRoutes(local, latest, config));
  }

  /// The routes of the controller listener, except [#ofMetadataLog].
  public List<Route<?>> atController(BrokerSessions sessions, Balancer balancer) {
    ControllerRuntime runtime = local.runtime();
    Clock clock = local.clock();
    List<Route<?>> all = new ArrayList<>();
    all.add(forNodes(new BrokerRegistrationHandler(local.clusterId(), sessions, clock)));
    all.add(
        forNodes(
            new BrokerHeartbeatHandler(sessions, balancer, runtime, clock, local.brokerLinks())));
    all.add(forNodes(new ControllerRegistrationHandler(runtime, clock)));
    all.add(forNodes(new AlterPartitionHandler(runtime, clock)));
    all.add(forNodes(new AssignReplicasToDirsHandler(runtime, clock)));
    all.add(forNodes(new AllocateProducerIdsHandler(runtime, clock)));

    all.addAll(topics.atController());

    all.addAll(settings.atController());
    all.addAll(cluster.atController());
    all.addAll(access.atController());
    return all;
  }

  /// The routes by which nodes replicate the metadata log.
  public List<Route<?>> ofMetadataLog(MetadataLogFactory.Opened opened, MetadataFeed feed) {
    return List.of(
        forNodes(
            new QuorumMessageHandler(
                local.clusterId(), opened.messages()::answer, opened.messages()::onDisconnected)),
        forNodes(new FollowMetadataHandler(feed)));
  }

  /// The routes of a broker for requests that only the controller can handle.
  public List<Route<?>> forwarded(ControllerLink link) {
    List<Route<?>> all = new ArrayList<>(topics.forwarded(link));

    all.addAll(settings.forwarded(link));
    all.addAll(cluster.forwarded(link));
    all.addAll(access.forwarded(link));
    return all;
  }

  private static <Q extends ApiMessage> Route<Q> forNodes(ApiHandler<Q> handler) {
    return new Route<>(handler, Guard.nodesOnly());
  }
}
