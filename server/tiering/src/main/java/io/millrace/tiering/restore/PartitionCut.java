package io.millrace.tiering.restore;

import io.millrace.metadata.archive.PartitionArchive;
import io.millrace.metadata.record.PartitionArchiveRecord.Extent;
import io.millrace.metadata.record.PartitionArchiveRecord.Undone;
import io.millrace.storage.file.BatchHeader;
import io.millrace.storage.producer.ProducerState;
import io.millrace.tiering.extent.ExtentIndex;
import io.millrace.tiering.read.ArchivedLog;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Decides where a restored partition ends, and which of its transactions are undone.
///
/// Partitions are uploaded at different moments, but all markers of a transaction have the time of
/// its decision. So each partition keeps exactly the commits up to one time, for which the catalog
/// guarantees that all markers are there. Later ones are cut off, or undone where a kept one
/// follows them. Each instance is used once.
final class PartitionCut {
  /// A marker this far after the manifest is from a clock that was wrong, and will never be
  /// reached.
  private static final long WRONG_CLOCK_MS = Duration.ofHours(1).toMillis();

  private final Backup backup;
  private final PartitionArchive archive;
  private final ArchivedLog log;
  private final long decidedMs;

  PartitionCut(Backup backup, PartitionArchive archive) {
    long transactionsMs = backup.image().archive().state().transactionsMs();
    long untilMs = backup.choice().untilMs();
    this.backup = backup;
    this.archive = archive;
    this.log = new ArchivedLog(archive, backup.downloads());
    this.decidedMs = untilMs < 0 ? transactionsMs : Math.min(untilMs, transactionsMs);
  }

  /// Starts the downloads that the cut will begin with.
  void prefetch() {
    long untilMs = backup.choice().untilMs();
    archive.extents().stream()
        .filter(
            each ->
                each.maxCommitMs() > decidedMs || (untilMs >= 0 && each.maxTimestamp() > untilMs))
        .findFirst()
        .ifPresent(backup.downloads()::prefetchIndex);
  }

  private boolean isLate(long markerMs) {
    return markerMs > decidedMs && markerMs <= backup.writtenMs() + WRONG_CLOCK_MS;
  }

  /// The offset at which the restored records end.
  long findEnd() throws IOException, InterruptedException {
    long end = Math.min(firstLateRecord(), firstLateCommit());
    for (Extent extent :
        archive.extents().subList(archive.indexOf(end), archive.extents().size()).reversed()) {
      if (extent.maxCommitMs() >= 0
          && !(isLate(extent.minCommitMs()) && isLate(extent.maxCommitMs()))) {
        for (ExtentIndex.Transaction each : commitsOf(extent).reversed()) {
          if (!isLate(each.decidedMs())) {
            return Math.max(Math.max(end, each.markerOffset() + 1), archive.start());
          }
        }
      }
    }
    return Math.max(end, archive.start());
  }

  /// The first batch with a record after the wanted time.
  private long firstLateRecord() throws IOException, InterruptedException {
    long untilMs = backup.choice().untilMs();
    for (Extent extent : untilMs < 0 ? List.<Extent>of() : archive.extents()) {
      if (extent.isSkipped()
          && extent.maxTimestamp() > untilMs
          && index(extent).blocks().isEmpty()) {
        return extent.baseOffset();
      }
      for (ExtentIndex.Block block :
          extent.maxTimestamp() > untilMs ? index(extent).blocks() : List.<ExtentIndex.Block>of()) {
        if (block.maxTimestamp() > untilMs && block.lastOffset() >= archive.start()) {
          ByteBuffer batches = block(extent, block);
          for (int at = 0; at < batches.limit(); at += (int) BatchHeader.sizeInBytes(batches, at)) {
            if (BatchHeader.maxTimestamp(batches, at) > untilMs
                && BatchHeader.lastOffset(batches, at) >= archive.start()) {
              return Math.min(BatchHeader.baseOffset(batches, at), extent.endOffset());
            }
          }
        }
      }
    }
    return archive.end();
  }

