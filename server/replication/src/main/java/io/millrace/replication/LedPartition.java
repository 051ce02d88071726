package io.millrace.replication;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.record.InvalidBatchException;
import io.millrace.storage.file.Durability;
import io.millrace.storage.flush.Wakeups;
import io.millrace.storage.log.AppendResult;
import io.millrace.storage.log.DeferredFlushes;
import io.millrace.storage.log.LogListener;
import io.millrace.storage.log.PartitionLog;
import io.millrace.storage.producer.AppendOrigin;
import io.millrace.storage.producer.VerificationGuard;
import io.millrace.storage.segment.EndMarker;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Comparator;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// A partition that this broker leads, for one leader epoch. It tracks the followers, proposes ISR
/// changes, and advances the high watermark of its [Replica].
///
/// The high watermark is the offset below which records are committed. Consumers see only those,
/// and producers with `acks=all` get their response when their records are committed. It is the
/// lowest end offset among the replicas that are or may be in the ISR ([InSyncReplicas]). It does
/// not advance while fewer than `min.insync.replicas` are in sync (KIP-966). With durability
/// `fsync` a replica's flushed records count, with `replicated` its appended ones.
///
/// The log serialises appends. [#lock] guards the ISR, the advance of the high watermark, and the
/// tasks that wait for it. Fields that are read without it are volatile. No lock is held while a
/// [Watcher] or the controller is called.
public final class LedPartition implements HostedPartition {
  /// How long a producer waits before the leader checks whether the controller still hears from it.
  private static final Duration TOUCH_CHECK = Duration.ofMillis(200);

  private static final Comparator<CommitListener> BY_OFFSET =
      (one, other) -> Long.compare(one.endOffset, other.endOffset);

  private final Replica replica;
  private final PartitionLog log;
  private final int leaderEpoch;
  private final boolean isMirrored;
  private final LeaderContext context;
  private final Clock clock;

  /// The log end offset at the start of the leadership.
  private final long epochStart;

  private final ReentrantLock lock = new ReentrantLock();
  private final Condition advanced = lock.newCondition();

  @GuardedBy("lock")
  private final InSyncReplicas inSync;

  /// The high watermark that the watchers have been notified of. Producers are acknowledged by this
  /// value, so that any fetch after the acknowledgement finds their records.
  private volatile long announced;

  /// These three come from the same metadata state, and together decide whether records are
  /// committed. A controller response must not change one of them alone: the controller may have a
  /// higher `min.insync.replicas` by now, consider the ISR in the response too small, and so elect
  /// a replica outside it (KIP-966).
  private volatile int minInsyncReplicas;

  private volatile int replicaCount;
  private volatile int countedReplicas;
  private volatile int isrSize;
  private volatile boolean closed;
  private volatile boolean isDeposed;
  private volatile long startRepeatedNanos;

  /// The log end offset while the partition needs no reviews, else -1. Written under the lock.
  private volatile long quietEnd = -1;

  /// The next leadership of this broker, if [#renew] has ended this one. Set under the lock.
  private volatile @Nullable LedPartition successor;

  private record CommitListener(long endOffset, Runnable listener) {}

  @GuardedBy("lock")
  private final PriorityQueue<CommitListener> commitListeners = new PriorityQueue<>(1, BY_OFFSET);

  /// The watchers to notify of new records for consumers.
  private final Watchers watchers = new Watchers();

  /// The watchers to notify of new records for followers.
  private final Watchers followers = new Watchers();

  /// Starts to lead a partition that has no other replica.
  public LedPartition(Clock clock, PartitionLog log, int leaderEpoch, int minInsyncReplicas)
      throws IOException {
    this(
        new Replica(log),
        PartitionRegistration.alone(0, leaderEpoch),
        LeaderContext.alone(clock),
        minInsyncReplicas);
  }

