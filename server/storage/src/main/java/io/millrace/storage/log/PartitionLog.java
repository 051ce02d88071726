package io.millrace.storage.log;

import io.millrace.host.Clock;
import io.millrace.host.DiskFullException;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.record.BatchCursor;
import io.millrace.protocol.record.InvalidBatchException;
import io.millrace.storage.checkpoint.CheckpointedLog;
import io.millrace.storage.checkpoint.Checkpoints;
import io.millrace.storage.file.BatchHeader;
import io.millrace.storage.file.Durability;
import io.millrace.storage.file.LogConfig;
import io.millrace.storage.file.OffsetRange;
import io.millrace.storage.flush.FlushSteps;
import io.millrace.storage.flush.FlushedLog;
import io.millrace.storage.flush.LogFlush;
import io.millrace.storage.flush.Wakeups;
import io.millrace.storage.health.DiskReserve;
import io.millrace.storage.health.LargeAppends;
import io.millrace.storage.health.LogDirectoryFailedException;
import io.millrace.storage.health.LogDirectoryFullException;
import io.millrace.storage.health.LogDirectoryHangsException;
import io.millrace.storage.producer.ActiveProducer;
import io.millrace.storage.producer.AppendOrigin;
import io.millrace.storage.producer.LogLeadership;
import io.millrace.storage.producer.ProducerBudget;
import io.millrace.storage.producer.ProducerRules;
import io.millrace.storage.producer.ProducerState;
import io.millrace.storage.producer.ProducerStates;
import io.millrace.storage.producer.Renaming;
import io.millrace.storage.producer.UndecidedTransactions;
import io.millrace.storage.producer.VerificationGuard;
import io.millrace.storage.recovery.LogRecovery;
import io.millrace.storage.segment.AbortedTransaction;
import io.millrace.storage.segment.EndMarker;
import io.millrace.storage.segment.EndedTransaction;
import io.millrace.storage.segment.EpochEndOffset;
import io.millrace.storage.segment.LogSegments;
import io.millrace.storage.segment.LogSlice;
import io.millrace.storage.segment.Segment;
import io.millrace.storage.segment.TimestampAndOffset;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The log of one partition: an append-only sequence of record batches with ascending offsets.
///
/// A batch is first checked by itself, without the lock of the log ([AppendRules]). Under the lock,
/// operations read and change the state of the log ([GuardedState]). Listeners are called and
/// checkpoints are written after that. Reads take no lock: they use [LogView].
public final class PartitionLog {
  private final LogHome home;
  private final Clock clock;
  private final TopicPartition partition;
  private final Uuid topicId;
  private final Path path;
  private final long checkpointedHighWatermark;
  public final GuardedState guarded;

  /// The part of the state that may be read without the lock.
  private final LogView view;

  private final FlushedLog flushed = new Flushed();
  private final TieredReads reads;
  private volatile @Nullable OffsetRange reserved;
  private volatile long reservedBelow = -1;
  private volatile Supplier<@Nullable RemoteLog> futureRemote = () -> null;
  private final LogReshaping reshaping;
  private final LogDamage damage;
  private volatile AppendRules rules;
  private volatile LogListener listener = LogListener.NONE;

  public PartitionLog(
      LogHome home,
      TopicPartition partition,
      Uuid topicId,
      Path path,
      LogConfig config,
      LogRecovery.Opened opened,
      boolean isNew,
      long checkpointedHighWatermark) {
    this.home = home;
    this.clock = home.host().clock();
    this.partition = partition;
    this.topicId = topicId;
    this.path = path;
    this.checkpointedHighWatermark =
        Math.clamp(checkpointedHighWatermark, opened.logStartOffset(), opened.endOffset());
    this.rules = AppendRules.of(config);
    Segment active = opened.segments().getLast();
    LogState state =
        new LogState(
            home,
            path,
            config,
            opened,
            this.checkpointedHighWatermark,
            new LogFlush(home.host().clock(), home.flusher(), flushed, path, isNew, active),
            new LogLeadership(partition, clock),
            () -> listener.onNewStart());
    this.guarded = new GuardedState(path, home.failure(), state);
    this.view = state;
    this.damage = new LogDamage(view, home, path, opened.findings());
    LookUps lookUps = new LookUps(path, view, home, partition, guarded::rebuildIndexes);
    this.reads = new TieredReads(view, lookUps);
    this.reshaping = new LogReshaping(home, partition, path, guarded, lookUps, damage);
  }

