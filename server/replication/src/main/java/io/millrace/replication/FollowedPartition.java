package io.millrace.replication;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.host.DiskFullException;
import io.millrace.metadata.TopicNames;
import io.millrace.protocol.RecordData;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.FetchResponse;
import io.millrace.protocol.record.BatchCursor;
import io.millrace.protocol.record.InvalidBatchException;
import io.millrace.protocol.record.RecordBatches;
import io.millrace.storage.checkpoint.LostOffsets;
import io.millrace.storage.file.Durability;
import io.millrace.storage.file.OffsetRange;
import io.millrace.storage.health.DirectoryHealth;
import io.millrace.storage.log.DeferredFlushes;
import io.millrace.storage.log.LogListener;
import io.millrace.storage.log.PartitionLog;
import io.millrace.storage.log.Read;
import io.millrace.storage.log.RemoteLog;
import io.millrace.storage.producer.AppendOrigin;
import io.millrace.storage.producer.VerificationGuard;
import io.millrace.storage.repair.StoreHoles;
import io.millrace.storage.segment.EpochEndOffset;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A partition that this broker follows, for one leader epoch. It fetches the records after its log
/// end offset from the leader, appends them unchanged, and truncates its log where it diverges from
/// the leader's (KIP-595).
///
/// While the disk is short of space, it replicates only the records that groups and transactions
/// need. The leader then continues without it, and it catches up later.
///
/// It never truncates below its own high watermark, unless the controller has recorded an unclean
/// election. Instead it keeps its records and stops following. Its high watermark may lag the
/// leader's, so records truncated above it are kept in a file beside the log.
///
/// A replica that is out of sync also sets aside and copies again what [LeaderGaps] names, and
/// copies the log again if it has missed tombstones.
///
/// [#take] and [#close] are mutually exclusive: nothing from the leader is written once the role
/// has ended.
public final class FollowedPartition implements HostedPartition {
  private static final Logger LOG = LoggerFactory.getLogger(FollowedPartition.class);
  private static final int MAX_WAITS_FOR_STORE = 3;

  private final Replica replica;
  private final PartitionLog log;
  private final int leader;
  private final int leaderEpoch;

  private final ReentrantLock lock = new ReentrantLock();
  private final Watchers watchers = new Watchers();

  /// The high watermark of the leader, as of its last response. It may be beyond the end of this
  /// log.
  private volatile long leaderHighWatermark = Long.MAX_VALUE;

  /// Whether a reassignment is creating this replica. It may replace one that was flushed long ago.
  private volatile boolean isCopy;

  private volatile int uncleanEpoch;
  private volatile boolean closed;
  private volatile boolean wasInSync;

  // Used under the lock of the fetcher.
  private int catchUpBytes = 32 << 10;
  private long lastLag = Long.MAX_VALUE;

  @GuardedBy("lock")
  private long keptBelow;

  /// See [#checkEpochs].
  @GuardedBy("lock")
  private int doubtedEpoch = -1;

  /// Offsets that the leader has lost, until this log lists them too.
  @GuardedBy("lock")
  private @Nullable OffsetRange unlisted;

  /// Used by the receiving task only.
  private long lowestLag = Long.MAX_VALUE;

  @GuardedBy("lock")
  private final LeaderGaps gaps;

  private volatile boolean knowsLeaderStart;

  /// How often this role has waited for the store although the leader had the records.
  @GuardedBy("lock")
  private int waitsForStore;

  /// The state of the store whose producers are being downloaded. The newest one may change faster
  /// than this role asks again.
  @GuardedBy("lock")
  private @Nullable RemoteLog awaited;

  /// The last offset whose producers could not be read from the store.
  @GuardedBy("lock")
  private long unreadableAt = -1;

  /// The position of this replica, as a fetch states it.
  ///
  /// @param fetchOffset the end of the records that are stored as the durability requires
  /// @param lastFetchedEpoch the leader epoch of the record before it, -1 if there is none
  record Position(
      long fetchOffset, int currentLeaderEpoch, int lastFetchedEpoch, long logStartOffset) {}