  /// Starts to lead as `registration` says. Appends of earlier leader epochs are refused from now
  /// on.
  public LedPartition(
      Replica replica,
      PartitionRegistration registration,
      LeaderContext context,
      int minInsyncReplicas)
      throws IOException {
    this.replica = replica;
    this.log = replica.log();
    this.leaderEpoch = registration.leaderEpoch();
    this.context = context;
    this.clock = context.clock();
    this.minInsyncReplicas = minInsyncReplicas;
    this.inSync = new InSyncReplicas(log.topicId(), log.partition(), registration, context);
    this.replicaCount = registration.replicas().size();
    this.countedReplicas = registration.countedReplicas();
    this.isrSize = registration.isr().size();
    this.isMirrored = replica.isMirrored();
    this.epochStart =
        isMirrored
            ? log.beginMirroring(leaderEpoch)
            : log.beginLeading(leaderEpoch, replica.isTakenOver(registration));
    this.announced = replica.highWatermark();
    log.setListener(
        new LogListener() {
          @Override
          public void onFlushed(Wakeups wakeups) {
            advance(wakeups);
          }

          @Override
          public void onNewStart() {
            followers.notifyWatchers();
          }
        });
    advance();
    context.reviews().add(this);
  }

  @Override
  public Replica replica() {
    return replica;
  }

  @Override
  public PartitionLog log() {
    return log;
  }

  @Override
  public int leaderEpoch() {
    return leaderEpoch;
  }

  @Override
  public boolean isMirrored() {
    return isMirrored;
  }

  /// Applies a change of the replicas or the ISR within this leader epoch.
  ///
  /// @param minInsyncReplicas the setting at the same moment. A replica that has left the ISR may
  ///   be one that commits have to wait for from now on
  public void update(PartitionRegistration registration, int minInsyncReplicas) {
    lock.lock();
    try {
      this.minInsyncReplicas = minInsyncReplicas;
      if (registration.leaderEpoch() == leaderEpoch) {
        this.replicaCount = registration.replicas().size();
        this.countedReplicas = registration.countedReplicas();
        this.isrSize = registration.isr().size();
        inSync.update(registration);
      }
    } finally {
      lock.unlock();
    }
    endQuiet();
    advance();
  }

  /// Whether the next leader epoch only removes replicas, as at the end of a move.
  public boolean isRenewedBy(PartitionRegistration next) {
    return !closed
        && next.leaderEpoch() == leaderEpoch + 1
        && next.uncleanEpoch() <= leaderEpoch
        && !next.replicas().containsAll(registration().replicas());
  }

  /// Begins the next leader epoch, for which [#isRenewedBy] holds. No other broker has led in
  /// between, so the log is unchanged, and producers continue there without an error. The caller
  /// closes this object.
  public LedPartition renew(PartitionRegistration next, int minInsyncReplicas) throws IOException {
    lock.lock();
    try {
      closed = true;
      LedPartition renewed = new LedPartition(replica, next, context, minInsyncReplicas);
      successor = renewed;
      commitListeners.removeIf(each -> renewed.tryNotifyAt(each.endOffset, each.listener));
      return renewed;
    } finally {
      lock.unlock();
    }
  }

  /// Waits for a [#renew] in progress.
  private @Nullable LedPartition successor() {
    lock.lock();
    try {
      return successor;
    } finally {
      lock.unlock();
    }
  }

  /// The latest state of the partition that is known here.
  public PartitionRegistration registration() {
    lock.lock();
    try {
      return inSync.registration();
    } finally {
      lock.unlock();
    }
  }

  /// Sets `min.insync.replicas`.
  public void updateMinInsyncReplicas(int count) {
    minInsyncReplicas = count;
    advance();
  }

  /// `min.insync.replicas`, or the number of replicas if there are fewer.
  public int requiredReplicas() {
    return Math.min(minInsyncReplicas, countedReplicas);
  }

  /// Whether enough replicas are in sync for an append with `acks=all`.
  public boolean hasEnoughReplicas() {
    return isrSize >= requiredReplicas();
  }

