package io.millrace.tiering.restore;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.ConfigResource;
import io.millrace.metadata.DeletedTopic;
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
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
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
    List<RestoredTopic> chosen = choose(backup);
    List<PartitionCut> cuts = new ArrayList<>();
    for (RestoredTopic each : chosen) {
      Topic topic = each.topic;
      topic
          .partitions()
          .keySet()
          .forEach(
              index -> cuts.add(new PartitionCut(backup, image.archive().of(topic.id(), index))));
    }
    cuts.stream().limit(PARTITIONS_AHEAD).forEach(PartitionCut::prefetch);
    List<RestoredTopic> topics = new ArrayList<>();
    int next = 0;
    for (RestoredTopic each : chosen) {
      Topic topic = each.topic;
      SortedMap<String, String> settings = each.settings;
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

  /// The wanted topics, without their partitions yet.
  private static List<RestoredTopic> choose(Backup backup) throws IOException {
    ClusterImage image = backup.image();
    Map<String, RestoredTopic> byName = new TreeMap<>();
    for (Topic each : image.topics().all()) {
      byName.put(
          each.name(),
          new RestoredTopic(each, image.config(ConfigResource.topic(each.name())), List.of()));
    }
    // At the wanted time, a name belonged to the topic that was the next to be deleted.
    long untilMs = backup.choice().untilMs();
    for (DeletedTopic each : List.copyOf(image.topics().trash().oldestFirst()).reversed()) {
      if (untilMs >= 0 && each.deletedMs() > untilMs) {
        byName.put(each.name(), new RestoredTopic(each.topic(), each.settings(), List.of()));
      }
    }
    byName.keySet().removeIf(TopicNames::isInternal);
    Set<String> wanted = backup.choice().topics();
    for (String name : wanted) {
      if (!byName.containsKey(name)) {
        throw new IOException(
            "the backup has no topic '%s' to restore. If it was deleted, give a time before that with --until"
                .formatted(name));
      }
    }
    return byName.values().stream()
        .filter(each -> wanted.isEmpty() || wanted.contains(each.topic.name()))
        .toList();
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
