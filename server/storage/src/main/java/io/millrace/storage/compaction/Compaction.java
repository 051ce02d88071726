package io.millrace.storage.compaction;

import io.millrace.host.Clock;
import io.millrace.host.DiskFullException;
import io.millrace.protocol.record.BatchCursor;
import io.millrace.protocol.record.BatchFilter;
import io.millrace.protocol.record.DecompressionLimit;
import io.millrace.protocol.record.RecordBatches;
import io.millrace.protocol.record.RecordCursor;
import io.millrace.storage.file.BatchHeader;
import io.millrace.storage.file.LogConfig;
import io.millrace.storage.health.LogFileLimit;
import io.millrace.storage.log.OffsetOutOfRangeException;
import io.millrace.storage.log.PartitionLog;
import io.millrace.storage.log.SegmentSwap;
import io.millrace.storage.producer.PassingTransactions;
import io.millrace.storage.producer.ProducerState;
import io.millrace.storage.segment.AbortedTransaction;
import io.millrace.storage.segment.EndMarker;
import io.millrace.storage.segment.Segment;
import io.millrace.storage.segment.SegmentAges;
import io.millrace.storage.segment.SegmentBatches;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// Compacts a log once, keeping the latest record of each key.
///
/// First the keys of the dirty part are collected with their latest offsets ([LatestOffsets]). Then
/// all segments up to there are rewritten without the superseded records. Small segments are
/// merged.
///
/// Apart from its [io.millrace.storage.log.CompactionHolds], compaction keeps the same data as
/// Kafka's: the latest record of a key, even a tombstone until `delete.retention.ms` has passed; a
/// transaction marker as long as the transaction has a batch, and for the same time after that; and
/// the last batches of each producer, which its state is rebuilt from. A batch that is needed but
/// has no records left keeps its header. So do the first batch of each leader epoch and the last
/// batch of each segment, so that a log without a checkpoint can be recovered from its batches.
///
/// The last record of a log stays until another one follows, as it does in Kafka's active segment:
/// many clients detect the end of a log only by a record there.
///
/// Where `retention.ms` applies, only segments of about the same age are merged, because retention
/// uses the newest record of a segment. Expired batches at the start of the log are removed too.
final class Compaction {
  /// Throttles the work, and aborts it if the directory is being closed.
  interface Pace {
    void passed(int bytes) throws IOException, InterruptedException;
  }

  /// @param compactedTo the offset up to which the log is compacted now. Unchanged if segments were
  ///   truncated or deleted meanwhile
  record Result(long compactedTo, long bytesBefore, long bytesAfter) {}

  private static final String REPAIRING = "a segment is being repaired";

  private final PartitionLog log;
  private final LogConfig config;
  private final List<Segment> segments;
  private final Pace pace;
  private final long nowMs;
  private final BatchFilter filter = new BatchFilter();

  /// The last offsets of the batches that producer states refer to.
  private final Set<Long> remembered = new HashSet<>();

  /// The epochs of the producers that have only a transaction marker left.
  private final Map<Long, Short> markedEpochs = new HashMap<>();

  private final long lastOffset;
  private int latestEpoch = -1;

  /// The offset after the last tombstone or marker that was removed for its age.
  private long purgedTo;

  /// Whether all records so far were past `retention.ms`.
  private boolean isExpired = true;

  /// Why a group was left as it is. Later ones may still free space. Their tombstones and markers
  /// stay, because that group may have the records that need them.
  private @Nullable DiskFullException skipped;

  private Compaction(DirtyPart dirty, Clock clock, Pace pace) {
    this.log = dirty.log();
    this.config = log.config();
    this.segments = dirty.segments();
    this.lastOffset = dirty.lastOffset();
    this.pace = pace;
    this.nowMs = clock.wallMs();
  }

  /// Compacts the dirty part of a log, or as much of it as `keyBytes` allow. Throws an
  /// [OffsetOutOfRangeException] if the first segment was deleted meanwhile.
  static Result run(DirtyPart dirty, KeyHash hash, int keyBytes, Clock clock, Pace pace)
      throws IOException, InterruptedException {
    return new Compaction(dirty, clock, pace).run(dirty.from(), dirty.end(), hash, keyBytes);
  }

