package io.millrace.replication;

import io.millrace.host.Deadline;
import io.millrace.protocol.RecordData;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.storage.file.OffsetRange;
import io.millrace.storage.flush.Wakeups;
import io.millrace.storage.log.ConsumerReads;
import io.millrace.storage.log.MirrorReads;
import io.millrace.storage.log.OffsetOutOfRangeException;
import io.millrace.storage.log.PartitionLog;
import io.millrace.storage.log.Read;
import io.millrace.storage.log.RemoteLog;
import io.millrace.storage.segment.AbortedTransaction;
import io.millrace.storage.segment.DamagedBatchException;
import io.millrace.storage.segment.EpochEndOffset;
import io.millrace.storage.segment.LogSlice;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One partition in a [FetchSession]: the client's fetch position, and the offsets last sent to it.
///
/// In a stream the position advances with each response. An error or a divergence stops the
/// partition, until the follower names a position again.
///
/// Used by the task that has the session's turn, except for the notifications and their flags.
final class PartitionFetch implements HostedPartition.Watcher, Runnable {
  private static final Logger LOG = LoggerFactory.getLogger(PartitionFetch.class);

  final PartitionKey key;
  private final FetchSession session;

  private @Nullable HostedPartition partition;
  private FetchPosition position;
  private FetchedPartition.Offsets told = FetchedPartition.Offsets.UNKNOWN;

  private long startRepeatedNanos;
  private boolean removed;

  /// Whether the leader has yet to learn that the fetching replica has reached `position`.
  private boolean isUnreported = true;

  /// The throttle that counts the records of the last read. Null if the replica is not throttled.
  private @Nullable ReplicationThrottle throttle;

  /// When the currently throttled records may be sent; never if none are throttled.
  private Deadline release = Deadline.NEVER;

  /// The offset up to which the last read could have gone.
  private long readableEnd;

  /// The bytes of the last read that count against the limits of a fetch. A batch without records
  /// does not: a client that cannot get past it would fetch again immediately, and starve other
  /// partitions.
  private int countedBytes;

  /// The offset at which the records of the last read begin.
  private long readFrom;

  /// The last result without records. A waiting fetch polls its partitions several times, and most
  /// of them have no news.
  private @Nullable FetchedPartition idle;

  /// Whether the partition is in the queue of the session.
  boolean isReady;

  /// Whether the partition has a change that the session has not processed yet. Guarded by the
  /// session's lock.
  boolean hasArrived;

  /// The same for a new high watermark that is not urgent.
  boolean hasCommit;

  /// Null outside of a stream.
  private @Nullable StreamWindow window;

  /// Whether a stream has sent records since the follower has named its position.
  private boolean hasAdvanced;

  private boolean isStopped;

  /// Why the last report of a stream did not count.
  private ErrorCode reportError = ErrorCode.NONE;

  /// Whether a follower may learn of a new high watermark later.
  private volatile boolean mayDelayCommits;

  PartitionFetch(FetchSession session, PartitionKey key, FetchPosition position) {
    this.session = session;
    this.key = key;
    this.position = position;
    this.window = session.reader().isStream() ? new StreamWindow() : null;
  }

  void moveTo(FetchPosition newPosition) {
    if (newPosition.currentLeaderEpoch() != position.currentLeaderEpoch() || window != null) {
      // In a new leader epoch, the follower has forgotten the offsets sent in the previous one. In
      // a stream, it may have ignored responses.
      forgetSentOffsets();
    }
    position = newPosition;
    isUnreported = true;
    if (window != null) {
      window = new StreamWindow();
      hasAdvanced = false;
      isStopped = false;
      reportError = ErrorCode.NONE;
    }
  }

  /// Takes the progress of a stream's follower. Returns whether there may be more to send now.
  boolean onReport(FetchPosition report, Wakeups wakeups) {
    if (window == null || isStopped) {
      return false;
    }
    boolean wasOpen = window.isOpen();
    window.onReport(report.fetchOffset(), report.windowBytes());
    if (report.windowBytes() > 1) {
      // The follower's last seek may have been a probe of one batch, or throttled.
      position = position.withMaxBytes(report.maxBytes());
    }
    if (isUnreported) {
      // The position is not checked yet. Its read will report it.
      position = position.withLogStartOffset(report.logStartOffset());
      return true;
    }
    reportError =
        partition instanceof LedPartition led
                && report.currentLeaderEpoch() == position.currentLeaderEpoch()
                && report.fetchOffset() <= position.fetchOffset()
            ? led.onFollowerFetch(session.reader(), report, position.fetchOffset(), wakeups)
            : ErrorCode.NOT_LEADER_OR_FOLLOWER;
    return reportError != ErrorCode.NONE || (!wasOpen && window.isOpen());
  }

