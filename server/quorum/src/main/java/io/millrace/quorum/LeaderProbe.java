package io.millrace.quorum;

import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import io.millrace.host.Host;
import io.millrace.metadata.log.Quorum.Voter;
import java.io.IOException;
import java.net.ConnectException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.util.ProtoUtils;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Detects the death of the leader's process before the election timeout does: a connection from
/// another voter closes, and the leader's machine refuses a new one. The remaining voter with the
/// lowest id then starts an election at once.
///
/// A slow or partitioned leader does not refuse connections. So this only causes elections that the
/// timeout would have caused a little later.
final class LeaderProbe {
  private static final Logger LOG = LoggerFactory.getLogger(LeaderProbe.class);

  private static final Duration LIMIT = Duration.ofSeconds(1);

  /// The maximum number of stale connections to the dead leader. Each fails once.
  private static final int MAX_OLD_CONNECTIONS = 16;

  private final Host host;
  private final QuorumTransport transport;
  private final Engine engine;

  /// The reports that no probe has covered yet. The leader may die just after it has answered one.
  private final AtomicInteger reports = new AtomicInteger();

  /// Gives access to the engine.
  @FunctionalInterface
  interface Engine {
    /// Throws `IOException` if the engine is not open.
    RaftServer.Division division() throws IOException;
  }

  LeaderProbe(Host host, QuorumTransport transport, Engine engine) {
    this.host = host;
    this.transport = transport;
    this.engine = engine;
  }

  /// Reports that a connection from another voter was closed. Called by any thread.
  void onDisconnected() {
    if (reports.getAndIncrement() == 0) {
      host.tasks().startDedicated("leader-probe", this::run);
    }
  }

  private void run() throws InterruptedException {
    for (int covered = reports.get(); covered > 0; covered = reports.addAndGet(-covered)) {
      probe();
    }
  }

  private void probe() throws InterruptedException {
    try {
      RaftServer.Division division = engine.division();
      RaftPeerId leaderId = division.getInfo().getLeaderId();
      @Nullable RaftPeer leader =
          leaderId == null ? null : division.getRaftConf().getPeer(leaderId);
      if (leader != null && !division.getInfo().isLeader() && probeGone(Peers.voter(leader))) {
        replace(division, leader);
      }
    } catch (IOException | IllegalStateException e) {
      // The engine throws the latter if this node has closed it meanwhile.
      LOG.debug("Could not probe the leader of the metadata quorum: {}", e.getMessage());
    }
  }

  /// Whether no process listens at the voter's address any more.
  private boolean probeGone(Voter voter) throws InterruptedException {
    Clock clock = host.clock();
    Deadline deadline = clock.deadlineIn(LIMIT);
    for (int i = 0; i <= MAX_OLD_CONNECTIONS && !clock.isPast(deadline); i++) {
      try {
        transport.call(voter, RpcMessage.ping(), deadline);
        return false;
      } catch (ConnectException e) {
        return true;
      } catch (IOException e) {
        // This was an old connection, which says nothing about a new one.
        LOG.trace("Voter {}: {}", voter.nodeId(), e.getMessage());
      }
    }
    return false;
  }

  private void replace(RaftServer.Division division, RaftPeer leader) throws IOException {
    Optional<Voter> heir =
        Peers.voters(division.getRaftConf().getCurrentPeers()).stream()
            .filter(voter -> !Peers.id(voter).equals(leader.getId()))
            .findFirst();
    @Nullable TermIndex last = division.getRaftLog().getLastEntryTermIndex();
    // All voters notice this at the same time, and if all became candidates, the vote could split.
    // If the chosen one does not, the election timeout takes over.
    RaftPeerId self = division.getId();
    if (heir.isEmpty() || !Peers.id(heir.get()).equals(self) || last == null) {
      return;
    }
    // To the engine this looks like a leadership transfer. It refuses if there is a newer leader
    // already.
    boolean isStanding =
        division
            .getRaftServer()
            .startLeaderElection(
                StartLeaderElectionRequestProto.newBuilder()
                    .setServerRequest(
                        RaftRpcRequestProto.newBuilder()
                            .setRequestorId(leader.getId().toByteString())
                            .setReplyId(self.toByteString())
                            .setRaftGroupId(
                                ProtoUtils.toRaftGroupIdProtoBuilder(
                                    division.getGroup().getGroupId())))
                    .setLeaderLastEntry(last.toProto())
                    .build())
            .getServerReply()
            .getSuccess();
    if (isStanding) {
      LOG.info("The leader of the metadata quorum, node {}, is gone", Peers.nodeId(leader.getId()));
    }
  }
}