  /// Notes that the records below `endOffset` are acknowledged before their commit (`acks=1`).
  /// Returns false if the leadership has ended: the log may be deleted without keeping them.
  public boolean tryAcknowledgeEarly(long endOffset) {
    replica.noteAcknowledged(endOffset);
    if (!closed) {
      return true;
    }
    LedPartition next = successor();
    return next != null && next.tryAcknowledgeEarly(endOffset);
  }

  /// False while nothing can be committed, because replicas are missing or the disk hangs.
  public boolean canCommit() {
    return hasEnoughReplicas() && !log.hangs();
  }

  /// Whether records are committed without any other replica, because no follower is in sync.
  public boolean commitsAlone() {
    LedPartition next = successor;
    return next != null ? next.commitsAlone() : isrSize == 1 && hasEnoughReplicas();
  }

  /// Whether this broker is certainly still the leader. Otherwise another broker may have been
  /// elected without its knowledge.
  public boolean isSurelyLed() {
    return !closed && context.brokers().hasControllerContact();
  }

  /// Like [#isSurelyLed], but without a controller it asks the other replicas. If each still
  /// follows in this epoch, no other broker had led when the call began.
  public boolean confirmLeadership() throws InterruptedException {
    if (closed || isSurelyLed()) {
      return !closed;
    }
    for (int other : registration().replicas()) {
      if (other != context.brokerId()
          && !context.brokers().confirmsEpoch(other, name(), leaderEpoch)) {
        return false;
      }
    }
    return !closed;
  }

  /// Like [#isHighWatermarkCurrent], with [#confirmLeadership].
  public boolean confirmHighWatermark() throws InterruptedException {
    return replica.highWatermark() >= epochStart
        && (context.brokers().hasControllerContact() || confirmLeadership());
  }

  /// Whether the high watermark is at least as high as any that clients have seen. It may be lower
  /// until it reaches the offset where this leader epoch began (KIP-207), and when another broker
  /// may have been elected without this one knowing.
  public boolean isHighWatermarkCurrent() {
    return replica.highWatermark() >= epochStart && context.brokers().hasControllerContact();
  }

  @Override
  public boolean isClosed() {
    return closed;
  }

  /// Whether clients are redirected, because the disk hangs and another replica can lead, or after
  /// [#noteDeposed]. The role may last long after the controller has replaced this leader: the task
  /// that would end it may be stuck in a disk call, or cut off from the controller.
  @Override
  public boolean redirectsClients() {
    return (isDeposed && !context.brokers().hasControllerContact()) || (isrSize > 1 && log.hangs());
  }

  /// Notes that another replica knows a later leader epoch. That counts only while no controller
  /// responds, whose metadata decide.
  public void noteDeposed() {
    isDeposed = true;
    wakeReaders();
  }

  /// Wakes waiting fetches, after [#redirectsClients] may have changed.
  public void wakeReaders() {
    watchers.notifyWatchers();
  }

  /// Appends batches of a producer that cannot open a transaction (see [PartitionLog#append]). They
  /// are committed when [#awaitCommitted] says so.
  public AppendResult append(ByteBuffer batches) throws IOException {
    return append(batches, VerificationGuard.NONE, null);
  }

  /// Appends batches of a producer that may open a transaction, which was verified under `guard`.
  ///
  /// Throws [InvalidBatchException] with `INVALID_TXN_STATE` if the guard is stale, because the
  /// transaction has ended meanwhile. The error is `NOT_LEADER_OR_FOLLOWER` if the leadership has
  /// ended.
  ///
  /// @param flushes null if the flusher is to be woken at once
  public AppendResult append(
      ByteBuffer batches, VerificationGuard guard, @Nullable DeferredFlushes flushes)
      throws IOException {
    try {
      return appended(
          log.append(batches, leaderEpoch, AppendOrigin.CLIENT, guard, flushes),
          flushes == null ? Wakeups.NOW : flushes.wakeups());
    } catch (InvalidBatchException e) {
      LedPartition next = e.errorCode() == ErrorCode.NOT_LEADER_OR_FOLLOWER ? successor() : null;
      if (next == null) {
        throw e;
      }
      return next.append(batches, guard, flushes);
    }
  }