  private Result run(long from, long end, KeyHash hash, int keyBytes)
      throws IOException, InterruptedException {
    long before = segments.stream().mapToLong(Segment::sizeInBytes).sum();
    long after = 0;
    new CompactionSpace(log, 0).require(0); // before reading it all
    long first = segments.getFirst().baseOffset();
    List<AbortedTransaction> aborted = log.localAbortedTransactions(first, end);
    log.forEachProducer(this::remember);
    try (LatestOffsets latest = new LatestOffsets(hash, from, Math.max(0, end - from), keyBytes)) {
      long mapped = collect(latest, from, end, new PassingTransactions(aborted));
      PassingTransactions transactions = new PassingTransactions(aborted);
      for (List<Segment> group : groups(mapped)) {
        OptionalLong written = write(group, latest, mapped, transactions);
        if (written.isEmpty()) {
          // Old values remain, so the tombstones after them must still count as dirty.
          return new Result(from, before, before);
        }
        after += written.getAsLong();
      }
      if (skipped != null) {
        throw skipped;
      }
      return new Result(Math.max(from, mapped), before, after);
    }
  }

  private void remember(ProducerState producer) {
    if (producer.batchCount() == 0) {
      markedEpochs.put(producer.producerId(), producer.epoch());
    }
    for (int i = 0; i < producer.batchCount(); i++) {
      remembered.add(producer.lastOffsetAt(producer.slot(i)));
    }
  }

  /// Collects the keys from `from` on. Returns the offset at which the table became full, or `end`.
  private long collect(LatestOffsets latest, long from, long end, PassingTransactions transactions)
      throws IOException, InterruptedException {
    for (Segment segment : segments) {
      if (segment.nextOffset(segment.end()) <= from) {
        continue;
      }
      try (SegmentBatches batches = SegmentBatches.toCompact(segment, log.view().epochs())) {
        while (batches.next()) {
          BatchCursor batch = batches.batch();
          pace.passed(batch.sizeInBytes());
          if (batch.isControl() || isAborted(batch, transactions) || batch.lastOffset() < from) {
            continue;
          }
          long full = collect(latest, from, batch);
          if (full >= 0) {
            return full;
          }
        }
      }
    }
    return end;
  }

  /// Returns the first offset whose key did not fit into the table; -1 if all keys fit.
  private static long collect(LatestOffsets latest, long from, BatchCursor batch) {
    try (RecordCursor records = batch.records(DecompressionLimit.WITHIN_HEAP)) {
      while (records.next()) {
        if (records.hasKey()
            && records.offset() >= from
            && !latest.put(
                records.buffer(), records.keyPosition(), records.keySize(), records.offset())) {
          return records.offset();
        }
      }
    }
    return -1;
  }

  private static boolean isAborted(BatchCursor batch, PassingTransactions transactions) {
    return batch.isTransactional()
        && transactions.noteBatchAndCheckAborted(batch.producerId(), batch.lastOffset());
  }

  /// The segments with records below `end`, in groups that are written to one segment each.
  private List<List<Segment>> groups(long end) throws IOException, InterruptedException {
    List<List<Segment>> groups = new ArrayList<>();
    List<Segment> group = new ArrayList<>();
    long size = 0;
    long oldestMs = SegmentAges.NEVER;
    long newestMs = 0;
    long maxBytes = Math.min(config.segments().bytes(), CompactionSpace.freeBytes(log) / 2);
    for (Segment segment : segments) {
      if (segment.baseOffset() >= end) {
        break;
      }
      size += segment.sizeInBytes();
      long firstMs = firstRecordMs(segment);
      oldestMs = Math.min(oldestMs, firstMs);
      newestMs = Math.max(newestMs, segment.retentionTimestamp());
      boolean isTooWide =
          oldestMs != SegmentAges.NEVER && newestMs - oldestMs > DirtyPart.spanMs(config);
      long last = segment.nextOffset(segment.end()) - 1;
      if (!group.isEmpty() && (size > maxBytes || isTooWide || !group.getFirst().canHold(last))) {
        groups.add(group);
        group = new ArrayList<>();
        size = segment.sizeInBytes();
        oldestMs = firstMs;
        newestMs = segment.retentionTimestamp();
      }
      group.add(segment);
    }
    if (!group.isEmpty()) {
      groups.add(group);
    }
    return groups;
  }

