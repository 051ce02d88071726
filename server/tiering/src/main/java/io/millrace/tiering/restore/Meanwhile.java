package io.millrace.tiering.restore;

import io.millrace.metadata.ConfigResource;
import io.millrace.metadata.Topic;
import io.millrace.metadata.archive.PartitionArchive;
import io.millrace.metadata.config.Config;
import io.millrace.metadata.config.TopicConfigs;
import io.millrace.metadata.config.TopicKeys;
import io.millrace.metadata.record.ArchiveRecord;
import io.millrace.tiering.backup.Manifest;
import io.millrace.tiering.bucket.Bucket;
import io.millrace.tiering.bucket.Damage;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/// Names what a restore to a time lacks because it was deleted between that time and the chosen
/// state of the backup, which is the first one after it.
record Meanwhile(Backup.Choice choice, State chosen, Findings findings) {
  /// @param earlier the states before the chosen one, the oldest first
  void report(List<Manifest> earlier, Bucket bucket) throws IOException, InterruptedException {
    List<Manifest> candidates =
        earlier.stream()
            .filter(each -> each.name().writtenMs() <= choice.untilMs())
            .toList()
            .reversed();
    if (candidates.isEmpty() && chosen.writtenMs() > choice.untilMs()) {
      reportBeginning(earlier.isEmpty() ? chosen.manifest() : earlier.getFirst());
    }
    List<Manifest> all = new ArrayList<>(candidates);
    all.addAll(earlier);
    try {
      if (!all.isEmpty()) {
        compare(State.firstOf(all, bucket, new Findings()));
      }
    } catch (Damage e) {
      findings.gap("What was deleted shortly after that time may be missing: " + e.getMessage());
    }
  }

  private void reportBeginning(Manifest oldest) {
    findings.gap(
        "The backup's history begins at %s. What was deleted, purged or compacted away before is missing"
            .formatted(Instant.ofEpochMilli(oldest.name().writtenMs())));
    for (ArchiveRecord.Source source : chosen.image().archive().state().sources()) {
      if (source.restoredMs() > choice.untilMs()) {
        findings.note(
            "That time may be in the archive that the cluster was restored from: --archive "
                + source.id());
      }
    }
  }

  private void compare(State before) {
    String remedy = "--until " + Instant.ofEpochMilli(before.manifest().name().restorableMs());
    for (Topic topic : before.image().topics().all()) {
      if (!choice.includes(topic.name())) {
        continue;
      }
      if (!chosen.image().topics().isKept(topic.id())) {
        findings.gap(
            "Topic '%s' is not restored: it was deleted for good. The backup has it with %s"
                .formatted(topic.name(), remedy));
        continue;
      }
      Config config =
          TopicConfigs.effective(
              Backup.defaultsOf(before.image()),
              before.image().config(ConfigResource.topic(topic.name())));
      before
          .image()
          .archive()
          .of(topic.id())
          .forEach(
              (index, then) -> {
                PartitionArchive now = chosen.image().archive().of(topic.id(), index);
                if (isTrimmed(then, now, config) || isCompacted(then, now, config)) {
                  findings.gap(
                      "Topic '%s' may lack records that were trimmed or compacted away after that time. The backup has them with %s"
                          .formatted(topic.name(), remedy));
                }
              });
    }
  }

  /// Whether records are gone that the topic's retention would have kept.
  private boolean isTrimmed(PartitionArchive then, PartitionArchive now, Config config) {
    boolean deletes = config.get(TopicKeys.CLEANUP_POLICY).contains("delete");
    long retentionMs = deletes ? config.get(TopicKeys.RETENTION_MS) : -1;
    long retentionBytes = deletes ? config.get(TopicKeys.RETENTION_BYTES) : -1;
    return now.start() > then.start()
        && (retentionBytes < 0 || now.bytes() < retentionBytes / 2)
        && then.extents().stream()
            .filter(each -> each.bytes() > 0 && each.baseOffset() < now.start())
            .anyMatch(
                each ->
                    retentionMs < 0 || chosen.writtenMs() - each.firstTimestamp() < retentionMs);
  }

  /// Whether later records may have replaced the wanted ones. A replacement begins with the first
  /// extent.
  private boolean isCompacted(PartitionArchive then, PartitionArchive now, Config config) {
    return config.get(TopicKeys.CLEANUP_POLICY).contains("compact")
        && !then.extents().isEmpty()
        && !now.extents().isEmpty()
        && now.extents().getFirst().stored().createdMs() > choice.untilMs()
        && now.extents().stream().anyMatch(each -> each.maxTimestamp() > choice.untilMs());
  }
}
