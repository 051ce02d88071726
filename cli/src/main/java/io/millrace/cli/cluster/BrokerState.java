package io.millrace.cli.cluster;

import io.millrace.ops.cluster.ClusterOperations;
import io.millrace.protocol.BrokerMode;
import java.io.IOException;
import java.util.Optional;

/// The state of a broker, whether or not the command can reach it.
///
/// @param address empty if the broker lacks the listener of the command
record BrokerState(BrokerMode mode, boolean isFenced, Optional<String> address) {
  /// DescribeCluster omits a broker that lacks the listener of the request, so the controller is
  /// asked before the node counts as no broker.
  static Optional<BrokerState> find(ClusterOperations client, Retries retries, int id)
      throws IOException, InterruptedException {
    Optional<BrokerState> listed =
        retries.get(client::cluster).brokers().stream()
            .filter(each -> each.brokerId() == id)
            .findFirst()
            .map(
                each ->
                    of(each.mode(), each.isFenced(), Optional.of(each.host() + ":" + each.port())));
    return listed.isPresent() || !client.hasBalancer()
        ? listed
        : Drain.find(retries.get(() -> client.balance(0)), id)
            .map(each -> of(each.mode(), each.isFenced(), Optional.empty()));
  }

  private static BrokerState of(long mode, boolean isFenced, Optional<String> address) {
    return new BrokerState(BrokerMode.forId(mode).orElse(BrokerMode.NORMAL), isFenced, address);
  }
}
