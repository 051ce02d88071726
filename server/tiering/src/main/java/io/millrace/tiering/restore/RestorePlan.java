package io.millrace.tiering.restore;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.ConfigResource;
import io.millrace.metadata.Topic;
import io.millrace.metadata.TopicNames;
import io.millrace.metadata.archive.PartitionArchive;
import io.millrace.metadata.config.Config;
import io.millrace.metadata.config.TopicConfigs;
import io.millrace.metadata.config.TopicKeys;
import io.millrace.protocol.message.RestoreClusterResponse.RestoredOffset;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/// What a restore brings back. Making it reads only what is near the end of transactional
/// partitions or near the wanted time, and the offsets of groups.
public record RestorePlan(List<RestoredTopic> topics, List<RestoredOffset> offsets) {
  /// How many offsets a restored partition skips. The cluster that was backed up may have assigned
  /// some after its last upload.
  static final long SKIPPED_OFFSETS = 1_000_000_000;

  private static final int PARTITIONS_AHEAD = 32;

  /// A topic with its own settings, and the archive of each partition.
  public record RestoredTopic(
      Topic topic, SortedMap<String, String> settings, List<PartitionArchive> partitions) {}

  /// Makes the plan.
  ///
  /// @param broker the settings that provide the defaults of topics
  public static RestorePlan of(Backup backup, Config broker)
      throws IOException, InterruptedException {
    ClusterImage image = backup.image();
    Set<String> wanted = backup.choice().topics();
    for (String name : new TreeSet<>(wanted)) {
      if (image.topic(name).isEmpty() || TopicNames.isInternal(name)) {
        throw new IOException(
            "the backup has no topic '%s' to restore. If it was deleted, give a time before that with --until"
                .formatted(name));
      }
    }
    List<Topic> chosen =
        image.topics().all().stream()
            .filter(
                each ->
                    !TopicNames.isInternal(each.name())
                        && (wanted.isEmpty() || wanted.contains(each.name())))
            .toList();
    List<PartitionCut> cuts = new ArrayList<>();
    for (Topic topic : chosen) {
      topic
          .partitions()
          .keySet()
          .forEach(
              index -> cuts.add(new PartitionCut(backup, image.archive().of(topic.id(), index))));
    }
    cuts.stream().limit(PARTITIONS_AHEAD).forEach(PartitionCut::prefetch);
    List<RestoredTopic> topics = new ArrayList<>();
    int next = 0;
    for (Topic topic : chosen) {
      SortedMap<String, String> settings = image.config(ConfigResource.topic(topic.name()));
      Config config = TopicConfigs.effective(broker, settings);
      List<PartitionArchive> partitions = new ArrayList<>();
      for (int index = 0; index < topic.partitionCount(); index++, next++) {
        if (next + PARTITIONS_AHEAD < cuts.size()) {
          cuts.get(next + PARTITIONS_AHEAD).prefetch();
        }
        long assigned =
            Math.max(assignedIn(image, topic, index), assignedIn(backup.newest(), topic, index));
        PartitionCut cut = cuts.get(next);
        partitions.add(
            cut.endingAt(
                cut.findEnd(),
                assigned + SKIPPED_OFFSETS,
                !config.get(TopicKeys.CLEANUP_POLICY).contains("compact")));
      }
      noteGaps(topic, config, backup.notes());
      topics.add(new RestoredTopic(topic, settings, partitions));
    }
    if (backup.restoredMs() < 0) {
      backup
          .notes()
          .add("The backup has never been complete: partitions have what was uploaded of them");
    }
    return new RestorePlan(topics, new SavedOffsets(backup).in(topics));
  }

  private static long assignedIn(ClusterImage image, Topic topic, int index) {
    PartitionArchive archive = image.archive().of(topic.id(), index);
    return Math.max(archive.end(), archive.restored().nextOffset());
  }

  private static void noteGaps(Topic topic, Config config, List<String> notes) {
    if (config.get(TopicKeys.REMOTE_LOG_COPY_DISABLE)) {
      notes.add(
          "Topic '%s' has only the records from before remote.log.copy.disable=true"
              .formatted(topic.name()));
    } else if (!config.get(TopicKeys.BACKUP_ENABLE)) {
      notes.add(
          "Topic '%s' has only the records that were tiered, because of backup.enable=false"
              .formatted(topic.name()));
    }
  }

  /// The archives of all partitions.
  public Stream<PartitionArchive> partitions() {
    return topics.stream().flatMap(each -> each.partitions().stream());
  }

  public long bytes() {
    return partitions().mapToLong(PartitionArchive::bytes).sum();
  }
}
