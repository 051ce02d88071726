package io.millrace.queue.partition;

import io.millrace.coordinator.share.OffsetSet;
import io.millrace.host.Lane;
import io.millrace.protocol.QueueHeaders;
import io.millrace.protocol.record.BatchCursor;
import io.millrace.protocol.record.DecompressionLimit;
import io.millrace.protocol.record.InvalidBatchException;
import io.millrace.protocol.record.RecordScanner;
import io.millrace.queue.window.Found;
import io.millrace.queue.window.QueuePolicy;
import io.millrace.storage.file.OffsetRange;
import java.util.ArrayList;
import java.util.List;

/// The records of a batch that a share group delivers. Their content is not kept, so a record of
/// any size takes no memory here.
///
/// @param end the offset up to which the batch was read
/// @param invalidTimeAt an offset whose delivery time is not a time, or -1. Produce requests with
///   one are refused, so such a record was imported
record BatchScan(List<Found> records, long end, long invalidTimeAt) {
  /// Bounds by how much one batch can exceed the limits of a window.
  private static final int MAX_FOUND = 10_000;

  /// Reads the records from offset `from` on.
  ///
  /// @param groupHash of the group's id, as [RecordScanner#hashOf] returns it
  static BatchScan of(
      BatchCursor batch, long from, QueuePolicy.Selection selection, long groupHash, long nowMs) {
    try (RecordScanner scanner = batch.scan(DecompressionLimit.UNLIMITED)) {
      if (selection.ordersByKey()) {
        scanner.hashKeys();
      }
      return scan(
          scanner,
          from,
          batch.nextOffset(),
          selection.honorsDeliveryTimes() ? nowMs : Long.MAX_VALUE,
          groupHash);
    } catch (InvalidBatchException e) {
      // The consumer reports the batch and rejects it. Skipping it here would hide the damage.
      Found all = plain(Math.max(from, batch.baseOffset()), batch.lastOffset());
      return new BatchScan(List.of(all), batch.nextOffset(), -1);
    }
  }

  /// Visits the offsets of a batch that have no record, because compaction has removed it.
  static void forEachGap(BatchCursor batch, Lane lane, OffsetSet.Visitor visitor) {
    if (batch.recordCount() < batch.nextOffset() - batch.baseOffset()) {
      lane.run(() -> gaps(batch)).forEach(gap -> visitor.visit(gap.from(), gap.to() - 1));
    }
  }

  private static List<OffsetRange> gaps(BatchCursor batch) {
    List<OffsetRange> gaps = new ArrayList<>();
    long next = batch.baseOffset();
    try (RecordScanner scanner = batch.scan(DecompressionLimit.UNLIMITED)) {
      for (; scanner.next(); next = scanner.offset() + 1) {
        if (scanner.offset() > next) {
          gaps.add(new OffsetRange(next, scanner.offset()));
        }
      }
    } catch (InvalidBatchException e) {
      return gaps; // The consumer reports the batch.
    }
    if (next <= batch.lastOffset()) {
      gaps.add(new OffsetRange(next, batch.nextOffset()));
    }
    return gaps;
  }

  private static BatchScan scan(
      RecordScanner scanner, long from, long end, long nowMs, long groupHash) {
    List<Found> found = new ArrayList<>(1);
    long invalidTimeAt = -1;
    long plainFirst = from;
    long plainEnd = from;
    long reached = end;
    while (scanner.next()) {
      long offset = scanner.offset();
      long only = scanner.onlyGroupHash();
      if (offset < from || (only != RecordScanner.NO_HASH && only != groupHash)) {
        continue;
      }
      if (found.size() >= MAX_FOUND) {
        reached = offset;
        break;
      }
      invalidTimeAt = scanner.deliverAtMs() == QueueHeaders.INVALID_TIME ? offset : invalidTimeAt;
      boolean isPlain =
          scanner.keyHash() == RecordScanner.NO_HASH && scanner.deliverAtMs() <= nowMs;
      if (!isPlain || offset != plainEnd) {
        addPlain(found, plainFirst, plainEnd);
        plainFirst = isPlain ? offset : offset + 1;
      }
      plainEnd = offset + 1;
      if (!isPlain) {
        long dueMs = scanner.deliverAtMs() > nowMs ? scanner.deliverAtMs() : QueueHeaders.NO_TIME;
        found.add(new Found(offset, offset, scanner.keyHash(), dueMs));
      }
    }
    addPlain(found, plainFirst, plainEnd);
    return new BatchScan(found, reached, invalidTimeAt);
  }

  private static void addPlain(List<Found> found, long first, long end) {
    if (first < end) {
      found.add(plain(first, end - 1));
    }
  }

  private static Found plain(long first, long last) {
    return new Found(first, last, RecordScanner.NO_HASH, QueueHeaders.NO_TIME);
  }
}
