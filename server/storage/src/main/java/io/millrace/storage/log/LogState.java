package io.millrace.storage.log;

import io.millrace.host.BrokenStateError;
import io.millrace.host.BrokenStateError.Change;
import io.millrace.host.DiskFullException;
import io.millrace.host.Host;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;
import io.millrace.storage.checkpoint.CheckpointedLog;
import io.millrace.storage.checkpoint.FlushPoint;
import io.millrace.storage.file.BatchHeader;
import io.millrace.storage.file.Durability;
import io.millrace.storage.file.LogConfig;
import io.millrace.storage.file.LogNames;
import io.millrace.storage.file.SmallFile;
import io.millrace.storage.flush.LogFlush;
import io.millrace.storage.health.DirectoryFailure;
import io.millrace.storage.health.DiskReserve;
import io.millrace.storage.health.LogDirectoryFailedException;
import io.millrace.storage.health.LogDirectoryFullException;
import io.millrace.storage.health.LogFileLimit;
import io.millrace.storage.producer.LogFiles;
import io.millrace.storage.producer.LogLeadership;
import io.millrace.storage.producer.ProducerReplay;
import io.millrace.storage.producer.ProducerStates;
import io.millrace.storage.producer.UndecidedTransactions;
import io.millrace.storage.recovery.LogRecovery;
import io.millrace.storage.segment.CacheUse;
import io.millrace.storage.segment.EndedTransaction;
import io.millrace.storage.segment.LeaderEpochs;
import io.millrace.storage.segment.LogSegments;
import io.millrace.storage.segment.RecentReads;
import io.millrace.storage.segment.Segment;
import io.millrace.storage.segment.SegmentBudget;
import io.millrace.storage.segment.SegmentState;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The segments of a log, and the state derived from their records: offsets, leader epochs,
/// producers, transactions, and how far the log is on stable storage. Each method keeps these
/// consistent with the segments.
///
/// This is plain sequential code, which [GuardedState] runs under the lock of the log. Only the
/// values in [LogView] may be read without the lock.
public final class LogState implements LogView {
  private final Host host;
  private final DirectoryFailure failure;
  private final DiskReserve reserve;
  private final SegmentBudget segmentBudget;
  private final Path path;
  private final ProducerStates producers;
  private final UndecidedTransactions undecided;
  private final ProducerSnapshots snapshots;
  private final LogFlush flush;
  private final LogLeadership leadership;
  private final Runnable onNewStart;
  private final RecentReads readers = new RecentReads();
  private volatile long checkpointedHighWatermark;

  private volatile LogConfig config;
  private volatile LogSegments segments;
  private volatile LeaderEpochs epochs;
  private volatile long startOffset;
  private volatile long endOffset;

  /// Offsets below this one may have been assigned to records that are lost.
  private volatile long nextOffsetAfterLoss;

  /// The offset to which this replica has skipped as a leader; 0 if it has not.
  private volatile long skippedTo;

  /// Another cluster may have assigned the offsets below this one.
  private long reservedBelow;

  /// Returns the high watermark of the replica; null while there is no replica.
  private volatile @Nullable LongSupplier highWatermark;

  /// Subtracted from `segment.ms`, so that not all logs of a topic roll at once.
  private long rollJitterMs;

  private boolean haveEpochsChanged;
  private Supplier<@Nullable RemoteLog> remote = () -> null;

