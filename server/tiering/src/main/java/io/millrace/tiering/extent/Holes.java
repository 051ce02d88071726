package io.millrace.tiering.extent;

import io.millrace.metadata.record.PartitionArchiveRecord.Hole;
import io.millrace.storage.checkpoint.LostOffsets;
import io.millrace.storage.file.OffsetRange;
import io.millrace.storage.producer.ProducerStates;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/// Collects the lost offsets among the batches of an extent, and the transactions that were open
/// there. Their records or markers may be among them.
public final class Holes {
  /// The catalog is in the heap of every node. The last hole covers all further ones.
  private static final int MAX_HOLES = 8;

  private static final int MAX_TRANSACTIONS = 32;

  private final List<OffsetRange> lost;
  private final List<Hole> found = new ArrayList<>();

  /// @param lost tells a loss from compaction
  Holes(List<OffsetRange> lost) {
    this.lost = LostOffsets.merged(lost);
  }

  /// Notes offsets without a record.
  void noteGap(long from, long to, ProducerStates producers) {
    for (OffsetRange range : from < to ? lost : List.<OffsetRange>of()) {
      if (range.from() < to && from < range.to()) {
        add(Math.max(from, range.from()), Math.min(to, range.to()), producers);
      }
    }
  }

  private void add(long from, long to, ProducerStates producers) {
    SortedSet<Long> open = new TreeSet<>();
    producers.all().forEach(each -> open.add(each.currentTransactionFirstOffset()));
    Hole.Builder hole = Hole.builder().fromOffset(from).toOffset(to);
    if (found.size() == MAX_HOLES || (!found.isEmpty() && found.getLast().toOffset() == from)) {
      Hole last = found.removeLast();
      hole.fromOffset(last.fromOffset());
      open.addAll(last.transactions());
    }
    found.add(
        hole.transactions(open.tailSet(0L).stream().limit(MAX_TRANSACTIONS).toList()).build());
  }

  List<Hole> all() {
    return List.copyOf(found);
  }

  public static OffsetRange rangeOf(Hole hole) {
    return new OffsetRange(hole.fromOffset(), hole.toOffset());
  }
}