  public TopicPartition partition() {
    return partition;
  }

  public Uuid topicId() {
    return topicId;
  }

  /// The directory with the files of the log.
  public Path path() {
    return path;
  }

  public LogHome home() {
    return home;
  }

  /// The checkpoints of the log's directory, which also keep the log start offset.
  public Checkpoints checkpoints() {
    return home.checkpoints();
  }

  public LogView view() {
    return view;
  }

  public LogReshaping reshaping() {
    return reshaping;
  }

  public LogConfig config() {
    return view.config();
  }

  /// Changes the configuration. It takes effect with the next append, flush and retention run.
  public void updateConfig(LogConfig newConfig) {
    rules = AppendRules.of(newConfig);
    guarded.change(
        state -> {
          if (newConfig.flushing().durability() != state.config().flushing().durability()) {
            writeTailIfPossible();
          }
          state.configure(newConfig);
        });
  }

  /// Mode `replicated` acknowledges records before their flush, so they must leave the process
  /// first.
  private void writeTailIfPossible() {
    try {
      writeTail();
    } catch (IOException _) {
      // The directory is offline, or full. storedOffset waits for the flush of these records.
    }
  }

  /// Whether compaction may have removed records, here or at another replica.
  public boolean mayBeCompacted() {
    return config().retention().isCompacting() || reshaping.compactedTo() > 0;
  }

  /// The damage found when the log was opened.
  public LogDamage damage() {
    return damage;
  }

  // --- Offsets

  /// The offset of the first record in the local log. Clients see [#firstOffset].
  public long logStartOffset() {
    return view.startOffset();
  }

  /// The offset of the first record that may be read, from either tier.
  public long firstOffset() {
    RemoteLog remote = remote();
    return remote == null ? view.startOffset() : remote.startOffset();
  }

  /// The present part of the partition in the object store; null if it is not tiered.
  public @Nullable RemoteLog remote() {
    return reads.remote();
  }

  /// Sets the source of [#remote], which must be cheap and take no lock.
  public void attach(Supplier<@Nullable RemoteLog> remote) {
    reads.attach(remote);
    guarded.change(state -> state.setRemote(remote));
  }

  /// The part of the partition in the store if it is tiered, or is about to be; else null.
  public @Nullable RemoteLog futureRemote() {
    RemoteLog remote = remote();
    return remote != null ? remote : futureRemote.get();
  }

  /// Sets the source of [#futureRemote].
  public void attachFuture(Supplier<@Nullable RemoteLog> remote) {
    futureRemote = remote;
  }

  /// The offset that the next record gets.
  public long logEndOffset() {
    return view.endOffset();
  }

  /// Writes the records that are only in memory to their file, where they survive the end of the
  /// process, though not a power loss.
  public void writeTail() throws IOException {
    try {
      view.segments().active().file().drain();
    } catch (DiskFullException e) {
      throw e;
    } catch (IOException e) {
      throw home.failure().happen(e);
    }
    home.failure().throwIfHappened();
  }

  /// All records below this offset are on stable storage.
  public long flushedOffset() {
    return view.flushPoint().offset();
  }

  /// All records below this offset are stored as the log's durability requires. Records that only
  /// this process has never are, even if the durability was changed after their append.
  public long storedOffset() {
    long end = view.endOffset();
    if (config().flushing().durability() == Durability.FSYNC) {
      return flushedOffset();
    }
    return hasUnwrittenTail() ? flushedOffset() : Math.min(end, view.unflushedAbort());
  }

  private boolean hasUnwrittenTail() {
    Segment active = view.segments().active();
    return active.file().writtenEnd() < active.sizeInBytes();
  }

  /// The high watermark of this replica in the last checkpoint before the log was opened, or the
  /// closest offset that the log has. If it is unknown, the log start offset.
  public long checkpointedHighWatermark() {
    return checkpointedHighWatermark;
  }

  /// The first offset of a transaction that is open or whose end is not committed yet;
  /// `Long.MAX_VALUE` if there is none. The last stable offset is the minimum of this and the high
  /// watermark, which has to be read first.
  public long firstUnstableOffset() {
    long first = view.firstUndecidedOffset();
    return first == UndecidedTransactions.NONE ? first : Math.max(first, firstOffset());
  }

