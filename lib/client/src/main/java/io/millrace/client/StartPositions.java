package io.millrace.client;

import io.millrace.client.cluster.Cluster;
import io.millrace.client.cluster.TopicView;
import io.millrace.client.fetch.Offsets;
import io.millrace.client.internal.group.GroupOffsets;
import io.millrace.client.internal.observe.Events;
import io.millrace.client.internal.work.Start;
import io.millrace.client.observe.ClientEvent.Kind;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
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

  /// Starts existing partitions at their end, and those added or recreated later at their
  /// beginning, because a new partition receives records before the group assigns it.
  ///
  /// @param existing the topics as they are now
  /// @param isShared whether other programs may read other partitions under the same group id, so
  ///   that offsets for a topic do not show that its other partitions are new
  static Start end(
      Offsets offsets,
      Map<String, TopicView> existing,
      GroupOffsets group,
      boolean isShared,
      Cluster cluster) {
    Events events = cluster.observation().events();
    // Ask before joining. Later, the first commits of a new group would make its other partitions
    // look new.
    Set<String> known = group.topicsWithOffsets();
    return (Moving)
        (partitions, deadline) -> {
          List<TopicPartition> old = new ArrayList<>();
          List<TopicPartition> added = new ArrayList<>();
          for (TopicPartition each : partitions) {
            boolean isAdded =
                isNew(each, existing, cluster) || (!isShared && known.contains(each.topic()));
            (isAdded ? added : old).add(each);
          }
          Offsets once = offsets.onceUntil(deadline);
          Map<TopicPartition, Long> positions = new TreeMap<>(once.end(old));
          // The lookup may have revealed that a topic was recreated.
          old.stream().filter(each -> isNew(each, existing, cluster)).forEach(added::add);
          added.forEach(positions::remove);
          if (!known.isEmpty()) {
            reportSkipped(once.start(positions.keySet()), positions, group.groupId(), events);
          }
          positions.putAll(once.start(added));
          return positions;
        };
  }

  private static boolean isNew(
      TopicPartition partition, Map<String, TopicView> existing, Cluster cluster) {
    TopicView before = existing.get(partition.topic());
    Uuid now = cluster.metadata().view().topicId(partition.topic());
    return before == null
        || partition.partition() >= before.partitions().size()
        || !(now.isZero() || now.equals(before.id()));
  }

  private static void reportSkipped(
      Map<TopicPartition, Long> starts,
      Map<TopicPartition, Long> ends,
      String groupId,
      Events events) {
    ends.forEach(
        (partition, end) -> {
          long start = starts.getOrDefault(partition, 0L);
          if (start < end) {
            String text =
                "fromEnd() skips offsets %d to %d, because the group has offsets only for other partitions. To read them, stop the group and seek to offset %d"
                    .formatted(start, end - 1, start);
            events.report(
                Kind.RECORDS_SKIPPED, "group '" + groupId + "', " + partition, text, null);
          }
        });
  }
}