  /// Whether a poll has nothing to look for.
  boolean isIgnored() {
    return removed || isStopped;
  }

  void remove() {
    removed = true;
    unwatch();
  }

  private void watch(HostedPartition found) {
    partition = found;
    found.watch(this);
    if (session.reader().isReplica() && found instanceof LedPartition led) {
      led.watchAppends(this);
      mayDelayCommits = window != null && !led.hasReadersAtFollowers();
    }
  }

  private void unwatch() {
    HostedPartition watched = partition;
    if (watched == null) {
      return;
    }
    partition = null;
    watched.unwatch(this);
    if (session.reader().isReplica() && watched instanceof LedPartition led) {
      led.unwatchAppends(this);
    }
  }

  @Override
  public void onChange() {
    session.markReady(this, Wakeups.NOW);
  }

  @Override
  public void onAppend(Wakeups wakeups) {
    session.markReady(this, wakeups);
  }

  @Override
  public void onCommit(Wakeups wakeups) {
    if (mayDelayCommits) {
      session.markCommitted(this, wakeups);
    } else {
      session.markReady(this, wakeups);
    }
  }

  /// Called when a download has ended.
  @Override
  public void run() {
    onChange();
  }

  /// Reads the available records, up to `maxBytes`. With `atLeastOneBatch` it reads one batch even
  /// if that is larger.
  FetchedPartition read(FetchLimits limits, int maxBytes, boolean atLeastOneBatch) {
    countedBytes = 0;
    throttle = null;
    release = Deadline.NEVER;
    if (reportError != ErrorCode.NONE) {
      return FetchedPartition.failed(key, reportError);
    }
    if (hasAdvanced && partition != null && partition.isClosed()) {
      // The next leader must not take the position for the follower's progress.
      return FetchedPartition.failed(key, ErrorCode.NOT_LEADER_OR_FOLLOWER);
    }
    HostedPartition current = resolve();
    if (current == null) {
      return FetchedPartition.failed(key, session.whyMissing(key));
    }
    ErrorCode epochError = current.checkLeaderEpoch(position.currentLeaderEpoch());
    if (epochError != ErrorCode.NONE) {
      return FetchedPartition.failed(key, epochError);
    }
    int limit = Math.min(maxBytes, position.maxBytes());
    try {
      return session.reader().isReplica() && current instanceof LedPartition led
          ? readAsReplica(led, limits, limit, maxBytes, atLeastOneBatch)
          : readAsConsumer(current, limits, limit, atLeastOneBatch);
    } catch (OffsetOutOfRangeException e) {
      // The log start offset has moved past this offset since it was checked.
      return outOfRange(current);
    } catch (DamagedBatchException e) {
      // The log has reported the damage and is being repaired. Clients retry after this error,
      // whereas CORRUPT_MESSAGE is fatal to Kafka's consumer.
      return FetchedPartition.failed(key, ErrorCode.KAFKA_STORAGE_ERROR);
    } catch (IOException e) {
      // A download logs its own failure.
      if (position.fetchOffset() >= current.log().logStartOffset()) {
        LOG.error("Cannot read {} at offset {}", current.name(), position.fetchOffset(), e);
      }
      return FetchedPartition.failed(key, ErrorCode.KAFKA_STORAGE_ERROR);
    }
  }

  private boolean isOutOfRange(HostedPartition current) {
    long offset = position.fetchOffset();
    PartitionLog log = current.log();
    if (session.reader().isReplica()) {
      return offset < log.logStartOffset() || offset > log.logEndOffset();
    }
    // A consumer that has read further at another cluster waits for the next record.
    return offset < log.firstOffset()
        || (offset > log.logEndOffset() && !current.isMirrored() && !log.isReservedUpTo(offset));
  }

