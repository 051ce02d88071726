package io.millrace.scenarios.oracle;

import io.millrace.protocol.Uuid;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Judges one table through all audits. It has every committed record once, at its partition and
/// offset, and no aborted one. It keeps its rows whatever happens to the topic.
public final class TableAudit {
  private static final String NAME = "table";

  private final Ledger ledger;
  private final TopicLedger topic;
  private Map<Entry, Row> rows = new LinkedHashMap<>();

  /// A row, with the place at which the table has read it.
  ///
  /// @param id of its record in the ledger
  public record Row(
      int id, long partition, long offset, @Nullable String key, @Nullable String value) {}

  public TableAudit(Ledger ledger, Uuid topicId) {
    this.ledger = ledger;
    this.topic = ledger.topic(topicId);
  }

  /// Checks the rows by themselves, and against those of the last audit.
  ///
  /// @param stored in the order of the log
  public void checkRows(List<Row> stored) {
    Set<Entry> before = rows.keySet();
    rows = new LinkedHashMap<>();
    for (Row row : stored) {
      Entry entry = ledger.entry(row.id);
      Checks.require(
          entry.key.equals(row.key) && Objects.equals(entry.value(), row.value),
          () -> "%s is not what was sent as %s".formatted(row, entry));
      topic.noteSeen(entry, row.offset);
      Row first = rows.put(entry, row);
      if (first != null) {
        ledger
            .excuses()
            .require(
                NAME,
                entry.id,
                first.equals(row) ? Optional.empty() : topic.retry(entry, first.offset),
                () -> "%s is in its table twice: %s and %s".formatted(entry, first, row));
      }
      if (entry.isAborted) {
        ledger
            .excuses()
            .require(
                NAME,
                entry.id,
                topic.lostMarker(entry),
                () -> entry + " was aborted, but is in its table");
      }
    }
    Checks.require(rows.keySet().containsAll(before), () -> "table " + topic + " has lost rows");
  }

  /// Checks that the topic has committed the rows of [#checkRows].
  public void checkCommitted(TopicAudit source) {
    rows.keySet().forEach(entry -> source.checkCommitted(NAME, entry));
  }

  /// The topic's audit judges a record that has left the topic. Its excuse then covers the row too.
  private void countMissed(Entry entry) {
    Optional<Excuse> excuse = topic.knownExcuse(entry);
    if (excuse.isPresent()) {
      ledger.excuses().require(NAME, entry.id, excuse, () -> entry + " has no row");
    }
  }

  /// Compares the rows of [#checkRows] with the topic, which the table has caught up with.
  public void checkComplete(TopicAudit source) {
    checkCommitted(source);
    for (Entry entry : source.present) {
      Row row = rows.get(entry);
      Supplier<String> failure =
          () -> "%s is in its topic, but its table has %s".formatted(entry, row);
      if (row == null) {
        // A replica or the backup may have a record that the leader had removed when it was read.
        // A record that a disk had lost must get its row when it returns.
        ledger
            .excuses()
            .require(
                NAME,
                entry.id,
                source
                    .removal(entry)
                    .or(() -> topic.lostMarker(entry))
                    .or(() -> topic.givenUp(entry))
                    .or(
                        () ->
                            Optional.of(Excuse.COMPACTED_BEFORE_RESTORE)
                                .filter(_ -> entry.wasReplacedBeforeRestore)),
                failure);
      } else {
        Checks.require(row.partition == entry.partition && row.offset == entry.offset, failure);
      }
    }
    List<Long> ends = source.contents.ends();
    for (int partition = 0; partition < ends.size(); partition++) {
      topic.due(partition, 0, ends.get(partition)).stream()
          .filter(entry -> !source.present.contains(entry) && !rows.containsKey(entry))
          .forEach(this::countMissed);
    }
    rows.forEach(
        (entry, row) -> {
          if (entry.topic == topic && entry.offset >= 0 && row.offset != entry.offset) {
            ledger
                .excuses()
                .require(
                    NAME,
                    entry.id,
                    topic.retry(entry, row.offset),
                    () -> "%s has another offset in its table: %s".formatted(entry, row));
          }
          if (row.partition >= ends.size() || row.offset >= ends.get((int) row.partition)) {
            ledger
                .excuses()
                .require(
                    NAME,
                    entry.id,
                    topic.loss(entry),
                    () -> entry + " is in its table, but beyond the end of its topic");
          }
        });
  }
}
