package io.millrace.tiering.restore;

import io.millrace.metadata.DeletedTopic;
import io.millrace.metadata.Topic;
import io.millrace.metadata.record.ArchiveRecord;
import io.millrace.tiering.backup.Manifest;
import io.millrace.tiering.bucket.Bucket;
import io.millrace.tiering.bucket.Damage;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// Names what a restore to a time lacks because it was deleted between that time and the chosen
/// state of the backup, which is the first one after it.
record Meanwhile(Backup.Choice choice, State chosen, Findings findings, Backup backup) {
  private static final int MAX_NAMES = 20;

  /// States that are further apart than this had others between them, or an outage.
  private static final long SPARSE_MS = Duration.ofMinutes(1).toMillis();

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
    if (before.writtenMs() < choice.untilMs()
        && chosen.writtenMs() - choice.untilMs() > SPARSE_MS) {
      findings.note(
          "A topic that was created after %s and deleted for good before %s is not in the backup"
              .formatted(
                  Instant.ofEpochMilli(before.writtenMs()),
                  Instant.ofEpochMilli(chosen.writtenMs())));
    }
    reportRemovals(before, earlier);
  }

  private void reportRemovals(State before, Instant earlier) throws InterruptedException {
    Removals removals = new Removals(before, chosen, choice.untilMs(), backup);
    List<String> explained = new ArrayList<>();
    // The earlier state does not know the topics that were created or undeleted since.
    for (Topic topic :
        Stream.concat(chosen.image().topics().all().stream(), deletedLater()).toList()) {
      if (!choice.includes(topic.name())) {
        continue;
      }
      if (removals.mayAffect(topic.id())) {
        findings.gap(
            "Topic '%s' may lack records that were trimmed or compacted away after that time. %s"
                .formatted(
                    topic.name(),
                    hasRecords(before, topic)
                        ? "The backup has the topic as it was earlier with --until " + earlier
                        : "No earlier state of the backup has them"));
      } else if (removals.hasAny(topic.id())) {
        explained.add("'" + topic.name() + "'");
      }
    }
    if (!explained.isEmpty()) {
      findings.note(
          "Old records of %s%s were removed around that time and are not restored. Retention or compaction explains that"
              .formatted(
                  String.join(", ", explained.subList(0, Math.min(explained.size(), MAX_NAMES))),
                  explained.size() > MAX_NAMES
                      ? " and %d more topics".formatted(explained.size() - MAX_NAMES)
                      : ""));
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
