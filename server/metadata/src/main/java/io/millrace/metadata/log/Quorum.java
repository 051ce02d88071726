package io.millrace.metadata.log;

import io.millrace.host.Deadline;
import io.millrace.metadata.CommandFailedException;
import io.millrace.protocol.Uuid;
import java.util.List;
import java.util.Optional;

/// The nodes that replicate the metadata log: their state, their leader, and changes of the voters.
public interface Quorum {
  /// No node.
  int NOBODY = -1;

  /// Describes the quorum as this node knows it. Cheap. Only the leader knows the progress of the
  /// other replicas.
  Description describe();

  /// Whether this node leads, and has heard from a majority so recently that no other node can lead
  /// yet. A leader without this lease may have been replaced without knowing it.
  boolean hasLeaderLease();

  /// Adds a voter (KIP-853). Only the leader can do that. Returns when the voters have agreed.
  ///
  /// Throws [CommandFailedException] with `NOT_CONTROLLER`, `DUPLICATE_VOTER`,
  /// `UNSUPPORTED_VERSION` if the quorum cannot be changed, or `REQUEST_TIMED_OUT`.
  void addVoter(Voter voter, Deadline deadline) throws CommandFailedException, InterruptedException;

  /// Adds a voter, unless `admission` refuses it. A node that is not ready follows the log as an
  /// observer until it is: if its start failed, the quorum would miss its vote.
  default void addVoter(Voter voter, Admission admission, Deadline deadline)
      throws CommandFailedException, InterruptedException {
    admission.check(Candidate.UNKNOWN);
    addVoter(voter, deadline);
  }

  /// What a node that is to be added says of itself.
  ///
  /// @param isEmpty whether it has no metadata yet
  /// @param isReady whether it is registered and serves
  /// @param directoryId of its metadata directory
  record Candidate(boolean isEmpty, boolean isReady, Uuid directoryId) {
    /// A node of an earlier version says nothing.
    public static final Candidate UNKNOWN = new Candidate(false, true, Uuid.ZERO);
  }

  /// Refuses a node by throwing. It is called before anything changes, while [#isAdding] is true.
  @FunctionalInterface
  interface Admission {
    void check(Candidate candidate) throws CommandFailedException, InterruptedException;

    /// Called once the node has said that it is ready, just before it gets its vote.
    ///
    /// @param addresses the node at each address that others may call
    /// @param incarnation differs after a restart of the node
    default void checkReady(List<Voter> addresses, long incarnation)
        throws CommandFailedException, InterruptedException {}

    /// Whether an observer serves clients, so that the new voter must be able to send it the log.
    default boolean isServing(int observerId) {
      return true;
    }

    /// The last check, after the links. The node may have been removed while they were tried.
    default void confirm(Candidate candidate) throws CommandFailedException, InterruptedException {}
  }

  /// Whether [#addVoter] may change the quorum for this node without asking its [Admission] again.
  default boolean isAdding(int nodeId) {
    return false;
  }

  /// Removes a voter (KIP-853). Only the leader can do that, and it may remove itself. The removed
  /// node becomes an observer. Removing an observer makes the quorum forget it.
  ///
  /// Throws [CommandFailedException] like [#addVoter], and with `VOTER_NOT_FOUND`.
  void removeVoter(int nodeId, Uuid directoryId, Deadline deadline)
      throws CommandFailedException, InterruptedException;

  /// A voter and the address of its controller listener. `directoryId` is [Uuid#ZERO] if voters are
  /// distinguished by node id only.
  record Voter(int nodeId, Uuid directoryId, String listener, String host, int port) {
    /// A sole voter that no other node needs to reach.
    public static Voter withoutAddress(int nodeId) {
      return new Voter(nodeId, Uuid.ZERO, "", "", -1);
    }
  }

  /// The progress of a replica of the log. Times are wall-clock milliseconds. Unknown values are
  /// -1.
  record Replica(
      int nodeId, Uuid directoryId, long logEndOffset, long lastFetchMs, long lastCaughtUpMs) {
    /// Returns a copy that is marked as caught up at this time.
    public Replica seenAt(long wallMs) {
      return new Replica(nodeId, directoryId, logEndOffset, wallMs, wallMs);
    }

    /// Returns a copy with the given directory id.
    public Replica in(Uuid directory) {
      return new Replica(nodeId, directory, logEndOffset, lastFetchMs, lastCaughtUpMs);
    }
  }

  /// The quorum as one node knows it.
  ///
  /// @param leaderId [#NOBODY] if there is no leader, or this node does not know it
  /// @param leaderEpoch the newest epoch that this node knows
  /// @param highWatermark the offset after the last record that is known to be committed
  /// @param voters ordered by id
  /// @param replicas the replicas of the voters, in the same order
  /// @param observers the replicas that follow without a vote
  record Description(
      int leaderId,
      int leaderEpoch,
      long highWatermark,
      List<Voter> voters,
      List<Replica> replicas,
      List<Replica> observers) {
    public Description {
      voters = List.copyOf(voters);
      replicas = List.copyOf(replicas);
      observers = List.copyOf(observers);
    }

    public boolean hasLeader() {
      return leaderId != NOBODY;
    }

    /// The leader with its address, if that is known.
    public Optional<Voter> leader() {
      return voters.stream().filter(voter -> voter.nodeId() == leaderId).findFirst();
    }
  }
}
