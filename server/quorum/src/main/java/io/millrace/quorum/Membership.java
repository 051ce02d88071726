package io.millrace.quorum;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import io.millrace.host.Host;
import io.millrace.metadata.log.MetadataLogException;
import io.millrace.metadata.log.Quorum.Voter;
import io.millrace.quorum.Reconfigurations.Nodes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.exceptions.ServerNotReadyException;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.function.CheckedSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps a node following the log after it was removed from the voters. The node stops being a
/// candidate in elections, and asks the leader to make it an observer (a listener, in Ratis).
///
/// The leader must not turn a voter into an observer in a single change. During that change the
/// node is both, and a leader elected at that point can never take over. So the node is removed
/// first, and rejoins by itself.
final class Membership {
  /// The file that a directory has until it has first caught up with a leader. It may replace the
  /// directory of the quorum's first node, and then passes the configuration in which that was the
  /// only voter. It would elect itself there.
  static final String CATCHING_UP = "catching-up";

  private static final Logger LOG = LoggerFactory.getLogger(Membership.class);

  private static final Duration ATTEMPT = Duration.ofSeconds(2);
  private static final Duration PAUSE = Duration.ofMillis(100);

  private static final Duration CONFIRMATION_INTERVAL = Duration.ofSeconds(2);
  private static final Duration WARNING_INTERVAL = Duration.ofSeconds(30);

  /// For how long a voter with this node's id may follow the leader while this node does not.
  private static final Duration REPLACED_LIMIT = Duration.ofSeconds(10);

  private final Host host;
  private final QuorumTransport transport;
  private final Predicate<Voter> mayCall;
  private final RaftPeer self;
  private final long incarnation;
  private final Path directory;
  private final Engine engine;
  private final ReentrantLock lock = new ReentrantLock();
  private final AtomicBoolean isAsking = new AtomicBoolean();

  private volatile boolean isCatchingUp;
  private volatile Deadline nextConfirmation;
  private volatile Deadline replacedAt = Deadline.NEVER;

  /// The address at which the quorum has last had this node.
  private volatile @Nullable Voter stored;

  /// The number of calls in progress in which the engine may adopt other voters.
  @GuardedBy("lock")
  private int changes;

  /// Whether the engine has had voters from a log entry or a snapshot.
  @GuardedBy("lock")
  private boolean hadStoredVoters;

  private enum Response {
    /// The node is an observer or a voter.
    CONFIRMED,
    IN_PROGRESS,
    NO_LEADER
  }

  /// The engine as this class uses it.
  interface Engine {
    /// Throws `IOException` if the engine is not open.
    RaftServer.Division division() throws IOException;

    /// Sets whether the node may be a candidate. A candidate that is not a voter would make the
    /// engine shut down.
    void standForElection(boolean allowed) throws IOException;

    boolean isClosing();

    /// Ends the node.
    void fail(IOException reason);
  }

  Membership(
      Host host,
      QuorumTransport transport,
      Predicate<Voter> mayCall,
      QuorumSettings settings,
      long incarnation,
      Engine engine)
      throws IOException {
    this.host = host;
    this.transport = transport;
    this.mayCall = mayCall;
    this.self = Peers.peer(settings.self());
    this.directory = settings.directory();
    this.isCatchingUp = host.disk().exists(directory.resolve(CATCHING_UP));
    this.engine = engine;
    this.incarnation = incarnation;
    this.nextConfirmation = host.clock().deadlineIn(CONFIRMATION_INTERVAL);
  }

  /// Acts on the newest configuration on this node, committed or not. Called by any thread when
  /// there may be a new one.
  void review() throws IOException {
    lock.lock();
    try {
      RaftConfiguration newest = engine.division().getRaftConf();
      if (hadStoredVoters && newest.getLogEntryIndex() < 0) {
        // An append has discarded the voters of an unfinished snapshot. The engine falls back to
        // those in the settings, which may be long out of date, until the log brings others.
        engine.standForElection(false);
        return;
      }
      hadStoredVoters = newest.getLogEntryIndex() >= 0;
      boolean votes = isAmong(newest.getCurrentPeers());
      engine.standForElection(
          votes && changes == 0 && !(isCatchingUp && newest.getCurrentPeers().size() == 1));
      if (newest.getCurrentPeers().isEmpty()) {
        return; // a new node that has not been added yet
      }
      Stream.of(
              newest.getCurrentPeers(),
              newest.getPreviousPeers(),
              newest.getCurrentPeers(RaftPeerRole.LISTENER))
          .flatMap(Collection::stream)
          .filter(peer -> peer.getId().equals(self.getId()))
          .findFirst()
          .ifPresent(peer -> stored = Peers.voter(peer));
      if (!votes && !isAmong(newest.getCurrentPeers(RaftPeerRole.LISTENER))) {
        onForgotten();
      }
    } finally {
      lock.unlock();
    }
  }

  boolean isCatchingUp() {
    return isCatchingUp;
  }

  /// Whether a new directory is passing configurations from before its time. Their addresses may
  /// lead to other nodes by now, such as the cluster that this one was copied from.
  boolean isReplaying() {
    Voter own = stored;
    return isCatchingUp && (own == null || !Addresses.isAt(own, Peers.voter(self)));
  }

  void noteCaughtUp() throws IOException {
    if (isCatchingUp) {
      host.disk().delete(directory.resolve(CATCHING_UP));
      host.disk().forceDirectory(directory);
      isCatchingUp = false;
      review();
    }
  }

  /// Makes a call in which the engine may adopt voters that this node is not among. The node is no
  /// candidate meanwhile, because the election timer may expire before the call returns, for
  /// example while the engine forces a file.
  <T> T whileVotersChange(CheckedSupplier<T, IOException> call) throws IOException {
    try {
      countChange(1);
      return call.get();
    } finally {
      countChange(-1);
    }
  }

