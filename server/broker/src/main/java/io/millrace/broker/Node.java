package io.millrace.broker;

import io.millrace.broker.api.Route;
import io.millrace.broker.config.BrokerConfig;
import io.millrace.broker.config.QuorumConfig;
import io.millrace.broker.membership.NodeResources;
import io.millrace.broker.peer.PeerConnections;
import io.millrace.broker.request.ApiRegistry;
import io.millrace.broker.request.OwnRequests;
import io.millrace.broker.settings.BrokerSettings;
import io.millrace.host.Host;
import io.millrace.storage.directory.LogDirectories;
import java.util.List;

/// The dependencies that all parts of a node share.
record Node(
    Host host,
    BrokerConfig config,
    BrokerSettings settings,
    LogDirectories directories,
    NodeResources resources) {
  int id() {
    return config.node().id();
  }

  String clusterId() {
    return directories.clusterId();
  }

  /// Whether the cluster has no other node.
  boolean isAlone() {
    return config.quorum().membership() == QuorumConfig.Membership.ALONE;
  }

  /// Handles requests to this broker in-process: a single node may be unable to authenticate to
  /// itself.
  PeerConnections withSelf(List<Route<?>> routes, PeerConnections others) {
    OwnRequests own =
        new OwnRequests(new ApiRegistry(Route.unguarded(routes)), config.network().interBroker());
    return (broker, api, version, request, deadline) ->
        broker == id()
            ? own.answer(api, version, request)
            : others.send(broker, api, version, request, deadline);
  }
}