  /// The outcome of handling a leader's response.
  enum Progress {
    /// The records are appended, and the next ones can follow at once.
    CONTINUE,
    /// The log ends elsewhere now. The leader has to read from there.
    MOVED,
    /// The leader cannot serve the fetch yet, or not from this position. The next fetch follows
    /// after a backoff.
    RETRY,
    /// This replica stops following until the metadata change.
    HALTED
  }

  /// Starts the role. [ReplicaFetchers#follow] starts the fetching.
  public FollowedPartition(Replica replica, PartitionRegistration registration) {
    this.replica = replica;
    this.log = replica.log();
    this.gaps = new LeaderGaps(log);
    this.leader = registration.leader();
    this.leaderEpoch = registration.leaderEpoch();

    this.uncleanEpoch = registration.uncleanEpoch();
    replica.noteFollowing();
    log.setListener(LogListener.NONE);
    flushIfRequired();
  }

  @Override
  public Replica replica() {
    return replica;
  }

  /// The broker that leads.
  public int leader() {
    return leader;
  }

  @Override
  public int leaderEpoch() {
    return leaderEpoch;
  }

  @Override
  public boolean isClosed() {
    return closed;
  }

  /// Applies a change of the partition within this leader epoch.
  public void update(PartitionRegistration registration) {
    uncleanEpoch = registration.uncleanEpoch();
  }

  /// Ends the role. When this returns, nothing is appended or truncated any more.
  public void close() {
    lock.lock();
    try {
      closed = true;
    } finally {
      lock.unlock();
    }
    log.setListener(LogListener.NONE);
    watchers.notifyWatchers();
  }

  @Override
  public void watch(Watcher watcher) {
    watchers.add(watcher);
    if (closed) {
      watcher.onChange();
    }
  }

  @Override
  public void unwatch(Watcher watcher) {
    watchers.remove(watcher);
  }

  /// Whether the log end offset may be reported to the leader. With `fsync` the log must be flushed
  /// up to there. Also true if the log can no longer be written.
  boolean mayReportEnd() {
    return storedOffset() >= log.logEndOffset() || closed || log.isOffline();
  }

  private long storedOffset() {
    // In this order, because the flag is set before the records of its response are appended.
    long stored = log.storedOffset();
    return replica.mustFlush ? log.flushedOffset() : stored;
  }

  /// The leader's high watermark in its last response; `Long.MAX_VALUE` before the first.
  long leaderHighWatermark() {
    return leaderHighWatermark;
  }

  /// Whether the replica lacks committed records. Before the leader's first response, that is
  /// assumed unless it was in sync.
  boolean isBehind() {
    return leaderHighWatermark == Long.MAX_VALUE
        ? !wasInSync
        : log.logEndOffset() < leaderHighWatermark;
  }

  /// Notes that the replica is in the ISR as this role begins.
  public void noteInSync() {
    wasInSync = true;
  }

  /// Sets whether this replica is among the [PartitionRegistration#copies].
  public void setCopy(boolean isCopy) {
    this.isCopy = isCopy;
  }

  /// The least that the next throttled fetch requests. It doubles while the lag does not shrink,
  /// because the partition is busy or its batches are large.
  int nextCatchUpBytes() {
    if (leaderHighWatermark != Long.MAX_VALUE) {
      long lag = leaderHighWatermark - log.logEndOffset();
      if (lag >= lastLag) {
        catchUpBytes = (int) Math.min(2L * catchUpBytes, Integer.MAX_VALUE);
      }
      lastLag = lag;
    }
    return catchUpBytes;
  }

  /// Returns how many of the offsets that were just copied have lowered the lag below its lowest.
  long noteGain(long copied) {
    long lag = Math.max(0, leaderHighWatermark - log.logEndOffset());
    long gain = Math.clamp(lowestLag - lag, 0, copied);
    lowestLag = Math.min(lowestLag, lag);
    return gain;
  }

