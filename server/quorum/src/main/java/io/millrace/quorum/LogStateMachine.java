package io.millrace.quorum;

import io.millrace.metadata.log.MetadataLog.Snapshot;
import io.millrace.metadata.log.MetadataLogException;
import io.millrace.quorum.engine.Followers;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.StateMachineStorage;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Turns the engine's committed entries into records with offsets, in order.
///
/// The engine numbers entries, and inserts some of its own between ours. Records have their own
/// gapless offsets, which is why snapshots contain the next offset. Every node applies the same
/// rules:
///
/// 1. An entry is valid if the term in which it was committed equals its epoch, and its base offset
///    is the next offset. Any other entry comes from a leader with stale state. It was never
///    reported as committed, so it is ignored.
/// 2. The running hash in a valid entry must equal this node's. Otherwise this node's records
///    differ from the leader's, and it stops.
/// 3. Within its term, a leader never goes back, and gives up a few entries after one that the
///    engine has refused. Any other wrong base offset shows such a difference too.
///
/// Called by one thread of the engine, unless a method says otherwise.
final class LogStateMachine extends BaseStateMachine {
  private static final Logger LOG = LoggerFactory.getLogger(LogStateMachine.class);

  /// The reply to the append of an invalid entry.
  static final String IGNORED = "ignored";

  /// The number of entries whose end offsets are remembered, to report the progress of followers.
  private static final int MAX_REMEMBERED = 4_096;

  private final FollowerDelivery handOver;
  private final Leader leader;
  private final Followers followers;
  private final SnapshotFiles snapshots;
  private final Owner owner;
  private final ConcurrentSkipListMap<Long, Long> endOffsets = new ConcurrentSkipListMap<>();

  private final AtomicLong firstFailedIndex = new AtomicLong(Long.MAX_VALUE);
  private volatile long nextOffset;
  private long hash;
  private int configuredEpoch = -1;
  private int gapEpoch = -1;
  private int entriesAfterGap;

  /// The owner of the state machine.
  interface Owner {
    /// The current term of the engine.
    int term();

    /// Makes the vote of this node durable, because it leads now.
    void keepVote() throws IOException;

    /// Called when more entries are committed.
    void onCommitted();

    /// Called when the configuration of the quorum may have changed.
    void onConfiguration() throws IOException;

    /// Called when the engine has stopped.
    void engineEnded();
  }

  LogStateMachine(
      FollowerDelivery handOver,
      Leader leader,
      Followers followers,
      SnapshotFiles snapshots,
      Owner owner) {
    this.handOver = handOver;
    this.leader = leader;
    this.followers = followers;
    this.snapshots = snapshots;
    this.owner = owner;
  }

  /// The offset after the last committed record. Called by any thread.
  long nextOffset() {
    return nextOffset;
  }

  /// The offset after the last record up to the engine's entry `index`, -1 if that is unknown.
  /// Called by any thread.
  long endOffset(long index) {
    Map.@Nullable Entry<Long, Long> floor = endOffsets.floorEntry(index);
    return floor == null ? -1 : floor.getValue();
  }

  /// Whether an entry up to `index` could not be applied. Called by any thread.
  boolean hasFailedUpTo(long index) {
    return firstFailedIndex.get() <= index;
  }

  /// Like [#endOffset], but -1 also for an entry that is not applied yet.
  long endOffsetAt(long index) {
    return endOffsets.getOrDefault(index, -1L);
  }

  @Override
  public StateMachineStorage getStateMachineStorage() {
    return snapshots;
  }

  @Override
  public void initialize(RaftServer server, RaftGroupId group, RaftStorage storage)
      throws IOException {
    super.initialize(server, group, storage);
    getLifeCycle()
        .startAndTransition(
            () -> {
              snapshots.init(storage);
              load();
            },
            IOException.class);
  }

  private void load() throws IOException {
    SnapshotFiles.@Nullable Loaded loaded = snapshots.load();
    if (loaded == null) {
      return;
    }
    nextOffset = loaded.snapshot().offset() + 1;
    hash = loaded.hash();
    setLastAppliedTermIndex(loaded.last());
    remember(loaded.last().getIndex());
    handOver.loaded(loaded.snapshot());
  }

  private void remember(long index) {
    endOffsets.put(index, nextOffset);
    while (endOffsets.size() > MAX_REMEMBERED) {
      endOffsets.pollFirstEntry();
    }
  }