  /// The latest leader epoch; -1 if none is known.
  public int latestEpoch() {
    return view.epochs().latestEpoch();
  }

  /// The leader epoch of the record at `offset`; -1 if none is known.
  public int epochAt(long offset) {
    return view.epochs().epochAt(offset);
  }

  /// The largest epoch at or below `leaderEpoch`, and where it ends (KIP-101, KIP-279).
  public EpochEndOffset endOffsetForEpoch(int leaderEpoch) {
    return view.epochs().endOffset(leaderEpoch, view.endOffset());
  }

  /// The size of all segments.
  public long sizeInBytes() {
    return view.segments().sizeInBytes();
  }

  // --- Appending

  /// Whether the disk has enough space for records replicated from the leader.
  ///
  /// @param areEssential whether they are records of the group or transaction coordinator
  public boolean admitsCopies(boolean areEssential) {
    return home.reserve().admits(areEssential ? DiskReserve.Use.ESSENTIAL : DiskReserve.Use.COPIED);
  }

  /// Starts leading in `leaderEpoch`, and rejects appends of earlier epochs from now on. Returns
  /// the log end offset, at which the epoch begins. If records were lost, an empty batch covers the
  /// offsets that they may have had, so that these are never reused.
  ///
  /// @param isTakenOver whether another node may have led before, and may still owe clients
  ///   responses
  public long beginLeading(int leaderEpoch, boolean isTakenOver) throws IOException {
    return guarded.write(
        state -> {
          state.leadership().begin(leaderEpoch, isTakenOver);
          state.beginEpoch(leaderEpoch);
          long start = state.endOffset();
          state.noteSkipping();
          damage.noteSkipped(new OffsetRange(start, state.nextOffsetAfterLoss()), partition());
          LogAppends.skipTo(state, state.nextOffsetAfterLoss(), leaderEpoch, clock.wallMs());
          return start;
        });
  }

  /// Keeps the offsets of lost records in the checkpoints until [#beginLeading] has skipped them.
  /// For a log that no other replica can fill, before it gets a high watermark.
  public void retainLostOffsets() {
    guarded.change(LogState::noteSkipping);
  }

  /// Like [#beginLeading], for a log that takes only the batches of another cluster. They keep
  /// their leader epochs, which are lower, so `leaderEpoch` does not enter the log.
  public long beginMirroring(int leaderEpoch) throws IOException {
    return guarded.write(
        state -> {
          state.leadership().beginMirrored(leaderEpoch);
          state.forgetEpochsFrom(state.endOffset());
          return state.endOffset();
        });
  }

  /// See [LogLeadership#noteTakenFromSource].
  public void noteTakenFromSource(long lostFrom) {
    guarded.change(state -> state.leadership().noteTakenFromSource(lostFrom));
  }

  /// Tells a leader that its topic has had another name before `leaderEpoch`.
  public void noteRenamed(int leaderEpoch) {
    long offset = endOffsetForEpoch(leaderEpoch - 1).endOffset();
    guarded.change(state -> state.leadership().noteRenamed(offset));
  }

  /// Notes the first leader epoch since the topic was undeleted.
  ///
  /// @param namesakeEpoch the first one since another topic last had its name; 0 if none has
  public void noteUndeleted(int leaderEpoch, int namesakeEpoch) {
    guarded.change(state -> state.leadership().noteUndeleted(leaderEpoch, namesakeEpoch));
  }

  /// Like [#noteRenamed(int)], for a topic that its former names cannot reach.
  ///
  /// @param hadThisName selects the earlier epochs in which it had its present name too
  public void noteRenamed(int leaderEpoch, IntPredicate hadThisName) {
    var earlier =
        new ProducersOfName(
            new StartSnapshot(home, partition, path, guarded),
            view.epochs().entries(),
            hadThisName);
    var renaming = new Renaming.WithNewId(leaderEpoch, hadThisName, earlier);
    guarded.change(state -> state.leadership().noteRenamed(renaming));
  }

