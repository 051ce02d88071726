package io.millrace.client;

import io.millrace.client.fetch.Offsets;
import io.millrace.client.internal.work.Start;
import io.millrace.protocol.TopicPartition;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The start positions for a group without committed offsets.
final class StartPositions {
  private StartPositions() {}

  /// A start position that depends on when it is resolved.
  private interface Moving extends Start {
    @Override
    default boolean movesWithTime() {
      return true;
    }
  }

  static Start beginning(Offsets offsets) {
    return (partitions, deadline) -> offsets.onceUntil(deadline).start(partitions);
  }

  static Start since(Offsets offsets, Instant time) {
    return (Moving) (partitions, deadline) -> offsets.onceUntil(deadline).since(partitions, time);
  }

  /// Starts existing partitions at their end, and partitions added later at their beginning,
  /// because a new partition receives records before the group assigns it.
  ///
  /// @param existing the topics' current partition counts
  static Start end(Offsets offsets, Map<String, Integer> existing) {
    return (Moving)
        (partitions, deadline) -> {
          List<TopicPartition> old = new ArrayList<>();
          List<TopicPartition> added = new ArrayList<>();
          for (TopicPartition each : partitions) {
            (each.partition() < existing.getOrDefault(each.topic(), 0) ? old : added).add(each);
          }
          Offsets once = offsets.onceUntil(deadline);
          Map<TopicPartition, Long> positions = new TreeMap<>(once.end(old));
          positions.putAll(once.start(added));
          return positions;
        };
  }
}
