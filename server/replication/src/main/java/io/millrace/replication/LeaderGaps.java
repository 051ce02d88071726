package io.millrace.replication;

import io.millrace.protocol.RecordData;
import io.millrace.protocol.message.FetchResponse;
import io.millrace.protocol.record.BatchCursor;
import io.millrace.protocol.record.RecordBatches;
import io.millrace.storage.checkpoint.LostOffsets;
import io.millrace.storage.file.OffsetRange;
import io.millrace.storage.log.PartitionLog;
import io.millrace.storage.log.RemoteLog;
import io.millrace.storage.producer.ActiveProducer;
import io.millrace.storage.segment.EndMarker;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps a lagging follower from carrying an open transaction across offsets that its leader has
/// lost.
///
/// The marker may be among them. The leader's replacement fits only the leader's log: it may be at
/// an offset that the follower has passed, or be left out because the leader has none of the
/// records. So the follower copies such a transaction again.
final class LeaderGaps {
  private static final Logger LOG = LoggerFactory.getLogger(LeaderGaps.class);

  private final PartitionLog log;

  /// The records from here on were copied while catching up, and have the leader's gaps.
  private long copiedFrom = Long.MAX_VALUE;

  LeaderGaps(PartitionLog log) {
    this.log = log;
  }

  /// The first lost offset of a leader's compacted log from `fetchOffset` on, or -1. In other logs,
  /// a follower takes every gap for a loss.
  static long lostOffset(PartitionLog leader, List<OffsetRange> lost, long fetchOffset) {
    if (!leader.config().retention().isCompacting()) {
      return -1;
    }
    return lost.stream()
        .filter(range -> range.to() > fetchOffset)
        .mapToLong(range -> Math.max(range.from(), fetchOffset))
        .min()
        .orElse(-1);
  }

  /// The parts of `lost` from offset `from` up to `to`.
  static List<OffsetRange> within(List<OffsetRange> lost, long from, long to) {
    return lost.stream()
        .filter(range -> range.to() > from && range.from() < to)
        .map(range -> range.within(from, to))
        .toList();
  }

  /// The first lost offset if a loss has raised the leader's log start offset, or -1. A follower
  /// then keeps its copies. Of a tiered log, the result is below the start of the store only if the
  /// loss ends there.
  static long lostBeforeStart(PartitionLog leader) {
    RemoteLog remote = leader.remote();
    long lost = leader.damage().lostBeforeStart();
    if (remote == null || leader.logStartOffset() == 0) {
      return lost;
    } else if (lost >= 0 && remote.endOffset() < leader.logStartOffset()) {
      return Math.max(lost, remote.endOffset());
    }
    return leader.damage().lostOffsetsForFollower().stream()
        .filter(range -> range.to() == remote.startOffset())
        .mapToLong(OffsetRange::from)
        .findFirst()
        .orElse(-1);
  }

  /// The end of the loss that [#lostBeforeStart] has named in a response.
  long endOfLostStart(FetchResponse.PartitionData response) {
    RemoteLog remote = response.lostOffset() < 0 ? null : log.remote();
    return remote != null && response.lostOffset() < remote.startOffset()
        ? Math.min(remote.startOffset(), response.logStartOffset())
        : response.logStartOffset();
  }

  /// Keeps the segments with offsets that only the leader has lost, before the log is emptied.
  void keepLastCopies(List<OffsetRange> lostThere) throws IOException {
    List<OffsetRange> wanted =
        LostOffsets.without(lostThere, log.damage().lostOffsetsForFollower());
    log.reshaping()
        .keepSegmentsWith(wanted)
        .ifPresent(
            kept ->
                LOG.warn(
                    "The leader of {} has lost the offsets {}. This replica's segments with them are kept in {}. To restore them, see docs/durability.md#damaged-data",
                    log.partition(),
                    wanted,
                    kept));
  }

  /// Returns where to truncate the log instead of appending a response. A replica that has all
  /// committed records never does: it may be elected.
  OptionalLong truncationFor(FetchResponse.PartitionData response) {
    long end = log.logEndOffset();
    boolean isBehind = end < response.highWatermark();
    copiedFrom = isBehind ? Math.min(copiedFrom, end) : Long.MAX_VALUE;
    if (!isBehind
        || log.firstUnstableOffset() >= copiedFrom
        || !(response.records() instanceof RecordData.Buffer(ByteBuffer batches))) {
      return OptionalLong.empty();
    }
    long start =
        Math.max(
            firstOpenAtLoss(batches, response.lostOffset()),
            Math.max(log.logStartOffset(), response.logStartOffset()));
    return start < copiedFrom ? OptionalLong.of(start) : OptionalLong.empty();
  }

  /// Where the oldest transaction begins that is still open at the first loss among `batches`.
  private long firstOpenAtLoss(ByteBuffer batches, long lostOffset) {
    boolean isCompacted = log.config().retention().isCompacting();
    Set<Long> ended = new HashSet<>();
    long next = log.logEndOffset();
    for (BatchCursor batch = RecordBatches.over(batches); batch.next(); next = batch.nextOffset()) {
      boolean isGap = batch.baseOffset() > next || batch.recordCount() == 0;
      boolean mayBeLoss = !isCompacted || (lostOffset >= 0 && lostOffset < batch.nextOffset());
      if ((isGap && mayBeLoss) || EndMarker.isReplacement(batch)) {
        return log.activeProducers().stream()
            .filter(each -> !ended.contains(each.producerId()))
            .mapToLong(ActiveProducer::transactionStartOffset)
            .filter(start -> start >= 0)
            .min()
            .orElse(Long.MAX_VALUE);
      }
      if (batch.isControl()) {
        ended.add(batch.producerId());
      }
    }
    return Long.MAX_VALUE;
  }
}