  /// Whether the replica has stopped fetching for good, because its role has ended or its log
  /// directory has failed.
  boolean hasStopped() {
    return closed || log.isOffline();
  }

  /// The position for the next fetch. Empty once the role has ended: the log may then have records
  /// of another leader, which this leader must not count as replicated. Nor must it count records
  /// that a failed directory never flushed.
  Optional<Position> position() {
    Position position =
        new Position(
            Math.min(storedOffset(), log.logEndOffset()),
            leaderEpoch,
            lastFetchedEpoch(),
            replica.durableStart());
    // Checked last, so that no lock is needed.
    return hasStopped() ? Optional.empty() : Optional.of(position);
  }

  /// A log whose records are all in the store cannot diverge. After a crash, it may still know an
  /// epoch from before it was restarted there.
  private int lastFetchedEpoch() {
    RemoteLog remote = log.logStartOffset() == log.logEndOffset() ? log.remote() : null;
    return remote != null && remote.endOffset() >= log.logEndOffset() ? -1 : log.latestEpoch();
  }

  /// Handles the leader's response to a fetch from [#position]. Leaves the flush of its records to
  /// `flushes`. Ignores it while the disk hangs, because the calling task serves other disks too.
  Progress take(FetchResponse.PartitionData answer, DeferredFlushes flushes) {
    if (log.hangs()) {
      return closed ? Progress.HALTED : Progress.RETRY;
    }
    DirectoryHealth health = log.home().health();
    health.beginSharedWork();
    try {
      Progress progress = takeFromLeader(answer, flushes);
      flushIfRequired();
      return progress;
    } finally {
      health.endSharedWork();
    }
  }

  private void flushIfRequired() {
    if (replica.mustFlush
        && log.config().flushing().durability() != Durability.FSYNC
        && log.flushedOffset() < log.logEndOffset()
        && !hasStopped()) {
      log.requestFlush();
    }
  }

  private Progress takeFromLeader(FetchResponse.PartitionData answer, DeferredFlushes flushes) {
    boolean isRaised;
    Progress progress;
    lock.lock();
    try {
      if (closed) {
        return Progress.HALTED;
      }
      long before = replica.highWatermark();
      progress = takeLocked(answer, flushes);
      isRaised = replica.highWatermark() > before;
    } catch (InvalidBatchException e) {
      LOG.error(
          "Broker {} sent records of {} that are not appended, and are fetched again: {}",
          leader,
          name(),
          e.getMessage());
      return Progress.RETRY;
    } catch (DiskFullException e) {
      LOG.debug("No space for the records that broker {} sent for {}", leader, name(), e);
      return Progress.RETRY;
    } catch (IOException e) {
      if (!log.isOffline()) {
        LOG.error("Cannot write the records that broker {} sent for {}", leader, name(), e);
      }
      return log.isOffline() ? Progress.HALTED : Progress.RETRY;
    } finally {
      lock.unlock();
    }
    if (isRaised) {
      replica.noteRaised();
      watchers.notifyOfCommit(flushes.wakeups());
    }
    return progress;
  }

