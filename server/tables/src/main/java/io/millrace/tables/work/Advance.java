package io.millrace.tables.work;

import io.millrace.metadata.record.TableRecord;
import io.millrace.metadata.table.Position;
import io.millrace.metadata.table.Tables;
import java.util.SortedMap;
import java.util.TreeMap;

/// How one round moves a table's positions, and what it has met on the way.
public final class Advance {
  private final SortedMap<Integer, Position> from;
  private final SortedMap<Integer, Position> to = new TreeMap<>();
  long badRecords;
  long missedOffsets;
  long lostOffsets;

  Advance(TableRecord table) {
    this.from = Position.allOf(table);
  }

  Position of(int partition) {
    return to.getOrDefault(partition, from.getOrDefault(partition, Position.START));
  }

  void move(int partition, Position position) {
    to.put(partition, position);
  }

  boolean isEmpty() {
    return to.isEmpty();
  }

  /// Whether a later version of the table is still where this round began.
  public boolean continues(TableRecord table) {
    SortedMap<Integer, Position> now = Position.allOf(table);
    return to.keySet().stream()
        .allMatch(
            partition ->
                now.getOrDefault(partition, Position.START)
                    .equals(from.getOrDefault(partition, Position.START)));
  }

  /// Starts the next version of a table that this advance [#continues].
  public TableRecord.Builder applyTo(TableRecord table) {
    return Tables.next(table)
        .partitions(
            to.entrySet().stream().map(each -> each.getValue().toRecord(each.getKey())).toList())
        .badRecords(table.badRecords() + badRecords)
        .missedOffsets(table.missedOffsets() + missedOffsets)
        .lostOffsets(table.lostOffsets() + lostOffsets);
  }
}
