package io.millrace.queue.partition;

import io.millrace.coordinator.group.context.Refusal;
import io.millrace.coordinator.share.SharePartitionKey;
import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import io.millrace.host.Tasks;
import io.millrace.metadata.config.BrokerKeys;
import io.millrace.protocol.RedriveOutcome;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.record.DecompressionLimit;
import io.millrace.protocol.record.InvalidBatchException;
import io.millrace.queue.window.Acknowledgement;
import io.millrace.queue.window.Window;
import io.millrace.queue.window.WindowStatus;
import io.millrace.replication.HostedPartition;
import io.millrace.replication.IsolationLevel;
import io.millrace.replication.LedPartition;
import io.millrace.storage.log.OffsetOutOfRangeException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Delivers the records of a partition to one share group, for one leader epoch.
///
/// Its task loads the state, then stores changes and ends locks and waits. Fetches read the log
/// themselves, one at a time. The partition closes when the leadership ends, when an operator has
/// replaced its state, and when it is no longer used. The next request then loads another one.
public final class SharePartition {
  /// How many offsets one request may redrive.
  public static final int MAX_REDRIVEN = 10_000;

  private static final Logger LOG = LoggerFactory.getLogger(SharePartition.class);
  private static final Duration MAX_IDLE = Duration.ofMinutes(2);

  /// How long a redrive waits for the object store. The client asks again for the other offsets.
  private static final Duration DOWNLOAD_WAIT = Duration.ofSeconds(5);

  private static final int MAX_SHOWN_KEY_BYTES = 256;
  private static final DecompressionLimit KEY_LIMIT = new DecompressionLimit(64 << 20, 4 << 20);

  private static final Refusal NOT_LEADER =
      new Refusal(ErrorCode.NOT_LEADER_OR_FOLLOWER, "This broker no longer leads the partition.");

  private final SharePartitionKey key;
  private final LedPartition led;
  private final QueueServices services;
  private final GroupPolicy policy;
  private final PartitionCore core;
  private final Dispenser dispenser;
  private final StoredState state;
  private final DeadLetterWriter deadLetters;
  private final HostedPartition.Watcher watcher = this::onLogChange;

  private volatile boolean isLoaded;
  private volatile long usedNanos;
  private volatile boolean isLeaderFenced;
  private volatile Tasks.@Nullable Task task;

  /// The outcome of acknowledgements or of a redrive, which counts once `round` is stored.
  public record Receipt(@Nullable Refusal refusal, long round) {
    public static Receipt refused(Refusal refusal) {
      return new Receipt(refusal, 0);
    }
  }

  SharePartition(SharePartitionKey key, LedPartition led, QueueServices services) {
    this.key = key;
    this.led = led;
    this.services = services;
    this.policy = new GroupPolicy(services, key.groupId());
    this.core = new PartitionCore(key, led, services, policy);
    this.dispenser = new Dispenser(key.groupId(), led.log(), core, services);
    this.state = new StoredState(key, led, services, this::isWanted);
    this.deadLetters = new DeadLetterWriter(key, led, services, policy::get, core);
    this.usedNanos = services.host().clock().nanos();
  }

  void start(Runnable whenEnded) {
    task = services.host().tasks().start("share-" + led.name(), () -> run(whenEnded));
  }

  private void run(Runnable whenEnded) throws InterruptedException {
    Tasks.Task writer = null;
    led.watch(watcher);
    try {
      core.open(state.load(policy::get));
      isLoaded = true;
      core.requestRound();
      while (!core.isClosed()) {
        PartitionCore.Round round = core.awaitRound();
        if (round == null) {
          closeIfIdle();
        } else if (store(round)) {
          writer = services.host().tasks().start("dead-letters-" + led.name(), deadLetters::run);
        }
      }
    } catch (StoredState.FencedException e) {
      isLeaderFenced = e.isLeaderFenced;
      if (!isLeaderFenced && isLoaded) {
        LOG.info(
            "The state of share group {} in {} was replaced or deleted", key.groupId(), led.name());
      }
    } finally {
      core.close();
      led.unwatch(watcher);
      if (writer != null) {
        writer.cancel();
      }
      whenEnded.run();
    }
  }

