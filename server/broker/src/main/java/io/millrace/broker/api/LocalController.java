package io.millrace.broker.api;

import io.millrace.cluster.membership.BrokerLinks;
import io.millrace.cluster.metadata.ClusterMetadata;
import io.millrace.host.Clock;
import io.millrace.metadata.controller.ControllerRuntime;

/// The controller of this node. Its handlers answer NOT_CONTROLLER while another node is active.
public record LocalController(
    int nodeId,
    String clusterId,
    ControllerRuntime runtime,
    ClusterMetadata metadata,
    Clock clock,
    BrokerLinks brokerLinks) {
  public LocalController(
      int nodeId,
      String clusterId,
      ControllerRuntime runtime,
      ClusterMetadata metadata,
      Clock clock) {
    this(nodeId, clusterId, runtime, metadata, clock, new BrokerLinks(clock));
  }
}