  @GuardedBy("lock")
  private Progress takeLocked(FetchResponse.PartitionData answer, DeferredFlushes flushes)
      throws IOException {
    ErrorCode error = ErrorCode.forCode(answer.errorCode());
    if (error == ErrorCode.OFFSET_OUT_OF_RANGE) {
      keepWhatLeaderLost(answer);
      Progress progress = reset(answer.logStartOffset(), answer.earlierProducers());
      noteLost(); // A reset forgets all losses.
      return progress;
    }
    if (error == ErrorCode.OFFSET_MOVED_TO_TIERED_STORAGE) {
      keepWhatLeaderLost(answer);
      return resume(answer.logStartOffset()).orElse(Progress.RETRY);
    }
    if (error != ErrorCode.NONE) {
      LOG.debug("Broker {} returned {} for {}", leader, error, name());
      return Progress.RETRY;
    }
    FetchResponse.EpochEndOffset diverging = answer.divergingEpoch();
    if (diverging.epoch() >= 0) {
      return truncate(diverging.epoch(), diverging.endOffset());
    }
    leaderHighWatermark = answer.highWatermark();
    replica.mustFlush = answer.needsFlush() > 0 || isCopy;
    keepWhatLeaderLost(answer);
    noteLost();
    knowsLeaderStart = true;
    RemoteLog remote = skippable(answer.logStartOffset());
    boolean keepsOlderRecords = remote != null && !mayDivergeBelow(answer.logStartOffset());
    if (remote != null && (!keepsOlderRecords || skipsLocalRecords(remote))) {
      Optional<Progress> resumed = resume(answer.logStartOffset());
      if (resumed.isPresent()) {
        return resumed.get();
      }
    }
    if (!(answer.records() instanceof RecordData.Buffer(ByteBuffer bytes))
        || !bytes.hasRemaining()) {
      return takeRecords(answer, true, keepsOlderRecords, flushes);
    }
    if (!isCopy) {
      boolean isAdmitted =
          log.admitsCopies(false) || (isEssential(bytes) && log.admitsCopies(true));
      return takeRecords(answer, isAdmitted, keepsOlderRecords, flushes);
    }
    // No commit waits for a new copy, so none of its records are essential.
    try (var claim = log.home().reserve().claimForMove(bytes.remaining()).orElse(null)) {
      return takeRecords(answer, claim != null, keepsOlderRecords, flushes);
    }
  }

  /// @param isAdmitted whether the disk has space for the records
  @GuardedBy("lock")
  private Progress takeRecords(
      FetchResponse.PartitionData answer,
      boolean isAdmitted,
      boolean keepsOlderRecords,
      DeferredFlushes flushes)
      throws IOException {
    if (isAdmitted) {
      if (tryDropOutdated(answer.purgedOffset(), answer.lostRanges())) {
        return Progress.MOVED;
      }
      OptionalLong openFrom = gaps.truncationFor(answer);
      if (openFrom.isPresent()) {
        return copyAgain(openFrom.getAsLong());
      }
      if (!answer.lostRanges().isEmpty()) {
        // Before the records, because the leader names a gap only with those around it.
        log.damage()
            .noteLost(
                LeaderGaps.within(
                    LostOffsets.parse(answer.lostRanges()), log.logEndOffset(), Long.MAX_VALUE));
      }
      append(answer.records(), answer.logStartOffset(), flushes);
      awaited = null;
    }
    if (!keepsOlderRecords && answer.logStartOffset() > log.logStartOffset()) {
      long start = Math.min(answer.logStartOffset(), log.logEndOffset());
      replica.raiseStart(() -> log.followLogStartOffset(start));
    }
    replica.raise(Math.min(answer.highWatermark(), log.logEndOffset()));
    return isAdmitted ? Progress.CONTINUE : Progress.RETRY;
  }

  /// Whether the leader has said if a deletion or a loss has raised its log start offset.
  public boolean knowsLeaderStart() {
    return knowsLeaderStart;
  }

  /// The log is about to start where the leader's does. If a loss has raised that offset, these may
  /// be the last copies of the records.
  @GuardedBy("lock")
  private void keepWhatLeaderLost(FetchResponse.PartitionData answer) throws IOException {
    long start = gaps.endOfLostStart(answer);
    long from = Math.max(answer.lostOffset(), log.logStartOffset());
    if (answer.lostOffset() < 0 || from >= start || keptBelow >= start) {
      return;
    }
    // A deletion may have ended at a gap that this log has too.
    long to = Math.min(start, log.logEndOffset());
    boolean hasCopies =
        from < to
            && log.damage().lostOffsetsForFollower().stream()
                .noneMatch(range -> range.from() <= from && to <= range.to());
    Optional<Path> kept = hasCopies ? log.reshaping().keepBelow(start) : Optional.empty();
    keptBelow = start;
    unlisted = new OffsetRange(from, start);
    if (kept.isPresent()) {
      LOG.warn(
          "{} has offsets {} to {}, which its leader, broker {}, has lost. They are no longer served, and are kept in {}. To restore them, see docs/durability.md#damaged-data",
          name(),
          from,
          to - 1,
          leader,
          kept.get());
    }
  }

