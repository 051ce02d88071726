package io.millrace.metadata.archive;

import io.millrace.metadata.record.PartitionArchiveRecord;
import io.millrace.metadata.record.PartitionArchiveRecord.Extent;
import io.millrace.metadata.record.PartitionArchiveRecord.Undone;
import io.millrace.protocol.Uuid;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// The part of a partition that is in the object store: consecutive ranges of committed batches,
/// called extents.
///
/// @param start the first offset that counts. It may lie inside the first extent
/// @param isTiered whether clients read the extents. `start` is then the log start offset, and
///   replicas may lack what the extents have. Otherwise they are only a backup
/// @param coveredEpoch the last leader epoch in which a round has left nothing to upload
/// @param bytes the size of all batches
/// @param completeMs the time after which its records are not backed up, because the topic was
///   deleted or by its settings; [#FOLLOWS_LOG] if they are
/// @param compactedMs when a compacted log last replaced or added extents; -1 if that was never
///   recorded
public record PartitionArchive(
    long start,
    boolean isTiered,
    int coveredEpoch,
    List<Extent> extents,
    long bytes,
    Restored restored,
    long completeMs,
    long compactedMs) {
  public static final long FOLLOWS_LOG = Long.MAX_VALUE;

  public static final byte BACKUP = 0;
  public static final byte TIERED = 1;

  /// A partition that nothing is known of. Its first leader has no predecessor's records to upload.
  public static final PartitionArchive NONE =
      new PartitionArchive(
          0, false, 0, List.of(), 0, new Restored(-1, -1, List.of()), FOLLOWS_LOG, -1);

  private static final int EXTENTS_PER_RECORD = 1_000;

  /// The traces of restores. The offsets from `end` up to `nextOffset` are skipped, because the
  /// cluster that was backed up may have assigned them.
  ///
  /// @param end -1 if the partition was never restored
  /// @param undone the transactions that count as aborted, whatever their markers say
  public record Restored(long end, long nextOffset, List<Undone> undone) {}

  /// The offset at which the next extent begins.
  public long end() {
    return extents.isEmpty() ? start : extents.getLast().endOffset();
  }

  /// The first offset of the transactions that are open at the end; -1 if there is none.
  public long openFrom() {
    return extents.isEmpty() ? -1 : extents.getLast().openFrom();
  }

  /// The first offset of the extent that has `offset`; the end if none does.
  public long extentStart(long offset) {
    int index = indexOf(offset);
    return index == extents.size() ? end() : Math.max(start, extents.get(index).baseOffset());
  }

  /// The index of the first extent that ends above `offset`; the number of extents if none does.
  public int indexOf(long offset) {
    int low = 0;
    int high = extents.size();
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (extents.get(middle).endOffset() > offset) {
        high = middle;
      } else {
        low = middle + 1;
      }
    }
    return low;
  }

  /// Whether there is no gap or overlap between the extents, or before them.
  public boolean isContiguous() {
    for (int i = 0; i < extents.size(); i++) {
      Extent each = extents.get(i);
      boolean follows =
          i == 0 ? each.baseOffset() <= start : each.baseOffset() == extents.get(i - 1).endOffset();
      if (!follows || each.endOffset() <= each.baseOffset()) {
        return false;
      }
    }
    return true;
  }

  /// Returns this archive after a change.
  public PartitionArchive after(PartitionArchiveRecord change) {
    List<Extent> next = new ArrayList<>(extents);
    if (change.keepBelow() >= 0) {
      next.removeIf(each -> each.endOffset() > change.keepBelow());
    }
    long first =
        change.keepBelow() >= 0 && next.isEmpty()
            ? change.startOffset()
            : Math.max(start, change.startOffset());
    if (!change.extents().isEmpty()) {
      long from = change.extents().getFirst().baseOffset();
      long to = change.extents().getLast().endOffset();
      next.removeIf(each -> each.endOffset() > from && each.baseOffset() < to);
      next.addAll(change.extents());
      next.sort(Comparator.comparingLong(Extent::baseOffset));
    }
    next.removeIf(each -> each.endOffset() <= first);
    if (!change.skipped().isEmpty()) {
      Set<Long> skipped = new HashSet<>(change.skipped());
      next.replaceAll(
          each ->
              skipped.contains(each.baseOffset())
                  ? each.toBuilder().isSkipped(true).build()
                  : each);
    }
    Restored traces =
        change.restoredEnd() < 0
            ? restored
            : new Restored(change.restoredEnd(), change.nextOffset(), change.undone());
    return new PartitionArchive(
        first,
        change.mode() < 0 ? isTiered : change.mode() == TIERED,
        Math.max(coveredEpoch, change.coveredEpoch()),
        List.copyOf(next),
        next.stream().mapToLong(Extent::bytes).sum(),
        traces,
        change.completeMs() < 0 ? completeMs : change.completeMs(),
        Math.max(compactedMs, change.compactedMs()));
  }

  /// Returns this archive with some extents skipped.
  public PartitionArchive skipping(Collection<Extent> lost) {
    return lost.isEmpty()
        ? this
        : after(
            PartitionArchiveRecord.builder()
                .skipped(lost.stream().map(Extent::baseOffset).toList())
                .build());
  }

  /// Names the records that are lost with an extent, for an operator. Transactions that are open at
  /// its beginning count as aborted if it may have their abort markers.
  public String describe(Extent extent) {
    int index = indexOf(extent.baseOffset());
    long openFrom = index == 0 ? -1 : extents.get(index - 1).openFrom();
    return "offsets %d to %d%s"
        .formatted(
            Math.max(start, extent.baseOffset()),
            extent.endOffset() - 1,
            openFrom < 0 ? "" : " (and transactions from offset %d)".formatted(openFrom));
  }

  /// The records that rebuild this archive from scratch.
  public List<PartitionArchiveRecord> toRecords(Uuid topicId, int partition) {
    List<PartitionArchiveRecord> records = new ArrayList<>();
    records.add(
        PartitionArchiveRecord.builder()
            .topicId(topicId)
            .partitionId(partition)
            .coveredEpoch(coveredEpoch)
            .mode(isTiered ? TIERED : BACKUP)
            .startOffset(start)
            .extents(chunk(0))
            .restoredEnd(restored.end)
            .nextOffset(restored.nextOffset)
            .undone(restored.undone)
            .completeMs(completeMs == FOLLOWS_LOG ? -1 : completeMs)
            .compactedMs(compactedMs)
            .build());
    for (int i = EXTENTS_PER_RECORD; i < extents.size(); i += EXTENTS_PER_RECORD) {
      records.add(
          PartitionArchiveRecord.builder()
              .topicId(topicId)
              .partitionId(partition)
              .extents(chunk(i))
              .build());
    }
    return records;
  }

  private List<Extent> chunk(int from) {
    return extents.subList(from, Math.min(extents.size(), from + EXTENTS_PER_RECORD));
  }
}