  /// Returns whether dead letters are waiting for a writer.
  private boolean store(PartitionCore.Round round)
      throws StoredState.FencedException, InterruptedException {
    state.write(-1, round.changes().ranges(), round.changes().marks());
    if (!round.reopened().isEmpty()) {
      state.reopen(round.reopened());
    }
    return core.onStored(round);
  }

  private void closeIfIdle() {
    if (isIdle() && !core.closeIfQuiet()) {
      // The group may have been deleted while dead letters are stuck.
      touch();
      core.requestRound();
    }
  }

  private boolean isIdle() {
    return services.host().clock().nanos() - usedNanos > MAX_IDLE.toNanos();
  }

  /// An idle partition stops retrying its load, but keeps retrying a write, which would be lost.
  private boolean isWanted() {
    return !core.isClosed() && (isLoaded || !isIdle());
  }

  private void touch() {
    usedNanos = services.host().clock().nanos();
  }

  private void onLogChange() {
    if (led.isClosed()) {
      core.waiters.wakeAll();
    } else {
      core.waiters.noteChange();
    }
  }

  /// Whether requests must use another object.
  public boolean isClosed() {
    return core.isClosed() || led.isClosed();
  }

  /// Returns the error if another broker leads the partition now, or should.
  public @Nullable Refusal checkLeader() {
    return isLeaderFenced || led.isClosed() || led.redirectsClients() ? NOT_LEADER : null;
  }

  public Waiters waiters() {
    return core.waiters;
  }

  /// Begins to check that no operator has replaced the state. A new share session fetches only when
  /// the returned round is stored, because it may follow a reset of the group's offsets.
  public long beginCheck() {
    touch();
    return beginCheckForStatus();
  }

  /// Like [#beginCheck], but does not count as a use of the partition.
  public long beginCheckForStatus() {
    return core.requestRound();
  }

  public boolean isStored(long round) {
    return core.isStored(round);
  }

  /// Waits for a round. Returns null if it is stored. After an error, it may still be.
  public @Nullable Refusal awaitStored(long round, Deadline deadline) throws InterruptedException {
    core.awaitStored(round, deadline);
    if (core.isStored(round)) {
      return null;
    }
    return isClosed()
        ? closed()
        : new Refusal(
            ErrorCode.COORDINATOR_NOT_AVAILABLE,
            Objects.requireNonNullElse(
                problem(), "The share coordinator has not responded in time."));
  }

  private Refusal closed() {
    Refusal notLeader = checkLeader();
    return notLeader != null
        ? notLeader
        : new Refusal(
            ErrorCode.INVALID_RECORD_STATE,
            "The locks have ended, because the offsets or settings of the group were changed, or the leader has changed.");
  }

  /// Why the state has been unusable for some seconds; null if it is usable.
  public @Nullable String problem() {
    return state.problem();
  }

  private long readableEnd() {
    return led.readableEnd(
        policy.get().selection().readsCommitted()
            ? IsolationLevel.READ_COMMITTED
            : IsolationLevel.READ_UNCOMMITTED);
  }

  /// Locks records for a member.
  ///
  /// @param isSessionOpen is asked under the lock, so that no lock outlives its session
  public Delivery acquire(Demand demand, BooleanSupplier isSessionOpen) {
    touch();
    // Read before the leadership is checked: the replica's offsets go on under the next leader.
    long end = readableEnd();
    return services.memory().isOverdrawn()
        ? Delivery.NONE
        : dispenser.acquire(demand, end, isSessionOpen);
  }

  /// Estimates the bytes that a fetch could get, up to `enough`.
  public int availableBytes(int enough) {
    touch();
    return dispenser.availableBytes(readableEnd(), enough);
  }

