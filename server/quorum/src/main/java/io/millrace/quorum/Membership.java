package io.millrace.quorum;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.host.Deadline;
import io.millrace.host.Host;
import io.millrace.metadata.log.Quorum.Voter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.ProtoUtils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps a node following the log after it was removed from the voters. The node stops being a
/// candidate in elections, and asks the leader to make it an observer (a listener, in Ratis).
///
/// The leader must not turn a voter into an observer in a single change. During that change the
/// node is both, and a leader elected at that point can never take over. So the node is removed
/// first, and rejoins by itself.
final class Membership {
  private static final Logger LOG = LoggerFactory.getLogger(Membership.class);

  private static final Duration ATTEMPT = Duration.ofSeconds(2);
  private static final Duration PAUSE = Duration.ofMillis(100);

  private static final Duration CONFIRMATION_INTERVAL = Duration.ofSeconds(5);

  private final Host host;
  private final QuorumTransport transport;
  private final RaftPeer self;
  private final Engine engine;
  private final ReentrantLock lock = new ReentrantLock();
  private final AtomicBoolean isAsking = new AtomicBoolean();

  private volatile Deadline nextConfirmation;

  /// The role last set in the engine, which starts as a voter.
  @GuardedBy("lock")
  private boolean isVoter = true;

  /// The engine as this class uses it.
  interface Engine {
    /// Throws `IOException` if the engine is not open.
    RaftServer.Division division() throws IOException;

    /// Sets whether the node may be a candidate. A candidate that is not a voter would make the
    /// engine shut down. Returns false if the engine is not running yet: it is not a candidate
    /// then, and the call must be repeated later.
    boolean standForElection(boolean isVoter) throws IOException;

    boolean isClosing();
  }

  Membership(Host host, QuorumTransport transport, Voter self, Engine engine) {
    this.host = host;
    this.transport = transport;
    this.self = Peers.peer(self);
    this.engine = engine;
    this.nextConfirmation = host.clock().deadlineIn(Duration.ZERO);
  }

  /// Acts on the newest configuration on this node, committed or not. Called by any thread when
  /// there may be a new one.
  void review() throws IOException {
    RaftConfiguration newest = engine.division().getRaftConf();
    if (newest.getCurrentPeers().isEmpty()) {
      return; // a new node that has not been added yet
    }
    lock.lock();
    try {
      boolean votes = isAmong(newest.getCurrentPeers());
      if (votes != isVoter && engine.standForElection(votes)) {
        isVoter = votes;
      }
      if (!votes && !isAmong(newest.getCurrentPeers(RaftPeerRole.LISTENER))) {
        onForgotten();
      }
    } finally {
      lock.unlock();
    }
  }

  /// Has an observer ask from time to time whether it still is one. The leader drops an observer
  /// before it makes it a voter. If that fails while the node is away, nobody would tell it.
  void confirmObserver() throws IOException {
    if (host.clock().isPast(nextConfirmation)
        && isAmong(engine.division().getRaftConf().getCurrentPeers(RaftPeerRole.LISTENER))) {
      nextConfirmation = host.clock().deadlineIn(CONFIRMATION_INTERVAL);
      onForgotten();
    }
  }

  private boolean isAmong(Collection<RaftPeer> peers) {
    return peers.stream().anyMatch(peer -> peer.getId().equals(self.getId()));
  }

  /// Called when the node may be neither voter nor observer, according to a configuration or to
  /// another voter.
  void onForgotten() {
    if (isAsking.compareAndSet(false, true)) {
      host.tasks().start("metadata-observer", this::askToObserve);
    }
  }

  private void askToObserve() throws InterruptedException {
    try {
      while (!engine.isClosing() && !requestObserverRole()) {
        host.clock().sleep(PAUSE);
      }
    } finally {
      isAsking.set(false);
    }
  }

  /// Asks all voters, since any of them may be the leader. Returns whether one confirms that this
  /// node is now an observer.
  private boolean requestObserverRole() throws InterruptedException {
    ByteBuffer content = self.getRaftPeerProto().toByteString().asReadOnlyByteBuffer();
    try {
      List<Voter> voters = Peers.voters(engine.division().getRaftConf().getCurrentPeers());
      for (Voter voter : voters) {
        if (!Peers.id(voter).equals(self.getId()) && requestFrom(voter, content.duplicate())) {
          return true;
        }
      }
    } catch (IOException e) {
      LOG.debug(
          "Could not ask the metadata quorum to make this node an observer: {}", e.getMessage());
    }
    return false;
  }

  private boolean requestFrom(Voter voter, ByteBuffer content) throws InterruptedException {
    try {
      RpcMessage.answered(
          transport.call(
              voter, RpcMessage.of(RpcMessage.OBSERVE, content), host.clock().deadlineIn(ATTEMPT)));
      return true;
    } catch (IOException e) {
      LOG.debug("Voter {} does not make this node an observer: {}", voter.nodeId(), e.getMessage());
      return false;
    }
  }

  /// Decodes the sender of [RpcMessage#OBSERVE].
  static Voter asking(ByteBuffer content) throws IOException {
    return Peers.voter(ProtoUtils.toRaftPeer(RaftPeerProto.parseFrom(content)));
  }
}
