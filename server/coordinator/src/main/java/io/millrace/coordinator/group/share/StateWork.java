package io.millrace.coordinator.group.share;

import io.millrace.coordinator.share.SharePartitionKey;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.Topic;
import io.millrace.protocol.Uuid;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;

/// What the share coordinator must do for a share group. The group coordinator decides it, and the
/// handler of the request carries it out.
///
/// @param groupEpoch at which the work was decided
/// @param deletions the number of partitions of each topic whose state is to be deleted
/// @param initializations the same for topics that must have a state
public record StateWork(
    String groupId,
    int groupEpoch,
    Map<Uuid, Integer> deletions,
    Map<Uuid, Integer> initializations) {

  /// Returns the deletions that the group has begun, and optionally its listed topics.
  static StateWork of(ShareGroup group, ClusterImage image, boolean initializes) {
    Map<Uuid, Integer> deletions = new TreeMap<>();
    for (Uuid id : group.topics().deleting().keySet()) {
      deletions.put(id, image.topic(id).map(Topic::partitionCount).orElse(0));
    }
    Map<Uuid, Integer> initializations = new TreeMap<>();
    if (initializes) {
      group
          .topics()
          .listed()
          .forEach((id, topic) -> initializations.put(id, topic.partitionCount()));
    }
    return new StateWork(group.id(), group.epoch(), deletions, initializations);
  }

  /// Returns the share partitions of this group for the given topics.
  public List<SharePartitionKey> keysOf(Map<Uuid, Integer> partitionCounts) {
    List<SharePartitionKey> keys = new ArrayList<>();
    partitionCounts.forEach(
        (topic, count) ->
            IntStream.range(0, count)
                .forEach(index -> keys.add(new SharePartitionKey(groupId, topic, index))));
    return keys;
  }
}