  /// Appends batches from the source of a mirror, with their offsets and leader epochs.
  public AppendResult appendMirrored(ByteBuffer batches, DeferredFlushes flushes)
      throws IOException {
    return appended(
        log.append(batches, leaderEpoch, AppendOrigin.MIRROR, VerificationGuard.NONE, flushes),
        flushes.wakeups());
  }

  /// Appends batches of a coordinator on this node, which has verified its transactions itself.
  public AppendResult appendRecords(ByteBuffer batches) throws IOException {
    return appended(log.append(batches, leaderEpoch, AppendOrigin.COORDINATOR), Wakeups.NOW);
  }

  /// Writes the marker that ends a transaction (see [PartitionLog#appendMarker]). With
  /// `transactionVersion` 2 a late marker cannot end the next transaction of the producer.
  public AppendResult appendMarker(
      long producerId,
      short producerEpoch,
      int coordinatorEpoch,
      boolean isCommit,
      short transactionVersion)
      throws IOException {
    EndMarker marker = new EndMarker(producerId, producerEpoch, coordinatorEpoch, isCommit);
    return appendMarker(marker, -1, transactionVersion);
  }

  /// Writes a marker with the time of its decision; -1 if that is unknown.
  public AppendResult appendMarker(EndMarker marker, long decidedMs, short transactionVersion)
      throws IOException {
    return appended(
        log.appendMarker(marker, decidedMs, transactionVersion, leaderEpoch), Wakeups.NOW);
  }

  private AppendResult appended(AppendResult result, Wakeups wakeups) {
    endQuiet();
    followers.notifyOfAppend(wakeups);
    // If other replicas are in sync, the high watermark waits for them.
    if (isrSize == 1 && log.config().flushing().durability() == Durability.REPLICATED) {
      advance(wakeups);
    }
    return result;
  }

  /// Waits until everything below `endOffset` is committed.
  ///
  /// Returns `NONE` on success. The other results leave open whether the records will be committed:
  /// `REQUEST_TIMED_OUT` when `deadline` has passed, `NOT_ENOUGH_REPLICAS_AFTER_APPEND` if too few
  /// replicas are in sync at that time, and `NOT_LEADER_OR_FOLLOWER` when the leadership has ended.
  public ErrorCode awaitCommitted(long endOffset, Deadline deadline) throws InterruptedException {
    if (isCommitted(endOffset)) {
      return ErrorCode.NONE;
    }
    lock.lock();
    try {
      while (!isCommitted(endOffset)) {
        if (closed) {
          return ErrorCode.NOT_LEADER_OR_FOLLOWER;
        }
        if (clock.isPast(deadline)) {
          return hasEnoughReplicas()
              ? ErrorCode.REQUEST_TIMED_OUT
              : ErrorCode.NOT_ENOUGH_REPLICAS_AFTER_APPEND;
        }
        clock.await(lock, advanced, deadline);
      }
      return ErrorCode.NONE;
    } finally {
      lock.unlock();
    }
  }

  /// Has `listener` called, perhaps under the lock, when everything below `endOffset` is committed.
  /// Returns false if that is so already. It is also called when the leadership ends.
  public boolean tryNotifyAt(long endOffset, Runnable listener) {
    lock.lock();
    try {
      LedPartition next = successor;
      if (next != null) {
        return next.tryNotifyAt(endOffset, listener);
      }
      return !isCommitted(endOffset)
          && commitListeners.add(new CommitListener(endOffset, listener));
    } finally {
      lock.unlock();
    }
  }

