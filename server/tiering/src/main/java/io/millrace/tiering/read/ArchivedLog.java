package io.millrace.tiering.read;

import io.millrace.metadata.archive.PartitionArchive;
import io.millrace.metadata.record.PartitionArchiveRecord.Extent;
import io.millrace.metadata.record.PartitionArchiveRecord.Undone;
import io.millrace.storage.file.BatchHeader;
import io.millrace.storage.log.LogReader;
import io.millrace.storage.log.TimeLookup;
import io.millrace.storage.segment.AbortedTransaction;
import io.millrace.storage.segment.LogSlice;
import io.millrace.storage.segment.TimestampAndOffset;
import io.millrace.tiering.extent.ExtentIndex;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Reads the extents of one partition as a log. See [io.millrace.storage.log.RemoteLog] for the
/// methods.
public record ArchivedLog(PartitionArchive archive, Downloads downloads) {
  public LogSlice read(long offset, int maxBytes, long bound) throws IOException {
    List<Extent> extents = archive.extents();
    for (int i = archive.indexOf(offset);
        i < extents.size() && Math.max(offset, extents.get(i).baseOffset()) < bound;
        i++) {
      Extent extent = extents.get(i);
      ExtentIndex index = downloads.index(extent);
      int number = index.blockOf(offset);
      // Otherwise the offset lies in a gap at the end of the extent.
      if (number < index.blocks().size()) {
        ExtentIndex.Block block = index.blocks().get(number);
        long end = Math.min(bound, extent.endOffset());
        LogSlice slice = slice(downloads.block(extent, block), offset, maxBytes, end);
        if (slice.sizeInBytes() == 0
            || slice.endOffset() >= Math.min(end, block.lastOffset() + 1)) {
          downloads.release(extent, block);
          downloads.readAhead(extents.subList(i, extents.size()), index, number, bound);
        }
        if (slice.sizeInBytes() > 0) {
          return slice;
        }
      }
    }
    return LogSlice.none();
  }

  private LogSlice slice(ByteBuffer block, long offset, int maxBytes, long bound) {
    int from = 0;
    while (BatchHeader.lastOffset(block, from) < offset) {
      from += (int) BatchHeader.sizeInBytes(block, from);
    }
    // A consumer drops a producer's records until it sees an abort marker or the response ends. An
    // undone transaction may have a commit marker, so the response has to end there.
    long stop = bound;
    long next = Math.max(offset, BatchHeader.baseOffset(block, from));
    for (Undone each : archive.restored().undone()) {
      stop = each.lastOffset() >= next ? Math.min(stop, each.lastOffset() + 1) : stop;
    }
    int to = from;
    boolean isSparse = false;
    while (to < block.limit()
        && BatchHeader.baseOffset(block, to) < stop
        && (to == from || to - from + BatchHeader.sizeInBytes(block, to) <= maxBytes)) {
      isSparse |= LogReader.mayLackRecords(block, to, offset);
      next = BatchHeader.lastOffset(block, to) + 1;
      to += (int) BatchHeader.sizeInBytes(block, to);
    }
    return to == from
        ? LogSlice.none()
        : LogSlice.inMemory(block.slice(from, to - from), next, isSparse);
  }

  /// The catalog says which indexes matter, so a reader downloads no others, however far the
  /// markers are.
  public List<AbortedTransaction> abortedTransactions(long from, long bound) throws IOException {
    List<AbortedTransaction> found = new ArrayList<>();
    for (Extent extent :
        archive.extents().subList(archive.indexOf(from), archive.extents().size())) {
      if (extent.abortedFrom() >= 0 && extent.abortedFrom() < bound) {
        for (ExtentIndex.Transaction each : downloads.index(extent).transactions()) {
          if (!each.isCommitted() && each.markerOffset() < extent.endOffset()) {
            addIfWithin(
                each.producerId(), each.firstOffset(), each.markerOffset(), from, bound, found);
          }
        }
      }
      if (extent.endOffset() >= bound && (extent.openFrom() < 0 || extent.openFrom() >= bound)) {
        break;
      }
    }
    for (Undone each : archive.restored().undone()) {
      addIfWithin(each.producerId(), each.firstOffset(), each.lastOffset(), from, bound, found);
    }
    found.sort(Comparator.comparingLong(AbortedTransaction::lastOffset));
    return found;
  }

