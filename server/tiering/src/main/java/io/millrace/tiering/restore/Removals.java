package io.millrace.tiering.restore;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.ConfigResource;
import io.millrace.metadata.DeletedTopic;
import io.millrace.metadata.archive.PartitionArchive;
import io.millrace.metadata.config.Config;
import io.millrace.metadata.config.TopicConfigs;
import io.millrace.metadata.config.TopicKeys;
import io.millrace.metadata.record.PartitionArchiveRecord.Extent;
import io.millrace.protocol.Uuid;
import io.millrace.tiering.read.ArchivedLog;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Finds the topics that a trim or compaction may have removed records from after the restored
/// time. The two states around that time can be ten minutes apart, and neither shows what happened
/// between them. So a removal counts unless they rule it out.
///
/// @param before the last state before the restored time
/// @param chosen the state that is restored
record Removals(State before, State chosen, long untilMs, Backup backup) {
  /// Whether any records were removed between the two states, whatever the cause.
  boolean hasAny(Uuid topicId) {
    return chosen.image().archive().of(topicId).entrySet().stream()
        .anyMatch(
            each ->
                each.getValue().compactedMs() > untilMs
                    || each.getValue().start()
                        > before.image().archive().of(topicId, each.getKey()).start());
  }

  /// Whether records may be gone that the topic's settings would have kept.
  boolean mayAffect(Uuid topicId) throws InterruptedException {
    Optional<Config> earlier = settings(before.image(), topicId);
    List<Config> known =
        Stream.concat(earlier.stream(), settings(chosen.image(), topicId).stream()).toList();
    boolean isNew = earlier.isEmpty();
    for (var partition : chosen.image().archive().of(topicId).entrySet()) {
      PartitionArchive then = before.image().archive().of(topicId, partition.getKey());
      PartitionArchive now = partition.getValue();
      if (isCompacted(now, known, isNew)) {
        return true;
      }
      for (Config each : known) {
        // A new topic may have had any settings at the restored time.
        if (now.start() > then.start() && (isNew || wouldRetain(each, then, now))) {
          return true;
        }
      }
    }
    return false;
  }

  private static Optional<Config> settings(ClusterImage image, Uuid topicId) {
    return image
        .topic(topicId)
        .map(topic -> image.config(ConfigResource.topic(topic.name())))
        .or(() -> image.topics().trash().find(topicId).map(DeletedTopic::settings))
        .map(own -> TopicConfigs.effective(Backup.defaultsOf(image), own));
  }

  /// Whether retention would have kept any of the records below the new start.
  private boolean wouldRetain(Config config, PartitionArchive then, PartitionArchive now)
      throws InterruptedException {
    boolean deletes = config.get(TopicKeys.CLEANUP_POLICY).contains("delete");
    long retentionMs = deletes ? config.get(TopicKeys.RETENTION_MS) : -1;
    long retentionBytes = deletes ? config.get(TopicKeys.RETENTION_BYTES) : -1;
    return (retentionBytes < 0 || now.bytes() < retentionBytes)
        && (removedTimestamps(then, now)
                .anyMatch(ms -> retentionMs < 0 || ms < 0 || chosen.writtenMs() - ms < retentionMs)
            || (retentionMs >= 0
                && hasRecordSince(then, chosen.writtenMs() - retentionMs + 1, now.start())));
  }

  /// The new start may lie inside an extent, of which the catalog does not say where its expired
  /// records end.
  private boolean hasRecordSince(PartitionArchive archive, long timestamp, long bound)
      throws InterruptedException {
    ArchivedLog log = new ArchivedLog(archive, backup.downloads());
    try {
      return backup.await(() -> log.offsetForTimestamp(Math.max(0, timestamp), bound)).isPresent();
    } catch (IOException _) {
      return true;
    }
  }

  /// The latest timestamp that the catalog has of each removed range.
  private Stream<Long> removedTimestamps(PartitionArchive then, PartitionArchive now) {
    Stream<Long> uploaded =
        then.extents().stream()
            .filter(each -> each.bytes() > 0 && each.baseOffset() < now.start())
            .map(
                each ->
                    each.endOffset() <= now.start() ? each.maxTimestamp() : each.firstTimestamp());
    // Records that neither state has may be from the restored time itself.
    return now.start() > then.end() ? Stream.concat(uploaded, Stream.of(untilMs)) : uploaded;
  }

  private boolean isCompacted(PartitionArchive now, List<Config> known, boolean isNew) {
    boolean hasLaterRecords =
        now.extents().stream().anyMatch(each -> each.maxTimestamp() > untilMs);
    if (now.compactedMs() > untilMs) {
      // Only a topic that was compacted all along can do without the earlier values of its keys.
      return hasLaterRecords || isNew || !known.stream().allMatch(Removals::compacts);
    }
    // Earlier versions do not record a replacement. It begins with the first extent.
    Optional<Extent> first = now.extents().stream().findFirst();
    return hasLaterRecords
        && known.stream().anyMatch(Removals::compacts)
        && first.filter(each -> each.stored().createdMs() > untilMs).isPresent();
  }

  private static boolean compacts(Config config) {
    return config.get(TopicKeys.CLEANUP_POLICY).contains("compact");
  }
}