  /// Keeps a leader from assigning offsets that another cluster may have assigned. Its log ends at
  /// `from` or later, and skips to `to` with its next append: an idle partition would otherwise
  /// show every group a huge lag.
  public void reserveOffsets(long from, long to) throws IOException {
    long next = logEndOffset() < to ? damage.afterLostSkipTo(to, partition()) : to;
    guarded.change(state -> state.reserveOffsets(from, next));
    reserved = new OffsetRange(from, to);
    reservedBelow = next;
  }

  /// Whether the next record gets `offset` or a later one, because of [#reserveOffsets].
  public boolean isReservedUpTo(long offset) {
    return offset <= reservedBelow;
  }

  /// How many offsets of a range were reserved, and so have no records.
  public long reservedBetween(long from, long to) {
    OffsetRange range = reserved;
    return range == null ? 0 : Math.max(0, Math.min(to, range.to()) - Math.max(from, range.from()));
  }

  /// Rejects appends of `leaderEpoch` and earlier epochs from now on. Appends in progress have
  /// finished on return.
  public void endLeading(int leaderEpoch) {
    guarded.change(state -> state.leadership().end(leaderEpoch));
  }

  /// Appends the batches between position and limit of `batches`, without moving either. Changes
  /// the bytes in place: offsets, leader epoch, and timestamps if the topic's timestamp type
  /// requires it. `leaderEpoch` is the partition's. It is ignored for [AppendOrigin#REPLICATION],
  /// where the batches already have their epochs.
  ///
  /// Throws [InvalidBatchException] for invalid batches; then nothing is appended. Throws
  /// [LogDirectoryFullException] if the disk is short of space; as after a
  /// [LogDirectoryHangsException], the same append may succeed later. Throws
  /// [LogDirectoryFailedException] if the directory has failed, possibly in this write.
  public AppendResult append(ByteBuffer batches, int leaderEpoch, AppendOrigin origin)
      throws IOException {
    return append(batches, leaderEpoch, origin, VerificationGuard.NONE);
  }

  /// Appends batches with proof that their transaction was verified. A producer's batch needs it to
  /// open a transaction; a local coordinator does not.
  public AppendResult append(
      ByteBuffer batches, int leaderEpoch, AppendOrigin origin, VerificationGuard guard)
      throws IOException {
    return append(batches, leaderEpoch, origin, guard, null);
  }

  /// Appends batches, and leaves their flush to `flushes` unless that is null.
  public AppendResult append(
      ByteBuffer batches,
      int leaderEpoch,
      AppendOrigin origin,
      VerificationGuard guard,
      @Nullable DeferredFlushes flushes)
      throws IOException {
    if (origin == AppendOrigin.CLIENT) {
      home.health().throwIfHanging();
    }
    home.producers().enforce(clock);
    long nowMs = clock.wallMs();
    BatchCursor batch =
        origin == AppendOrigin.CLIENT
            ? rules.accept(batches, nowMs, home.host().tasks())
            : AppendRules.acceptTrusted(batches);
    if (origin == AppendOrigin.REPLICATION) {
      beginAt(BatchHeader.baseOffset(batches, batches.position()));
    }
    boolean isLarge =
        origin == AppendOrigin.CLIENT && batch.sizeInBytes() >= LargeAppends.MIN_BYTES;
    if (isLarge) {
      home.health().largeAppends().begin();
    }
    try {
      if (flushes != null) {
        flushes.defer(home.flusher());
      }
      AppendResult result =
          guarded.append(batch, leaderEpoch, origin, guard, nowMs, flushes != null);
      RemoteLog remote = remote();
      return remote == null ? result : result.withLogStartOffset(remote.startOffset());
    } finally {
      if (isLarge) {
        home.health().largeAppends().end();
      }
    }
  }

  /// Lets an empty log begin with the first batch that a leader sends. This batch may begin below
  /// the requested offset, because the leader's log may start in the middle of it.
  private void beginAt(long firstOffset) throws IOException {
    long end = view.endOffset();
    if (firstOffset < end && view.startOffset() == end) {
      restartAt(firstOffset, reshaping.producersBelow(firstOffset, Integer.MAX_VALUE));
    }
  }