  private static void addIfWithin(
      long producerId,
      long first,
      long last,
      long from,
      long bound,
      List<AbortedTransaction> found) {
    if (first < bound && last >= from) {
      found.add(new AbortedTransaction(producerId, first, last, first));
    }
  }

  public Optional<TimestampAndOffset> offsetForTimestamp(long timestamp, long bound)
      throws IOException {
    for (Extent extent : archive.extents()) {
      if (extent.baseOffset() < bound && extent.maxTimestamp() >= timestamp) {
        TimestampAndOffset found = firstIn(extent, timestamp);
        if (found != null && found.offset() < extent.endOffset()) {
          return Optional.of(found).filter(each -> each.offset() < bound);
        }
      }
    }
    return Optional.empty();
  }

  private @Nullable TimestampAndOffset firstIn(Extent extent, long timestamp) throws IOException {
    for (ExtentIndex.Block block : downloads.index(extent).blocks()) {
      if (block.maxTimestamp() >= timestamp && block.lastOffset() >= archive.start()) {
        ByteBuffer batches = downloads.block(extent, block);
        downloads.release(extent, block);
        for (int at = 0, size; at < batches.limit(); at += size) {
          size = (int) BatchHeader.sizeInBytes(batches, at);
          TimestampAndOffset found =
              BatchHeader.maxTimestamp(batches, at) < timestamp
                  ? null
                  : TimeLookup.firstIn(batches.slice(at, size), timestamp, archive.start());
          if (found != null) {
            return found;
          }
        }
      }
    }
    return null;
  }

  public long estimateTimestamp(long offset) {
    int index = archive.indexOf(offset);
    if (index == archive.extents().size()) {
      return -1;
    }
    Extent extent = archive.extents().get(index);
    double share =
        (double) Math.max(0, offset - extent.baseOffset())
            / (extent.endOffset() - extent.baseOffset());
    return extent.firstTimestamp()
        + (long) (share * (extent.maxTimestamp() - extent.firstTimestamp()));
  }

  /// Returns a copy of the next batches below `bound`, in which an empty batch stands for each
  /// marker and each aborted batch. Empty if there are none.
  public ByteBuffer readCommitted(long offset, long bound) throws IOException {
    try (LogSlice slice = read(offset, Integer.MAX_VALUE, bound)) {
      ByteBuffer all = ByteBuffer.allocate(slice.sizeInBytes());
      if (slice.sizeInBytes() == 0) {
        return all;
      }
      List<AbortedTransaction> aborted = abortedTransactions(offset, slice.endOffset());
      slice.file().read(all, 0);
      ByteBuffer kept = ByteBuffer.allocate(all.capacity());
      for (int at = 0, size; at < all.limit(); at += size) {
        size = (int) BatchHeader.sizeInBytes(all, at);
        kept.put(
            BatchHeader.isControl(all, at) || isAborted(all, at, aborted)
                ? BatchHeader.empty(
                    BatchHeader.baseOffset(all, at),
                    BatchHeader.lastOffset(all, at),
                    BatchHeader.leaderEpoch(all, at))
                : all.slice(at, size));
      }
      return kept.flip();
    }
  }

  private static boolean isAborted(ByteBuffer batches, int at, List<AbortedTransaction> aborted) {
    long offset = BatchHeader.baseOffset(batches, at);
    return BatchHeader.isTransactional(batches, at)
        && aborted.stream()
            .anyMatch(
                each ->
                    each.producerId() == BatchHeader.producerId(batches, at)
                        && each.firstOffset() <= offset
                        && each.lastOffset() >= offset);
  }
}