  /// Like [#awaitCommitted], for a client that can look for another leader. Also returns
  /// `NOT_LEADER_OR_FOLLOWER` if nothing is committed while another broker may lead. Otherwise the
  /// client would wait here until its own timeout.
  public ErrorCode awaitAcknowledged(long endOffset, Deadline deadline)
      throws InterruptedException {
    while (true) {
      Deadline look = clock.deadlineIn(TOUCH_CHECK).earlier(deadline);
      ErrorCode outcome = awaitCommitted(endOffset, look);
      LedPartition next = outcome == ErrorCode.NOT_LEADER_OR_FOLLOWER ? successor() : null;
      if (next != null) {
        return next.awaitAcknowledged(endOffset, deadline);
      }
      boolean isDecided = outcome == ErrorCode.NONE || outcome == ErrorCode.NOT_LEADER_OR_FOLLOWER;
      if (isDecided || clock.isPast(deadline)) {
        return outcome;
      }
      if (redirectsClients()
          || !(context.brokers().hasControllerContact() || confirmLeadership())) {
        return ErrorCode.NOT_LEADER_OR_FOLLOWER;
      }
    }
  }

  /// Records the fetch of a follower whose log matches this one up to its fetch offset.
  ///
  /// Returns `UNKNOWN_LEADER_EPOCH` if no replica is known on that broker, and
  /// `NOT_LEADER_OR_FOLLOWER` if the metadata does not show the broker epoch (KIP-903) and the
  /// incarnation of the fetch. Such a fetch does not count: it may come from a copy of the cluster.
  ///
  /// @param sentOffset up to where a stream has sent records; otherwise the fetch offset
  ErrorCode onFollowerFetch(
      FetchReader reader, FetchPosition position, long sentOffset, Wakeups wakeups) {
    long logStartOffset = Math.max(0, position.logStartOffset());
    Optional<IsrChanges.Proposal> proposal;
    lock.lock();
    try {
      FollowerProgress follower = inSync.follower(reader.replicaId());
      if (follower == null) {
        return ErrorCode.UNKNOWN_LEADER_EPOCH;
      }
      boolean isKnown =
          reader.brokerEpoch() == follower.brokerEpoch()
              && reader.incarnation() == follower.incarnation;
      if (closed || !(isKnown || context.brokers().isRegistered(reader))) {
        return ErrorCode.NOT_LEADER_OR_FOLLOWER;
      }
      follower.incarnation = reader.incarnation();
      endQuiet();
      if (logStartOffset != follower.startOffset()) {
        advanced.signalAll();
      }
      long leaderEnd = log.logEndOffset();
      follower.fetched(
          position.fetchOffset(),
          sentOffset,
          logStartOffset,
          reader.brokerEpoch(),
          leaderEnd,
          clock.nanos());
      proposal = inSync.isComplete() ? Optional.empty() : nextProposal();
    } finally {
      lock.unlock();
    }
    proposal.ifPresent(this::send);
    advance(wakeups);
    return ErrorCode.NONE;
  }

  /// Checks whether replicas are lagging or have caught up. Called when brokers have changed.
  public void reviewReplicas() {
    Optional<IsrChanges.Proposal> proposal;
    lock.lock();
    try {
      if (closed || !inSync.hasFollowers()) {
        return;
      }
      endQuiet();
      inSync.noteCaughtUpFollowers(log.logEndOffset());
      proposal = nextProposal();
    } finally {
      lock.unlock();
    }
    proposal.ifPresent(this::send);
    // A replica that the high watermark waited for may be gone.
    advance();
  }

  /// A follower ignores this log's start while the topic is tiered. If tiering ends and no record
  /// comes, it would never hear of that start again, and could not confirm a trim or join the ISR.
  private void repeatStartIfAwaited() {
    lock.lock();
    try {
      if (!inSync.awaitsDeletion(log.logStartOffset(), log.logEndOffset())
          || log.remote() != null) {
        return;
      }
      startRepeatedNanos = clock.nanos();
    } finally {
      lock.unlock();
    }
    watchers.notifyWatchers();
  }