  /// Appends the marker that ends a producer's transaction. If the same marker was written before
  /// and nothing has followed it, it is not written again. Then the result says `duplicate`, and
  /// its offset is the last of the log. With `transactionVersion` 2 a marker has a higher epoch
  /// than the data before it (KIP-890); with 0 and 1 it may have the same.
  ///
  /// Throws [InvalidBatchException] with `INVALID_PRODUCER_EPOCH` if the producer's epoch is too
  /// old, and with `TRANSACTION_COORDINATOR_FENCED` if the coordinator's is.
  public AppendResult appendMarker(
      long producerId,
      short producerEpoch,
      int coordinatorEpoch,
      boolean isCommit,
      short transactionVersion,
      int leaderEpoch)
      throws IOException {
    EndMarker marker = new EndMarker(producerId, producerEpoch, coordinatorEpoch, isCommit);
    return appendMarker(marker, -1, transactionVersion, leaderEpoch);
  }

  /// Appends a marker with the time of its decision as its timestamp, unless that is -1.
  public AppendResult appendMarker(
      EndMarker marker, long decidedMs, short transactionVersion, int leaderEpoch)
      throws IOException {
    long timestamp = decidedMs < 0 ? clock.wallMs() : decidedMs;
    return guarded.write(
        state -> LogAppends.ofMarker(state, marker, transactionVersion, leaderEpoch, timestamp));
  }

  /// Whether [#appendMarker] would find the marker in the log and not write it again. Throws the
  /// same exceptions if the marker is invalid. For coordinators, which append their markers as
  /// records.
  public boolean hasMarker(
      long producerId,
      short producerEpoch,
      int coordinatorEpoch,
      boolean isCommit,
      short transactionVersion) {
    EndMarker marker = new EndMarker(producerId, producerEpoch, coordinatorEpoch, isCommit);
    return guarded.ask(
        state -> ProducerRules.checkMarker(state.producers(), marker, transactionVersion));
  }

  // --- Producers and transactions

  /// Whether a transactional batch of this producer would open a transaction here. Before that, the
  /// transaction coordinator has to verify that the transaction is ongoing (KIP-890).
  public boolean needsVerification(long producerId, short producerEpoch) {
    return guarded.ask(state -> !state.producers().isInTransaction(producerId, producerEpoch));
  }

  /// Begins to verify a transaction. Until it is open, all batches of the producer get the same
  /// guard, and the one with the lowest sequence has to be appended first.
  public VerificationGuard beginVerification(
      long producerId, short producerEpoch, int baseSequence) {
    home.producers().enforce(clock);
    long nowMs = clock.wallMs();
    return guarded.ask(
        state -> state.producers().verify(producerId, producerEpoch, baseSequence, nowMs));
  }

  /// Whether a batch may still open a transaction under `guard`. That ends when a marker or a newer
  /// epoch of the producer is written.
  public boolean isVerified(VerificationGuard guard, long producerId, short producerEpoch) {
    return guarded.ask(state -> state.producers().isVerified(producerId, producerEpoch, guard));
  }

  /// The producers in the log.
  public List<ActiveProducer> activeProducers() {
    return guarded.ask(state -> state.producers().active());
  }

  /// Whether the log has state for this producer.
  public boolean hasProducer(long producerId) {
    return guarded.ask(state -> state.producers().get(producerId) != null);
  }

  /// Whether the log can tell that a batch of this producer is out of order.
  public boolean knowsSequenceOf(long producerId) {
    return guarded.ask(
        state -> {
          ProducerState producer = state.producers().get(producerId);
          return producer != null && !state.leadership().isOutdated(producer);
        });
  }

  /// See [ProducerBudget]. Takes no lock.
  public ProducerBudget.Holder producerHolder() {
    return new ProducerBudget.Holder() {
      @Override
      public int entries() {
        return view.producerEntries();
      }

      @Override
      public void tryChange(Consumer<ProducerStates> change) {
        guarded.tryChange(state -> change.accept(state.producers()));
      }
    };
  }

  /// Expires producers that were idle for `expirationMs`. Returns how many.
  public int expireProducers(long nowMs, long expirationMs) {
    return guarded.ask(state -> state.producers().expire(nowMs, expirationMs));
  }

  /// Sets the source of the high watermark. Retention keeps the segments with records at or above
  /// it. `replica` is called under the lock of the log, so it must not take a lock.
  public void setHighWatermark(LongSupplier replica) {
    guarded.change(state -> state.setHighWatermark(replica));
  }

