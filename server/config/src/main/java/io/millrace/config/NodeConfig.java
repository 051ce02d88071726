package io.millrace.config;

import io.millrace.metadata.config.BrokerKeys;
import io.millrace.metadata.config.Config;
import java.util.List;
import java.util.Optional;

/// The identity and the roles of this node in its cluster.
///
/// @param id `node.id`, or `broker.id` if only that is set
/// @param rack `broker.rack`
/// @param clusterId `cluster.id`, specific to Millrace: the cluster that a new data directory is
///   formatted for
/// @param isBroker whether it keeps partitions and serves clients (`process.roles`)
/// @param isController whether it may keep the metadata (`process.roles`)
/// @param budgets how much of the heap and the descriptors each kind of state may take
public record NodeConfig(
    int id,
    Optional<String> rack,
    Optional<String> clusterId,
    boolean isBroker,
    boolean isController,
    Budgets budgets) {
  static NodeConfig of(ServerProperties properties, Machine machine) {
    Config config = properties.config();
    List<String> roles = config.get(BrokerKeys.PROCESS_ROLES);
    return new NodeConfig(
        id(properties),
        config.find(BrokerKeys.BROKER_RACK),
        config.find(BrokerKeys.CLUSTER_ID),
        roles.contains("broker"),
        roles.contains("controller"),
        Budgets.of(config, machine));
  }

  private static int id(ServerProperties properties) {
    Config config = properties.config();
    int brokerId = config.get(BrokerKeys.BROKER_ID);
    if (properties.isSet(BrokerKeys.NODE_ID) || brokerId < 0) {
      return config.get(BrokerKeys.NODE_ID);
    }
    return brokerId;
  }
}
