package io.millrace.metadata.table;

import io.millrace.metadata.record.TableRecord;
import io.millrace.metadata.record.TableRecord.TableEpoch;
import io.millrace.metadata.record.TableRecord.TableGap;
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
public record Position(List<TableEpoch> epochs, Gaps gaps) {
  public static final Position START = new Position(List.of(), Gaps.NONE);

  /// Earlier epochs matter only if a replica returns that was away for so many elections.
  private static final int MAX_EPOCHS = 4;

  public static Position of(TablePartition partition) {
    return new Position(partition.epochs(), new Gaps(partition.gaps()));
  }

  /// The positions of a table, by partition.
  public static SortedMap<Integer, Position> allOf(TableRecord table) {
    SortedMap<Integer, Position> all = new TreeMap<>();
    table.partitions().forEach(each -> all.put(each.index(), of(each)));
    return all;
  }

  /// Whether the table has dealt with the record that has this leader epoch and offset.
  public boolean contains(int epoch, long offset) {
    return hasPassed(epoch, offset) && !gaps.contains(epoch, offset);
  }

  /// Like [#contains], but also true in a gap.
  public boolean hasPassed(int epoch, long offset) {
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

  /// The position with the records of a batch, which may be in a gap.
  public Position withBatch(int epoch, long firstOffset, long endOffset) {
    return new Position(
        hasPassed(epoch, endOffset - 1) ? epochs : after(epoch, endOffset).epochs,
        gaps.without(epoch, firstOffset, endOffset));
  }

  /// Notes offsets without records that the table is about to pass, before a batch of `epoch`. The
  /// gap leaves out every record that may have a row, such as those of a log that has diverged.
  public Position withGap(int epoch, long firstOffset, long endOffset) {
    int firstEpoch = -1;
    long first = firstOffset;
    for (TableEpoch each : epochs) {
      if (each.epoch() < epoch) {
        firstEpoch = each.endOffset() > firstOffset ? each.epoch() + 1 : each.epoch();
      } else if (each.epoch() == epoch) {
        firstEpoch = epoch;
        first = Math.max(first, each.endOffset());
      }
    }
    if (mayHaveForgotten() && epoch < epochs.getFirst().epoch()) {
      first = Math.max(first, epochs.getFirst().endOffset());
    }
    return new Position(
        epochs,
        gaps.with(
            TableGap.builder()
                .firstEpoch(firstEpoch)
                .lastEpoch(epoch)
                .firstOffset(first)
                .endOffset(endOffset)
                .build()));
  }

  /// The position that has passed an epoch up to an offset.
  public Position after(int epoch, long endOffset) {
    List<TableEpoch> next = new ArrayList<>(epochs);
    next.removeIf(each -> each.epoch() == epoch);
    next.add(TableEpoch.builder().epoch(epoch).endOffset(endOffset).build());
    next.sort(Comparator.comparingInt(TableEpoch::epoch));
    // The first epoch stands for the forgotten ones, so it must not end before them, as it may
    // after a restore. A revived epoch may be the lowest, and is not forgotten either.
    int first = 0;
    long end = 0;
    for (int i = 0; i < next.size() - MAX_EPOCHS && next.get(i).epoch() != epoch; i++) {
      end = Math.max(end, next.get(i).endOffset());
      first = next.get(i + 1).endOffset() >= end ? i + 1 : first;
    }
    return new Position(List.copyOf(next.subList(first, next.size())), gaps);
  }

  /// The position without the records from `offset` on.
  public Position cutAt(long offset) {
    return new Position(
        epochs.stream()
            .map(each -> each.toBuilder().endOffset(Math.min(offset, each.endOffset())).build())
            .toList(),
        gaps.cutAt(offset));
  }

  public TablePartition toRecord(int partition) {
    return TablePartition.builder().index(partition).epochs(epochs).gaps(gaps.all()).build();
  }
}
