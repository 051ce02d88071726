package io.millrace.client.internal.work;

import io.millrace.host.Deadline;
import io.millrace.protocol.TopicPartition;
import java.util.Collection;
import java.util.Map;

/// Resolves the start offsets of partitions that have no committed offset.
public interface Start {
  /// Omits partitions whose leaders do not respond by the deadline.
  Map<TopicPartition, Long> of(Collection<TopicPartition> partitions, Deadline deadline);

  /// Whether a later lookup may return a higher offset. The first result must then be committed, or
  /// a restart would skip records.
  default boolean movesWithTime() {
    return false;
  }
}
