package io.millrace.tiering.read;

import io.millrace.metadata.archive.PartitionArchive;
import io.millrace.metadata.record.PartitionArchiveRecord.Extent;
import io.millrace.metadata.record.PartitionArchiveRecord.Undone;
import io.millrace.storage.file.BatchHeader;
import io.millrace.storage.log.LogReader;
import io.millrace.storage.log.Read;
import io.millrace.storage.log.TimeLookup;
import io.millrace.storage.producer.ProducerSnapshot;
import io.millrace.storage.producer.ProducerState;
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

/// Reads the extents of one partition as a log. See [io.millrace.storage.log.RemoteLog] for the
/// methods. What is lost of a skipped extent reads as a batch without records.
public record ArchivedLog(PartitionArchive archive, Downloads downloads) {
  public Read<LogSlice> read(long offset, int maxBytes, long bound) throws IOException {
    List<Extent> extents = archive.extents();
    for (int i = archive.indexOf(offset);
        i < extents.size() && Math.max(offset, extents.get(i).baseOffset()) < bound;
        i++) {
      Extent extent = extents.get(i);
      Read<ExtentIndex> indexRead = index(extent);
      if (!(indexRead instanceof Read.Ready(ExtentIndex index))) {
        return indexRead.asPending();
      }
      int number = index.blockOf(offset);
      long from = Math.max(offset, extent.baseOffset());
      long end = Math.min(bound, extent.endOffset());
      if (extent.isSkipped() && index.blocks().isEmpty()) {
        return hole(from, end);
      }
      // Otherwise the offset lies in a gap at the end of the extent.
      if (number < index.blocks().size()) {
        ExtentIndex.Block block = index.blocks().get(number);
        Read<ByteBuffer> blockRead = block(extent, block);
        if (!(blockRead instanceof Read.Ready(ByteBuffer batches))) {
          return blockRead.asPending();
        } else if (!batches.hasRemaining()) {
          return hole(from, Math.min(end, block.lastOffset() + 1));
        }
        LogSlice slice = slice(batches, offset, maxBytes, end);
        if (slice.sizeInBytes() == 0
            || slice.endOffset() >= Math.min(end, block.lastOffset() + 1)) {
          downloads.release(extent, block);
          downloads.readAhead(extents.subList(i, extents.size()), index, number, bound);
        }
        if (slice.sizeInBytes() > 0) {
          return Read.ready(slice);
        }
      }
    }
    long end = Math.min(bound, archive.end());
    // Retention may have deleted the last records before their upload.
    return offset < end ? hole(offset, end) : Read.ready(LogSlice.none());
  }

  /// Takes a consumer past offsets without records, even at the end of the log.
  private static Read<LogSlice> hole(long from, long to) {
    long end = Math.min(to, from + Integer.MAX_VALUE);
    return Read.ready(LogSlice.inMemory(BatchHeader.empty(from, end - 1, -1), end, true));
  }

  /// The batches of a block; none if it is lost, and its extent skipped.
  public Read<ByteBuffer> block(Extent extent, ExtentIndex.Block block) throws IOException {
    try {
      return downloads.block(extent, block);
    } catch (IOException e) {
      requireSkipped(extent, e);
      return Read.ready(ByteBuffer.allocate(0));
    }
  }

  /// The index of an extent, or a stand-in if it is lost and the extent skipped.
  public Read<ExtentIndex> index(Extent extent) throws IOException {
    try {
      return downloads.index(extent);
    } catch (IOException e) {
      requireSkipped(extent, e);
      return standIn(extent);
    }
  }

  private static void requireSkipped(Extent extent, IOException failure) throws IOException {
    if (!extent.isSkipped()) {
      throw failure;
    }
  }

  /// An index without blocks, which ends the transactions that earlier extents have begun. One that
  /// the lost extent may have aborted counts as aborted.
  private Read<ExtentIndex> standIn(Extent lost) throws IOException {
    int number = archive.indexOf(lost.baseOffset());
    Extent before = number == 0 ? null : archive.extents().get(number - 1);
    return before == null || before.openFrom() < 0
        ? Read.ready(standIn(lost, List.of()))
        : index(before).map(index -> standIn(lost, index.producerStates().all()));
  }

  private static ExtentIndex standIn(Extent lost, Iterable<ProducerState> producersBefore) {
    List<ExtentIndex.Transaction> ended = new ArrayList<>();
    List<ProducerState> open = new ArrayList<>();
    for (ProducerState each : producersBefore) {
      long first = each.currentTransactionFirstOffset();
      if (first >= 0 && first != lost.openFrom()) {
        boolean isCommitted = lost.abortedFrom() < 0 || first < lost.abortedFrom();
        ended.add(
            new ExtentIndex.Transaction(
                each.producerId(), first, lost.baseOffset(), lost.maxCommitMs(), isCommitted));
      }
      if (lost.openFrom() >= 0 && first >= lost.openFrom()) {
        open.add(each);
      }
    }
    return new ExtentIndex(
        List.of(), ended, open.isEmpty() ? ByteBuffer.allocate(0) : ProducerSnapshot.encode(open));
  }

