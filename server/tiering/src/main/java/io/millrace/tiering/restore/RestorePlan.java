package io.millrace.tiering.restore;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.ConfigResource;
import io.millrace.metadata.DeletedTopic;
import io.millrace.metadata.Deletion;
import io.millrace.metadata.Topic;
import io.millrace.metadata.TopicNames;
import io.millrace.metadata.archive.PartitionArchive;
import io.millrace.metadata.config.Config;
import io.millrace.metadata.config.TopicConfigs;
import io.millrace.metadata.config.TopicKeys;
import io.millrace.protocol.message.RestoreClusterResponse.RestoredOffset;
import io.millrace.tiering.backup.TopicDefaults;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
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
  /// @param broker the settings that provide the defaults of topics after the restore
  public static RestorePlan of(Backup backup, Config broker)
      throws IOException, InterruptedException {
    ClusterImage image = backup.image();
    List<RestoredTopic> chosen = choose(backup);
    List<Salvage> salvages = new ArrayList<>();
    for (RestoredTopic each : chosen) {
      for (int index = 0; index < each.topic.partitionCount(); index++) {
        salvages.add(new Salvage(backup, image.archive().of(each.topic.id(), index)));
      }
    }
    salvages.stream()
        .limit(PARTITIONS_AHEAD)
        .forEach(each -> new PartitionCut(backup, each.archive()).prefetch());
    List<RestoredTopic> topics = new ArrayList<>();
    int next = 0;
    for (RestoredTopic each : chosen) {
      Topic topic = each.topic;
      SortedMap<String, String> settings = withOldDefaults(each, backup, broker);
      Config config = TopicConfigs.effective(broker, settings);
      List<PartitionArchive> partitions = new ArrayList<>();
      for (int index = 0; index < topic.partitionCount(); index++, next++) {
        if (next + PARTITIONS_AHEAD < salvages.size()) {
          new PartitionCut(backup, salvages.get(next + PARTITIONS_AHEAD).archive()).prefetch();
        }
        long nextOffset =
            SKIPPED_OFFSETS
                + Math.max(
                    assignedIn(image, topic, index), assignedIn(backup.newest(), topic, index));
        boolean isCompacted = config.get(TopicKeys.CLEANUP_POLICY).contains("compact");
        Salvage salvage = salvages.get(next);
        PartitionArchive restored =
            salvage.read(
                archive -> {
                  PartitionCut cut = new PartitionCut(backup, archive);
                  return cut.endingAt(cut.findEnd(), nextOffset, !isCompacted);
                });
        salvage.report(
            topic.name() + "-" + index,
            restored.end(),
            isCompacted ? ". Their keys keep earlier values, even if they were deleted" : "");
        partitions.add(restored);
      }
      noteGaps(topic, config, backup);
      topics.add(new RestoredTopic(topic, settings, partitions));
    }
    if (backup.restoredMs() < 0) {
      backup
          .findings()
          .gap("The backup has never been complete: partitions have what was uploaded of them");
    }
    return new RestorePlan(topics, new SavedOffsets(backup).in(topics));
  }

  private static SortedMap<String, String> withOldDefaults(
      RestoredTopic topic, Backup backup, Config broker) {
    SortedMap<String, String> settings =
        TopicDefaults.toKeep(backup.image().archive().state().defaults(), topic.settings, broker);
    settings.forEach(
        (name, value) ->
            backup
                .findings()
                .note(
                    "Topics get %s=%s unless they have a value of their own. That was the default of the old cluster"
                        .formatted(name, value)));
    if (backup.image().archive().state().defaults().isEmpty()) {
      keepWithoutDefaults(topic, backup, broker, settings);
    }
    settings.putAll(topic.settings);
    return settings;
  }

  /// A backup of data format 3 lacks the old defaults. Records that it has were not due there, so
  /// they must not expire here at once.
  private static void keepWithoutDefaults(
      RestoredTopic topic, Backup backup, Config broker, SortedMap<String, String> settings) {
    backup
        .findings()
        .note(
            "The backup does not say which defaults the old cluster had. Topics without their own retention and cleanup.policy get those of this cluster");
    Config config = TopicConfigs.effective(broker, topic.settings);
    long retentionMs = config.get(TopicKeys.RETENTION_MS);
    long retentionBytes = config.get(TopicKeys.RETENTION_BYTES);
    for (PartitionArchive partition : backup.image().archive().of(topic.topic.id()).values()) {
      if (retentionMs >= 0
          && partition.extents().stream()
              .anyMatch(
                  each ->
                      each.maxTimestamp() >= 0
                          && backup.nowMs() - each.maxTimestamp() > retentionMs)) {
        settings.put(TopicKeys.RETENTION_MS.name(), "-1");
      }
      if (retentionBytes >= 0 && partition.bytes() > retentionBytes) {
        settings.put(TopicKeys.RETENTION_BYTES.name(), "-1");
      }
    }
    settings.keySet().removeAll(topic.settings.keySet());
    settings
        .keySet()
        .forEach(
            name ->
                backup
                    .findings()
                    .note(
                        "Topic '%s' gets %s=-1, because this cluster's default would delete restored records"
                            .formatted(topic.topic.name(), name)));
  }

  /// The wanted topics, without their partitions yet.
  private static List<RestoredTopic> choose(Backup backup) throws IOException {
    ClusterImage image = backup.image();
    long untilMs = backup.choice().untilMs();
    List<RestoredTopic> candidates = new ArrayList<>();
    for (DeletedTopic each : image.topics().trash().oldestFirst()) {
      if (untilMs >= 0 && each.deletedMs() > untilMs) {
        candidates.add(new RestoredTopic(each.topic(), each.settings(), List.of()));
      }
    }
    for (Topic each : image.topics().all()) {
      candidates.add(
          new RestoredTopic(each, image.config(ConfigResource.topic(each.name())), List.of()));
    }
    // At the wanted time, a name belonged to the topic that was the next to be deleted. That one
    // may have been undeleted since.
    candidates.sort(Comparator.comparingLong(each -> nextDeletionMs(image, each.topic, untilMs)));
    Map<String, RestoredTopic> byName = new TreeMap<>();
    candidates.forEach(each -> byName.putIfAbsent(each.topic.name(), each));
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

  private static long nextDeletionMs(ClusterImage image, Topic topic, long afterMs) {
    return image.topics().trash().deletionsOf(topic.id()).stream()
        .filter(each -> each.key().name().equals(topic.name()) && each.deletedMs() > afterMs)
        .mapToLong(Deletion::deletedMs)
        .min()
        .orElse(Long.MAX_VALUE);
  }

  private static long assignedIn(ClusterImage image, Topic topic, int index) {
    PartitionArchive archive = image.archive().of(topic.id(), index);
    long afterFailover =
        image.mirrors().partition(topic.id(), index).map(each -> each.nextOffset()).orElse(-1L);
    return Math.max(afterFailover, Math.max(archive.end(), archive.restored().nextOffset()));
  }

  private static void noteGaps(Topic topic, Config config, Backup backup) {
    long completeMs =
        backup.image().archive().of(topic.id()).values().stream()
            .mapToLong(PartitionArchive::completeMs)
            .min()
            .orElse(PartitionArchive.FOLLOWS_LOG);
    if (backup.image().mirrors().isMirrored(topic.id())) {
      backup
          .findings()
          .note(
              "Topic '%s' was mirrored, and is restored without its mirror. Its last transactions may be incomplete"
                  .formatted(topic.name()));
    }
    String name = "Topic '" + topic.name() + "' has only the records ";
    if (config.get(TopicKeys.REMOTE_LOG_COPY_DISABLE)) {
      backup.findings().gap(name + "from before remote.log.copy.disable=true");
    } else if (!config.get(TopicKeys.BACKUP_ENABLE)) {
      backup.findings().gap(name + "that were tiered, because of backup.enable=false");
    } else if (completeMs < backup.restoredMs()) {
      backup
          .findings()
          .gap(
              name
                  + (completeMs > 0
                      ? "up to " + Instant.ofEpochMilli(completeMs) + " for certain"
                      : "that were uploaded")
                  + ": it was deleted, or its uploads were turned off");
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