  LogState(
      LogHome home,
      Path path,
      LogConfig config,
      LogRecovery.Opened opened,
      long checkpointedHighWatermark,
      LogFlush flush,
      LogLeadership leadership,
      Runnable onNewStart) {
    this.onNewStart = onNewStart;
    this.host = home.host();
    this.failure = home.failure();
    this.reserve = home.reserve();
    this.segmentBudget = home.segments();
    this.path = path;
    this.config = config;
    this.rollJitterMs = jitter(config);
    this.segments = LogSegments.of(opened.segments());
    dateAppends(segments, 0, segments.count(), host.clock().wallMs());
    this.epochs = opened.epochs();
    this.producers = opened.producers();
    producers.chargeTo(home.producers()::noteAdded);
    this.undecided = new UndecidedTransactions(producers);
    this.snapshots =
        new ProducerSnapshots(
            host.disk(), path, opened.snapshotOffset(), segments.active().sizeInBytes());
    this.startOffset = opened.logStartOffset();
    this.endOffset = opened.endOffset();
    this.nextOffsetAfterLoss = opened.findings().damage().nextOffset();
    this.checkpointedHighWatermark = checkpointedHighWatermark;
    this.flush = flush;
    this.leadership = leadership;
  }

  // --- What readers see

  @Override
  public LogConfig config() {
    return config;
  }

  @Override
  public LogSegments segments() {
    return segments;
  }

  @Override
  public LeaderEpochs epochs() {
    return epochs;
  }

  @Override
  public long startOffset() {
    return startOffset;
  }

  @Override
  public long endOffset() {
    return endOffset;
  }

  @Override
  public FlushPoint flushPoint() {
    return flush.point();
  }

  @Override
  public long unflushedAbort() {
    return flush.unflushedAbort();
  }

  @Override
  public long committedOffset() {
    LongSupplier known = highWatermark;
    if (known != null) {
      return known.getAsLong();
    }
    return config.flushing().durability() == Durability.FSYNC ? flush.point().offset() : endOffset;
  }

  @Override
  public boolean hasReplica() {
    return highWatermark != null;
  }

  @Override
  public long knownHighWatermark() {
    LongSupplier known = highWatermark;
    if (known == null) {
      return Math.max(checkpointedHighWatermark, nextOffsetAfterLoss);
    }
    long skipped = skippedTo;
    return Math.max(known.getAsLong(), flush.point().offset() < skipped ? skipped : 0);
  }

  @Override
  public long firstUndecidedOffset() {
    return undecided.firstOffset();
  }

  @Override
  public int producerEntries() {
    return producers.entries();
  }

  @Override
  public RecentReads readers() {
    return readers;
  }

  // --- What changes it

  /// Takes effect with the next append, flush and retention run.
  void configure(LogConfig newConfig) {
    config = newConfig;
    rollJitterMs = jitter(newConfig);
    flush.requestIfDue(newConfig, segments.active());
  }

  private long jitter(LogConfig newConfig) {
    long range = Math.min(newConfig.segments().jitterMs(), newConfig.segments().ms());
    return range <= 0 ? 0 : Math.floorMod(host.entropy().nextLong(), range);
  }

  void setHighWatermark(LongSupplier replica) {
    highWatermark = replica;
  }

  /// Appends whole batches whose offsets continue the log. Throws a [LogDirectoryFullException],
  /// leaving the log unchanged, if there is no space. If the append fails halfway for another
  /// reason, either the directory has failed, or the process must exit because continuing would
  /// endanger data. The caller must call [#startFlush].
  void append(ByteBuffer batches, long nowMs)
      throws LogDirectoryFailedException, LogDirectoryFullException {
    int bytes = batches.remaining();
    try {
      write(batches, nowMs);
      segments.active().noteAppended(nowMs);
      long size = segments.active().sizeInBytes();
      reserve.noteGrown(size - bytes, size);
    } catch (DiskFullException e) {
      throw reserve.refuse(e);
    } catch (IOException e) {
      throw failure.happen(e);
    } catch (RuntimeException | Error e) {
      throw new BrokenStateError(Change.PARTITION_APPEND, path.toString(), e);
    }
  }

