package io.millrace.replication;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.host.Backoff;
import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import io.millrace.host.DiskFullException;
import io.millrace.host.StopSignal;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.FetchRequest;
import io.millrace.protocol.message.FetchResponse;
import io.millrace.storage.checkpoint.Checkpoints;
import io.millrace.storage.log.DeferredFlushes;
import io.millrace.storage.log.PartitionLog;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Fetches all partitions that this broker follows from one leader, in a single task with one
/// connection and one fetch session.
///
/// A fetch reports this broker's log end offsets to the leader. In durability mode `fsync` the
/// records below them must be on disk: the next fetch waits until every partition that was written
/// to is flushed, and their flushes share a round of the flusher. The task runs the round itself if
/// the flusher is idle. Partitions on a hanging disk are left out, so that those on other disks
/// continue.
final class LeaderFetcher {
  private static final Logger LOG = LoggerFactory.getLogger(LeaderFetcher.class);

  /// The backoff after the first failure. Each further failure doubles it.
  private static final Duration FIRST_BACKOFF = Duration.ofMillis(20);

  /// The same while only one of the two brokers knows a new leader epoch. Producers wait meanwhile.
  private static final Duration FIRST_EPOCH_BACKOFF = Duration.ofMillis(2);

  /// How much longer than the requested wait a leader may take to respond.
  private static final Duration GRACE = Duration.ofSeconds(10);

  /// How long a fetch waits for a flush. A partition that is left out may have to wait for the end
  /// of a long poll, so this is well above the time of a flush on a busy disk.
  private static final Duration MAX_FLUSH_WAIT = Duration.ofSeconds(1);

  private static final Duration THROTTLED_FLUSH_CHECK = Duration.ofMillis(5);

  private final int leader;
  private final Clock clock;
  private final LeaderConnections connections;
  private final FetcherOptions options;
  private final FollowerThrottles throttles;
  private final FollowerSession session;
  private final StopSignal stop;
  private final DeferredFlushes flushes = new DeferredFlushes();
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();

  @GuardedBy("lock")
  private final Map<PartitionKey, Slot> slots = new LinkedHashMap<>();

  /// Opened by the task. Any task may close it.
  private volatile @Nullable LeaderConnection connection;

  /// Used by the task only.
  private int failures;

  /// How long the last fetch has taken, with its appends. Used by the task only.
  private long fetchNanos;

  /// The partitions of a fetch.
  ///
  /// @param throttled how many of them are catching up under a throttle
  /// @param due when the first partition that is left out is due. The leader must respond by then
  private record Turn(List<FollowedPartition> partitions, int throttled, Deadline due) {}

  /// A partition, and when it may be fetched.
  private static final class Slot {
    final FollowedPartition partition;
    int failures;
    Deadline notBefore;
    boolean isHalted;

    /// Whether the fetch in progress includes the partition.
    boolean isFetched;

    /// When the flush in progress counts as late; never if there is none.
    Deadline flushDue = Deadline.NEVER;

    Slot(FollowedPartition partition, Deadline notBefore) {
      this.partition = partition;
      this.notBefore = notBefore;
    }
  }

  LeaderFetcher(
      int leader,
      Clock clock,
      LeaderConnections connections,
      FetcherOptions options,
      FollowerThrottles throttles) {
    this.leader = leader;
    this.clock = clock;
    this.connections = connections;
    this.options = options;
    this.throttles = throttles;
    this.session = new FollowerSession(options);
    this.stop = new StopSignal(clock);
  }

