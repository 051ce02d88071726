package io.millrace.quorum;

import static io.millrace.quorum.engine.EngineInternals.field;
import static io.millrace.quorum.engine.EngineInternals.method;
import static io.millrace.quorum.engine.EngineInternals.toFollower;

import io.millrace.host.Clock;
import io.millrace.metadata.CommandFailedException;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.ClientId;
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

  /// Makes a candidate a follower again if its election has ended with an exception, as when it
  /// could not store its vote, or if it was not allowed to begin one and is now. Ratis leaves it a
  /// candidate that never asks for votes.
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
            && (election == null
                ? !electionPause(division).get()
                : !((Thread) field(election, "daemon")).isAlive())) {
          LOG.warn(
              "This node's election in the metadata quorum has failed or was put off. Retrying");
          toFollower.invoke(division, info.getCurrentTerm(), false, "a failed election");
        }
      }
    } catch (InvocationTargetException e) {
      LOG.warn("Cannot end a failed election: {}. Retrying", String.valueOf(e.getCause()));
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("this version of Ratis runs elections in another way", e);
    }
  }

  /// Makes a restarted observer a follower, as all other observers are. A listener refuses votes.
  /// It can also deadlock at its promotion: Ratis then holds the monitor of the division while it
  /// waits for the election timer to end, and the timer takes that monitor.
  void leaveListenerRole() throws IOException {
    RaftServer.Division division = division();
    try {
      synchronized (division) {
        if (division.getInfo().isListener()) {
          method(division, "setRole", RaftPeerRole.class, Object.class)
              .invoke(division, RaftPeerRole.FOLLOWER, "an observer may become a voter");
        }
      }
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("this version of Ratis becomes a follower in another way", e);
    }
  }

  /// Sets whether this node may begin elections.
  void standForElection(boolean allowed) throws IOException {
    electionPause(division()).set(!allowed);
  }

  /// The engine's request for this is refused until its election timer runs, which is too late.
  private static AtomicBoolean electionPause(RaftServer.Division division) {
    try {
      return (AtomicBoolean) field(field(division, "role"), "pauseLeaderElection");
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("this version of Ratis pauses elections in another way", e);
    }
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