  /// Notifies the log that everything below `highWatermark` is committed. Takes the lock only while
  /// there are transactions to decide.
  public void noteCommitted(long highWatermark) {
    home.checkpoints().noteChanged();
    if (view.firstUndecidedOffset() != UndecidedTransactions.NONE) {
      guarded.change(state -> state.undecided().noteCommitted(highWatermark));
    }
  }

  /// Takes over the ended transactions whose markers are not committed, from a log with the same
  /// records.
  public void inheritUndecided(PartitionLog other) {

    List<EndedTransaction> ended = other.guarded.ask(state -> state.undecided().ended());
    guarded.change(state -> state.undecided().inherit(ended));
  }

  // --- Reading

  /// Reads whole batches from the one that holds `offset` on, at most `maxBytes` of them and none
  /// at or beyond `upperBoundOffset`. With `atLeastOneBatch` the first one is returned even if it
  /// is larger. A slice comes from one segment, so there may be more to read. It is empty if there
  /// is nothing between `offset` and the bound.
  ///
  /// Throws [OffsetOutOfRangeException] if `offset` is not between the first offset and the log end
  /// offset.
  public Read<LogSlice> read(
      long offset, int maxBytes, long upperBoundOffset, boolean atLeastOneBatch)
      throws IOException {
    try {
      return reads.read(offset, maxBytes, upperBoundOffset, atLeastOneBatch);
    } catch (IOException e) {
      throw noteDamage(offset, e);
    }
  }

  /// Reads at least one batch, and never from the store: an offset that is only there is out of
  /// range.
  public LogSlice readLocal(long offset, int maxBytes, long upperBoundOffset) throws IOException {
    try {
      return reads.readLocal(offset, maxBytes, upperBoundOffset);
    } catch (IOException e) {
      throw noteDamage(offset, e);
    }
  }

  private IOException noteDamage(long offset, IOException failure) {
    if (!isOffline() && offset >= view.startOffset()) {
      home.damages().add(partition, offset);
    }
    return failure;
  }

  /// The first record below `upperBoundOffset` whose timestamp is at or after `timestamp`.
  public Read<Optional<TimestampAndOffset>> offsetForTimestamp(
      long timestamp, long upperBoundOffset) throws IOException {
    return reads.first(timestamp, upperBoundOffset);
  }

  /// The first record that has the largest timestamp in the log.
  public Read<Optional<TimestampAndOffset>> offsetOfMaxTimestamp() throws IOException {
    return reads.max();
  }

  /// The aborted transactions that may have records from `fetchOffset` up to `upperBound`, in the
  /// order of their markers.
  public Read<List<AbortedTransaction>> abortedTransactions(long fetchOffset, long upperBound)
      throws IOException {
    return reads
        .aborted(fetchOffset, upperBound)
        .then(known -> forgotten().addAborted(known, fetchOffset, upperBound));
  }

  /// The producers with an open transaction that only the store knows, because this log is damaged.
  public Read<List<ActiveProducer>> forgottenProducers() throws IOException {
    return forgotten().open();
  }

  private ForgottenTransactions forgotten() {
    return new ForgottenTransactions(
        view, reads, damage::lostOffsets, offset -> reshaping().replayProducersTo(offset));
  }

  /// Like [#abortedTransactions], for records that are on disk.
  public List<AbortedTransaction> localAbortedTransactions(long fetchOffset, long upperBound)
      throws IOException {
    return reads.abortedLocal(fetchOffset, upperBound);
  }

  // --- Deleting

  /// Deletes the records below `offset`. Readers no longer see them, and retention removes their
  /// files. Returns the log start offset, which is then durable. It never decreases, so it may be
  /// above `offset`.
  ///
  /// Throws [OffsetOutOfRangeException] if `offset` is beyond the log end offset.
  public long advanceLogStartOffset(long offset) throws IOException {
    long start =
        guarded.write(
            state -> {
              if (offset > state.endOffset()) {
                throw new OffsetOutOfRangeException(
                    "offset " + offset + " is beyond the end of " + partition);
              }
              if (state.raiseStart(offset) < offset) {
                home.checkpoints().noteChanged();
              }
              return state.startOffset();
            });
    // Even if the start offset was already there: the earlier caller may still be checkpointing it.
    try {
      home.checkpoints().writeIfChanged();
    } catch (DiskFullException e) {
      // A disk without inodes shows free bytes. This makes retention delete the segments now.
      var _ = home.reserve().refuse(e);
      throw e;
    }
    return start;
  }

