package io.millrace.scenarios.oracle;

import io.millrace.protocol.Uuid;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// Checks that the rows of a topic stay until an operator drops its table or purges it. A restore
/// gives a table a new id, so [TableAudit] does not follow it there, nor notices one that is gone.
public final class TableHistory {
  private final Ledger ledger;

  /// When an audit first saw the row of each record, by topic id.
  private final Map<Uuid, Map<Entry, Long>> seen = new TreeMap<>();

  /// When an operator last asked to drop the table of each topic.
  private final Map<Uuid, Long> drops = new TreeMap<>();

  /// The topics whose tables a restore may have cut since the last audit.
  private final Set<Uuid> restored = new HashSet<>();

  public TableHistory(Ledger ledger) {
    this.ledger = ledger;
  }

  public void onDrop(Uuid topicId) {
    drops.put(topicId, ledger.nanos());
  }

  /// Checks the rows of all tables, given by topic id, and remembers them.
  public void check(Map<Uuid, List<TableAudit.Row>> tables) {
    seen.forEach(
        (id, rows) -> {
          TopicLedger topic = ledger.topic(id);
          Set<Integer> now =
              tables.getOrDefault(id, List.of()).stream()
                  .map(TableAudit.Row::id)
                  .collect(Collectors.toSet());
          rows.keySet().removeIf(entry -> !now.contains(entry.id) && mayBeGone(topic, entry));
          rows.keySet()
              .forEach(
                  entry ->
                      Checks.require(
                          now.contains(entry.id),
                          () -> "table %s has lost the row of %s".formatted(topic, entry)));
        });
    restored.clear();
    tables.forEach(
        (id, rows) -> {
          Map<Entry, Long> own = seen.computeIfAbsent(id, _ -> new LinkedHashMap<>());
          rows.forEach(row -> own.putIfAbsent(ledger.entry(row.id()), ledger.nanos()));
        });
  }

  /// A restored table has no rows beyond what the backup has of its topic.
  private boolean mayBeGone(TopicLedger topic, Entry entry) {
    return topic.wasAskedToPurge
        || drops.getOrDefault(topic.id, -1L) >= entry.sentNanos
        || (restored.contains(topic.id) && topic.loss(entry).isPresent());
  }

  /// The restore of one topic leaves out all other tables.
  public void onRewind(Rewind rewind) {
    seen.values().forEach(rows -> rows.values().removeIf(nanos -> nanos >= rewind.nanos()));
    if (rewind.isRestore()) {
      seen.keySet()
          .removeIf(id -> !rewind.isWhole() && ledger.topic(id).deletedNanos != Entry.NEVER);
      restored.addAll(seen.keySet());
      seen.forEach((id, rows) -> excuseNamed(rewind.notes(), ledger.topic(id), rows.keySet()));
    }
  }

  private void excuseNamed(RestoreNotes notes, TopicLedger topic, Set<Entry> rows) {
    for (Entry entry : List.copyOf(rows)) {
      if (notes.namesRow(topic, entry)) {
        ledger.excuses().count("table", entry.id, Excuse.RESET_BY_RESTORE);
        rows.remove(entry);
      }
    }
  }
}