  /// The producer snapshot as of the end; empty if there are no producers.
  public Read<Optional<ByteBuffer>> producers() throws IOException {
    List<Extent> extents = archive.extents();
    return extents.isEmpty() || !extents.getLast().hasProducers()
        ? Read.ready(Optional.empty())
        : index(extents.getLast())
            .map(index -> Optional.of(index.producers()).filter(ByteBuffer::hasRemaining));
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
  public Read<List<AbortedTransaction>> abortedTransactions(long from, long bound)
      throws IOException {
    List<AbortedTransaction> found = new ArrayList<>();
    for (Extent extent :
        archive.extents().subList(archive.indexOf(from), archive.extents().size())) {
      if (extent.abortedFrom() >= 0 && extent.abortedFrom() < bound) {
        Read<ExtentIndex> read = index(extent);
        if (!(read instanceof Read.Ready(ExtentIndex index))) {
          return read.asPending();
        }
        for (ExtentIndex.Transaction each : index.transactions()) {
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
    return Read.ready(found);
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

  public Read<Optional<TimestampAndOffset>> offsetForTimestamp(long timestamp, long bound)
      throws IOException {
    for (Extent extent : archive.extents()) {
      if (extent.baseOffset() < bound && extent.maxTimestamp() >= timestamp) {
        Read<Optional<TimestampAndOffset>> read =
            index(extent).then(index -> firstIn(extent, index, timestamp));
        if (!(read instanceof Read.Ready(Optional<TimestampAndOffset> found))) {
          return read;
        } else if (found.isPresent() && found.get().offset() < extent.endOffset()) {
          return Read.ready(found.filter(each -> each.offset() < bound));
        }
      }
    }
    return Read.ready(Optional.empty());
  }

  private Read<Optional<TimestampAndOffset>> firstIn(
      Extent extent, ExtentIndex index, long timestamp) throws IOException {
    for (ExtentIndex.Block block : index.blocks()) {
      if (block.maxTimestamp() >= timestamp && block.lastOffset() >= archive.start()) {
        Read<ByteBuffer> read = block(extent, block);
        if (!(read instanceof Read.Ready(ByteBuffer batches))) {
          return read.asPending();
        }
        downloads.release(extent, block);
        for (int at = 0, size; at < batches.limit(); at += size) {
          size = (int) BatchHeader.sizeInBytes(batches, at);
          TimestampAndOffset found =
              BatchHeader.maxTimestamp(batches, at) < timestamp
                  ? null
                  : TimeLookup.firstIn(
                      batches.slice(at, size), timestamp, archive.start(), downloads.tasks());
          if (found != null) {
            return Read.ready(Optional.of(found));
          }
        }
      }
    }
    return Read.ready(Optional.empty());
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
  /// marker and each aborted batch. No empty batch begins below `offset`. Empty if there are none.
  public Read<ByteBuffer> readCommitted(long offset, long bound) throws IOException {
    return read(offset, Integer.MAX_VALUE, bound)
        .then(
            slice -> {
              try (slice) {
                return slice.sizeInBytes() == 0
                    ? Read.ready(ByteBuffer.allocate(0))
                    : abortedTransactions(offset, slice.endOffset())
                        .map(aborted -> committedOf(slice, offset, aborted));
              }
            });
  }

  static ByteBuffer committedOf(LogSlice slice, long offset, List<AbortedTransaction> aborted)
      throws IOException {
    ByteBuffer all = ByteBuffer.allocate(slice.sizeInBytes());
    slice.file().read(all, 0);
    ByteBuffer kept = ByteBuffer.allocate(all.capacity());
    long next = offset;
    for (int at = 0, size; at < all.limit(); at += size) {
      size = (int) BatchHeader.sizeInBytes(all, at);
      // The batch that stands for lost records also covers those that an earlier extent has saved.
      // After a merge of extents, they are in the same block.
      boolean overlaps =
          BatchHeader.recordCount(all, at) <= 0 && BatchHeader.baseOffset(all, at) < next;
      kept.put(
          overlaps || BatchHeader.isControl(all, at) || isAborted(all, at, aborted)
              ? BatchHeader.empty(
                  Math.max(next, BatchHeader.baseOffset(all, at)),
                  BatchHeader.lastOffset(all, at),
                  BatchHeader.leaderEpoch(all, at))
              : all.slice(at, size));
      next = BatchHeader.lastOffset(all, at) + 1;
    }
    return kept.flip();
  }

  private static boolean isAborted(ByteBuffer batches, int at, List<AbortedTransaction> aborted) {
    return BatchHeader.isTransactional(batches, at)
        && AbortedTransaction.anyContains(
            aborted, BatchHeader.producerId(batches, at), BatchHeader.baseOffset(batches, at));
  }
}