  /// Called by a thread that has just received a snapshot, and is about to delete the previous one.
  @Override
  public void pause() {
    try {
      snapshots.forceReceived();
    } catch (IOException e) {
      throw new UncheckedIOException("the snapshot that the leader sent cannot be stored", e);
    }
    getLifeCycle().transition(LifeCycle.State.PAUSING);
    getLifeCycle().transition(LifeCycle.State.PAUSED);
  }

  @Override
  public void reinitialize() throws IOException {
    getLifeCycle().startAndTransition(this::load, IOException.class);
  }

  @Override
  public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
    LogEntryProto entry = Objects.requireNonNull(transaction.getLogEntry());
    try {
      LogEntry ours =
          LogEntry.decode(
              snapshots.file(),
              ByteBuffer.wrap(entry.getStateMachineLogEntry().getLogData().toByteArray()));
      boolean counts = ours.epoch() == entry.getTerm() && ours.baseOffset() == nextOffset;
      if (counts) {
        check(ours);
        handOver.committed(ours.baseOffset(), ours.epoch(), ours.records());
        nextOffset = ours.baseOffset() + ours.records().size();
        hash = ours.hashAfter();
      } else if (ours.epoch() == entry.getTerm()) {
        checkGap(ours);
      }
      updateLastAppliedTermIndex(entry.getTerm(), entry.getIndex());
      remember(entry.getIndex());
      followers.announceCommit(entry.getIndex());
      owner.onCommitted();
      return CompletableFuture.completedFuture(counts ? Message.EMPTY : Message.valueOf(IGNORED));
    } catch (IOException e) {
      firstFailedIndex.accumulateAndGet(entry.getIndex(), Math::min);
      handOver.fail(e);
      // Not thrown, because an engine that fails while it is being closed never finishes. Nothing
      // more is delivered.
      return CompletableFuture.failedFuture(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new UncheckedIOException(new InterruptedIOException("interrupted"));
    }
  }

  private void check(LogEntry entry) throws MetadataLogException {
    if (entry.hashBefore() != hash) {
      throw differs(entry);
    }
  }

  private void checkGap(LogEntry entry) throws MetadataLogException {
    entriesAfterGap = entry.epoch() == gapEpoch ? entriesAfterGap + 1 : 1;
    gapEpoch = entry.epoch();
    if (entry.baseOffset() < nextOffset || entriesAfterGap > Leader.MAX_UNCOMMITTED) {
      throw differs(entry);
    }
    LOG.warn(
        "Ignoring metadata from offset {} of epoch {}, because this node is at offset {}",
        entry.baseOffset(),
        entry.epoch(),
        nextOffset);
  }

  private MetadataLogException differs(LogEntry entry) {
    return new MetadataLogException(
        "The metadata of this node differs from the leader's before offset %d (%s). If the other voters have continued from a backup, later records are in this node's directories only: keep a copy of them. %s"
            .formatted(entry.baseOffset(), snapshots.file(), QuorumDirectory.REMEDY));
  }

  @Override
  public void notifyConfigurationChanged(
      long term, long index, RaftConfigurationProto configuration) {
    configuredEpoch = Math.toIntExact(term);
    try {
      owner.onConfiguration();
    } catch (IOException e) {
      handOver.fail(e);
    }
    followers.announceCommit(index);
  }

  @Override
  public void notifyTermIndexUpdated(long term, long index) {
    super.notifyTermIndexUpdated(term, index);
    remember(index);
  }

  @Override
  public void notifyLeaderReady() {
    try {
      owner.keepVote();
      leader.begin(configuredEpoch, nextOffset, hash);
    } catch (IOException e) {
      handOver.fail(e);
    }
  }

  /// Called by whichever thread notices it, perhaps before [#notifyLeaderReady].
  @Override
  public void notifyNotLeader(Collection<TransactionContext> pending) {
    leader.end(owner.term());
  }

  @Override
  public void notifyLogFailed(Throwable cause, @Nullable LogEntryProto entry) {
    handOver.fail(new IOException("the log of the metadata quorum cannot be written", cause));
  }

  @Override
  public long takeSnapshot() throws IOException {
    TermIndex last = getLastAppliedTermIndex();
    if (nextOffset == 0 || !snapshots.isDue(last)) {
      return RaftLog.INVALID_LOG_INDEX;
    }
    try {
      Snapshot snapshot = handOver.snapshot();
      if (snapshot.offset() != nextOffset - 1) {
        throw new IllegalStateException(
            "a snapshot at offset " + snapshot.offset() + " before offset " + nextOffset);
      }
      snapshots.write(snapshot, last, hash);
      return last.getIndex();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while a snapshot was made");
    }
  }

  @Override
  public void close() {
    owner.engineEnded();
  }
}
