package io.millrace.client.work;

import io.millrace.protocol.TopicPartition;
import java.util.Set;

/// A rebalance callback for partitions that are assigned, revoked or lost.
@FunctionalInterface
public interface PartitionsHandler {
  PartitionsHandler NONE = partitions -> {};

  /// Handles the change. An exception fails the subscription.
  void handle(Set<TopicPartition> partitions) throws Exception;
}