  /// Only a replica that lists a loss takes restored records, and tells its own followers.
  @GuardedBy("lock")
  private void noteLost() throws IOException {
    if (unlisted != null) {
      log.damage().noteLost(List.of(unlisted));
      unlisted = null;
    }
  }

  /// Empties a log that ends where the leader has removed tombstones and markers, unless all of it
  /// was copied from that log as it is now. Such a log is from a restored or returned disk, from an
  /// earlier assignment, or was truncated at damage. Returns whether it was emptied.
  @GuardedBy("lock")
  private boolean tryDropOutdated(long purgedOffset, String lostRanges) throws IOException {
    Replica.Origin origin = new Replica.Origin(leader, purgedOffset);
    if (purgedOffset <= log.logEndOffset() || origin.equals(replica.origin())) {
      return false;
    }
    boolean hasRecords = log.logStartOffset() < log.logEndOffset();
    if (hasRecords) {
      LOG.info(
          "{} ends at offset {}, and broker {} has removed tombstones up to {}, so all of it is copied again",
          name(),
          log.logEndOffset(),
          leader,
          purgedOffset);
      gaps.keepLastCopies(LostOffsets.parse(lostRanges));
      replica.resetTo(0);
    }
    log.reshaping().purged().raise(purgedOffset);
    replica.noteOrigin(origin);
    return hasRecords;
  }

  @GuardedBy("lock")
  private Progress copyAgain(long offset) throws IOException {
    Optional<Path> kept = log.keepAside(offset);
    LOG.warn(
        "{} has an open transaction whose marker its leader, broker {}, may have lost. Offsets {} to {} are copied again{}",
        name(),
        leader,
        offset,
        log.logEndOffset() - 1,
        kept.map(file -> ", and kept as they were in " + file).orElse(""));
    replica.truncateTo(offset);
    return Progress.MOVED;
  }

  /// Whether this log has uncommitted records that the leader cannot compare with its own, because
  /// it has none of that age on disk. A log that goes beyond `leaderStart` has passed the
  /// comparison.
  private boolean mayDivergeBelow(long leaderStart) {
    return log.logStartOffset() < leaderStart
        && log.logEndOffset() <= leaderStart
        && (replica.highWatermark() < log.logEndOffset() || log.latestEpoch() < uncleanEpoch);
  }

  private @Nullable RemoteLog skippable(long leaderStart) {
    RemoteLog remote = log.remote();
    return remote == null ? null : remote.forFollower(leaderStart);
  }

  /// The part that a log leaves to the store if it restarts now.
  private @Nullable RemoteLog skipped(long leaderStart) {
    RemoteLog remote = skippable(leaderStart);
    return remote == null || maySkipLocalRecords(remote) ? remote : remote.upTo(leaderStart);
  }

  private boolean skipsLocalRecords(RemoteLog remote) {
    return log.logStartOffset() == log.logEndOffset()
        && log.logEndOffset() < remote.endOffset()
        && maySkipLocalRecords(remote);
  }

  /// A failover may cut a mirrored log within the records that its leader keeps on disk for that.
  private boolean maySkipLocalRecords(RemoteLog remote) {
    return remote.skipsLocalRecords() && !isMirrored();
  }