  private FetchedPartition outOfRange(HostedPartition current) {
    // A replica that has just restarted where the store ends knows no epoch.
    boolean isBehind =
        position.fetchOffset() > current.log().logEndOffset()
            || (current.log().remote() != null && !isOutOfRange(current));
    if (!session.reader().isReplica()
        && isBehind
        && !(current instanceof LedPartition led && led.isSurelyLed())) {
      // The consumer may have seen that offset at the leader, which alone can declare it out of
      // range.
      return FetchedPartition.failed(key, ErrorCode.NOT_LEADER_OR_FOLLOWER);
    }
    long start = session.reader().isReplica() ? current.log().logStartOffset() : -1;
    RemoteLog remote = current.log().remote();
    boolean isMoved =
        position.fetchOffset() < start
            && remote != null
            && remote.endOffset() >= start
            && !remote.isEnding();
    return FetchedPartition.failed(
        key,
        isMoved ? ErrorCode.OFFSET_MOVED_TO_TIERED_STORAGE : ErrorCode.OFFSET_OUT_OF_RANGE,
        start);
  }

  private FetchedPartition readAsConsumer(
      HostedPartition current, FetchLimits limits, int maxBytes, boolean atLeastOneBatch)
      throws IOException {
    // Beyond the end, only a leader can tell a diverging log from one that it has yet to copy.
    boolean isBeyondEnd =
        position.fetchOffset() > current.log().logEndOffset()
            && current instanceof LedPartition leader
            && leader.isSurelyLed();
    Optional<EpochEndOffset> beyondEnd = isBeyondEnd ? divergence(current) : Optional.empty();
    if (beyondEnd.isPresent()) {
      return read(current, limits, beyondEnd, maxBytes, atLeastOneBatch);
    }
    if (isOutOfRange(current)) {
      return outOfRange(current);
    }
    if (current instanceof LedPartition led) {
      Optional<Integer> nearest =
          led.nearestReplica(session.reader().rack(), position.fetchOffset());
      if (nearest.isPresent()) {
        return FetchedPartition.elsewhere(key, led, nearest.get());
      }
    }
    return read(current, limits, divergence(current), maxBytes, atLeastOneBatch);
  }

  /// Reads for a follower. Its fetch offset reports its progress, unless its log diverges from this
  /// one. A replica with a later epoch than this leader may be the leader by now, with different
  /// records.
  ///
  /// @param room the bytes that are left in the whole response
  private FetchedPartition readAsReplica(
      LedPartition led, FetchLimits limits, int maxBytes, int room, boolean atLeastOneBatch)
      throws IOException {
    Optional<EpochEndOffset> divergence = divergence(led);
    if (divergence.isPresent() && divergence.get().endOffset() < 0 && led.isSurelyLed()) {
      // No leader has had this epoch yet. The replica has it from a damaged batch header, where no
      // checksum covers it, or from the source of a mirror.
      divergence =
          Optional.of(
              new EpochEndOffset(Math.max(0, led.log().latestEpoch()), led.log().logEndOffset()));
    }
    if (divergence.isEmpty()) {
      if (isOutOfRange(led)) {
        FetchedPartition result = outOfRange(led);
        String producers =
            result.error() == ErrorCode.OFFSET_OUT_OF_RANGE
                ? EarlierProducers.encode(led.log(), result.offsets().logStart(), room)
                : "";
        countedBytes = producers.length();
        return result.withStart(LeaderGaps.lostBeforeStart(led.log()), producers);
      }
      ErrorCode error = isUnreported ? report(led) : ErrorCode.NONE;
      if (error != ErrorCode.NONE) {
        return FetchedPartition.failed(key, error);
      }
    }
    throttle = led.throttle(session.reader().replicaId());
    if (throttle != null) {
      Deadline heldUntil = throttle.heldUntil();
      release = session.isPast(heldUntil) ? Deadline.NEVER : heldUntil;
    }
    return read(led, limits, divergence, maxBytes, atLeastOneBatch);
  }

  int countedBytes() {
    return countedBytes;
  }

  Deadline release() {
    return release;
  }

  private ErrorCode report(LedPartition led) {
    ErrorCode error =
        led.onFollowerFetch(session.reader(), position, position.fetchOffset(), Wakeups.NOW);
    isUnreported = error != ErrorCode.NONE;
    boolean isOld = error == ErrorCode.UNKNOWN_LEADER_EPOCH && position.currentLeaderEpoch() < 0;
    return isOld ? ErrorCode.NOT_LEADER_OR_FOLLOWER : error;
  }

  /// Whether `result` is sent at once. A replica also gets a new high watermark or log start offset
  /// at once, because others wait until it knows them.
  boolean isUrgent(FetchedPartition result) {
    return result.isUrgent()
        || (session.reader().isReplica()
            && (result.offsets().highWatermark() != told.highWatermark()
                || result.offsets().logStart() != told.logStart()));
  }