  private void write(ByteBuffer batches, long nowMs) throws IOException {
    int begin = batches.position();
    int end = batches.limit();
    long lastOffset = -1;
    long maxTimestamp = -1;
    for (int at = begin; at < end; at += (int) BatchHeader.sizeInBytes(batches, at)) {
      lastOffset = BatchHeader.lastOffset(batches, at);
      maxTimestamp = Math.max(maxTimestamp, BatchHeader.maxTimestamp(batches, at));
    }
    long nowNanos = host.clock().nanos();
    // The last block of a segment that has been idle may have left the page cache.
    if ((!segments.active().isBeingWritten(nowNanos) && !segments.active().isEndReadable())
        || segments
            .active()
            .mustRoll(
                segmentBudget.limit(config.segments(), segments.count()),
                rollJitterMs,
                end - begin,
                lastOffset,
                maxTimestamp,
                nowMs)) {
      // After compaction, a leader's batches may have a gap before them. Unless it is too large for
      // an index, it belongs to the new segment, so that no offset is missing between the two.
      boolean isGapSmall = lastOffset - endOffset <= Integer.MAX_VALUE;
      roll(isGapSmall ? endOffset : BatchHeader.baseOffset(batches, begin), nowMs);
    }
    Segment active = segments.active();
    CacheUse cache = flush.cacheUse(active, readers, nowNanos);
    active.write(batches, nowNanos, flush.writeBehind(config), cache);
    // The remaining steps need no disk space, so the append cannot fail for lack of it.

    for (int at = begin; at < end; at += (int) BatchHeader.sizeInBytes(batches, at)) {
      add(active, batches, at, nowMs);
    }
    endOffset = lastOffset + 1;
    snapshots.noteAppended(end - begin);
    flush.noteAppended(config, active, batches, nowNanos);
  }

  /// Starts the round of the flusher that has the appended batches.
  void startFlush() {
    flush.wake();
  }

  /// Updates the state for a batch that was written to the file.
  private void add(Segment active, ByteBuffer batches, int at, long nowMs) throws IOException {
    active.add(
        (int) BatchHeader.sizeInBytes(batches, at),
        BatchHeader.lastOffset(batches, at),
        BatchHeader.maxTimestamp(batches, at),
        config.segments().indexIntervalBytes());
    int epoch = BatchHeader.leaderEpoch(batches, at);
    if (epoch > epochs.latestEpoch()) {
      setEpochs(epochs.with(epoch, BatchHeader.baseOffset(batches, at)));
    }
    EndedTransaction ended = producers.add(batches, at, nowMs);
    if (ended == null) {
      undecided.noteAppended();
      return;
    }
    if (ended.isAborted()) {
      active.transactionIndex().append(ended);
      flush.noteAbort(BatchHeader.baseOffset(batches, at));
    }
    undecided.noteEnded(ended, committedOffset());
  }

  /// Seals the active segment and creates the next one at `baseOffset`. If there is no space, the
  /// segment stays active, and the roll can be retried.
  void roll(long baseOffset, long nowMs) throws IOException {
    Segment sealed = segments.active();
    sealed.seal();
    snapshots.write(producers, endOffset, this::isPinned);
    int count = segments.count();
    Segment next = Segment.create(host.disk(), path, baseOffset, nowMs);
    segments = segments.replace(count, count, next);
    segmentBudget.noteSealed();
    flush.request(next);
  }

  /// Rolls the active segment because it is about to be deleted.
  void rollToDelete(long nowMs) throws IOException {
    reserve
        .logFiles()
        .whileFreeing(path, segments.active().sizeInBytes(), () -> roll(endOffset, nowMs));
  }

  /// Lets the active segment be rolled on a nearly full disk: see [LogFileLimit#exemptToShrink].
  LogFileLimit.Exemption exemptToShrink() {
    return reserve.logFiles().exemptToShrink(path, segments.active().sizeInBytes());
  }

  /// Any segment of a tiered log may become the first, which needs a [StartSnapshot].
  private boolean isPinned(long snapshotOffset) {
    return isTiered()
        && snapshotOffset >= segments.first().baseOffset()
        && segments.get(segments.indexOf(snapshotOffset)).baseOffset() == snapshotOffset;
  }