  /// Restarts the log where the store ends (KIP-405, KIP-1023). Returns empty if that is not
  /// possible now, and not worth waiting for.
  @GuardedBy("lock")
  private Optional<Progress> resume(long leaderStart) throws IOException {
    RemoteLog whole = log.remote();
    if (whole != null && whole.isEnding()) {
      // What this replica skipped would be lost as soon as it leads.
      awaited = null;
      return Optional.empty();
    }
    RemoteLog remote =
        awaited != null && awaited.endOffset() >= leaderStart ? awaited : skipped(leaderStart);
    awaited = null;
    // This broker's metadata may be older than the leader's.
    if (remote == null || remote.endOffset() < leaderStart || !log.admitsCopies(false)) {
      return Optional.empty();
    }
    Read<Optional<ByteBuffer>> read;
    try {
      read = remote.producers();
    } catch (IOException e) {
      if (unreadableAt != remote.endOffset()) {
        unreadableAt = remote.endOffset();
        LOG.warn(
            "The log of {} cannot start at offset {} until the store has its producers: {}",
            name(),
            unreadableAt,
            e.getMessage());
      }
      return Optional.empty();
    }
    if (!(read instanceof Read.Ready(Optional<ByteBuffer> producers))) {
      boolean isUnderWay = read instanceof Read.Pending<?> pending && !pending.hasFailed();
      awaited = isUnderWay ? remote : null;
      return isUnderWay && waitsForStore++ < MAX_WAITS_FOR_STORE
          ? Optional.of(Progress.RETRY)
          : Optional.empty();
    }
    StoreHoles.keepLocalCopies(log, remote.endOffset());
    replica.resetTo(remote.endOffset(), producers);
    LOG.info(
        "The log of {} starts at offset {}: the store has the earlier records",
        name(),
        remote.endOffset());
    return Optional.of(Progress.MOVED);
  }

  /// Whether records are replicated even if the disk is short of space: those of the group and
  /// transaction coordinators, and transaction markers in other topics.
  private boolean isEssential(ByteBuffer bytes) {
    if (TopicNames.isInternal(name().topic())) {
      return true;
    }
    BatchCursor batch = RecordBatches.over(bytes);
    while (batch.next()) {
      if (!batch.isControl()) {
        return false;
      }
    }
    return true;
  }

  @GuardedBy("lock")
  private void append(@Nullable RecordData records, long leaderStart, DeferredFlushes flushes)
      throws IOException {
    if (records == null || records.sizeInBytes() == 0) {
      return;
    }
    if (!(records instanceof RecordData.Buffer buffer)) {
      throw new IllegalArgumentException(
          "a leader's records are a " + records.getClass() + ", not a buffer");
    }
    checkEpochs(buffer.bytes());
    long first = buffer.bytes().getLong(buffer.bytes().position());
    if (first < log.logEndOffset() && leaderStart >= log.logEndOffset()) {
      // The leader has deleted everything up to the middle of this batch. The batch is longer than
      // the one that an earlier leader had written at this offset.
      replica.resetTo(leaderStart, log.reshaping().producersBelow(first, Integer.MAX_VALUE));
    }
    log.append(
        buffer.bytes(), leaderEpoch, AppendOrigin.REPLICATION, VerificationGuard.NONE, flushes);
  }

  /// A deposed leader may have replaced its records with its successor's while it was sending them.
  /// With such a batch at its end, this log would pass for one that agrees with the successor. That
  /// leader refuses a second request. One that sends the epoch again really has it, as after a
  /// start with older metadata.
  @GuardedBy("lock")
  private void checkEpochs(ByteBuffer batches) {
    int highest = -1;
    for (BatchCursor batch = RecordBatches.over(batches); !isMirrored() && batch.next(); ) {
      highest = Math.max(highest, batch.partitionLeaderEpoch());
    }
    if (highest > Math.max(leaderEpoch, doubtedEpoch)) {
      doubtedEpoch = highest;
      throw new InvalidBatchException(
          ErrorCode.UNKNOWN_LEADER_EPOCH,
          "they are of leader epoch %d, but this replica follows epoch %d"
              .formatted(highest, leaderEpoch));
    }
  }