  private long firstRecordMs(Segment segment) throws IOException, InterruptedException {
    return DirtyPart.hasRetention(config)
        ? AgeScan.of(segment, lastOffset, pace).firstRecordMs()
        : SegmentAges.NEVER;
  }

  /// Rewrites a group of segments and replaces them by the result. Returns its size; empty if the
  /// log no longer has these segments.
  private OptionalLong write(
      List<Segment> group, LatestOffsets latest, long mapped, PassingTransactions transactions)
      throws IOException, InterruptedException {
    ReentrantLock rewriting = log.reshaping().rewriting();
    if (!rewriting.tryLock()) {
      throw new IOException(REPAIRING);
    }
    // CompactionSpace limits the rewrite. Its indexes must not be refused before its records.
    try (LogFileLimit.Exemption _ = log.home().reserve().logFiles().exempt(log.path())) {
      return log.isOffline() ? OptionalLong.empty() : rewrite(group, latest, mapped, transactions);
    } catch (DiskFullException e) {
      skipped = e;
      isExpired = false;
      purgedTo = 0;
      return OptionalLong.of(group.stream().mapToLong(Segment::sizeInBytes).sum());
    } finally {
      rewriting.unlock();
    }
  }

  private OptionalLong rewrite(
      List<Segment> group, LatestOffsets latest, long mapped, PassingTransactions transactions)
      throws IOException, InterruptedException {
    CompactedSegment target =
        new CompactedSegment(
            log.home().host().disk(), log.path(), group, config.segments().indexIntervalBytes());
    CompactionSpace space =
        new CompactionSpace(log, group.stream().mapToLong(Segment::sizeInBytes).sum());
    target.beforeWrites(
        bytes -> {
          yieldToWaiters();
          space.require(bytes);
        });
    SegmentSwap swap = new SegmentSwap(log);
    boolean isDone = false;
    try {
      for (Segment segment : group) {
        boolean isLast = segment == group.getLast();
        try (SegmentBatches batches = SegmentBatches.toCompact(segment, log.view().epochs())) {
          while (batches.next()) {
            BatchCursor batch = batches.batch();
            pace.passed(batch.sizeInBytes());
            yieldToWaiters();
            boolean isNeeded = isNeeded(batch) || (isLast && batches.isAtLast());
            ByteBuffer kept =
                batch.isControl()
                    ? marker(batch, isNeeded, transactions, target)
                    : records(batch, isNeeded, isAborted(batch, transactions), latest, mapped);
            if (kept == null) {
              target.drop();
            } else if (kept.remaining() == batch.sizeInBytes() && isSame(kept, batch)) {
              target.keep(kept);
            } else {
              target.replace(kept);
            }
          }
        }
      }
      Optional<Segment> written = target.finish();
      log.reshaping().purged().raise(purgedTo);
      isDone = written.isEmpty() || swap.run(group, written.get());
      return isDone
          ? OptionalLong.of(written.orElse(group.getFirst()).sizeInBytes())
          : OptionalLong.empty();
    } finally {
      if (!isDone && !swap.hasBegun()) {
        target.discard();
      }
    }
  }

  /// A repair waits for the lock, or the task that closes the log.
  private void yieldToWaiters() throws IOException {
    if (log.reshaping().rewriting().hasQueuedThreads()) {
      throw new IOException(REPAIRING);
    }
  }

  private static boolean isSame(ByteBuffer kept, BatchCursor batch) {
    return BatchHeader.crc(kept, kept.position()) == (int) batch.crc();
  }