  private long firstLateCommit() throws IOException, InterruptedException {
    for (Extent extent : archive.extents()) {
      if (extent.maxCommitMs() > decidedMs) {
        for (ExtentIndex.Transaction each : commitsOf(extent)) {
          if (isLate(each.decidedMs())) {
            return each.markerOffset();
          }
        }
      }
    }
    return archive.end();
  }

  /// The archive of the restored partition.
  PartitionArchive endingAt(long end, long nextOffset, boolean isTiered)
      throws IOException, InterruptedException {
    List<Undone> undone = new ArrayList<>();
    for (Undone each : archive.restored().undone()) {
      addIfKept(each.producerId(), each.firstOffset(), each.lastOffset(), end, undone);
    }
    List<Extent> kept = new ArrayList<>();
    for (Extent extent : archive.extents()) {
      if (Math.max(archive.start(), extent.baseOffset()) < end) {
        addUndone(extent, end, undone);
        kept.add(extent.endOffset() < end ? extent : last(extent, end));
      }
    }
    return new PartitionArchive(
        archive.start(),
        isTiered,
        0,
        kept,
        kept.stream().mapToLong(Extent::bytes).sum(),
        new PartitionArchive.Restored(end, nextOffset, undone),
        PartitionArchive.FOLLOWS_LOG,
        -1);
  }

  private void addUndone(Extent extent, long end, List<Undone> undone)
      throws IOException, InterruptedException {
    boolean isCut = extent.endOffset() > end;
    if (isCut || extent.maxCommitMs() > decidedMs) {
      for (ExtentIndex.Transaction each : index(extent).transactions()) {
        boolean isOpen = isCut && each.markerOffset() >= end;
        if (isOpen || (each.isCommitted() && isLate(each.decidedMs()))) {
          addIfKept(each.producerId(), each.firstOffset(), each.markerOffset(), end, undone);
        }
      }
    }
    if (extent.endOffset() >= end && extent.openFrom() >= 0) {
      for (ProducerState each : index(extent).producerStates().all()) {
        if (each.currentTransactionFirstOffset() >= 0) {
          addIfKept(each.producerId(), each.currentTransactionFirstOffset(), end, end, undone);
        }
      }
    }
  }

  private void addIfKept(long producerId, long first, long last, long end, List<Undone> undone) {
    if (first < end && Math.min(last, end - 1) >= archive.start()) {
      undone.add(
          Undone.builder()
              .producerId(producerId)
              .firstOffset(first)
              .lastOffset(Math.min(last, end - 1))
              .build());
    }
  }

  /// No producer or leader epoch goes on after the last extent.
  private Extent last(Extent extent, long end) throws IOException, InterruptedException {
    Extent.Builder last =
        extent.toBuilder().endOffset(end).lastEpoch(-1).openFrom(-1).hasProducers(false);
    if (extent.endOffset() > end) {
      ExtentIndex index = index(extent);
      int cut = index.blockOf(end);
      long max =
          index.blocks().subList(0, cut).stream()
              .mapToLong(ExtentIndex.Block::maxTimestamp)
              .max()
              .orElse(-1);
      ByteBuffer batches =
          cut < index.blocks().size()
              ? block(extent, index.blocks().get(cut))
              : ByteBuffer.allocate(0);
      for (int at = 0;
          at < batches.limit() && BatchHeader.baseOffset(batches, at) < end;
          at += (int) BatchHeader.sizeInBytes(batches, at)) {
        max = Math.max(max, BatchHeader.maxTimestamp(batches, at));
      }
      last.maxTimestamp(max).maxCommitMs(Math.min(extent.maxCommitMs(), decidedMs));
    }
    return last.build();
  }

  private List<ExtentIndex.Transaction> commitsOf(Extent extent)
      throws IOException, InterruptedException {
    return index(extent).transactions().stream()
        .filter(each -> each.isCommitted() && each.markerOffset() < extent.endOffset())
        .toList();
  }

  private ExtentIndex index(Extent extent) throws IOException, InterruptedException {
    return backup.await(() -> log.index(extent));
  }

  private ByteBuffer block(Extent extent, ExtentIndex.Block block)
      throws IOException, InterruptedException {
    ByteBuffer batches = backup.await(() -> log.block(extent, block));
    backup.downloads().release(extent, block);
    return batches;
  }
}
