package io.millrace.scenarios.cluster;

import io.millrace.broker.fixture.ReplicaBatches;
import io.millrace.broker.fixture.SimulatedCluster;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.archive.Archive;
import io.millrace.metadata.archive.PartitionArchive;
import io.millrace.protocol.TopicPartition;
import io.millrace.storage.log.PartitionLog;
import io.millrace.tiering.backup.Manifest;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Invariants of a cluster's object store that hold whatever has failed. Also counts what the
/// cluster does with its store.
final class StoreInvariants {
  private final SimulatedCluster cluster;
  private final StoreContents contents;
  private final Map<Activity, Long> counts = new EnumMap<>(Activity.class);

  /// The last known end of each replica, by broker and partition.
  private final Map<String, Long> ends = new HashMap<>();

  private final Map<TopicPartition, Integer> extents = new HashMap<>();
  private final Map<Manifest, Set<String>> manifestKeys = new HashMap<>();
  private Set<String> seenKeys = Set.of();

  /// What a series of runs has to exercise.
  enum Activity {
    /// Offsets that were read when their leader had them only in the store.
    COLD_READS,
    /// Replicas that skipped the records which the store has.
    RESUMES,
    MERGES,
    /// Deleted objects.
    SWEPT,
    /// Acknowledged records that a restore had to bring back.
    RESTORED
  }

  StoreInvariants(SimulatedCluster cluster, StoreContents contents) {
    this.cluster = cluster;
    this.contents = contents;
  }

  Map<Activity, Long> counts() {
    return counts;
  }

  void count(Activity activity, long amount) {
    counts.merge(activity, amount, Long::sum);
  }

  /// No record leaves a disk before the catalog has it. Cheap enough for every few steps.
  void checkLogs(List<TopicPartition> partitions) {
    ClusterImage image = cluster.image();
    for (TopicPartition name : partitions) {
      PartitionArchive archive = archiveOf(image, name);
      Integer before = extents.put(name, archive.extents().size());
      if (before != null && before > archive.extents().size()) {
        count(Activity.MERGES, 1);
      }
      for (SimulatedCluster.Node node : cluster.nodes()) {
        ReplicaBatches.find(node, name).ifPresent(hosted -> checkLog(node, hosted.log(), archive));
      }
    }
  }

  static PartitionArchive archiveOf(ClusterImage image, TopicPartition name) {
    return image
        .topic(name.topic())
        .map(topic -> image.archive().of(topic.id(), name.partition()))
        .orElse(PartitionArchive.NONE);
  }

  private void checkLog(SimulatedCluster.Node node, PartitionLog log, PartitionArchive archive) {
    long start = log.logStartOffset();
    if (start > archive.end()) {
      throw new AssertionError(
          "invariant: %s starts at %d on %s, but the store ends at %d"
              .formatted(log.partition(), start, node.name(), archive.end()));
    }
    Long end = ends.put(node.name() + " " + log.partition(), log.logEndOffset());
    if (end != null && start > end) {
      count(Activity.RESUMES, 1);
    }
  }

  /// The catalog and the manifests name only objects that exist.
  void checkObjects() {
    Archive archive = cluster.image().archive();
    Set<String> present = contents.dataKeys();
    count(Activity.SWEPT, seenKeys.stream().filter(key -> !present.contains(key)).count());
    seenKeys = present;
    requirePresent("the catalog", StoreContents.keysOf(archive));
    if (!archive.partitions().allMatch(PartitionArchive::isContiguous)) {
      throw new AssertionError("invariant: the catalog has a gap: " + archive);
    }
    List<Manifest> manifests = contents.manifests(archive);
    manifestKeys.keySet().retainAll(new HashSet<>(manifests));
    // An object never returns to the catalog, so the oldest manifest is the first to lose one.
    for (Manifest each :
        manifests.isEmpty() ? manifests : List.of(manifests.getFirst(), manifests.getLast())) {
      requirePresent(
          each.name().toString(),
          manifestKeys.computeIfAbsent(each, _ -> StoreContents.keysOf(contents.catalogOf(each))));
    }
  }

  private void requirePresent(String owner, Set<String> keys) {
    for (String key : keys) {
      if (!seenKeys.contains(key)) {
        throw new AssertionError("invariant: %s names the deleted object %s".formatted(owner, key));
      }
    }
  }
}
