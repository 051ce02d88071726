package io.millrace.tiering.restore;

import io.millrace.metadata.DeletedTopic;
import io.millrace.metadata.Topic;
import io.millrace.metadata.record.ArchiveRecord;
import io.millrace.tiering.backup.Manifest;
import io.millrace.tiering.bucket.Bucket;
import io.millrace.tiering.bucket.Damage;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// Names what a restore to a time lacks because it was deleted between that time and the chosen
/// state of the backup, which is the first one after it.
record Meanwhile(Backup.Choice choice, State chosen, Findings findings, Backup backup) {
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

  private void compare(State before) throws InterruptedException {
    Instant earlier = Instant.ofEpochMilli(before.manifest().name().restorableMs());
    for (Topic topic : before.image().topics().all()) {
      if (choice.includes(topic.name()) && !chosen.image().topics().isKept(topic.id())) {
        findings.gap(
            "Topic '%s' is not restored: it was deleted for good. The backup has it with --until %s"
                .formatted(topic.name(), earlier));
      }
    }
    if (chosen.writtenMs() <= choice.untilMs()) {
      return;
    }
    // The earlier state does not know the topics that were created or undeleted since.
    Removals removals = new Removals(before, chosen, choice.untilMs(), backup);
    for (Topic topic :
        Stream.concat(chosen.image().topics().all().stream(), deletedLater()).toList()) {
      if (choice.includes(topic.name()) && removals.mayAffect(topic.id())) {
        findings.gap(
            "Topic '%s' may lack records that were trimmed or compacted away after that time. %s"
                .formatted(
                    topic.name(),
                    hasRecords(before, topic)
                        ? "The backup has the topic as it was earlier with --until " + earlier
                        : "No earlier state of the backup has them"));
      }
    }
  }

  private Stream<Topic> deletedLater() {
    return chosen.image().topics().trash().oldestFirst().stream()
        .filter(each -> each.deletedMs() > choice.untilMs())
        .map(DeletedTopic::topic);
  }

  private static boolean hasRecords(State state, Topic topic) {
    return state.image().archive().of(topic.id()).values().stream()
        .anyMatch(each -> each.bytes() > 0);
  }
}