  /// Changes when followers have to be told the log start offset again.
  long startRepeatedNanos() {
    return startRepeatedNanos;
  }

  /// The regular review. Returns false if the passing of time cannot change its outcome. The
  /// partition then asks for the next one itself.
  boolean reviewAgain() {
    reviewReplicas();
    repeatStartIfAwaited();
    lock.lock();
    try {
      long end = log.logEndOffset();
      if (closed || !inSync.isSettled(end)) {
        return !closed;
      }
      quietEnd = end;
      // An append may have missed that.
      if (log.logEndOffset() != end && inSync.hasFollowers()) {
        quietEnd = -1;
        return true;
      }
      return false;
    } finally {
      lock.unlock();
    }
  }

  private void endQuiet() {
    if (quietEnd < 0 || replicaCount == 1) {
      return;
    }
    lock.lock();
    try {
      if (quietEnd >= 0) {
        inSync.noteCaughtUpFollowers(quietEnd);
        quietEnd = -1;
        context.reviews().add(this);
      }
    } finally {
      lock.unlock();
    }
  }

  @GuardedBy("lock")
  private Optional<IsrChanges.Proposal> nextProposal() {
    // The replicas of a tiered partition take its start from the metadata, not from this log.
    long start = log.remote() == null ? log.logStartOffset() : 0;
    return inSync.propose(
        Math.max(replica.highWatermark(), epochStart),
        start,
        log.logEndOffset(),
        hasEnoughReplicas());
  }

  private void send(IsrChanges.Proposal proposal) {
    context.isrChanges().propose(proposal, outcome -> settle(proposal, outcome));
  }

  private void settle(IsrChanges.Proposal proposal, IsrChanges.Outcome outcome) {
    lock.lock();
    try {
      inSync.settle(proposal, outcome);
    } finally {
      lock.unlock();
    }
    advance();
  }

  /// The throttle for records that are sent to this follower. Null if there is none. A replica that
  /// the high watermark waits for is not throttled, since that would slow down producers.
  @Nullable ReplicationThrottle throttle(int followerId) {
    if (!replica.throttled().asLeader()) {
      return null;
    }
    lock.lock();
    try {
      FollowerProgress follower = inSync.follower(followerId);
      // Commits resume only once this follower is near the log end, which a throttle could prevent
      // for good.
      boolean isNeeded =
          !hasEnoughReplicas()
              && follower != null
              && follower.endOffset() >= replica.highWatermark();
      return isNeeded || inSync.isAwaited(followerId, log.logEndOffset())
          ? null
          : context.throttle();
    } finally {
      lock.unlock();
    }
  }

  /// Whether consumers are sent to followers, and so wait until these know the high watermark.
  boolean hasReadersAtFollowers() {
    return context.isRackAware();
  }

  /// The broker from which a consumer in `rack` should read `offset`, if it is another one
  /// (KIP-392).
  Optional<Integer> nearestReplica(String rack, long offset) {
    if (rack.isEmpty() || !context.isRackAware()) {
      return Optional.empty();
    }
    lock.lock();
    try {
      return inSync.nearest(rack, offset);
    } finally {
      lock.unlock();
    }
  }

  /// Raises the log start offset to `offset`, which is at most the high watermark (KIP-107), and
  /// notifies the watchers.
  ///
  /// The records are permanently deleted only when [#awaitDeleted] says so. Before that another
  /// replica that still has them could become leader.
  public void deleteRecordsBefore(long offset) throws IOException {
    log.advanceLogStartOffset(offset);
    watchers.notifyWatchers();
  }

  /// Notifies the fetches after the caller has raised the start of the log, durably.
  public void announceStart() {
    watchers.notifyWatchers();
  }

  /// The lowest log start offset of all replicas that are alive or may be elected.
  public long lowWatermark() {
    lock.lock();
    try {
      return inSync.lowWatermark(log.logStartOffset(), requiredReplicas());
    } finally {
      lock.unlock();
    }
  }

