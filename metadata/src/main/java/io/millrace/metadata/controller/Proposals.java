package io.millrace.metadata.controller;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.host.Deadline;
import io.millrace.host.Host;
import io.millrace.metadata.ClientRecords;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.CommandFailedException;
import io.millrace.metadata.CommittedMetadata;
import io.millrace.metadata.config.Config;
import io.millrace.metadata.controller.PendingCommands.Pending;
import io.millrace.metadata.controller.decision.Command;
import io.millrace.metadata.controller.decision.Decision;
import io.millrace.metadata.controller.decision.Situation;
import io.millrace.metadata.log.MetadataLog;
import io.millrace.metadata.record.MetadataRecord;
import io.millrace.protocol.message.ErrorCode;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// Decides commands while this node leads, and keeps them until they are answered.
///
/// The task that submits a command decides it, under the lock. The decision uses the speculative
/// image, which is the committed one with everything that was decided since.
///
/// A decision that changes nothing is answered when everything decided before it is committed,
/// because it may be based on that. And it is made only while no other controller can have changed
/// what it is based on. For a decision with records, the log finds that out.
final class Proposals {
  /// If more commands than this wait, further ones are refused.
  private static final int MAX_QUEUED = 10_000;

  private final Host host;
  private final Config started;
  private final MetadataLog log;
  private final CommittedMetadata metadata;

  private final ReentrantLock lock = new ReentrantLock();
  private final Condition queued = lock.newCondition();

  @GuardedBy("lock")
  private final PendingCommands commands = new PendingCommands(lock);

  @GuardedBy("lock")
  private ClusterImage speculative = ClusterImage.EMPTY;

  /// The epoch in which this node leads, -1 if it does not.
  @GuardedBy("lock")
  private int leaderEpoch = -1;

  /// Why commands are no longer taken; null while they are.
  @GuardedBy("lock")
  private @Nullable CommandFailedException stopped;

  /// @param started the settings that this node was started with
  Proposals(Host host, Config started, MetadataLog log, CommittedMetadata metadata) {
    this.host = host;
    this.started = started;
    this.log = log;
    this.metadata = metadata;
  }

  /// Begins to take commands.
  void lead(int epoch) {
    lock.lock();
    try {
      leaderEpoch = epoch;
      speculative = metadata.committed();
    } finally {
      lock.unlock();
    }
  }

  /// Takes no more commands, and fails those that wait.
  void endLeading() {
    lock.lock();
    try {
      leaderEpoch = -1;
      failAll(List.of(), notController());
    } finally {
      lock.unlock();
    }
  }

  boolean areTaken() {
    lock.lock();
    try {
      return leaderEpoch >= 0 && stopped == null;
    } finally {
      lock.unlock();
    }
  }

  <A> Proposal<A> propose(Command<A> command) throws CommandFailedException {
    lock.lock();
    try {
      checkTakesCommands();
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
  private void checkTakesCommands() throws CommandFailedException {
    if (stopped != null) {
      throw new CommandFailedException(stopped.error(), String.valueOf(stopped.getMessage()));
    }
    if (leaderEpoch < 0) {
      throw notController();
    }
    if (commands.count() >= MAX_QUEUED) {
      throw new CommandFailedException(
          ErrorCode.THROTTLING_QUOTA_EXCEEDED, MAX_QUEUED + " changes wait already");
    }
  }

  private static CommandFailedException notController() {
    return new CommandFailedException(
        ErrorCode.NOT_CONTROLLER, "This node does not lead the metadata log");
  }

  @GuardedBy("lock")
  private void checkIsKnownEverywhere(List<MetadataRecord> records) throws CommandFailedException {
    Optional<Integer> older =
        records.isEmpty()
            ? Optional.empty()
            : ClientRecords.obstacle(records, speculative, log.quorum().describe().leaderId());
    if (older.isPresent()) {
      throw new CommandFailedException(
          ErrorCode.UNSUPPORTED_VERSION,
          "Node %d runs an older version, which cannot read this. Update it first, or unregister it"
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

  /// Waits until a command is answered.
  void await(Pending pending, Deadline deadline)
      throws CommandFailedException, InterruptedException {
    lock.lock();
    try {
      while (!pending.isDone) {
        boolean isInTime = host.clock().await(lock, pending.done, deadline);
        if (!isInTime && !pending.isDone) {
          throw new CommandFailedException(
              ErrorCode.REQUEST_TIMED_OUT, "The change was not committed in time; it still may be");
        }
      }
      if (pending.failure != null) {
        throw pending.failure;
      }
    } finally {
      lock.unlock();
    }
  }

  /// Takes the next commands to append. Returns none when commands are no longer taken.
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

  /// Puts commands back for which the disk has no room. Returns false if commands are no longer
  /// taken.
  boolean putOff(List<Pending> group) {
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

  /// Takes care of commands that are too large to be appended together.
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

  /// Refuses a command whose records cannot be written. Commands that were decided after it have to
  /// be decided again, because they were based on it. Those that were appended before it still
  /// count.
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

  /// Notes that the records of commands were appended, the last one at `offset`.
  void noteAppended(List<Pending> group, long offset) {
    lock.lock();
    try {
      if (leaderEpoch != group.getFirst().epoch) {
        // The leadership ended during the append. Nobody else answers these commands, and their
        // offsets may belong to records of another leader by now.
        group.forEach(pending -> commands.complete(pending, notController()));
        return;
      }
      commands.noteAppended(group, offset);
      commands.complete(metadata.committed().offset());
    } finally {
      lock.unlock();
    }
  }

  /// Answers the commands that the committed image has.
  void noteCommitted() {
    lock.lock();
    try {
      commands.complete(metadata.committed().offset());
    } finally {
      lock.unlock();
    }
  }

  /// Fails everything that was decided in the epoch of `group`, because this node does not lead in
  /// it any more. By now it may lead in another, which has commands of its own.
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

  /// Takes no commands ever again, and fails those that wait.
  ///
  /// @param group those of them that are not in the queue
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
