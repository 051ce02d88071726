package io.millrace.quorum;

import io.millrace.host.Clock;
import io.millrace.metadata.CommandFailedException;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.LeaderElectionManagementRequest;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.protocol.SnapshotManagementRequest;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// This node's running engine, and the requests that the node sends to it. The engine expects
/// requests to come from a client, which numbers them. All requests of a node share one client.
final class RunningEngine {
  private static final Logger LOG = LoggerFactory.getLogger(RunningEngine.class);

  /// How long the engine may take to step down. It waits up to 5 s for its own threads to end.
  private static final Duration RESIGN_LIMIT = Duration.ofSeconds(10);

  private static final Duration SNAPSHOT_LIMIT = Duration.ofMinutes(1);

  private final RaftServer server;
  private final RaftGroupId group;
  private final ClientId client = ClientId.randomId();
  private final AtomicLong callIds = new AtomicLong();

  RunningEngine(RaftServer server, RaftGroupId group) {
    this.server = server;
    this.group = group;
  }

  /// The id of this node.
  RaftPeerId id() {
    return server.getId();
  }

  /// The state of the quorum on this node. Throws `IOException` once the engine is closed.
  RaftServer.Division division() throws IOException {
    return server.getDivision(group);
  }

  CompletableFuture<RaftClientReply> append(ByteBuffer entry) throws IOException {
    return server.submitClientRequestAsync(
        RaftClientRequest.newBuilder()
            .setClientId(client)
            .setServerId(id())
            .setGroupId(group)
            .setCallId(callIds.incrementAndGet())
            .setMessage(Message.valueOf(entry))
            .setType(RaftClientRequest.writeRequestType())
            .build());
  }

  CompletableFuture<RaftClientReply> configure(SetConfigurationRequest.Arguments change)
      throws IOException {
    return server.setConfigurationAsync(
        new SetConfigurationRequest(client, id(), group, callIds.incrementAndGet(), change));
  }

  /// Transfers leadership to `heir`, or to any voter if that is null. The engine gives up after
  /// `limit`.
  CompletableFuture<RaftClientReply> transferLeadership(@Nullable RaftPeerId heir, Duration limit)
      throws IOException {
    return server.transferLeadershipAsync(
        new TransferLeadershipRequest(
            client, id(), group, callIds.incrementAndGet(), heir, limit.toMillis()));
  }

  /// Has a snapshot written soon, unless the last one covers all entries.
  void requestSnapshot() throws IOException {
    var _ =
        server.snapshotManagementAsync(
            SnapshotManagementRequest.newCreate(
                client, id(), group, callIds.incrementAndGet(), SNAPSHOT_LIMIT.toMillis(), 1));
  }

  /// Makes this node step down in `epoch`. Returns whether it no longer leads.
  boolean resign(int epoch, Clock clock) throws InterruptedException {
    if (!isLeading(epoch)) {
      return true;
    }
    try {
      Replies.await(transferLeadership(null, RESIGN_LIMIT), clock, clock.deadlineIn(RESIGN_LIMIT));
    } catch (IOException | CommandFailedException e) {
      LOG.info("Resigning as leader of the metadata quorum in epoch {}: {}", epoch, e.getMessage());
    }
    return !isLeading(epoch);
  }

  private boolean isLeading(int epoch) {
    try {
      DivisionInfo info = division().getInfo();
      return info.isAlive() && info.isLeader() && info.getCurrentTerm() == epoch;
    } catch (IOException e) {
      return false; // closed
    }
  }

  /// Lets this node vote although it is not a voter in both configurations of a change. After a
  /// restart the engine of such a node waits for a leader, whose election may need its vote. Raft
  /// lets a node vote whatever its own membership is, but Ratis has no method for that.
  ///
  /// Returns whether the engine was waiting. An empty directory has no configuration, and so knows
  /// no candidate.
  boolean startVotingFor(RaftPeerId candidate) throws IOException {
    RaftServer.Division division = division();
    if (division.getInfo().getLifeCycleState() != LifeCycle.State.STARTING
        || division.getRaftConf().getPeer(candidate) == null) {
      return false;
    }
    try {
      LifeCycle lifeCycle = (LifeCycle) field(division, "lifeCycle");
      Object role = field(division, "role");
      Method start =
          role.getClass()
              .getDeclaredMethod("startFollowerState", division.getClass(), Object.class);
      start.setAccessible(true);
      // The engine does the same under this monitor, and takes it to become a candidate.
      synchronized (division) {
        if (lifeCycle.compareAndTransition(LifeCycle.State.STARTING, LifeCycle.State.RUNNING)) {
          start.invoke(role, division, "a request for a vote");
          standForElection(isVoter(division, id()));
        }
      }
      return true;
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("this version of Ratis starts a follower in another way", e);
    }
  }