  /// Whether at least the header of a batch has to stay.
  private boolean isNeeded(BatchCursor batch) {
    boolean beginsEpoch = batch.partitionLeaderEpoch() > latestEpoch;
    latestEpoch = Math.max(latestEpoch, batch.partitionLeaderEpoch());
    return beginsEpoch || (batch.hasProducerId() && remembered.contains(batch.lastOffset()));
  }

  private long horizon() {
    long horizon = nowMs + config.compaction().deleteRetentionMs();
    return horizon < 0 ? Long.MAX_VALUE : horizon;
  }

  private boolean isBeyondHorizon(BatchCursor batch) {
    return skipped == null
        && batch.hasDeleteHorizon()
        && nowMs >= batch.baseTimestamp()
        && log.reshaping().holds().requestPurge(batch.lastOffset());
  }

  /// Returns the retained part of a data batch; null if nothing is retained.
  private @Nullable ByteBuffer records(
      BatchCursor batch, boolean isNeeded, boolean isAborted, LatestOffsets latest, long mapped) {
    ByteBuffer kept;
    if (batch.recordCount() == 0) {
      kept = batch.slice();
    } else if (isAborted) {
      kept = BatchFilter.withoutRecords(batch);
    } else {
      isExpired &= DirtyPart.isPastRetention(config, batch.maxTimestamp(), nowMs);
      boolean areTombstonesOver = isBeyondHorizon(batch);
      long expiredTo = isExpired ? log.reshaping().holds().tombstonesFrom() : 0;
      // The time of a tombstone begins when the values that it deletes are gone.
      long horizon =
          skipped == null && batch.lastOffset() < mapped ? horizon() : RecordBatches.NO_TIMESTAMP;
      kept =
          filter.keep(
              batch,
              record -> stays(record, latest, mapped, areTombstonesOver, expiredTo),
              horizon);
    }
    return isNeeded || BatchHeader.recordCount(kept, kept.position()) > 0 ? kept : null;
  }

  private boolean stays(
      RecordCursor record,
      LatestOffsets latest,
      long mapped,
      boolean areTombstonesOver,
      long expiredTo) {
    if (record.offset() >= mapped || record.offset() == lastOffset) {
      return true;
    }
    // A record without a key predates compaction being enabled for the topic.
    boolean isLatest =
        record.hasKey()
            && record.offset()
                >= latest.get(record.buffer(), record.keyPosition(), record.keySize());
    if (!isLatest) {
      return false;
    }
    // An expired record may have replaced a value with a later timestamp, which a copy still has.
    if ((areTombstonesOver && !record.hasValue()) || record.offset() < expiredTo) {
      purgedTo = record.offset() + 1;
      return false;
    }
    return true;
  }

  /// Returns the retained part of a transaction marker; null if nothing is retained.
  private @Nullable ByteBuffer marker(
      BatchCursor batch,
      boolean isNeeded,
      PassingTransactions transactions,
      CompactedSegment target) {
    EndMarker marker = EndMarker.read(batch.buffer(), batch.position());
    if (marker == null) {
      return isNeeded || batch.recordCount() > 0 ? batch.slice() : null;
    }
    if (skipped != null) {
      // Stands for the batches that were not read.
      var _ = transactions.noteBatchAndCheckAborted(marker.producerId(), batch.baseOffset());
    }
    if (transactions.end(marker.producerId())) {
      AbortedTransaction aborted = transactions.abortedBy(marker.producerId(), batch.baseOffset());
      if (aborted != null) {
        target.add(aborted);
      }
      return batch.slice();
    }
    if (!batch.hasDeleteHorizon()) {
      return filter.withDeleteHorizon(batch, horizon());
    }
    Short epoch = markedEpochs.get(marker.producerId());
    boolean hasEpoch = epoch != null && epoch == marker.producerEpoch();
    if (isNeeded || hasEpoch || !isBeyondHorizon(batch)) {
      return batch.slice();
    }
    purgedTo = batch.nextOffset();
    return null;
  }
}
