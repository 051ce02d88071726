package io.millrace.broker;

import io.millrace.broker.config.BrokerConfig;
import io.millrace.broker.config.QuorumConfig;
import io.millrace.broker.membership.NodeResources;
import io.millrace.broker.settings.BrokerSettings;
import io.millrace.host.Host;
import io.millrace.storage.directory.LogDirectories;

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
}
