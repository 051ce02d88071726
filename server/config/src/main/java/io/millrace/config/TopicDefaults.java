package io.millrace.config;

import io.millrace.metadata.config.BrokerKeys;
import io.millrace.metadata.config.Config;

/// The defaults for topics that are created on first use. Values that the broker does not set are
/// left to the controller, which may be a separate node with other defaults.
///
/// @param autoCreate `auto.create.topics.enable`
/// @param partitions `num.partitions`, or -1
/// @param replicationFactor `default.replication.factor`, or -1
public record TopicDefaults(boolean autoCreate, int partitions, short replicationFactor) {
  private static final int CONTROLLERS = -1;

  static TopicDefaults of(ServerProperties properties) {
    Config config = properties.config();
    int factor = config.get(BrokerKeys.DEFAULT_REPLICATION_FACTOR);
    if (factor < 1 || factor > Short.MAX_VALUE) {
      throw properties.invalidValue(
          BrokerKeys.DEFAULT_REPLICATION_FACTOR, "must be from 1 to " + Short.MAX_VALUE);
    }
    return new TopicDefaults(
        config.get(BrokerKeys.AUTO_CREATE_TOPICS_ENABLE),
        config.isGiven(BrokerKeys.NUM_PARTITIONS)
            ? config.get(BrokerKeys.NUM_PARTITIONS)
            : CONTROLLERS,
        (short) (config.isGiven(BrokerKeys.DEFAULT_REPLICATION_FACTOR) ? factor : CONTROLLERS));
  }
}
