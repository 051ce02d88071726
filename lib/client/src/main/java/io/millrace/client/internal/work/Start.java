package io.millrace.client.internal.work;

import io.millrace.host.Deadline;
import io.millrace.protocol.TopicPartition;
import java.util.Collection;
import java.util.Map;

/// Where to begin in partitions of which nothing is committed.
public interface Start {
  /// Leaves out those whose leaders do not answer by the deadline.
  Map<TopicPartition, Long> of(Collection<TopicPartition> partitions, Deadline deadline);

  /// Whether asking later may give a later offset, so that a restart would skip records unless the
  /// first answer is committed.
  default boolean movesWithTime() {
    return false;
  }
}
