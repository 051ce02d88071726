package io.millrace.cluster;

import io.millrace.cluster.membership.NodeResources;
import io.millrace.cluster.peer.PeerConnections;
import io.millrace.config.BrokerConfig;
import io.millrace.config.QuorumConfig;
import io.millrace.host.Host;
import io.millrace.listeners.request.ApiRegistry;
import io.millrace.listeners.request.OwnRequests;
import io.millrace.listeners.route.Route;
import io.millrace.listeners.settings.BrokerSettings;
import io.millrace.storage.directory.LogDirectories;
import java.util.List;

/// The dependencies that all parts of a node share.
public record Node(
    Host host,
    BrokerConfig config,
    BrokerSettings settings,
    LogDirectories directories,
    NodeResources resources) {
  public int id() {
    return config.node().id();
  }

  public String clusterId() {
    return directories.clusterId();
  }

  /// Whether the cluster has no other node.
  public boolean isAlone() {
    return config.quorum().membership() == QuorumConfig.Membership.ALONE;
  }

  /// Handles requests to this broker in-process: a single node may be unable to authenticate to
  /// itself.
  public PeerConnections withSelf(List<Route<?>> routes, PeerConnections others) {
    OwnRequests own =
        new OwnRequests(new ApiRegistry(Route.unguarded(routes)), config.network().interBroker());
    return (broker, api, version, request, deadline) ->
        broker == id()
            ? own.answer(api, version, request)
            : others.send(broker, api, version, request, deadline);
  }
}