  boolean isTiered() {
    return remote.get() != null;
  }

  void setRemote(Supplier<@Nullable RemoteLog> current) {
    remote = current;
  }

  /// The offset up to which retention may delete. While the store has records, those behind them
  /// stay until they are uploaded. Their timestamps may be older, and they would leave a hole.
  long deletableOffset() {
    RemoteLog stored = remote.get();
    return stored != null && stored.startOffset() < stored.endOffset()
        ? Math.min(committedOffset(), stored.endOffset())
        : committedOffset();
  }

  /// Begins a leader epoch at the end of the log, even before it has a record. So replicas with
  /// records of an earlier epoch find out where their logs diverge (KIP-101).
  void beginEpoch(int epoch) {
    if (epoch > epochs.latestEpoch()) {
      setEpochs(epochs.with(epoch, endOffset));
    }
  }

  void forgetEpochsFrom(long offset) {
    setEpochs(epochs.upTo(offset));
  }

  private void setEpochs(LeaderEpochs changed) {
    epochs = changed;
    haveEpochsChanged = true;
  }

  /// Hides the records below `offset` from readers; their segments stay. Does nothing if the log
  /// already starts there or later. Returns the previous start offset.
  long raiseStart(long offset) {
    long before = startOffset;
    if (offset > before) {
      startAt(offset);
    }
    return before;
  }

  private void startAt(long offset) {
    startOffset = offset;
    setEpochs(epochs.from(offset));
    onNewStart.run();
  }

  /// Replaces the segments from index `from` up to `to` by others, or by none, and returns the
  /// replaced ones. Current readers keep using them. If the log started before its first segment,
  /// it now starts there.
  List<Segment> replace(int from, int to, Segment... others) {
    List<Segment> replaced = segments.subList(from, to);
    LogSegments next = segments.replace(from, to, others);
    dateAppends(next, from, from + others.length, host.clock().wallMs());
    // First, so that a reader who finds its segment gone also finds its offset out of range.
    raiseStart(next.first().baseOffset());
    segments = next;
    return replaced;
  }

  /// Estimates the last appends of the segments from index `from` up to `to`: each was before the
  /// next segment was created.
  private static void dateAppends(LogSegments all, int from, int to, long nowMs) {
    for (int i = from; i < to; i++) {
      all.get(i).noteAppended(i + 1 < all.count() ? all.get(i + 1).createdMs() : nowMs);
    }
  }

  /// Ends the log with `last`, which is the first part of the active segment and replaces it.
  ///
  /// @param keepsProducers whether no removed batch has changed the producer state
  void endWith(Segment last, LogFiles snapshotFiles, boolean keepsProducers) throws IOException {
    replace(segments.count() - 1, segments.count(), last);
    long end = last.nextOffset(last.end());
    epochs = epochs.upTo(end);
    if (!keepsProducers) {
      replayProducers(end, snapshotFiles);
    }
    restore(Math.min(startOffset, end), end);
  }

  /// Replaces all segments by a new, empty one. The log starts and ends there.
  void restartWith(Segment empty, LogFiles snapshotFiles) throws IOException {
    replace(0, segments.count(), empty);
    epochs = LeaderEpochs.NONE;
    replayProducers(empty.baseOffset(), snapshotFiles);
    restore(empty.baseOffset(), empty.baseOffset());
  }

  private void replayProducers(long end, LogFiles snapshotFiles) throws IOException {
    producers.clear();
    new ProducerReplay(host.disk(), path, segments.toList(), host.clock().wallMs(), producers)
        .load(snapshotFiles, end)
        .run((segment, transaction) -> {});
  }

