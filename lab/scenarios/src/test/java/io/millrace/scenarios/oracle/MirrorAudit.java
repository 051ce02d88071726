package io.millrace.scenarios.oracle;

import io.millrace.client.record.StoredRecord;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/// Judges a mirror's copy of a topic. It has every record of the source at the same offset, and no
/// aborted one.
public final class MirrorAudit {
  private static final String NAME = "mirror";

  private MirrorAudit() {}

  public static void check(TopicAudit source, List<StoredRecord<String, String>> copy) {
    Excuses excuses = source.ledger.excuses();
    Set<Entry> copied = new HashSet<>();
    for (StoredRecord<String, String> record : copy) {
      Entry entry = source.ledger.entry(Entry.idOf(record));
      Checks.require(
          entry.key.equals(record.key()) && Objects.equals(entry.value(), record.value()),
          () -> "the mirror's %s is not what was sent as %s".formatted(record, entry));
      if (entry.isAborted) {
        excuses.require(
            NAME,
            entry.id,
            source.topic.lostMarker(entry),
            () -> entry + " was aborted, but is in the mirror");
      }
      if (record.partition() == entry.partition && record.offset() == entry.offset) {
        copied.add(entry);
      } else if (entry.offset >= 0) {
        excuses.require(
            NAME,
            entry.id,
            source.topic.retry(entry, record.offset()),
            () -> "the mirror has %s at %s".formatted(entry, record.place()));
      }
    }
    // The mirror has the source's settings, and its retention or compaction may be ahead.
    source.present.stream()
        .filter(each -> !copied.contains(each))
        .forEach(
            each ->
                excuses.require(
                    NAME, each.id, source.excuse(each), () -> "the mirror lacks " + each));
  }
}