  /// Truncates the log where it diverges: the records of the leader up to `epoch` end at
  /// `endOffset`.
  @GuardedBy("lock")
  private Progress truncate(int epoch, long endOffset) throws IOException {
    EpochEndOffset own = log.endOffsetForEpoch(epoch);
    long target = Math.min(endOffset, log.logEndOffset());
    if (own.endOffset() >= 0) {
      target = Math.min(target, own.endOffset());
    }
    // A log with records since the unclean election agrees with its leader up to that point.
    boolean isBeforeElection = log.latestEpoch() < uncleanEpoch;
    // A log with later epochs than its leader has a damaged header. The leader has all the other
    // records.
    boolean isDamaged = log.latestEpoch() > leaderEpoch && endOffset >= replica.highWatermark();
    if (target < replica.highWatermark() && !isBeforeElection && !isDamaged && !isMirrored()) {
      return refuse(target);
    }
    // The source of a mirror still has the uncommitted records.
    long keptEnd = isMirrored() ? replica.highWatermark() : log.logEndOffset();
    Optional<Path> kept =
        target < keptEnd && !isBeforeElection ? log.keepAside(target) : Optional.empty();
    if (kept.isPresent()) {
      LOG.warn(
          "{} has offsets {} to {}, which its new leader, broker {}, lacks. They are truncated, and"
              + " kept in {}. Usually the previous leader failed before it acknowledged them. If"
              + " broker {} was restored from a backup, they may be acknowledged records",
          name(),
          target,
          log.logEndOffset() - 1,
          leader,
          kept.get(),
          leader);
    } else if (target < log.logEndOffset()) {
      LOG.info(
          "Truncating {} at offset {} (it ended at {}): the records of leader epoch {} end at {} at"
              + " broker {}",
          name(),
          target,
          log.logEndOffset(),
          epoch,
          endOffset,
          leader);
    }
    // The high watermark is too low after a refused reset, or without a checkpoint.
    boolean mayCutCommitted =
        target < replica.highWatermark()
            || (isBeforeElection && target < log.view().segments().active().baseOffset());
    if (mayCutCommitted && log.mayBeCompacted() && !isMirrored()) {
      // The truncated records may have replaced earlier ones here, which the leader still has.
      replica.resetTo(0);
    } else {
      replica.truncateTo(target);
    }
    return Progress.MOVED;
  }

  @GuardedBy("lock")
  private Progress refuse(long target) {
    LOG.error(
        "{} has committed records up to offset {}, but its leader, broker {} at leader epoch {},"
            + " does not have those from {} on, and no unclean election was recorded. This replica"
            + " keeps its records and stops following. Find out which records are right: to keep"
            + " these, stop broker {} and request an unclean election, which drops its later records;"
            + " to give them up, stop this broker and move the directory of"
            + " {} out of its log directory",
        name(),
        replica.highWatermark(),
        leader,
        leaderEpoch,
        target,
        leader,
        name());
    return Progress.HALTED;
  }

  /// Restarts the log at the leader's log start offset, because the leader has deleted everything
  /// that this replica has.
  @GuardedBy("lock")
  private Progress reset(long leaderStart, String producers) throws IOException {
    if (isMirrored()
        && leaderStart >= 0
        && leaderStart < log.logEndOffset()
        && lastFetchedEpoch() < 0) {
      // A mirror has truncated its leader, and this log has no epoch that would show where.
      replica.resetTo(0);
      return Progress.MOVED;
    }
    if (leaderStart <= log.logEndOffset()) {
      // The leader did not report its log start offset, or the fetch offset is not below it.
      return Progress.RETRY;
    }
    LOG.info(
        "The log of {} restarts at offset {}: it ended at {}, and broker {} has deleted the"
            + " records in between",
        name(),
        leaderStart,
        log.logEndOffset(),
        leader);
    replica.resetTo(leaderStart, EarlierProducers.decode(log, producers));
    return Progress.MOVED;
  }
}