  /// Whether `result` contains anything new for the client, even if it has no records.
  boolean hasChanges(FetchedPartition result) {
    return result.isUrgent()
        || result.records().sizeInBytes() > 0
        || !result.offsets().equals(told);
  }

  private void forgetSentOffsets() {
    told = FetchedPartition.Offsets.UNKNOWN;
  }

  void told(FetchedPartition result) {
    if (result.isUrgent()) {
      // The client must act on this result first, and ignores its offsets.
      forgetSentOffsets();
      isStopped = window != null;
      return;
    }
    if (throttle != null) {
      throttle.record(result.records().sizeInBytes());
    }
    told = result.offsets();
    if (window != null && result.records() instanceof LogSlice slice && slice.sizeInBytes() > 0) {
      window.onSent(position.fetchOffset(), slice.sizeInBytes());
      position = position.advancedTo(slice.endOffset());
      hasAdvanced = true;
    }
  }

  /// Whether the next fetch must read the partition even if nothing changes: the client has not
  /// confirmed the records of `result`, there was no space for more, or the read failed.
  boolean staysReady(FetchedPartition result) {
    if (window != null) {
      return !isStopped && window.isOpen() && position.fetchOffset() < readableEnd;
    }
    return result.isUrgent()
        || result.records().sizeInBytes() > 0
        || position.fetchOffset() < readableEnd;
  }

  private FetchedPartition read(
      HostedPartition current,
      FetchLimits limits,
      Optional<EpochEndOffset> divergence,
      int maxBytes,
      boolean atLeastOneBatch)
      throws IOException {
    if (session.reader().isReplica()
        && current instanceof LedPartition led
        && led.startRepeatedNanos() != startRepeatedNanos) {
      startRepeatedNanos = led.startRepeatedNanos();
      forgetSentOffsets();
    }
    FetchedPartition.Offsets offsets =
        (idle == null ? told : idle.offsets()).refreshed(current, session.reader().isReplica());
    if (divergence.isPresent() && divergence.get().endOffset() < 0) {
      // The client's epoch is unknown here, so the point of divergence cannot be determined.
      return outOfRange(current);
    }
    if (session.reader().isReplica() && offsets.logStart() != told.logStart()) {
      offsets = offsets.withLost(LeaderGaps.lostBeforeStart(current.log()));
    }
    boolean isCommittedOnly =
        limits.isolation() == IsolationLevel.READ_COMMITTED && !session.reader().isReplica();
    long end = isCommittedOnly ? offsets.lastStable() : offsets.highWatermark();
    if (session.reader().isReplica()) {
      end = current.log().logEndOffset();
    }
    readableEnd = Math.max(offsets.highWatermark(), end);
    if (divergence.isEmpty()
        && (position.fetchOffset() >= end || (window != null && !window.isOpen()))) {
      if (idle == null || !idle.offsets().equals(offsets)) {
        idle = FetchedPartition.empty(key, offsets, FetchedPartition.NO_REPLICA);
      }
      return idle;
    }
    boolean isBehind =
        session.reader().isReplica() && position.fetchOffset() < offsets.highWatermark();
    // The batch that skips a lost end begins a leader epoch, and may not be committed yet.
    boolean mayCrossLoss =
        isBehind
            || (session.reader().isReplica()
                && position.lastFetchedEpoch() < current.leaderEpoch());
    List<OffsetRange> lost =
        mayCrossLoss ? current.log().damage().lostOffsetsForFollower() : List.of();
    if (isBehind && offsets.lost() < 0) {
      offsets =
          offsets.withLost(LeaderGaps.lostOffset(current.log(), lost, position.fetchOffset()));
    }
    if (isBehind) {
      // Only the first call can fail, and it must not leave records open.
      var _ = current.log().reshaping().purged().get();
    }
    Read<Content> read =
        divergence.isEmpty() && release.isNever()
            ? readRecords(current, limits, end, maxBytes, atLeastOneBatch)
                .then(records -> contentOf(current, records, isCommittedOnly, atLeastOneBatch))
            : Read.ready(Content.NONE);
    Content content =
        switch (read) {
          case Read.Ready<Content>(Content ready) -> ready;
          case Read.Pending<Content> pending -> {
            // The fetch goes on as if the partition had no records yet, so others do not wait.
            pending.whenDone(this);
            yield Content.NONE;
          }
        };
    if (isBehind) {
      // Read after the records, because it rises before compaction removes anything.
      long purged = current.log().reshaping().purged().get();
      offsets = offsets.withPurged(position.fetchOffset() < purged ? purged : -1);
    }
    if (!lost.isEmpty()) {
      // A follower that may have to copy everything again keeps what only it has.
      long from = offsets.purged() < 0 ? position.fetchOffset() : 0;
      long to =
          content.records instanceof LogSlice slice ? slice.endOffset() : position.fetchOffset();
      offsets = from < to ? offsets.withGaps(LeaderGaps.within(lost, from, to)) : offsets;
    }
    return new FetchedPartition(
        key,
        ErrorCode.NONE,
        offsets,
        divergence,
        content.records,
        content.isCut,
        content.aborted,
        FetchedPartition.NO_REPLICA);
  }

