package io.millrace.broker.replicas;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.cluster.metadata.ClusterMetadata;
import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import io.millrace.host.Host;
import io.millrace.host.Tasks;
import io.millrace.metadata.Topic;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.record.InvalidBatchException;
import io.millrace.replication.ReplicationThrottle;
import io.millrace.storage.directory.LogDirectories;
import io.millrace.storage.directory.LogDirectory;
import io.millrace.storage.directory.LogMove;
import io.millrace.storage.health.DiskReserve;
import io.millrace.storage.health.LogDirectoryHangsException;
import io.millrace.storage.log.PartitionLog;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Moves replicas between the log directories of this broker (KIP-113, KIP-858).
///
/// One task copies the logs, a piece of each in turn. When a copy has caught up, the controller is
/// notified that the replica is in the new directory. When the metadata says the same,
/// [LocalPartitions] ends the role of the replica and replaces the log with the copy ([#finish]).
/// So the metadata never name a directory without the log or a copy of it. The change also gives
/// the partition a new epoch, which invalidates older proposals of its leader.
public final class ReplicaMoves implements Closeable {
  private static final Logger LOG = LoggerFactory.getLogger(ReplicaMoves.class);

  /// How long a caught-up copy may lag the log.
  private static final Duration IDLE = Duration.ofMillis(20);

  /// How often a move looks whether its replica has been opened.
  private static final Duration OPENING_CHECK = Duration.ofMillis(200);

  /// How long to wait for the controller before notifying it again.
  private static final Duration PATIENCE = Duration.ofSeconds(1);

  /// So many moves may end at a time. Each takes several fsyncs, which later metadata waits for.
  private static final int MAX_ENDING = 2;

  /// A move that has not notified the controller for this long is stuck, and gives up its turn.
  private static final Duration TURN = Duration.ofSeconds(10);

  /// How long a request waits for the end of an earlier move of its replica.
  private static final Duration ENDING_WAIT = Duration.ofSeconds(5);

  private final Host host;
  private final Clock clock;
  private final int brokerId;
  private final ClusterMetadata metadata;
  private final LogDirectories directories;
  private final DirectoryAssignments assignments;
  private final ReplicationThrottle throttle;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();

  /// All requested moves, also of replicas that are not open yet. Changed under the lock, whose
  /// holder never waits for a disk.
  private final Map<TopicPartition, Move> moves = new ConcurrentSkipListMap<>();

  /// The moves whose turn it is to end, and until when.
  @GuardedBy("lock")
  private final Map<TopicPartition, Deadline> turns = new TreeMap<>();

  @GuardedBy("lock")
  private boolean isClosed;

  private Tasks.@Nullable Task task;

  private enum Phase {
    COPYING,

    /// The replica has no role, and the rest of its log is being copied.
    COMPLETING,

    /// The copy is replacing the log, which cannot be called off.
    ADOPTING
  }

  /// A move. Guarded by the lock, except that [#finish] alone changes one that is ending.
  private static final class Move {
    final ReplicaMove steps;
    final LogDirectory target;
    volatile Phase phase = Phase.COPYING;

    /// When to notify the controller again. Null until the first notification.
    @Nullable Deadline tellAgain;

    Move(Host host, TopicPartition partition, LogDirectory target) {
      this.steps = new ReplicaMove(host, partition, target);
      this.target = target;
    }
  }

  public ReplicaMoves(
      Host host,
      int brokerId,
      ClusterMetadata metadata,
      LogDirectories directories,
      DirectoryAssignments assignments) {
    this.host = host;
    this.clock = host.clock();
    this.brokerId = brokerId;
    this.metadata = metadata;
    this.directories = directories;
    this.assignments = assignments;
    this.throttle = new ReplicationThrottle(clock);
    directories
        .unfinishedMoves()
        .forEach((partition, target) -> moves.put(partition, new Move(host, partition, target)));
  }

  public void start() {
    task = host.tasks().start("replica-moves", this::run);
  }

  /// Limits the rate of copying (`replica.alter.log.dirs.io.max.bytes.per.second`).
  ReplicationThrottle throttle() {
    return throttle;
  }

  // --- Requests

  /// Starts moving a replica to the directory with this path, replacing any move in progress.
  /// Returns `REPLICA_NOT_AVAILABLE` if the replica is not here yet; it then moves as soon as it
  /// is.
  public ErrorCode move(TopicPartition partition, String path) {
    Optional<LogDirectory> target =
        directories.opened().stream()
            .filter(directory -> directory.path().toString().equals(path))
            .findFirst();
    if (target.isEmpty()) {
      boolean isOffline =
          directories.unopened().stream().anyMatch(other -> other.toString().equals(path));
      return isOffline ? ErrorCode.KAFKA_STORAGE_ERROR : ErrorCode.LOG_DIR_NOT_FOUND;
    }
    Optional<Uuid> named = named(partition);
    if (named.isEmpty()) {
      return ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
    }
    if (target.get().isFailed()
        || target.get().state().hangs()
        || directories.failedIds().contains(named.get())) {
      return ErrorCode.KAFKA_STORAGE_ERROR;
    }
    try {
      return move(partition, target.get());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return ErrorCode.KAFKA_STORAGE_ERROR;
    }
  }