  /// Whether all in-sync replicas have fetched in this epoch, so that their logs do not diverge.
  public boolean isAgreed() {
    lock.lock();
    try {
      return inSync.commonEnd(0, log.logEndOffset()) != FollowerProgress.UNKNOWN;
    } finally {
      lock.unlock();
    }
  }

  /// Whether every replica is in sync, and is known to have the records from `offset` on on its
  /// disk.
  public boolean isOnAllDisks(long offset) {
    lock.lock();
    try {
      return log.logStartOffset() <= offset
          && inSync.isComplete()
          && inSync.highestStart() <= offset;
    } finally {
      lock.unlock();
    }
  }

  /// Waits until no replica that is alive has records below `offset`.
  ///
  /// Returns `NONE` on success, `REQUEST_TIMED_OUT` when `deadline` has passed, or
  /// `NOT_LEADER_OR_FOLLOWER` when the leadership has ended.
  public ErrorCode awaitDeleted(long offset, Deadline deadline) throws InterruptedException {
    while (true) {
      // Nothing wakes this task when a replica dies, so it rechecks periodically.
      ErrorCode outcome =
          awaitLowWatermark(offset, clock.deadlineIn(TOUCH_CHECK).earlier(deadline));
      if (outcome != ErrorCode.REQUEST_TIMED_OUT || clock.isPast(deadline)) {
        return outcome;
      }
      repeatStartIfAwaited();
    }
  }

  private ErrorCode awaitLowWatermark(long offset, Deadline deadline) throws InterruptedException {
    lock.lock();
    try {
      while (!closed && inSync.lowWatermark(log.logStartOffset(), requiredReplicas()) < offset) {
        if (clock.isPast(deadline)) {
          return ErrorCode.REQUEST_TIMED_OUT;
        }
        clock.await(lock, advanced, deadline);
      }
      return closed ? ErrorCode.NOT_LEADER_OR_FOLLOWER : ErrorCode.NONE;
    } finally {
      lock.unlock();
    }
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

  /// Registers the fetch of a follower, which is notified of every append.
  void watchAppends(Watcher watcher) {
    followers.add(watcher);
  }

  /// Removes a watcher that was registered by [#watchAppends].
  void unwatchAppends(Watcher watcher) {
    followers.remove(watcher);
  }

  /// Ends the leadership. Further appends fail, waiting producers get their responses, and watchers
  /// are notified. The log stays open.
  public void close() {
    log.endLeading(leaderEpoch);
    lock.lock();
    try {
      closed = true;
      commitListeners.forEach(each -> each.listener.run());
      commitListeners.clear();
      advanced.signalAll();
    } finally {
      lock.unlock();
    }
    watchers.notifyWatchers();
  }

  /// Whether everything below `endOffset` is committed. Then [#awaitCommitted] returns at once.
  public boolean isCommitted(long endOffset) {
    LedPartition next = successor;
    return announced >= endOffset || (next != null && next.isCommitted(endOffset));
  }

  private void advance() {
    advance(Wakeups.NOW);
  }

  private void advance(Wakeups wakeups) {
    long raisedTo;
    lock.lock();
    try {
      if (closed || !hasEnoughReplicas() || !replica.raise(commonEnd())) {
        return;
      }
      raisedTo = replica.highWatermark();
    } finally {
      lock.unlock();
    }
    replica.noteRaised();
    watchers.notifyOfCommit(wakeups);
    lock.lock();
    try {
      announced = Math.max(announced, raisedTo);
      while (!commitListeners.isEmpty() && isCommitted(commitListeners.element().endOffset)) {
        wakeups.add(commitListeners.remove().listener);
      }
      advanced.signalAll();
    } finally {
      lock.unlock();
    }
  }

  @GuardedBy("lock")
  private long commonEnd() {
    long own = log.storedOffset();
    long end = log.logEndOffset();
    return inSync.commonEnd(own, end);
  }
}
