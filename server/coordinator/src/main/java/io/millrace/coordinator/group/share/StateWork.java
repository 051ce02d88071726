package io.millrace.coordinator.group.share;

import io.millrace.coordinator.share.SharePartitionKey;
import io.millrace.coordinator.share.ShareStateCommand.Delete;
import io.millrace.coordinator.share.ShareStateCommand.Initialize;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.Topic;
import io.millrace.protocol.Uuid;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// What the share coordinator must do for a share group. The group coordinator decides it, and the
/// handler of the request carries it out.
///
/// @param groupEpoch at which the work was decided
/// @param deletions the number of partitions of each topic whose state is to be deleted
/// @param initializations the topics that must have a state
public record StateWork(
    String groupId,
    int groupEpoch,
    Map<Uuid, Integer> deletions,
    Map<Uuid, StatefulTopics.Listed> initializations) {

  /// Returns the deletions that the group has begun, and optionally its listed topics.
  static StateWork of(ShareGroup group, ClusterImage image, boolean initializes) {
    Map<Uuid, Integer> deletions = new TreeMap<>();
    for (Uuid id : group.topics().deleting().keySet()) {
      deletions.put(id, image.topics().findKept(id).map(Topic::partitionCount).orElse(0));
    }
    Map<Uuid, StatefulTopics.Listed> listed =
        new TreeMap<>(initializes ? group.topics().listed() : Map.of());
    listed.keySet().removeIf(image.topics().trash().topics()::containsKey);
    return new StateWork(group.id(), group.epoch(), deletions, listed);
  }

  /// Returns the commands that create missing state. A partition that was added to a topic of the
  /// group starts at its beginning, because `latest` would skip the records that came first.
  public List<Initialize> initializeCommands() {
    List<Initialize> commands = new ArrayList<>();
    initializations.forEach(
        (id, topic) -> {
          for (int index = 0; index < topic.partitionCount(); index++) {
            commands.add(
                new Initialize(
                    new SharePartitionKey(groupId, id, index),
                    0,
                    index < topic.firstCount() ? -1 : 0));
          }
        });
    return commands;
  }

  /// Returns the commands that delete state.
  public List<Delete> deleteCommands() {
    List<Delete> commands = new ArrayList<>();
    deletions.forEach(
        (id, count) -> {
          for (int index = 0; index < count; index++) {
            commands.add(new Delete(new SharePartitionKey(groupId, id, index)));
          }
        });
    return commands;
  }
}
