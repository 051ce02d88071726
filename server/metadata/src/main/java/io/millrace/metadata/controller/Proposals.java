package io.millrace.metadata.controller;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.host.Deadline;
import io.millrace.host.Host;
import io.millrace.metadata.ClientRecords;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.CommandFailedException;
import io.millrace.metadata.CommittedMetadata;
import io.millrace.metadata.MaskSettings;
import io.millrace.metadata.SchemaSettings;
import io.millrace.metadata.config.Config;
import io.millrace.metadata.controller.PendingCommands.Pending;
import io.millrace.metadata.controller.config.TableRules;
import io.millrace.metadata.controller.decision.Command;
import io.millrace.metadata.controller.decision.Decision;
import io.millrace.metadata.controller.decision.Situation;
import io.millrace.metadata.controller.decision.UrgentCommand;
import io.millrace.metadata.controller.trash.TrashRules;
import io.millrace.metadata.log.MetadataLog;
import io.millrace.metadata.record.MetadataRecord;
import io.millrace.protocol.message.ErrorCode;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// Decides commands while this node leads, and holds them until they complete.
///
/// The task that submits a command decides it, under the lock. The decision uses the speculative
/// image: the committed image plus everything decided since.
///
/// A decision without records completes only when all earlier decisions are committed, because it
/// may depend on them. It also needs the leader lease, so that no other controller can have changed
/// the state it depends on. For a decision with records, the append detects a lost leadership.
final class Proposals {
  /// The maximum number of waiting commands; further ones are refused. There is as much room again
  /// for [UrgentCommand]s, or clients could stop heartbeats, fencing and changes of the ISR.
  private static final int MAX_QUEUED = 10_000;

  private final Host host;
  private final Config started;
  private final MetadataLog log;
  private final CommittedMetadata metadata;

  /// Taken before [#lock] by all but [UrgentCommand]s. So heartbeats and commits wait for one
  /// decision at most, however many clients send commands.
  private final ReentrantLock turn = new ReentrantLock(true);

  private final ReentrantLock lock = new ReentrantLock(true);
  private final Condition queued = lock.newCondition();

  @GuardedBy("lock")
  private final PendingCommands commands;

  @GuardedBy("lock")
  private ClusterImage speculative = ClusterImage.EMPTY;

  /// The epoch in which this node leads, -1 if it does not. Changed under the lock.
  private volatile int leaderEpoch = -1;

  /// Why commands are no longer accepted; null while they are. Changed under the lock.
  private volatile @Nullable CommandFailedException stopped;

  /// @param started this node's startup settings
  Proposals(Host host, Config started, MetadataLog log, CommittedMetadata metadata) {
    this.host = host;
    this.commands = new PendingCommands(host.clock());
    this.started = started;
    this.log = log;
    this.metadata = metadata;
  }

  /// Starts accepting commands.
  void lead(int epoch) {
    lock.lock();
    try {
      leaderEpoch = epoch;
      speculative = metadata.committed();
    } finally {
      lock.unlock();
    }
  }

  /// Stops accepting commands, and fails the waiting ones.
  void endLeading() {
    lock.lock();
    try {
      leaderEpoch = -1;
      failAll(List.of(), notController());
    } finally {
      lock.unlock();
    }
  }

  /// Takes no lock, since heartbeats must not wait for a long decision.
  boolean isAccepting() {
    return leaderEpoch >= 0 && stopped == null;
  }

  /// Returns false, and does nothing, if the command would have to wait for another decision.
  boolean tryPropose(UrgentCommand<?> command) throws CommandFailedException {
    if (!lock.tryLock()) {
      return false;
    }
    try {
      var _ = decide(command);
      return true;
    } finally {
      lock.unlock();
    }
  }

  <A> Proposal<A> propose(Command<A> command) throws CommandFailedException {
    if (command instanceof UrgentCommand) {
      return decide(command);
    }
    turn.lock();
    try {
      return decide(command);
    } finally {
      turn.unlock();
    }
  }

  private <A> Proposal<A> decide(Command<A> command) throws CommandFailedException {
    lock.lock();
    try {
      checkTakesCommands(command instanceof UrgentCommand ? 2 * MAX_QUEUED : MAX_QUEUED);
      Decision<A> decision =
          command.decide(
              new Situation(speculative, started, host.entropy(), host.clock().wallMs()));
      checkIsKnownEverywhere(decision.records());
      boolean changesNothing = decision.records().isEmpty();
      if (changesNothing && !log.quorum().hasLeaderLease()) {
        throw notController();
      }
      boolean isSettled = changesNothing && commands.count() == 0;
      return new Proposal<>(
          this,
          decision.answer(),
          isSettled ? Optional.empty() : Optional.of(enqueue(decision.records())));
    } finally {
      lock.unlock();
    }
  }

  @GuardedBy("lock")
  private void checkTakesCommands(int maxQueued) throws CommandFailedException {
    if (stopped != null) {
      throw new CommandFailedException(stopped.error(), String.valueOf(stopped.getMessage()));
    }
    if (leaderEpoch < 0) {
      throw notController();
    }
    if (commands.count() >= maxQueued) {
      throw new CommandFailedException(
          ErrorCode.THROTTLING_QUOTA_EXCEEDED, maxQueued + " changes are already queued");
    }
  }