  private void countChange(int difference) throws IOException {
    lock.lock();
    try {
      changes += difference;
      review();
    } finally {
      lock.unlock();
    }
  }

  /// Asks the leader periodically whether it still knows this node, unless the node is a voter that
  /// hears from a leader. A node that is down does not learn of its removal, and the leader removes
  /// an observer too, as the first step of a promotion that may then fail.
  void confirm() throws IOException {
    RaftServer.Division division = engine.division();
    Collection<RaftPeer> voters = division.getRaftConf().getCurrentPeers();
    if (voters.isEmpty() || (isAmong(voters) && division.getInfo().getLeaderId() != null)) {
      replacedAt = Deadline.NEVER;
      nextConfirmation = host.clock().deadlineIn(CONFIRMATION_INTERVAL);
    } else if (host.clock().isPast(nextConfirmation)) {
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
    Clock clock = host.clock();
    Deadline warning = clock.deadlineIn(WARNING_INTERVAL);
    try {
      while (!engine.isClosing()) {
        Response response = requestObserverRole();
        if (response == Response.CONFIRMED) {
          return;
        }
        replacedAt = Deadline.NEVER;
        if (clock.isPast(warning)) {
          warning = clock.deadlineIn(WARNING_INTERVAL);
          warn(response);
        }
        clock.sleep(PAUSE);
      }
    } catch (IOException e) {
      LOG.debug("The metadata quorum was closed: {}", e.getMessage());
    } finally {
      isAsking.set(false);
    }
  }

  private void warn(Response response) throws IOException {
    if (response == Response.IN_PROGRESS) {
      LOG.warn(
          "The leader of the metadata quorum has not added this node as an observer yet. Check that"
              + " it can connect to {}",
          self.getAddress());
    } else {
      LOG.warn(
          "This node finds no leader of the metadata quorum through the nodes {}. Start a majority"
              + " of the voters. If all of those nodes were replaced, start this one with"
              + " process.roles=broker and controller.quorum.bootstrap.servers",
          others().stream().map(Voter::nodeId).toList());
    }
  }

  /// The other voters and observers in this node's configuration. A voter may have taken over the
  /// address of a dead observer, and a call for that one would close the voter's connections.
  private List<Voter> others() throws IOException {
    Nodes nodes = Nodes.of(engine.division().getRaftConf());
    Stream<Voter> observers =
        nodes.observers().stream()
            .filter(
                each -> nodes.voters().stream().noneMatch(voter -> Addresses.isAt(voter, each)));
    return Stream.concat(nodes.voters().stream(), observers)
        .filter(each -> !Peers.id(each).equals(self.getId()))
        .toList();
  }

  /// Asks all known nodes, since any of them may be the leader or know it.
  private Response requestObserverRole() throws IOException, InterruptedException {
    if (engine.division().getInfo().isLeader()) {
      return Response.CONFIRMED;
    }
    Response result = Response.NO_LEADER;
    for (Voter other : others()) {
      try {
        ByteBuffer response = request(other);
        if (RpcMessage.isRedirect(response)) {
          // The leader may have been added after this node's configuration.
          response = request(Peers.decode(RpcMessage.content(response)));
        }
        endIfReplaced(RpcMessage.answered(response));
        return Response.CONFIRMED;
      } catch (IOException e) {
        // A node that does not lead fails otherwise.
        result = e instanceof ServerNotReadyException ? Response.IN_PROGRESS : result;
        LOG.debug(
            "Node {} does not make this node an observer: {}", other.nodeId(), e.getMessage());
      }
    }
    return result;
  }

  /// Ends a removed node whose id another voter has now: no leader will ever call it. One response
  /// proves nothing, because the other address may be a second name of this node. But then the node
  /// soon hears from the leader.
  private void endIfReplaced(ByteBuffer voterElsewhere) throws IOException {
    if (!voterElsewhere.hasRemaining()) {
      replacedAt = Deadline.NEVER;
    } else if (replacedAt.isNever()) {
      replacedAt = host.clock().deadlineIn(REPLACED_LIMIT);
    } else if (host.clock().isPast(replacedAt)) {
      Voter other = Peers.decode(voterElsewhere);
      engine.fail(
          new MetadataLogException(
              "This node was replaced: voter %d runs at %s:%d now. Do not start it again, and keep its directories if they have the only replicas of partitions. To add it as a new node, give it empty data directories, a node.id of its own, and controller.quorum.bootstrap.servers instead of controller.quorum.voters. If it belongs to a copy of the cluster, list the voters of the copy in controller.quorum.voters"
                  .formatted(other.nodeId(), other.host(), other.port())));
    }
  }

  private ByteBuffer request(Voter to) throws IOException, InterruptedException {
    ByteBuffer message = RpcMessage.of(RpcMessage.OBSERVE, Peers.encode(addressFor(to)));
    return transport.call(to, message, host.clock().deadlineIn(ATTEMPT));
  }

  /// The address in the settings may never have been used, or be out of date. So this node keeps
  /// its stored one while that leads to it. A copy does not have its original's address tried.
  private Voter addressFor(Voter caller) throws IOException, InterruptedException {
    Voter own = Peers.voter(self);
    Voter earlier = stored;
    if (earlier == null || Addresses.isAt(earlier, own) || !mayCall.test(earlier)) {
      return own;
    }
    LinkChecks links = new LinkChecks(host.clock(), transport);
    if (links.reaches(caller, earlier, incarnation).orElse(false)) {
      return earlier;
    }
    if (links.reaches(caller, own, incarnation).orElse(false)) {
      stored = own; // Each further try of a dead address would cost a timeout.
    }
    return own;
  }
}