  /// Raises the log start offset of a follower whose leader has deleted records. It need not be
  /// durable here. An offset beyond the end of the log is ignored.
  public void followLogStartOffset(long offset) throws IOException {
    guarded.write(state -> offset <= state.endOffset() ? state.raiseStart(offset) : offset);
    home.checkpoints().noteChanged();
  }

  /// Removes the batch that holds `offset` and all after it, durably. A follower does so when its
  /// log diverges from the leader's.
  public void truncateTo(long offset) throws IOException {
    if (offset < view.endOffset()) {
      reshaping.truncate(offset, false, Optional.empty());
    } else {
      // Epochs that began at the end of the log have no record here, and the leader may not know
      // them.
      guarded.change(state -> state.forgetEpochsFrom(offset));
      damage().forgetLostFrom(offset);
    }
  }

  /// Copies the records from `offset` on to a file beside the log, durably, before a truncation
  /// removes them ([TruncatedRecords]). Returns the file; empty if there are no such records.
  public Optional<Path> keepAside(long offset) throws IOException {
    return reshaping.keepAside(offset);
  }

  /// Removes all records, durably. The log then starts and ends at `offset`.
  public void truncateFullyAndStartAt(long offset) throws IOException {
    restartAt(offset, Optional.empty());
  }

  /// Like [#truncateFullyAndStartAt], with a snapshot of the producers as of `offset`.
  public void restartAt(long offset, Optional<ByteBuffer> producers) throws IOException {
    reshaping.truncate(offset, true, producers);
  }

  /// Returns the number of truncations so far, after waiting for one in progress. So if two calls
  /// return the same number, no truncation has affected the reads between them.
  public int truncations() {
    return guarded.ask(state -> state.flush().truncations());
  }

  // --- Durability

  public void setListener(LogListener listener) {
    this.listener = listener;
  }

  /// Forces the segments of the log, on the calling task.
  public void flush() throws IOException {
    home.flusher().flush(flushed);
  }

  /// Queues the log for a flush, whatever its durability.
  public void requestFlush() {
    guarded.change(state -> state.flush().request(state.segments().active()));
  }

  /// Queues the log for a flush if `flush.ms` have passed since an append.
  public void flushIfOld() {
    guarded.change(state -> state.flush().requestIfOld(state.config(), state.segments().active()));
  }

  /// The log as the flusher sees it.
  private final class Flushed implements FlushedLog {
    @Override
    public <T> T locked(BiFunction<FlushSteps, LogSegments, T> step) {
      return guarded.ask(state -> step.apply(state.flush(), state.segments()));
    }

    @Override
    public void onFlushed(Wakeups wakeups) {
      home.checkpoints().noteChanged();
      listener.onFlushed(wakeups);
    }
  }

  /// The state for a checkpoint; empty if the log was closed meanwhile, and perhaps deleted.
  public Optional<CheckpointedLog> checkpoint() throws IOException {
    return guarded.ifOpen(state -> state.checkpoint(partition, topicId, false));
  }

  /// Whether nothing can be written any more, because the log is closed or its directory has
  /// failed.
  public boolean isOffline() {
    return guarded.isClosed() || home.failure().hasHappened();
  }

  /// Whether the disk of the log's directory hangs.
  public boolean hangs() {
    return home.health().state().hangs();
  }

  /// Closes the log cleanly, so that all of it is durable. Returns the state from which to reopen
  /// it.
  public CheckpointedLog close() throws IOException {
    guarded.close();
    reshaping.awaitRewrite();
    flush();
    CheckpointedLog last = guarded.ask(state -> state.checkpoint(partition, topicId, true));
    abandon();
    return last;
  }

  /// Closes the log without flushing it, because its files are not needed any more or cannot be
  /// written.
  public void abandon() {
    guarded.close();
    guarded.change(state -> state.flush().finish());
    retireFiles();
  }

  /// Closes the files as soon as they have no more readers.
  private void retireFiles() {
    for (Segment segment : view.segments()) {
      segment.file().retire();
    }
  }

  @Override
  public String toString() {
    return path.toString();
  }

  /// Visits the state of every producer, under the lock of the log.
  public void forEachProducer(Consumer<ProducerState> visitor) {
    guarded.change(state -> state.producers().all().forEach(visitor));
  }
}