  private static CommandFailedException notController() {
    return new CommandFailedException(
        ErrorCode.NOT_CONTROLLER, "This node does not lead the metadata log");
  }

  @GuardedBy("lock")
  private void checkIsKnownEverywhere(List<MetadataRecord> records) throws CommandFailedException {
    if (records.isEmpty()) {
      return;
    }
    ClusterImage image = speculative;
    int self = log.quorum().describe().leaderId();
    Optional<Integer> older =
        ClientRecords.unsupportingNode(records, image, self)
            .or(() -> SchemaSettings.unsupportingBroker(records, image))
            .or(() -> MaskSettings.unsupportingNode(records, image, self))
            .or(() -> TableRules.unsupportingNode(records, image, self))
            .or(() -> TrashRules.unsupportingNode(records, image, self));
    if (older.isPresent()) {
      throw new CommandFailedException(
          ErrorCode.UNSUPPORTED_VERSION,
          "Node %d runs an older version, which cannot read this change. Upgrade it first, or unregister it"
              .formatted(older.get()));
    }
  }

  @GuardedBy("lock")
  private Pending enqueue(List<MetadataRecord> records) {
    speculative = speculative.applyAll(leaderEpoch, records);
    Pending pending = commands.queue(records, leaderEpoch);
    queued.signal();
    return pending;
  }

  /// Waits until a command completes.
  void await(Pending pending, Deadline deadline)
      throws CommandFailedException, InterruptedException {
    if (!pending.done.await(deadline)) {
      throw new CommandFailedException(
          ErrorCode.REQUEST_TIMED_OUT, "The change was not committed in time; it still may be");
    }
    if (pending.failure != null) {
      throw pending.failure;
    }
  }

  /// Takes the next commands to append. Returns none when commands are no longer accepted.
  List<Pending> takeGroup() throws InterruptedException {
    lock.lock();
    try {
      while (!commands.areQueued() && stopped == null) {
        queued.await();
      }
      return commands.takeGroup();
    } finally {
      lock.unlock();
    }
  }

  /// Requeues commands because the disk is full. Returns false if commands are no longer accepted.
  boolean requeue(List<Pending> group) {
    lock.lock();
    try {
      CommandFailedException why = stopped;
      if (why == null) {
        commands.putBack(group, false);
        return true;
      }
      group.forEach(pending -> commands.complete(pending, why));
      return false;
    } finally {
      lock.unlock();
    }
  }

  /// Handles commands that are too large to be appended together.
  void splitOrRefuse(List<Pending> group, String why) {
    lock.lock();
    try {
      if (group.size() == 1) {
        refuse(group.getFirst(), why);
      } else {
        commands.putBack(group, true);
      }
    } finally {
      lock.unlock();
    }
  }

  /// Refuses a command whose records cannot be written. Commands decided after it depended on it,
  /// so they must be decided again. Commands appended before it remain valid.
  @GuardedBy("lock")
  private void refuse(Pending pending, String why) {
    commands.complete(pending, new CommandFailedException(ErrorCode.POLICY_VIOLATION, why));
    commands.failQueued(notController());
    speculative = commands.withAppended(metadata.committed(), leaderEpoch);
  }

  /// The offset of the last record that was appended.
  long lastAppended() {
    lock.lock();
    try {
      return commands.lastAppended(metadata.committed().offset());
    } finally {
      lock.unlock();
    }
  }

  /// Marks the commands as appended, with their last record at `offset`.
  void noteAppended(List<Pending> group, long offset) {
    lock.lock();
    try {
      if (leaderEpoch != group.getFirst().epoch) {
        // Leadership ended during the append. Nothing else will complete these commands, and their
        // offsets may hold another leader's records by now.
        group.forEach(pending -> commands.complete(pending, notController()));
        return;
      }
      commands.noteAppended(group, offset);
      commands.complete(metadata.committed().offset());
    } finally {
      lock.unlock();
    }
  }

  /// Completes the commands that are in the committed image.
  void noteCommitted() {
    lock.lock();
    try {
      commands.complete(metadata.committed().offset());
    } finally {
      lock.unlock();
    }
  }

  /// Fails everything decided in the epoch of `group`, because this node no longer leads in that
  /// epoch. It may lead in a later one by now, whose commands are unaffected.
  void failEpoch(List<Pending> group) {
    lock.lock();
    try {
      if (leaderEpoch > group.getFirst().epoch) {
        group.forEach(pending -> commands.complete(pending, notController()));
      } else {
        failAll(group, notController());
      }
    } finally {
      lock.unlock();
    }
  }

  @GuardedBy("lock")
  private void failAll(List<Pending> group, CommandFailedException failure) {
    group.forEach(pending -> commands.complete(pending, failure));
    commands.failAll(failure);
    speculative = metadata.committed();
  }

  /// Stops accepting commands for good, and fails the waiting ones.
  ///
  /// @param group waiting commands that are no longer in the queue
  void stop(List<Pending> group, CommandFailedException failure) {
    lock.lock();
    try {
      stopped = failure;
      queued.signal();
      failAll(group, failure);
    } finally {
      lock.unlock();
    }
  }
}