  void add(FollowedPartition partition) {
    partition.replica().onFlush(this::wake);
    lock.lock();
    try {
      slots.put(
          FollowerSession.key(partition), new Slot(partition, clock.deadlineIn(Duration.ZERO)));
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }

  /// Removes a partition. Does nothing if it is not there, or if another object has replaced it.
  void remove(FollowedPartition partition) {
    lock.lock();
    try {
      PartitionKey key = FollowerSession.key(partition);
      Slot slot = slots.get(key);
      if (slot != null && slot.partition == partition) {
        slots.remove(key);
        changed.signalAll();
      }
    } finally {
      lock.unlock();
    }
  }

  void stop() {
    stop.give();
    wake();
    // An interrupt would close the file of a log in the middle of an append.
    disconnect();
  }

  private void wake() {
    lock.lock();
    try {
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }

  /// The body of the task.
  void run() throws InterruptedException {
    try {
      for (Turn next = next(); next != null; next = next()) {
        try {
          long start = clock.nanos();
          fetch(next);
          fetchNanos = clock.nanos() - start;
          failures = 0;
        } catch (IOException e) {
          disconnect();
          report(e);
          stop.await(backoff(FIRST_BACKOFF, failures++));
        }
      }
    } finally {
      disconnect();
    }
  }

  private void report(IOException e) {
    if (stop.isGiven()) {
      return;
    }
    if (failures == 0) {
      LOG.warn("Cannot fetch from broker {}: {}", leader, e.toString());
    } else {
      LOG.debug(
          "Cannot fetch from broker {} for the {}th time: {}", leader, failures + 1, e.toString());
    }
  }

  /// Waits for partitions that can be fetched. Returns null when the task has to end.
  private @Nullable Turn next() throws InterruptedException {
    lock.lock();
    try {
      while (!stop.isGiven()) {
        List<FollowedPartition> ready = new ArrayList<>(slots.size());
        Deadline wait = Deadline.NEVER;
        List<Slot> flushing = new ArrayList<>();

        long now = clock.nanos();
        int throttled = 0;
        for (Slot slot : slots.values()) {
          slot.isFetched = false;
          if (slot.isHalted || slot.partition.hasStopped()) {
            continue;
          }
          ReplicationThrottle throttle = throttles.of(slot.partition);
          Deadline heldUntil = throttle == null ? slot.notBefore : throttle.heldUntil();
          if (!slot.notBefore.hasPassed(now)) {
            wait = wait.earlier(slot.notBefore);
          } else if (!heldUntil.hasPassed(now)) {
            wait = wait.earlier(heldUntil);
          } else if (slot.partition.mayReportEnd()) {
            slot.flushDue = Deadline.NEVER;
            slot.isFetched = true;
            throttled += throttle == null ? 0 : 1;
            ready.add(slot.partition);
          } else if (throttle != null) {
            // Producers do not wait for this partition, so the others do not wait for its flush.
            wait = wait.earlier(Deadline.after(now, THROTTLED_FLUSH_CHECK));
          } else {
            slot.flushDue = slot.flushDue.earlier(Deadline.after(now, MAX_FLUSH_WAIT));
            flushing.add(slot);
          }
        }
        Deadline flushesDue = awaitedUntil(flushing, now);
        if (!ready.isEmpty() && flushesDue.isNever()) {
          return new Turn(ready, throttled, wait);
        }
        if (!flushing.isEmpty()) {
          // The failure of a log directory does not signal `changed`, so the wait has a limit.
          wait = wait.earlier(flushesDue).earlier(Deadline.after(now, GRACE));
        }
        clock.await(lock, changed, wait);
      }
      return null;
    } finally {
      lock.unlock();
    }
  }

  /// Returns when the first flush that a fetch waits for becomes late; never if it waits for none.
  /// A fetch does not wait for flushes in a log directory that already has a late one.
  private static Deadline awaitedUntil(List<Slot> flushing, long now) {
    List<PartitionLog> late = new ArrayList<>(); // one log of each such directory
    for (Slot slot : flushing) {
      if (slot.flushDue.hasPassed(now) && !isBeside(slot, late)) {
        late.add(slot.partition.log());
      }
    }
    Deadline first = Deadline.NEVER;
    for (Slot slot : flushing) {
      if (!isBeside(slot, late)) {
        first = first.earlier(slot.flushDue);
      }
    }
    return first;
  }

  private static boolean isBeside(Slot slot, List<PartitionLog> logs) {
    return !logs.isEmpty() && logs.stream().anyMatch(slot.partition.log()::sharesDirectoryWith);
  }

  /// Spreads the bytes of throttled partitions over all fetches. In one large response they would
  /// delay the partitions that producers wait for.
  private int maxBytes(FollowedPartition partition, Turn turn) {
    ReplicationThrottle throttle = throttles.of(partition);
    if (throttle == null || turn.throttled == turn.partitions.size()) {
      return options.partitionMaxBytes();
    }
    long share = throttle.allowance(fetchNanos) / Math.max(1, turn.throttled);
    return (int) Math.min(partition.nextCatchUpBytes() + share, options.partitionMaxBytes());
  }

  private void fetch(Turn turn) throws IOException, InterruptedException {
    List<FollowedPartition> partitions = turn.partitions;
    LeaderConnection open = connection;
    if (open == null) {
      open = connections.connect(leader);
      connection = open;
      session.reset();
    }
    long waitNanos = Math.min(turn.due.remainingNanos(clock.nanos()), options.maxWait().toNanos());
    FetchRequest request =
        session.request(
            partitions, each -> maxBytes(each, turn), (int) Math.ceilDiv(waitNanos, 1_000_000));
    FetchResponse response = open.fetch(request, clock.deadlineIn(options.maxWait().plus(GRACE)));
    ErrorCode error = session.take(response);
    if (error != ErrorCode.NONE) {
      LOG.debug("Broker {} ends the fetch session: {}", leader, error);
      stop.await(FIRST_BACKOFF);
      return;
    }

    try {
      for (FetchResponse.FetchableTopicResponse topic : response.responses()) {
        for (FetchResponse.PartitionData answer : topic.partitions()) {
          take(PartitionKey.byId(topic.topicId(), answer.partitionIndex()), answer);
        }
      }
    } finally {
      flush(partitions);
    }
    checkpointNewStartOffsets(partitions);
  }

  /// Runs the flush on this task only if all partitions are in one log directory. Otherwise a
  /// hanging fsync in one directory would stop replication in the others until it returns.
  private void flush(List<FollowedPartition> partitions) {
    PartitionLog first = partitions.getFirst().log();
    if (!flushes.isEmpty()
        && partitions.stream().allMatch(each -> each.log().sharesDirectoryWith(first))) {
      flushes.run();
    } else {
      flushes.handOver();
    }
  }

  /// Makes new log start offsets from the leader durable, with one checkpoint per directory. They
  /// are rare: they come from DeleteRecords requests and retention.
  private void checkpointNewStartOffsets(List<FollowedPartition> partitions)
      throws InterruptedException {
    Set<Checkpoints> changed = new LinkedHashSet<>();
    for (FollowedPartition partition : partitions) {
      partition.takeNewStart().ifPresent(changed::add);
    }
    for (Checkpoints checkpoints : changed) {
      while (!tryCheckpoint(checkpoints)) {
        stop.await(options.maxBackoff());
      }
    }
  }

  /// Writes the checkpoint. Returns false if the disk has no space for it, unless the fetcher is
  /// stopping. The new log start offset must not be reported to the leader until it is
  /// checkpointed.
  private boolean tryCheckpoint(Checkpoints checkpoints) {
    try {
      checkpoints.write();
    } catch (DiskFullException e) {
      LOG.debug("No space for a checkpoint of new log start offsets", e);
      return stop.isGiven();
    } catch (IOException e) {
      // The directory has failed, and its partitions with it.
      LOG.debug("No checkpoint of new log start offsets", e);
    }
    return true;
  }

  private void take(PartitionKey key, FetchResponse.PartitionData answer) {
    Slot slot;
    lock.lock();
    try {
      slot = slots.get(key);
    } finally {
      lock.unlock();
    }
    // If another object has replaced the partition, the response does not begin at the end of its
    // log.
    if (slot == null || !slot.isFetched) {
      return;
    }
    FollowedPartition.Progress progress = throttles.take(slot.partition, answer, flushes);
    lock.lock();
    try {
      switch (progress) {
        case CONTINUE -> slot.failures = 0;
        case RETRY ->
            slot.notBefore = clock.deadlineIn(backoff(firstBackoff(answer), slot.failures++));
        case HALTED -> slot.isHalted = true;
      }
    } finally {
      lock.unlock();
    }
  }

  private static Duration firstBackoff(FetchResponse.PartitionData answer) {
    return switch (ErrorCode.forCode(answer.errorCode())) {
      case FENCED_LEADER_EPOCH, UNKNOWN_LEADER_EPOCH, NOT_LEADER_OR_FOLLOWER -> FIRST_EPOCH_BACKOFF;
      default -> FIRST_BACKOFF;
    };
  }

  private Duration backoff(Duration first, int failuresBefore) {
    return new Backoff.Pauses(first, options.maxBackoff()).after(failuresBefore + 1);
  }

  private void disconnect() {
    LeaderConnection open = connection;
    connection = null;
    if (open != null) {
      try {
        open.close();
      } catch (IOException e) {
        LOG.debug("Closing the connection to broker {}: {}", leader, e.toString());
      }
    }
  }
}
