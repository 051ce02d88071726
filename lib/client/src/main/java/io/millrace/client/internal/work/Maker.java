package io.millrace.client.internal.work;

import io.millrace.protocol.TopicPartition;
import java.util.Collection;

/// Makes what works on the partitions that the group gives to this program.
interface Maker {
  PartitionTask make(Held held, long start);

  /// Ends what the last owners of partitions may have left open. The group is asked after that
  /// where to begin.
  default void takeOver(Collection<TopicPartition> partitions) {}
}
