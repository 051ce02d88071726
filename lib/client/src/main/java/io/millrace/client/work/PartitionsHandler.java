package io.millrace.client.work;

import io.millrace.protocol.TopicPartition;
import java.util.Set;

/// A program's code for partitions that its member gets or gives up.
@FunctionalInterface
public interface PartitionsHandler {
  PartitionsHandler NONE = partitions -> {};

  /// An exception fails the subscription.
  void handle(Set<TopicPartition> partitions) throws Exception;
}
