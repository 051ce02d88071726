package io.millrace.metadata.table;

import io.millrace.metadata.record.TableRecord.TableGap;
import java.util.List;
import java.util.stream.Stream;

/// The offsets that a table has passed while its topic lacked their records. A restore, a repair or
/// another replica may bring the records back, and they then get their rows.
///
/// @param all the oldest first
public record Gaps(List<TableGap> all) {
  public static final Gaps NONE = new Gaps(List.of());

  /// Each commit repeats a partition's gaps. Older ones are forgotten, and not merged: the table
  /// has rows between them, which would be added again.
  static final int MAX_GAPS = 8;

  public Gaps {
    all = all.stream().filter(each -> each.firstOffset() < each.endOffset()).toList();
    all = List.copyOf(all.subList(Math.max(0, all.size() - MAX_GAPS), all.size()));
  }

  boolean contains(int epoch, long offset) {
    for (TableGap each : all) {
      if (hasEpoch(each, epoch) && each.firstOffset() <= offset && offset < each.endOffset()) {
        return true;
      }
    }
    return false;
  }

  Gaps with(TableGap gap) {
    return new Gaps(Stream.concat(all.stream(), Stream.of(gap)).toList());
  }

  /// The gaps without the offsets of a batch.
  Gaps without(int epoch, long firstOffset, long endOffset) {
    return all.isEmpty()
        ? this
        : new Gaps(
            all.stream()
                .flatMap(
                    each ->
                        hasEpoch(each, epoch)
                            ? Stream.of(below(each, firstOffset), from(each, endOffset))
                            : Stream.of(each))
                .toList());
  }

  Gaps cutAt(long offset) {
    return new Gaps(all.stream().map(each -> below(each, offset)).toList());
  }

  private static boolean hasEpoch(TableGap gap, int epoch) {
    return gap.firstEpoch() <= epoch && epoch <= gap.lastEpoch();
  }

  private static TableGap below(TableGap gap, long offset) {
    return gap.toBuilder().endOffset(Math.min(offset, gap.endOffset())).build();
  }

  private static TableGap from(TableGap gap, long offset) {
    return gap.toBuilder().firstOffset(Math.max(offset, gap.firstOffset())).build();
  }
}