  private ErrorCode move(TopicPartition partition, LogDirectory target)
      throws InterruptedException {
    @Nullable Move before;
    @Nullable Move move;
    Optional<PartitionLog> log;
    lock.lock();
    try {
      Deadline deadline = clock.deadlineIn(ENDING_WAIT);
      while (isEnding(partition)) {
        if (!clock.await(lock, changed, deadline) && isEnding(partition)) {
          return ErrorCode.KAFKA_STORAGE_ERROR;
        }
      }
      log = logOf(partition);
      before = moves.get(partition);
      if (before != null && before.target != target) {
        cancel(partition, before);
      }
      if (target.log(partition).isEmpty()) {
        moves.computeIfAbsent(partition, _ -> new Move(host, partition, target));
        changed.signalAll();
      }
      move = moves.get(partition);
    } finally {
      lock.unlock();
    }
    // The copy's directory marks a move for the next start, so the response waits for its changes.
    if (before != null) {
      before.steps.awaitJobs();
    }
    if (log.isEmpty()) {
      return ErrorCode.REPLICA_NOT_AVAILABLE;
    }
    try {
      if (move != null) {
        var _ = move.steps.begin(log.get(), directories.directoryOf(log.get()));
      }
      return ErrorCode.NONE;
    } catch (IOException e) {
      fail(partition, Objects.requireNonNull(move), e);
      return ErrorCode.KAFKA_STORAGE_ERROR;
    }
  }

  /// The open log of a partition. A hung disk may still have that of a deleted topic of this name.
  private Optional<PartitionLog> logOf(TopicPartition partition) {
    Optional<Uuid> topicId = metadata.committed().topic(partition.topic()).map(Topic::id);
    return directories.online().stream()
        .flatMap(directory -> directory.log(partition).stream())
        .filter(log -> topicId.filter(log.topicId()::equals).isPresent())
        .findFirst();
  }

  /// The directory that the metadata names for this broker's replica, zero if there is none. Empty
  /// if the partition does not exist.
  private Optional<Uuid> named(TopicPartition partition) {
    return metadata
        .committed()
        .partition(partition)
        .map(placement -> placement.directory(brokerId));
  }

  /// Returns false if the move has ended already.
  @CanIgnoreReturnValue
  private boolean cancel(TopicPartition partition, Move move) {
    lock.lock();
    try {
      boolean isCurrent = moves.remove(partition, move);
      if (isCurrent) {
        move.steps.cancel();
        changed.signalAll();
      }
      return isCurrent;
    } finally {
      lock.unlock();
    }
  }

  /// Cancels a move, unless it is ending: then it belongs to [#finish], which meets the same error.
  private void fail(TopicPartition partition, Move move, Exception cause) {
    lock.lock();
    try {
      if (move.phase != Phase.COPYING || !cancel(partition, move)) {
        return;
      }
    } finally {
      lock.unlock();
    }
    LOG.error("{} cannot be moved: {}", partition, cause.toString());
    move.steps.awaitJobs();
  }

  /// Drops the move of a replica that does not belong to this broker any more. The caller runs the
  /// directories' jobs.
  void forget(TopicPartition partition) {
    @Nullable Move move = moves.get(partition);
    if (move != null) {
      cancel(partition, move);
    }
  }

  // --- Swapping the logs

  /// Returns whether a log can be replaced by its copy in this directory. If so, the caller ends
  /// the replica's role and calls [#finish].
  boolean tryEnd(PartitionLog log, Uuid directory) {
    lock.lock();
    try {
      @Nullable Move move = moves.get(log.partition());
      @Nullable LogMove copy = move == null ? null : move.steps.log();
      if (move == null
          || copy == null
          || !copy.source().equals(log)
          || !copy.hasCaughtUp()
          || move.tellAgain == null
          || !move.target.directoryId().equals(directory)
          || !move.target.responds()
          || !copy.from().responds()) {
        return false;
      }
      move.phase = Phase.COMPLETING;
      return true;
    } finally {
      lock.unlock();
    }
  }

  /// Whether a replica must stay without a role until [#finish] has returned.
  boolean isEnding(TopicPartition partition) {
    lock.lock();
    try {
      @Nullable Move move = moves.get(partition);
      return move != null && move.phase != Phase.COPYING;
    } finally {
      lock.unlock();
    }
  }

  /// Replaces the log of a replica by its copy. Empty if that is not possible: then the log stays
  /// where it was. After a [LogDirectoryHangsException], the call has to be repeated.
  ///
  /// @param whenAdopting runs if the target may get a log of this name
  Optional<PartitionLog> finish(TopicPartition partition, Runnable whenAdopting)
      throws LogDirectoryHangsException {
    Move move = Objects.requireNonNull(moves.get(partition));
    LogMove copy = Objects.requireNonNull(move.steps.log());
    if (move.phase == Phase.COMPLETING && !copy.hasCaughtUp()) {
      move.phase = Phase.COPYING; // The replica has truncated its log, which is copied again.
      return Optional.empty();
    }
    try {
      if (move.phase == Phase.COMPLETING) {
        move.steps.complete(copy);
        whenAdopting.run();
        move.steps.orderAdoption(copy);
        move.phase = Phase.ADOPTING;
      }
      PartitionLog moved = move.steps.awaitAdoption(copy);
      remove(partition);
      LOG.info("{} is in {} now", partition, move.target.path());
      return Optional.of(moved);
    } catch (IOException e) {
      if (e instanceof LogDirectoryHangsException hang && move.phase == Phase.ADOPTING) {
        throw hang;
      }
      move.phase = Phase.COPYING;
      fail(partition, move, e);
      return Optional.empty();
    }
  }

