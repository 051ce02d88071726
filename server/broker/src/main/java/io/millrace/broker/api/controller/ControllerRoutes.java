package io.millrace.broker.api.controller;

import io.millrace.broker.access.Authorizer;
import io.millrace.broker.api.ControllerLink;
import io.millrace.broker.api.ControllerReply;
import io.millrace.broker.api.Guard;
import io.millrace.broker.api.LocalController;
import io.millrace.broker.api.Route;
import io.millrace.broker.api.access.AccessRoutes;
import io.millrace.broker.api.cluster.ClusterRoutes;
import io.millrace.broker.api.setting.ConfigDescriber;
import io.millrace.broker.api.setting.SettingRoutes;
import io.millrace.broker.api.topic.TopicRoutes;
import io.millrace.broker.api.trash.TrashRoutes;
import io.millrace.broker.config.BrokerConfig;
import io.millrace.broker.membership.SupportedFeatures;
import io.millrace.broker.metadata.MetadataFeed;
import io.millrace.broker.metadata.MetadataLogFactory;
import io.millrace.broker.request.ApiHandler;
import io.millrace.broker.settings.BrokerSettings;
import io.millrace.host.Clock;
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
      BrokerSettings settings,
      BrokerConfig config,
      Supplier<Quorum.Description> quorum,
      Balancer balancer) {
    ConfigDescriber describer = new ConfigDescriber(settings);
    return new ControllerRoutes(
        local,
        new TopicRoutes(local, describer, config.topics().autoCreate()),
        new SettingRoutes(local, describer),
        new ClusterRoutes(local, SupportedFeatures.ranges(), quorum, balancer),
        new AccessRoutes(local, Authorizer.isConfigured(config.settings())));
  }

  /// The routes of the controller listener, except [#ofMetadataLog].
  public List<Route<?>> atController(BrokerSessions sessions, Balancer balancer) {
    ControllerRuntime runtime = local.runtime();
    Clock clock = local.clock();
    List<Route<?>> all = new ArrayList<>();
    all.add(forNodes(new BrokerRegistrationHandler(local.clusterId(), sessions, clock)));
    all.add(forNodes(new BrokerHeartbeatHandler(sessions, balancer, runtime, clock)));
    all.add(forNodes(new ControllerRegistrationHandler(runtime, clock)));
    all.add(forNodes(new AlterPartitionHandler(runtime, clock)));
    all.add(forNodes(new AssignReplicasToDirsHandler(runtime, clock)));
    all.add(forNodes(new AllocateProducerIdsHandler(runtime, clock)));
    all.add(forNodes(new AlterArchiveHandler(new ControllerReply(runtime, clock))));
    all.addAll(topics.atController());
    all.addAll(TrashRoutes.atController(local));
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
    all.add(TrashRoutes.forwarded(local, link));
    all.addAll(settings.forwarded(link));
    all.addAll(cluster.forwarded(link));
    all.addAll(access.forwarded(link));
    return all;
  }

  private static <Q extends ApiMessage> Route<Q> forNodes(ApiHandler<Q> handler) {
    return new Route<>(handler, Guard.nodesOnly());
  }
}
