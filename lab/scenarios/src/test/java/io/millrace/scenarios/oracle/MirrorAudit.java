package io.millrace.scenarios.oracle;

import io.millrace.client.record.StoredRecord;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/// Judges a mirror's copy of a topic. It has every record of the source at the same offset, and no
/// aborted one.
public final class MirrorAudit {
  private static final String NAME = "mirror";

  /// The copy follows a change of settings some seconds late, so it may lack more than its source.
  private final Map<Entry, Excuse> removed = new HashMap<>();

  public void check(TopicAudit source, List<StoredRecord<String, String>> copy) {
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
    for (Entry entry : source.present) {
      source.removal(entry).ifPresent(excuse -> removed.putIfAbsent(entry, excuse));
      if (!copied.contains(entry)) {
        excuses.require(
            NAME,
            entry.id,
            source.topic.loss(entry).or(() -> Optional.ofNullable(removed.get(entry))),
            () -> "the mirror lacks " + entry);
      }
    }
  }
}