  private void remove(TopicPartition partition) {
    lock.lock();
    try {
      moves.remove(partition);
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }

  // --- Copying

  private void run() throws InterruptedException {
    for (List<TopicPartition> some = await(); !some.isEmpty(); some = await()) {
      boolean hasCopied = false;
      for (TopicPartition partition : some) {
        hasCopied |= copy(partition);
      }
      if (!hasCopied) {
        clock.sleep(IDLE);
      }
    }
  }

  /// Waits until there is a replica to copy and the rate allows it. Empty once the moves are
  /// closed.
  private List<TopicPartition> await() throws InterruptedException {
    lock.lock();
    try {
      while (!isClosed) {
        List<TopicPartition> here =
            moves.keySet().stream().filter(each -> logOf(each).isPresent()).toList();
        Deadline held = throttle.heldUntil();
        if (moves.isEmpty()) {
          changed.await();
        } else if (here.isEmpty()) {
          clock.await(lock, changed, clock.deadlineIn(OPENING_CHECK));
        } else if (clock.isPast(held)) {
          return here;
        } else {
          clock.await(lock, changed, held);
        }
      }
      return List.of();
    } finally {
      lock.unlock();
    }
  }

  /// Copies a piece of a log. Returns whether there was anything to copy.
  private boolean copy(TopicPartition partition) {
    Move move;
    PartitionLog source;
    boolean isTold;
    lock.lock();
    try {
      move = moves.get(partition);
      source = logOf(partition).orElse(null);
      // A copy would hide the damage. The controller must learn of it first.
      if (move == null
          || move.phase != Phase.COPYING
          || source == null
          || source.damage().isUnresolved()) {
        return false;
      }
      if (directories.directoryOf(source) == move.target) {
        moves.remove(partition);
        return false;
      }
      isTold = move.tellAgain != null;
    } finally {
      lock.unlock();
    }
    // The moves between other disks go on meanwhile.
    if (move.target.state().hangs() || source.hangs()) {
      return false;
    }
    if (move.steps.log() == null
        && !move.target.isFailed()
        && !move.target.home().reserve().admits(DiskReserve.Use.MOVED)) {
      return false;
    }
    try {
      LogMove log = move.steps.begin(source, directories.directoryOf(source));
      int bytes = move.steps.copy(log);
      throttle.record(bytes);
      if (bytes == 0 && tryTakeTurn(partition)) {
        if (!isTold) {
          log.flush();
        }
        tell(partition, log, move);
      }
      return bytes > 0;
    } catch (LogDirectoryHangsException | LogMove.NoSpaceException e) {
      LOG.debug("The move of {} waits for its disk", partition, e);
      return false;
    } catch (IOException | InvalidBatchException e) {
      fail(partition, move, e);
      return false;
    }
  }

  private boolean tryTakeTurn(TopicPartition partition) {
    lock.lock();
    try {
      turns.keySet().retainAll(moves.keySet());
      turns.values().removeIf(clock::isPast);
      if (turns.size() >= MAX_ENDING && !turns.containsKey(partition)) {
        return false;
      }
      turns.put(partition, clock.deadlineIn(TURN));
      return true;
    } finally {
      lock.unlock();
    }
  }

  /// Notifies the controller of the new directory of a replica. Only a change of the metadata
  /// finishes the move. After an aborted move they may name the new directory already: then they
  /// have to name the old one first.
  private void tell(TopicPartition partition, LogMove log, Move move) {
    lock.lock();
    try {
      if (moves.get(partition) != move
          || move.phase != Phase.COPYING
          || (move.tellAgain != null && !clock.isPast(move.tellAgain))) {
        return;
      }
      move.tellAgain = clock.deadlineIn(PATIENCE);
      Uuid target = move.target.directoryId();
      boolean isNamed = named(partition).filter(target::equals).isPresent();
      if (isNamed
          && metadata
              .inForce()
              .partition(partition)
              .filter(each -> each.directory(brokerId).equals(target))
              .isEmpty()) {
        return; // That change is still to be applied here, and may finish the move.
      }
      assignments.assign(
          log.source().topicId(), partition, isNamed ? log.from().directoryId() : target);
    } finally {
      lock.unlock();
    }
  }

  @Override
  public void close() throws IOException {
    lock.lock();
    try {
      isClosed = true;
      changed.signalAll();
    } finally {
      lock.unlock();
    }
    Tasks.Task running = task;
    if (running != null) {
      running.cancel();
      running.joinOnClose();
    }
  }
}