  /// Votes for a candidate that has become a voter while this node was down. Raft does not consult
  /// the configuration for a vote, but Ratis does. Only a leader could tell this node of the new
  /// voter, and its election may need this vote.
  ///
  /// Returns whether the vote is given. That needs a longer log, and a term without a vote.
  boolean tryVoteForNewVoter(RaftPeerId candidate, RequestVoteRequestProto request)
      throws IOException {
    RaftServer.Division division = division();
    DivisionInfo info = division.getInfo();
    // The engine votes under this monitor.
    synchronized (division) {
      if (info.getLifeCycleState() != LifeCycle.State.RUNNING
          || !(info.isFollower() || info.isCandidate())
          || info.getLeaderId() != null
          || !isVoter(division, id())
          || isVoter(division, candidate)
          || TermIndex.valueOf(request.getCandidateLastEntry())
                  .compareTo(WitnessedEngine.logEnd(division))
              <= 0) {
        return false;
      }
      if (request.getPreVote()) {
        return true;
      }
      if (request.getCandidateTerm() <= info.getCurrentTerm()) {
        return false;
      }
      storeVote(division, candidate, request.getCandidateTerm());
      return true;
    }
  }

  private static boolean isVoter(RaftServer.Division division, RaftPeerId id) {
    return division.getRaftConf().getCurrentPeers().stream()
        .anyMatch(peer -> peer.getId().equals(id));
  }

  private static void storeVote(RaftServer.Division division, RaftPeerId candidate, long term)
      throws IOException {
    try {
      Object state = field(division, "state");
      toFollower(division).invoke(division, term, false, "a vote for a new voter");
      method(state, "grantVote", RaftPeerId.class).invoke(state, candidate);
      method(state, "persistMetadata").invoke(state);
    } catch (InvocationTargetException e) {
      throw new IOException("cannot store the vote for " + candidate, e);
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("this version of Ratis stores votes in another way", e);
    }
  }

  /// Makes a candidate a follower again if its election has ended with an exception, as when it
  /// could not store its vote. Ratis leaves it a candidate that never asks for votes.
  void retryFailedElection() throws IOException {
    RaftServer.Division division = division();
    if (!division.getInfo().isCandidate()) {
      return;
    }
    try {
      Method toFollower = toFollower(division);
      // The engine changes its role and starts the election under this monitor.
      synchronized (division) {
        Object election =
            ((AtomicReference<?>) field(field(division, "role"), "leaderElection")).get();
        DivisionInfo info = division.getInfo();
        if (info.isAlive()
            && info.isCandidate()
            && election != null // A node that is no voter has none.
            && !((Thread) field(election, "daemon")).isAlive()) {
          LOG.warn("This node's election in the metadata quorum has failed. Retrying");
          toFollower.invoke(division, info.getCurrentTerm(), false, "a failed election");
        }
      }
    } catch (InvocationTargetException e) {
      LOG.warn("Cannot end a failed election: {}. Retrying", String.valueOf(e.getCause()));
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("this version of Ratis runs elections in another way", e);
    }
  }

  private static Method toFollower(RaftServer.Division division) throws NoSuchMethodException {
    return method(
        division, "changeToFollowerAndPersistMetadata", long.class, boolean.class, Object.class);
  }

  private static Method method(Object owner, String name, Class<?>... parameters)
      throws NoSuchMethodException {
    Method method = owner.getClass().getDeclaredMethod(name, parameters);
    method.setAccessible(true);
    return method;
  }

  private static Object field(Object owner, String name) throws ReflectiveOperationException {
    Field field = owner.getClass().getDeclaredField(name);
    field.setAccessible(true);
    return field.get(owner);
  }

  /// Sets whether this node may be a candidate in elections.
  void standForElection(boolean allowed) throws IOException {
    long callId = callIds.incrementAndGet();
    server.leaderElectionManagement(
        allowed
            ? LeaderElectionManagementRequest.newResume(client, id(), group, callId)
            : LeaderElectionManagementRequest.newPause(client, id(), group, callId));
  }

  /// Waits until the state machine has got the committed entry `index`, or will get no more.
  void awaitApplied(long index, Clock clock, BooleanSupplier hasEnded)
      throws IOException, InterruptedException {
    RaftServer.Division division = division();
    while (division.getInfo().getLastAppliedIndex()
            < Math.min(index, division.getRaftLog().getLastCommittedIndex())
        && !hasEnded.getAsBoolean()) {
      clock.sleep(Duration.ofMillis(5));
    }
  }
}
