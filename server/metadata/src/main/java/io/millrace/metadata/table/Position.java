package io.millrace.metadata.table;

import io.millrace.metadata.record.TableRecord;
import io.millrace.metadata.record.TableRecord.TableEpoch;
import io.millrace.metadata.record.TableRecord.TablePartition;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// Which records of a partition a table has. An offset alone would not do: after an unclean
/// election it names another record, but never within the same leader epoch.
///
/// @param epochs the last ones with rows, in ascending order
public record Position(List<TableEpoch> epochs) {
  public static final Position START = new Position(List.of());

  /// Earlier epochs matter only if a replica returns that was away for so many elections.
  private static final int MAX_EPOCHS = 4;

  /// The positions of a table, by partition.
  public static SortedMap<Integer, Position> allOf(TableRecord table) {
    SortedMap<Integer, Position> all = new TreeMap<>();
    table.partitions().forEach(each -> all.put(each.index(), new Position(each.epochs())));
    return all;
  }

  /// Whether the table has passed the record with this leader epoch and offset.
  public boolean contains(int epoch, long offset) {
    for (TableEpoch each : epochs) {
      if (each.epoch() == epoch) {
        return offset < each.endOffset();
      }
    }
    return mayHaveForgotten()
        && epoch < epochs.getFirst().epoch()
        && offset < epochs.getFirst().endOffset();
  }

  /// Whether the table may have rows of epochs before the first of [#epochs].
  public boolean mayHaveForgotten() {
    return epochs.size() >= MAX_EPOCHS;
  }

  /// The position after a batch.
  public Position after(int epoch, long endOffset) {
    List<TableEpoch> next = new ArrayList<>(epochs);
    next.removeIf(each -> each.epoch() == epoch);
    next.add(TableEpoch.builder().epoch(epoch).endOffset(endOffset).build());
    next.sort(Comparator.comparingInt(TableEpoch::epoch));
    // A revived epoch may be the lowest, and must not be the one that is forgotten.
    boolean dropsFirst = next.size() > MAX_EPOCHS && next.getFirst().epoch() != epoch;
    return new Position(List.copyOf(next.subList(dropsFirst ? 1 : 0, next.size())));
  }

  /// The position without the records from `offset` on.
  public Position cutAt(long offset) {
    return new Position(
        epochs.stream()
            .map(each -> each.toBuilder().endOffset(Math.min(offset, each.endOffset())).build())
            .toList());
  }

  public TablePartition toRecord(int partition) {
    return TablePartition.builder().index(partition).epochs(epochs).build();
  }
}