  /// Applies ascending acknowledgements, all or none.
  public Receipt acknowledge(String memberId, List<Acknowledgement> all) {
    touch();
    return core.withWindow(
        (window, now) -> {
          Refusal refusal = window.acknowledge(memberId, all, now);
          return refusal == null ? receipt(window) : Receipt.refused(refusal);
        },
        () -> Receipt.refused(closed()));
  }

  private Receipt receipt(Window window) {
    return new Receipt(null, window.hasChanges() ? core.requestRound() : 0);
  }

  /// Releases the records of a member whose share session has ended.
  ///
  /// @param deliveriesCount false if the broker has ended the session for a reason of its own
  /// @param isMemberGone is asked under the lock, because a member that reconnects at once may
  ///   already hold records of its next session
  public Receipt release(String memberId, boolean deliveriesCount, BooleanSupplier isMemberGone) {
    return core.withWindow(
        (window, now) -> {
          if (!isMemberGone.getAsBoolean()) {
            return receipt(window);
          } else if (deliveriesCount) {
            window.release(memberId, now);
          } else {
            window.revoke(memberId);
            core.waiters.noteChange();
          }
          return receipt(window);
        },
        () -> new Receipt(null, 0));
  }

  /// Makes finished records available to the group again, with a delivery count of 0.
  ///
  /// @param outcomes gets the outcome of each offset, in order
  @SuppressWarnings("GuardedBy") // withWindow holds the lock
  public Receipt redrive(List<Long> offsets, boolean isDryRun, List<RedriveOutcome> outcomes)
      throws IOException, InterruptedException {
    touch();
    Clock clock = services.host().clock();
    BatchReader.Presence present =
        new BatchReader(led.log(), led.highWatermark())
            .recordsAmong(offsets, clock, clock.deadlineIn(DOWNLOAD_WAIT));
    return core.withWindow(
        (window, _) -> {
          Set<Long> chosen = new TreeSet<>();
          for (long offset : offsets) {
            if (window.isFinishing(offset) || offset >= present.end()) {
              outcomes.add(RedriveOutcome.BUSY);
            } else if (!present.offsets().contains(offset)) {
              outcomes.add(RedriveOutcome.GONE);
            } else {
              outcomes.add(
                  window.isFinished(offset) && chosen.add(offset)
                      ? RedriveOutcome.REDRIVEN
                      : RedriveOutcome.UNFINISHED);
            }
          }
          if (!isDryRun && !core.tryRedrive(chosen, MAX_REDRIVEN)) {
            outcomes.replaceAll(
                each -> each == RedriveOutcome.REDRIVEN ? RedriveOutcome.BUSY : each);
          }
          return new Receipt(null, core.requestRound());
        },
        () -> Receipt.refused(closed()));
  }

  /// Returns the status; empty if the state is not loaded.
  public Optional<QueueStatus> status(boolean findsBlocker) {
    long end = readableEnd();
    return core.withWindow(
        (window, now) -> {
          WindowStatus status = window.status(end, findsBlocker, now);
          boolean lacksMemory = status.unread() > 0 && dispenser.lacksMemory(window, 0);
          String problem = state.problem();
          return Optional.of(
              new QueueStatus(
                  status,
                  end,
                  lacksMemory ? BrokerKeys.SHARE_STATE_MAX_BYTES.name() : status.fullLimit(),
                  problem == null ? deadLetters.problem() : problem));
        },
        Optional::empty);
  }

  /// Returns the first bytes of a record's key; null if it has none or cannot be read.
  public @Nullable ByteBuffer keyAt(long offset) {
    try {
      return new BatchReader(led.log(), led.highWatermark())
          .keyAt(offset, MAX_SHOWN_KEY_BYTES, KEY_LIMIT);
    } catch (IOException | OffsetOutOfRangeException | InvalidBatchException e) {
      LOG.debug("Cannot read the key at offset {} of {}", offset, led.name(), e);
      return null;
    }
  }

  /// Ends the task without waiting for it.
  void cancel() {
    Tasks.Task running = task;
    if (running != null) {
      running.cancel();
    }
  }
}