  /// Updates the rest of the state after the log was durably truncated at `end`.
  private void restore(long start, long end) {
    if (end < startOffset) {
      // It was raised to the start, and beyond the end it would count as lost offsets.
      long before = checkpointedHighWatermark;
      checkpointedHighWatermark = Math.min(before, end);
    }
    endOffset = end;
    flush.noteTruncated(segments.active());
    snapshots.noteTruncated(end);
    undecided.noteTruncated(end);
    startAt(start);
  }

  /// Rebuilds the offset and time indexes of the segment that holds `offset`.
  void rebuildIndexes(long offset) throws IOException {
    new IndexRebuild(host.disk(), path, segments)
        .offsetsOf(offset, config.segments().indexIntervalBytes());
  }

  /// See [IndexRebuild#replayTo]. May be called without the lock.
  IndexRebuild.SegmentStart replayTo(long offset) throws IOException {
    return new IndexRebuild(host.disk(), path, segments).replayTo(offset, host.clock().wallMs());
  }

  void rebuildTransactionIndex(IndexRebuild.SegmentStart start) throws IOException {
    new IndexRebuild(host.disk(), path, segments).transactionsOf(start, host.clock().wallMs());
  }

  /// The lowest offset that a new record may get.
  long nextOffsetAfterLoss() {
    return nextOffsetAfterLoss;
  }

  /// Notes that a leader skips the lost offsets. Until that batch is flushed, which a full disk can
  /// prevent, the high watermark of a checkpoint is the only record of them.
  void noteSkipping() {
    skippedTo = nextOffsetAfterLoss;
  }

  /// See [PartitionLog#reserveOffsets].
  void reserveOffsets(long from, long to) {
    nextOffsetAfterLoss = Math.max(nextOffsetAfterLoss, from);
    reservedBelow = to;
  }

  long reservedBelow() {
    return reservedBelow;
  }

  /// Notes that a leader assigns the offsets. So the offsets of records that were lost here no
  /// longer matter.
  void noteReplicated() {
    nextOffsetAfterLoss = 0;
    skippedTo = 0;
  }

  // --- Parts of it, under the same lock

  public ProducerStates producers() {
    return producers;
  }

  DiskReserve reserve() {
    return reserve;
  }

  UndecidedTransactions undecided() {
    return undecided;
  }

  LogFlush flush() {
    return flush;
  }

  LogLeadership leadership() {
    return leadership;
  }

  // --- What a checkpoint keeps

  /// Returns the state for a checkpoint, after writing the files that it refers to. A log that is
  /// being closed also writes a snapshot of its producers, so that it can be opened without being
  /// read.
  CheckpointedLog checkpoint(TopicPartition partition, Uuid topicId, boolean isClosing)
      throws IOException {
    writeFiles(isClosing);
    FlushPoint point = flush.point();
    List<SegmentState> durable = new ArrayList<>();
    for (Segment segment : segments) {
      if (segment.baseOffset() < point.segment().baseOffset()) {
        durable.add(segment.state());
      }
    }
    durable.add(point.state());
    return new CheckpointedLog(
        partition,
        topicId,
        isClosing && point.offset() == endOffset,
        new CheckpointedLog.Offsets(startOffset, point.offset(), knownHighWatermark()),
        !producers.isEmpty(),
        snapshots.lastOffset(),
        durable,
        epochs);
  }

  /// These files are not forced, so recovery copes without them.
  private void writeFiles(boolean isClosing) throws IOException {
    try {
      if (!reserve.logFiles().admitsOptional()) {
        return;
      }
      segments.active().writeIndexes();
      if (isClosing || snapshots.isDue()) {
        snapshots.write(producers, endOffset, this::isPinned);
      }
      if (haveEpochsChanged) {
        SmallFile.replaceLazily(host.disk(), path.resolve(LogNames.LEADER_EPOCHS), epochs.toText());
        haveEpochsChanged = false;
      }
    } catch (DiskFullException e) {
      // Deletions wait for the checkpoint, so it must succeed. The next one tries again.
    }
  }

  @Override
  public String toString() {
    return path.toString();
  }
}
