package io.millrace.tiering.extent;

import io.millrace.metadata.record.PartitionArchiveRecord.Extent;
import io.millrace.storage.file.BatchHeader;
import io.millrace.storage.file.OffsetRange;
import io.millrace.storage.producer.ProducerSnapshot;
import io.millrace.storage.producer.ProducerState;
import io.millrace.storage.producer.ProducerStates;
import io.millrace.storage.segment.EndedTransaction;
import io.millrace.storage.segment.Placeholders;
import io.millrace.tiering.bucket.ObjectWriter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/// Writes batches as one extent, and derives its index from their headers. It continues the
/// producer state of the extent before, so it needs nothing else from a replica, and extents are
/// independent of where replicas roll their segments.
public final class ExtentWriter {
  /// The producers that an index keeps, apart from those in a transaction.
  static final int MAX_PRODUCERS = 1_000;

  private static final int BLOCK_BYTES = 1 << 20;

  private final ObjectWriter object;
  private final ProducerStates producers;
  private final long baseOffset;
  private final long position;
  private final Holes holes;
  private final List<ExtentIndex.Block> blocks = new ArrayList<>();
  private final List<ExtentIndex.Transaction> transactions = new ArrayList<>();
  private final CRC32C crc = new CRC32C();
  private int bytes;
  private int blockPosition;
  private long blockTimestamp = -1;
  private long firstTimestamp = -1;
  private long nextOffset;

  /// An extent, whose object is not finished yet, and its index.
  public record Written(Extent extent, ExtentIndex index) {}

  /// @param before the index of the preceding extent, if that has producers
  /// @param lost the offsets that the log has lost
  public ExtentWriter(
      ObjectWriter object, long baseOffset, Optional<ExtentIndex> before, List<OffsetRange> lost) {
    this.holes = new Holes(lost);
    this.object = object;
    this.producers =
        before.map(ExtentIndex::producerStates).orElseGet(() -> new ProducerStates(MAX_PRODUCERS));
    this.baseOffset = baseOffset;
    this.position = object.position();
    this.nextOffset = baseOffset;
  }

  /// The size of the batches so far.
  public int bytes() {
    return bytes;
  }

  /// The offset after the last batch.
  public long nextOffset() {
    return nextOffset;
  }

  /// Adds those of the batches that continue the extent and begin below `bound`.
  public void add(ByteBuffer batches, long bound) throws IOException, InterruptedException {
    for (int at = batches.position(), size;
        at < batches.limit() && BatchHeader.baseOffset(batches, at) < bound;
        at += size) {
      size = (int) BatchHeader.sizeInBytes(batches, at);
      if (BatchHeader.lastOffset(batches, at) >= nextOffset) {
        add(batches, at, size);
      }
    }
  }

  private void add(ByteBuffer batches, int at, int size) throws IOException, InterruptedException {
    if (bytes - blockPosition > BLOCK_BYTES - size) {
      endBlock();
    }
    ByteBuffer batch = batches.slice(at, size);
    object.write(batch);
    crc.update(batch);
    long timestamp = BatchHeader.maxTimestamp(batches, at);
    firstTimestamp = firstTimestamp < 0 ? timestamp : firstTimestamp;
    blockTimestamp = Math.max(blockTimestamp, timestamp);
    holes.noteGap(
        nextOffset,
        Placeholders.isPlaceholder(batches, at)
            ? BatchHeader.lastOffset(batches, at) + 1
            : BatchHeader.baseOffset(batches, at),
        producers);
    nextOffset = BatchHeader.lastOffset(batches, at) + 1;
    bytes += size;
    EndedTransaction ended = producers.add(batches, at, 0);
    if (ended != null) {
      transactions.add(
          new ExtentIndex.Transaction(
              ended.producerId(),
              ended.firstOffset(),
              ended.markerOffset(),
              timestamp,
              !ended.isAborted()));
    }
  }

  private void endBlock() {
    if (bytes > blockPosition) {
      blocks.add(
          new ExtentIndex.Block(
              nextOffset - 1,
              blockTimestamp,
              blockPosition,
              bytes - blockPosition,
              (int) crc.getValue()));
      blockPosition = bytes;
      blockTimestamp = -1;
      crc.reset();
    }
  }

  /// Writes the index.
  ///
  /// @param isKept selects the producers for the snapshot, and so the open transactions
  public Written finish(long endOffset, int lastEpoch, Predicate<ProducerState> isKept)
      throws IOException, InterruptedException {
    endBlock();
    holes.noteGap(nextOffset, endOffset, producers);
    List<ProducerState> kept = producers.all().stream().filter(isKept).toList();
    ExtentIndex index =
        new ExtentIndex(
            blocks,
            transactions,
            kept.isEmpty() ? ByteBuffer.allocate(0) : ProducerSnapshot.encode(kept));
    ByteBuffer encoded = index.encode();
    object.write(encoded);
    Extent extent =
        Extent.builder()
            .baseOffset(baseOffset)
            .endOffset(endOffset)
            .lastEpoch(lastEpoch)
            .position(position)
            .bytes(bytes)
            .indexBytes(encoded.remaining())
            .indexCrc(ExtentIndex.checksum(encoded))
            .firstTimestamp(firstTimestamp)
            .maxTimestamp(
                blocks.stream().mapToLong(ExtentIndex.Block::maxTimestamp).max().orElse(-1))
            .minCommitMs(ended(true).mapToLong(ExtentIndex.Transaction::decidedMs).min().orElse(-1))
            .maxCommitMs(ended(true).mapToLong(ExtentIndex.Transaction::decidedMs).max().orElse(-1))
            .abortedFrom(
                ended(false).mapToLong(ExtentIndex.Transaction::firstOffset).min().orElse(-1))
            .openFrom(
                kept.stream()
                    .mapToLong(ProducerState::currentTransactionFirstOffset)
                    .filter(first -> first >= 0)
                    .min()
                    .orElse(-1))
            .hasProducers(!kept.isEmpty())
            .holes(holes.all())
            .build();
    return new Written(extent, index);
  }

  private Stream<ExtentIndex.Transaction> ended(boolean isCommitted) {
    return transactions.stream().filter(each -> each.isCommitted() == isCommitted);
  }
}