  private record Content(RecordData records, boolean isCut, List<AbortedTransaction> aborted) {
    static final Content NONE = new Content(RecordData.EMPTY, false, List.of());
  }

  /// Adds the aborted transactions. Without them the records cannot be sent, and are closed.
  private Read<Content> contentOf(
      HostedPartition current, RecordData records, boolean isCommittedOnly, boolean atLeastOneBatch)
      throws IOException {
    if (!(records instanceof LogSlice slice)) {
      return Read.ready(new Content(records, !atLeastOneBatch, List.of()));
    } else if (!isCommittedOnly) {
      return Read.ready(new Content(slice, slice.isCut(), List.of()));
    }
    boolean isReady = false;
    try {
      Read<List<AbortedTransaction>> read =
          current.abortedTransactions(readFrom, slice.endOffset());
      isReady = read instanceof Read.Ready;
      return read.map(aborted -> new Content(slice, slice.isCut(), aborted));
    } finally {
      if (!isReady) {
        slice.close();
        countedBytes = 0;
      }
    }
  }

  private Read<RecordData> readRecords(
      HostedPartition current, FetchLimits limits, long end, int maxBytes, boolean atLeastOneBatch)
      throws IOException {
    if (maxBytes <= 0 && !atLeastOneBatch) {
      return Read.ready(RecordData.EMPTY);
    }
    long offset = position.fetchOffset();
    if (offset < current.log().logStartOffset()
        && !session.copies().hasRoom(atLeastOneBatch, this)) {
      // With other records, the response is sent at once. Otherwise it waits.
      return atLeastOneBatch ? new Read.Pending<>(_ -> {}, null) : Read.ready(RecordData.EMPTY);
    }
    readFrom = offset;
    int most = Math.max(0, maxBytes);
    if (session.reader().isMirror()) {
      return MirrorReads.read(current.log(), offset, most, end, atLeastOneBatch)
          .map(slice -> count(slice, true, limits));
    }
    return session.reader().isReplica()
        ? current
            .log()
            .read(offset, most, end, atLeastOneBatch)
            .map(slice -> count(slice, true, limits))
        : ConsumerReads.read(current.log(), offset, most, end, atLeastOneBatch)
            .map(
                result -> {
                  readFrom = result.from();
                  return count(result.slice(), result.hasRecords(), limits);
                });
  }

  /// Counts the bytes of a slice, and returns it unless the client has no use for it.
  private RecordData count(LogSlice slice, boolean hasRecords, FetchLimits limits)
      throws IOException {
    countedBytes = hasRecords ? slice.sizeInBytes() : 0;
    if (slice.sizeInBytes() == 0 || (countedBytes == 0 && !limits.takesEmptyBatch())) {
      slice.close();
      return RecordData.EMPTY;
    }
    return session.copies().copy(slice);
  }

  /// Where the log of the client diverges from this one, if it does (KIP-595).
  private Optional<EpochEndOffset> divergence(HostedPartition current) {
    if (position.lastFetchedEpoch() < 0) {
      return Optional.empty();
    }
    EpochEndOffset end =
        session.reader().isReplica()
            ? current.endOfEpochForReplica(position.lastFetchedEpoch())
            : current.endOfEpoch(position.lastFetchedEpoch());
    boolean diverges =
        end.leaderEpoch() < position.lastFetchedEpoch() || end.endOffset() < position.fetchOffset();
    return diverges ? Optional.of(end) : Optional.empty();
  }

  private @Nullable HostedPartition resolve() {
    if (partition == null
        || (partition.isClosed() && !hasAdvanced)
        || (partition.redirectsClients() && !session.reader().isReplica())) {
      unwatch();
      HostedPartition found = session.find(key);
      if (found != null) {
        isUnreported = true;
        watch(found);
      }
    }
    return partition;
  }
}
