package io.millrace.tables.source;

import io.millrace.metadata.table.Position;
import io.millrace.protocol.record.BatchCursor;
import io.millrace.storage.file.OffsetRange;
import io.millrace.storage.log.PartitionLog;
import io.millrace.storage.segment.Placeholders;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Follows the batches that a table reads, and finds the offsets between them whose records may
/// come back. Compaction and retention remove records for good, so where they act, only offsets
/// count that this replica lists as lost. Elsewhere all do, because a replica that has copied a gap
/// does not list it.
public final class GapFinder {
  private final PartitionLog log;
  private final boolean isCompacted;
  private long expected;

  /// The lost offsets, and the cursor of the read after which they were looked up. A repair may add
  /// to them before the next read.
  private List<OffsetRange> lost = List.of();

  private @Nullable BatchCursor lostAfter;

  /// @param position where the table is before the first batch
  public GapFinder(PartitionLog log, boolean isCompacted, Position position) {
    this.log = log;
    this.isCompacted = isCompacted;
    this.expected = CommittedBatches.resumeOffset(log, position);
  }

  /// Moves past a batch that the table has passed before.
  public void skip(BatchCursor batch) {
    expected = Math.max(expected, batch.nextOffset());
  }

  /// Moves past a new batch, and returns the position with the gaps up to its end.
  public Position pass(BatchCursor batch, Position position) throws IOException {
    Position next = withGaps(position, batch, expected, batch.baseOffset());
    skip(batch);
    return isPlaceholder(batch)
        ? withGaps(next, batch, batch.baseOffset(), batch.nextOffset())
        : next;
  }

  /// Whether a batch may cover lost offsets, as the empty one at a log's lost end does.
  public static boolean isPlaceholder(BatchCursor batch) {
    return Placeholders.isPlaceholder(batch.buffer(), batch.position());
  }

  private Position withGaps(Position position, BatchCursor batch, long from, long to)
      throws IOException {
    if (from >= to) {
      return position;
    }
    int epoch = batch.partitionLeaderEpoch();
    long allFrom =
        isCompacted || log.reservedBetween(from, to) > 0
            ? to
            : Math.clamp(log.firstOffset(), from, to);
    Position next = position;
    for (OffsetRange each : from < allFrom ? lost(batch) : List.<OffsetRange>of()) {
      next = next.withGap(epoch, Math.max(from, each.from()), Math.min(allFrom, each.to()));
    }
    return next.withGap(epoch, allFrom, to);
  }

  private List<OffsetRange> lost(BatchCursor read) throws IOException {
    if (!read.equals(lostAfter)) {
      lost = log.damage().lostOffsets();
      lostAfter = read;
    }
    return lost;
  }
}
