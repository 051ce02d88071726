package io.millrace.coordinator.group.streams;

import io.millrace.coordinator.group.context.GroupContext;
import io.millrace.coordinator.group.context.SubscribedTopics;
import io.millrace.coordinator.group.streams.topology.ResolvedTopology;
import io.millrace.coordinator.group.streams.topology.Topology;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.ImageDelta;
import io.millrace.metadata.Topic;
import java.util.HashMap;
import java.util.Map;

/// Compares the topologies of groups with the topics of the cluster, and keeps the results until a
/// topic changes. The fields are soft state that saves work.
final class GroupTopics {
  private final GroupContext<?> context;
  private final SubscribedTopics hashes = new SubscribedTopics();
  private final Map<String, Snapshot> known = new HashMap<>();

  /// A topology with the topics of one metadata image.
  ///
  /// @param hash of those topics
  /// @param maxRecordBytes the size limit that it was checked against
  record Snapshot(Topology topology, ResolvedTopology resolved, long hash, long maxRecordBytes) {}

  GroupTopics(GroupContext<?> context) {
    this.context = context;
  }

  @SuppressWarnings("ReferenceEquality") // a group keeps its instance, and comparing is expensive
  Snapshot of(String groupId, Topology topology) {
    // The rest is for the member's own record, which may be in the same batch.
    long maxRecordBytes = context.maxRecordBytes() / 4 * 3;
    Snapshot snapshot = known.get(groupId);
    if (snapshot != null
        && snapshot.topology() == topology
        && snapshot.maxRecordBytes() == maxRecordBytes) {
      return snapshot;
    }
    ClusterImage image = context.image();
    return new Snapshot(
        topology,
        ResolvedTopology.of(topology, name -> partitionCount(image, name), maxRecordBytes),
        hashes.hash(topology.topics(), image),
        maxRecordBytes);
  }

  /// The partition count of a topic; 0 if it does not exist.
  static int partitionCount(ClusterImage image, String topic) {
    return image.topic(topic).map(Topic::partitionCount).orElse(0);
  }

  /// Keeps a result for later calls, unless it is about a draft's copy of the topology.
  @SuppressWarnings("ReferenceEquality")
  void remember(String groupId, Snapshot snapshot) {
    StreamsGroup group = context.groups().find(groupId, StreamsGroup.class);
    if (group != null && group.topology() == snapshot.topology()) {
      known.put(groupId, snapshot);
    }
  }

  void onMetadata(ImageDelta delta) {
    if (SubscribedTopics.isChanged(delta)) {
      known.clear();
      hashes.forget();
    }
  }

  void forget(String groupId) {
    known.remove(groupId);
  }
}
