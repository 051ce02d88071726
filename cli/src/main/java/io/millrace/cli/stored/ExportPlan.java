package io.millrace.cli.stored;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.Partition;
import io.millrace.metadata.Topic;
import io.millrace.metadata.archive.PartitionArchive;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;
import io.millrace.storage.file.PartitionMetadata;
import io.millrace.storage.offline.LogInspection;
import io.millrace.storage.offline.LogReport;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/// The logs of an export. All are read and checked before anything is written.
final class ExportPlan {
  /// A log to be copied.
  ///
  /// @param startOffset the first offset that Kafka serves
  /// @param leaderEpoch the highest epoch in the metadata and the log
  /// @param tombstones batches to be appended, see [ParkedOffsets]
  record Log(
      LogInspection source,
      LogReport report,
      Uuid topicId,
      long startOffset,
      int leaderEpoch,
      List<ByteBuffer> tombstones) {
    TopicPartition partition() {
      return report.partition();
    }

    long endOffset() {
      return Math.max(startOffset, report.endOffset());
    }
  }

  private final ClusterImage image;
  private final boolean isLocalOnly;
  private final SortedMap<String, List<Log>> topics = new TreeMap<>();
  private final List<String> leftOut = new ArrayList<>();

  private ExportPlan(ClusterImage image, boolean isLocalOnly) {
    this.image = image;
    this.isLocalOnly = isLocalOnly;
  }

  /// Throws `IOException` with a message for the user if records would be lost.
  ///
  /// @param isLocalOnly whether records that are only in the object store may be left out
  static ExportPlan of(StoppedNode node, ClusterImage image, boolean isLocalOnly)
      throws IOException {
    checkReplicas(image, node.id());
    ExportPlan plan = new ExportPlan(image, isLocalOnly);
    for (Topic topic : image.topics().all()) {
      List<Log> logs = new ArrayList<>();
      for (Map.Entry<Integer, Partition> each : topic.partitions().entrySet()) {
        TopicPartition name = new TopicPartition(topic.name(), each.getKey());
        LogInspection source = node.locate(name, each.getValue().directory(node.id()));
        logs.add(plan.examine(source, name, topic.id(), each.getValue().leaderEpoch()));
      }
      plan.topics.put(topic.name(), logs);
    }
    return plan;
  }

  SortedMap<String, List<Log>> topics() {
    return topics;
  }

  Stream<Log> logs() {
    return topics.values().stream().flatMap(List::stream);
  }

  /// The records that Kafka does not get, one line for each partition.
  List<String> leftOut() {
    return leftOut;
  }

  private static void checkReplicas(ClusterImage image, int node) throws IOException {
    List<TopicPartition> incomplete = new ArrayList<>();
    for (Topic topic : image.topics().all()) {
      topic
          .partitions()
          .forEach(
              (index, partition) -> {
                boolean wasLastLeader =
                    partition.isr().isEmpty()
                        && partition.elr().isEmpty()
                        && partition.lastKnownElr().contains(node);
                if (!partition.isComplete(node)
                    && !wasLastLeader
                    && !partition.replicas().equals(List.of(node))) {
                  incomplete.add(new TopicPartition(topic.name(), index));
                }
              });
    }
    if (!incomplete.isEmpty()) {
      throw new IOException(
          "node %d has no in-sync replica of %d partitions, such as %s: start the cluster, give this node a replica of every partition, and stop it after the other brokers"
              .formatted(node, incomplete.size(), incomplete.getFirst()));
    }
  }

  private Log examine(LogInspection source, TopicPartition name, Uuid topicId, int leaderEpoch)
      throws IOException {
    Optional<Uuid> foundId =
        PartitionMetadata.read(source.trial().disk(), source.path().resolve(name.toString()));
    if (foundId.isPresent() && !foundId.get().equals(topicId)) {
      throw new IOException(
          "the log of %s belongs to topic id %s, but the metadata say %s: start the node once, and stop it"
              .formatted(name, foundId.get(), topicId));
    }
    LogReport report = source.examine(name);
    if (report.isDamaged()) {
      throw new IOException(
          "the log of %s is damaged, and Kafka would drop all that follows the damage: see 'millrace log verify'. Export another node, or start this one and read the partition, which repairs it"
              .formatted(name));
    }
    return new Log(
        source,
        report,
        topicId,
        startOffset(report, image.archive().of(topicId, name.partition())),
        report.epochs().isEmpty() ? leaderEpoch : Math.max(leaderEpoch, report.epochs().lastKey()),
        ParkedOffsets.tombstones(source, name, image));
  }

  /// The catalog has the start offset of a tiered partition, on either side of the local one.
  private long startOffset(LogReport log, PartitionArchive archive) throws IOException {
    if (!archive.isTiered()) {
      if (log.endOffset() < archive.restored().end()) {
        throw new IOException(
            "the restore of %s is not finished: run the node until the partition has a leader"
                .formatted(log.partition()));
      }
      return log.startOffset();
    }
    long start =
        log.endOffset() < archive.end()
            ? archive.end()
            : Math.max(log.startOffset(), archive.start());
    if (archive.start() < start && !archive.extents().isEmpty()) {
      String records =
          "offsets %d to %d of %s".formatted(archive.start(), start - 1, log.partition());
      if (!isLocalOnly) {
        throw new IOException(
            records
                + " are only in the object store, which Kafka cannot read: add --local-only to export without such records. To keep them, first 'millrace copy' them to a topic that is not tiered");
      }
      leftOut.add(
          records
              + ": they are only in the object store. 'millrace copy' reads them from Millrace");
    }
    return start;
  }
}
