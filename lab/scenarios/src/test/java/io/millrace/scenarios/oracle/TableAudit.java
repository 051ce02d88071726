package io.millrace.scenarios.oracle;

import io.millrace.protocol.Uuid;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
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
      int id,
      long partition,
      long offset,
      long timeMicros,
      @Nullable String key,
      @Nullable String value) {}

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
          entry.key.equals(row.key)
              && entry.timestampMs * 1000 == row.timeMicros
              && Objects.equals(entry.value(), row.value),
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
      ledger.checkNotAborted(NAME, topic, entry, "is in its table");
    }
    Checks.require(rows.keySet().containsAll(before), () -> "table " + topic + " has lost rows");
  }

  /// Checks that the topic has committed the rows of [#checkRows].
  public void checkCommitted(TopicAudit source) {
    rows.keySet().forEach(entry -> source.checkCommitted(NAME, entry));
  }

  /// Compares the rows of [#checkRows] with the topic, which the table has caught up with.
  ///
  /// @param missedOffsets the table's count of offsets that were deleted before it had read them
  public void checkComplete(TopicAudit source, long missedOffsets) {
    checkCommitted(source);
    checkMissing(source, missedOffsets);
    checkCount(withUnrestored(source.contents.ends()), missedOffsets);
    for (Entry entry : source.present) {
      Row row = rows.get(entry);
      Checks.require(
          row == null || (row.partition == entry.partition && row.offset == entry.offset),
          () -> "%s is in its topic, but its table has %s".formatted(entry, row));
    }
    List<Long> ends = source.contents.ends();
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

  /// A restored table may have read further than the backup of its topic reaches.
  private List<Long> withUnrestored(List<Long> ends) {
    List<Long> result = new ArrayList<>(ends);
    for (Entry entry : topic.entries) {
      if (entry.gap == Excuse.NOT_UPLOADED && entry.partition < ends.size()) {
        result.set(entry.partition, Math.max(result.get(entry.partition), entry.knownOffset() + 1));
      }
    }
    return result;
  }

  /// A count that is too high would excuse any gap. A lost record may get its row after it was
  /// counted.
  private void checkCount(List<Long> ends, long missedOffsets) {
    long withRows =
        rows.values().stream()
            .filter(
                row -> row.partition < ends.size() && row.offset < ends.get((int) row.partition))
            .filter(row -> !topic.hasReportedLoss((int) row.partition, row.offset, row.offset))
            .map(row -> List.of(row.partition, row.offset))
            .distinct()
            .count();
    long withoutRows = ends.stream().mapToLong(Long::longValue).sum() - withRows;
    Checks.require(
        missedOffsets <= withoutRows,
        () ->
            "table %s counts %d missed offsets, but only %d have no row"
                .formatted(topic, missedOffsets, withoutRows));
  }

  private void checkMissing(TopicAudit source, long missedOffsets) {
    Set<Entry> missing = new LinkedHashSet<>(source.present);
    List<Long> ends = source.contents.ends();
    for (int partition = 0; partition < ends.size(); partition++) {
      missing.addAll(topic.due(partition, 0, ends.get(partition)));
    }
    missing.removeAll(rows.keySet());
    List<Entry> counted = new ArrayList<>();
    for (Entry entry : missing) {
      Optional<Excuse> excuse = absence(source, entry);
      if (excuse.isPresent() && mustBeCounted(source, entry)) {
        counted.add(entry);
      } else {
        String state = source.present.contains(entry) ? "is" : "was";
        ledger
            .excuses()
            .require(
                NAME,
                entry.id,
                excuse,
                () -> "%s %s in its topic, but its table has null".formatted(entry, state));
      }
    }
    Checks.require(
        counted.size() <= missedOffsets,
        () ->
            "table %s counts %d missed offsets, but has skipped %s"
                .formatted(topic, missedOffsets, counted));
    counted.forEach(each -> ledger.excuses().count(NAME, each.id, Excuse.COUNTED_BY_TABLE));
  }

  /// Why the log may have lacked a record when the table read it.
  private Optional<Excuse> absence(TopicAudit source, Entry entry) {
    // A replica or the backup may have a record that the leader had removed when it was read.
    // A record that a disk had lost must get its row when it returns.
    return source
        .removal(entry)
        .or(() -> source.present.contains(entry) ? topic.lostMarker(entry) : topic.loss(entry))
        .or(() -> topic.givenUp(entry))
        .or(
            () ->
                Optional.of(Excuse.COMPACTED_BEFORE_RESTORE)
                    .filter(_ -> entry.wasReplacedBeforeRestore));
  }

  /// Whether a table can lack a record only because the start of the log has overtaken it. It does
  /// not count holes in the log, which a restored one may have wherever the backup was overtaken.
  private boolean mustBeCounted(TopicAudit source, Entry entry) {
    return isBetweenRows(entry)
        && !ledger.isFromBeforeRewind(entry)
        && topic.loss(entry).isEmpty()
        && !topic.mayBeCompacted(entry)
        && !source.mayLeaveHole(entry);
  }

  /// A table counts nothing before its first batch, and counts a gap only with the batch after it.
  /// The row of a lost record does not show where the table began, since it may be added later.
  private boolean isBetweenRows(Entry entry) {
    LongSummaryStatistics offsets =
        rows.values().stream()
            .filter(row -> row.partition == entry.partition)
            .mapToLong(Row::offset)
            .filter(offset -> !topic.hasReportedLoss(entry.partition, offset, offset))
            .summaryStatistics();
    return offsets.getMin() < entry.offset && entry.offset < offsets.getMax();
  }
}
