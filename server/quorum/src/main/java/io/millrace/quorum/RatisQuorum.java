package io.millrace.quorum;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import io.millrace.metadata.CommandFailedException;
import io.millrace.metadata.log.Quorum;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ErrorCode;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.protocol.exceptions.ReconfigurationInProgressException;
import org.apache.ratis.protocol.exceptions.ReconfigurationTimeoutException;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.util.Timestamp;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Describes and changes the engine's set of voters. The leader changes one voter at a time.
///
/// A removed voter continues as an observer (a listener, in Ratis), because its node may hold
/// partitions and needs the metadata. It requests that itself ([Membership]). Removing an observer
/// forgets a node that no longer runs.
final class RatisQuorum implements Quorum {
  private static final Logger LOG = LoggerFactory.getLogger(RatisQuorum.class);

  /// The pause before a change is retried.
  private static final Duration PAUSE = Duration.ofMillis(20);

  private static final Duration MOMENT = Duration.ofSeconds(1);

  /// How long the engine may take to transfer leadership to another voter.
  private static final Duration LONGEST_TRANSFER = Duration.ofSeconds(10);

  private final Clock clock;
  private final QuorumSettings settings;
  private final Addresses addresses;
  private final RunningEngine engine;
  private final LogStateMachine machine;
  private final Leader leader;
  private final Followers followers;

  /// When each lagging follower was last caught up, in wall-clock milliseconds.
  private final ConcurrentMap<RaftPeerId, Long> caughtUpMs = new ConcurrentHashMap<>();

  /// Held from the first to the last step of a change.
  private final ReentrantLock changing = new ReentrantLock();

  RatisQuorum(
      Clock clock,
      QuorumSettings settings,
      Addresses addresses,
      RunningEngine engine,
      LogStateMachine machine,
      Leader leader,
      Followers followers) {
    this.clock = clock;
    this.settings = settings;
    this.addresses = addresses;
    this.engine = engine;
    this.machine = machine;
    this.leader = leader;
    this.followers = followers;
  }

  @Override
  public Description describe() {
    RaftServer.Division division;
    try {
      division = engine.division();
    } catch (IOException e) {
      return new Description(NOBODY, -1, -1, List.of(), List.of(), List.of());
    }
    @Nullable RaftPeerId leaderId = division.getInfo().getLeaderId();
    RaftConfiguration kept = division.getRaftConf();
    List<Voter> voters = Peers.voters(kept.getCurrentPeers());
    List<Replica> replicas = new ArrayList<>();
    for (Voter voter : voters) {
      replicas.add(replica(division, voter));
    }
    return new Description(
        leaderId == null ? NOBODY : Peers.nodeId(leaderId),
        Math.toIntExact(division.getInfo().getCurrentTerm()),
        machine.nextOffset(),
        voters.stream().map(voter -> withCurrentAddress(kept, voter)).toList(),
        replicas,
        observers(division).stream().map(each -> replica(division, each)).toList());
  }

  @Override
  public boolean hasLeaderLease() {
    RaftServer.Division division;
    try {
      division = engine.division();
    } catch (IOException e) {
      return false;
    }
    return division.getInfo().isLeader()
        && isFollowedByMajority(division.getRaftConf().getCurrentPeers())
        && isFollowedByMajority(division.getRaftConf().getPreviousPeers());
  }

  /// Uses the send time of a message. Followers start their election timeout when they receive it,
  /// which is later.
  private boolean isFollowedByMajority(Collection<RaftPeer> voters) {
    long following =
        voters.stream()
            .map(RaftPeer::getId)
            .filter(
                id ->
                    isRecent(
                        id,
                        FollowerInfo::getLastRespondedAppendEntriesSendTime,
                        settings.electionTimeoutMin()))
            .count();
    return voters.isEmpty() || following > voters.size() / 2;
  }

  /// The voter with its current address. The log may still have the address from when it became a
  /// voter.
  private Voter withCurrentAddress(RaftConfiguration kept, Voter voter) {
    return Peers.id(voter).equals(engine.id()) ? settings.self() : addresses.now(kept, voter);
  }

  /// Stores the new addresses of moved voters in the quorum, if this node leads and all of them
  /// respond. Otherwise a node that is added later would not find them. Does not block; called
  /// periodically. Throws `IOException` once the engine is closed.
  void keepAddresses() throws IOException {
    RaftServer.Division division = engine.division();
    RaftConfiguration kept = division.getRaftConf();
    boolean isDue =
        addresses.haveChanged(kept) && division.getInfo().isLeaderReady() && doAllAnswer(kept);
    if (!isDue || !changing.tryLock()) {
      return;
    }
    try {
      Nodes now = new Nodes(Peers.voters(kept.getCurrentPeers()), observers(division));
      List<Voter> moved = now.voters().stream().map(voter -> addresses.now(kept, voter)).toList();
      // The engine does not see a new address as a change, but it does see a new priority. The
      // value does not matter, since all voters have the same.
      int priority = 1 - Objects.requireNonNull(kept.getPeer(engine.id())).getPriority();
      var _ = begin(now, now.withVoters(moved), priority);
    } finally {
      changing.unlock();
    }
  }

  /// Whether all voters follow this leader. Its first entry repeats the configuration.
  private boolean doAllAnswer(RaftConfiguration kept) {
    return kept.getCurrentPeers().stream()
        .map(RaftPeer::getId)
        .allMatch(id -> id.equals(engine.id()) || matchIndex(id) >= kept.getLogEntryIndex());
  }

  private long matchIndex(RaftPeerId id) {
    return followers.info(id).map(FollowerInfo::getMatchIndex).orElse(-1L);
  }

  private static List<Voter> observers(RaftServer.Division division) {
    return Peers.voters(division.getRaftConf().getCurrentPeers(RaftPeerRole.LISTENER));
  }

  private Replica replica(RaftServer.Division division, Voter voter) {
    RaftPeerId id = Peers.id(voter);
    if (id.equals(division.getId())) {
      long end = Math.max(leader.endOffset(), machine.nextOffset());
      return new Replica(voter.nodeId(), voter.directoryId(), end, -1, -1);
    }
    Optional<FollowerInfo> info =
        division.getInfo().isLeader() ? followers.info(id) : Optional.empty();
    if (info.isEmpty()) {
      return new Replica(voter.nodeId(), voter.directoryId(), -1, -1, -1);
    }
    FollowerInfo follower = info.get();
    long seenMs = clock.wallMs() - follower.getLastRpcResponseTime().elapsedTimeMs();
    if (follower.getMatchIndex() >= division.getRaftLog().getLastCommittedIndex()) {
      caughtUpMs.put(id, seenMs);
    }
    return new Replica(
        voter.nodeId(),
        voter.directoryId(),
        machine.endOffset(follower.getMatchIndex()),
        seenMs,
        caughtUpMs.getOrDefault(id, -1L));
  }

  /// The voters and observers of the quorum.
  private record Nodes(List<Voter> voters, List<Voter> observers) {
    Nodes withVoters(List<Voter> others) {
      return new Nodes(others, observers);
    }

    Nodes withObservers(List<Voter> others) {
      return new Nodes(voters, others);
    }
  }

  @Override
  public void addVoter(Voter voter, Deadline deadline)
      throws CommandFailedException, InterruptedException {
    beginChanging(deadline);
    try {
      add(voter, deadline);
    } finally {
      changing.unlock();
    }
  }

  /// Waits for short changes in progress, such as a removed voter becoming an observer.
  private void beginChanging(Deadline deadline)
      throws CommandFailedException, InterruptedException {
    Deadline soon = clock.deadlineIn(MOMENT);
    while (!changing.tryLock()) {
      if (clock.isPast(soon) || clock.isPast(deadline)) {
        throw new CommandFailedException(
            ErrorCode.REQUEST_TIMED_OUT,
            "Another voter is being added or removed. Try again when that is done");
      }
      clock.sleep(PAUSE);
    }
  }

  @GuardedBy("changing")
  private void add(Voter voter, Deadline deadline)
      throws CommandFailedException, InterruptedException {
    int id = voter.nodeId();
    Nodes before = nodesAsLeader();
    if (before.voters().stream().anyMatch(each -> each.nodeId() == id)) {
      throw new CommandFailedException(
          ErrorCode.DUPLICATE_VOTER,
          "Node %d is a voter already. Remove it first, if its directory was lost".formatted(id));
    }
    // The engine assumes that a former observer still has its log, but its directory may have been
    // wiped. Only for a new node does it wait until the node has caught up.
    change(now -> now.withObservers(without(now.observers(), id)), deadline);
    change(
        now -> {
          List<Voter> grown = new ArrayList<>(without(now.voters(), id));
          grown.add(voter);
          return new Nodes(grown, without(now.observers(), id));
        },
        deadline);
  }

  @Override
  public void removeVoter(int nodeId, Uuid directoryId, Deadline deadline)
      throws CommandFailedException, InterruptedException {
    beginChanging(deadline);
    try {
      remove(nodeId, directoryId, deadline);
    } finally {
      changing.unlock();
    }
  }

  @GuardedBy("changing")
  private void remove(int nodeId, Uuid directoryId, Deadline deadline)
      throws CommandFailedException, InterruptedException {
    Nodes before = nodesAsLeader();
    if (find(before.observers(), nodeId, directoryId).isPresent()) {
      change(now -> now.withObservers(without(now.observers(), nodeId)), deadline);
      return;
    }
    Voter leaving =
        find(before.voters(), nodeId, directoryId)
            .orElseThrow(
                () ->
                    new CommandFailedException(
                        ErrorCode.VOTER_NOT_FOUND, "Node " + nodeId + " is not a voter"));
    if (before.voters().size() == 1) {
      throw new CommandFailedException(
          ErrorCode.INVALID_REQUEST,
          "Node %d is the last voter. Add another one first".formatted(nodeId));
    }
    if (Peers.id(leaving).equals(engine.id())) {
      try {
        handLeadershipOver(deadline);
      } catch (CommandFailedException e) {
        // A voter other than the intended one may have become leader, and can do the rest.
        var _ = divisionAsLeader();
        throw e;
      }
      throw new CommandFailedException(
          ErrorCode.NOT_CONTROLLER,
          "Node %d has handed the leadership over, so that the new leader can remove it"
              .formatted(nodeId));
    }
    awaitMajority(without(before.voters(), nodeId), nodeId, deadline);
    change(now -> now.withVoters(without(now.voters(), nodeId)), deadline);
  }

  /// Waits until the other voters have a majority without the one that leaves. Otherwise they would
  /// have no leader afterwards, and could not undo the removal. Only new responses count, because a
  /// voter may have died a moment ago.
  private void awaitMajority(List<Voter> others, int leaving, Deadline deadline)
      throws CommandFailedException, InterruptedException {
    long beginNs = clock.nanos();
    while (true) {
      Duration since = Duration.ofNanos(clock.nanos() - beginNs);
      long inTouch =
          others.stream()
              .map(Peers::id)
              .filter(id -> isRecent(id, FollowerInfo::getLastRpcResponseTime, since))
              .count();
      if (inTouch > others.size() / 2) {
        return;
      }
      if (clock.isPast(deadline)) {
        throw new CommandFailedException(
            ErrorCode.REQUEST_TIMED_OUT,
            "Without node %d there are %d voters, of whom %d answer: no majority. Start the others first"
                .formatted(leaving, others.size(), inTouch));
      }
      clock.sleep(PAUSE);
    }
  }

  /// Whether a voter's `time` is no older than `limit`. Always true for this node.
  private boolean isRecent(RaftPeerId id, Function<FollowerInfo, Timestamp> time, Duration limit) {
    return id.equals(engine.id())
        || followers
            .info(id)
            .map(time)
            .filter(then -> then.elapsedTimeMs() < limit.toMillis())
            .isPresent();
  }

  /// Makes a node that was removed from the voters an observer. Returns whether it is one by now,
  /// or a voter again. If not, the node must ask again.
  boolean observe(Voter node) throws CommandFailedException {
    if (!changing.tryLock()) {
      return false;
    }
    try {
      Nodes now = nodesAsLeader();
      if (Stream.concat(now.voters().stream(), now.observers().stream())
          .anyMatch(each -> Peers.id(each).equals(Peers.id(node)))) {
        return true;
      }
      List<Voter> following = new ArrayList<>(without(now.observers(), node.nodeId()));
      following.add(node);
      var _ = begin(now, now.withObservers(following));
      return false;
    } finally {
      changing.unlock();
    }
  }

  private static Optional<Voter> find(List<Voter> nodes, int nodeId, Uuid directoryId) {
    return nodes.stream()
        .filter(each -> each.nodeId() == nodeId && each.directoryId().equals(directoryId))
        .findFirst();
  }

  private static List<Voter> without(List<Voter> nodes, int nodeId) {
    return nodes.stream().filter(each -> each.nodeId() != nodeId).toList();
  }

  private Nodes nodesAsLeader() throws CommandFailedException {
    RaftServer.Division division = divisionAsLeader();
    return new Nodes(Peers.voters(division.getRaftConf().getCurrentPeers()), observers(division));
  }

  private RaftServer.Division divisionAsLeader() throws CommandFailedException {
    try {
      RaftServer.Division division = engine.division();
      if (division.getInfo().isLeaderReady()) {
        return division;
      }
    } catch (IOException e) {
      throw Replies.failed(e);
    }
    throw new CommandFailedException(
        ErrorCode.NOT_CONTROLLER, "This node does not lead the metadata quorum");
  }

  /// Changes the voters or observers, retrying until `deadline`. Another change may be in progress,
  /// such as a node becoming an observer, or a new voter may be slow to catch up. `wanted` is
  /// applied to the current state on each attempt, so that no concurrent change is undone.
  private void change(UnaryOperator<Nodes> wanted, Deadline deadline)
      throws CommandFailedException, InterruptedException {
    while (true) {
      Nodes now = nodesAsLeader();
      Nodes next = wanted.apply(now);
      if (next.equals(now)) {
        return;
      }
      int epoch = describe().leaderEpoch();
      CompletableFuture<RaftClientReply> answer = begin(now, next);
      try {
        Replies.await(answer, clock, deadline);
        return;
      } catch (CommandFailedException e) {
        @Nullable Throwable failure = Replies.failure(answer);
        if (failure instanceof IllegalStateException) {
          throw resignAfter(failure, epoch);
        }
        boolean passes =
            failure instanceof ReconfigurationInProgressException
                || failure instanceof ReconfigurationTimeoutException;
        if (!passes || clock.isPast(deadline)) {
          throw e;
        }
        clock.sleep(PAUSE);
      }
    }
  }

  /// The engine can keep the log appender of a node that has left. Adding that node fails halfway,
  /// and the engine then refuses every change until its term ends.
  private CommandFailedException resignAfter(Throwable failure, int epoch)
      throws InterruptedException {
    LOG.warn(
        "Starting a new election, because the voters cannot change in epoch {}: {}",
        epoch,
        failure.toString());
    return engine.resign(epoch, clock)
        ? new CommandFailedException(
            ErrorCode.NOT_CONTROLLER,
            "The leader has resigned, so that the next one can change the voters")
        : Replies.failed(failure);
  }

  private CompletableFuture<RaftClientReply> begin(Nodes now, Nodes next) {
    return begin(now, next, 0);
  }

  /// Begins a change, which fails if the voters and observers are not those in `now`.
  private CompletableFuture<RaftClientReply> begin(Nodes now, Nodes next, int priority) {
    try {
      SetConfigurationRequest.Arguments change =
          SetConfigurationRequest.Arguments.newBuilder()
              .setMode(SetConfigurationRequest.Mode.COMPARE_AND_SET)
              .setServersInCurrentConf(Peers.peers(now.voters()))
              .setListenersInCurrentConf(Peers.peers(now.observers()))
              .setServersInNewConf(
                  Peers.peers(next.voters()).stream()
                      .map(peer -> RaftPeer.newBuilder(peer).setPriority(priority).build())
                      .toList())
              .setListenersInNewConf(Peers.peers(next.observers()))
              .build();
      return engine.configure(change);
    } catch (IOException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  /// Transfers leadership to the voter with the longest log, if this node leads and is not the only
  /// voter.
  void handLeadershipOver(Deadline deadline) throws CommandFailedException, InterruptedException {
    Optional<RaftPeerId> heir =
        nodesAsLeader().voters().stream()
            .map(Peers::id)
            .filter(id -> !id.equals(engine.id()))
            .max(Comparator.comparingLong(this::matchIndex));
    if (heir.isEmpty()) {
      return;
    }
    long leftMs = deadline.remainingNanos(clock.nanos()) / 1_000_000;
    Duration limit = Duration.ofMillis(Math.clamp(leftMs, 1, LONGEST_TRANSFER.toMillis()));
    try {
      Replies.await(engine.transferLeadership(heir.get(), limit), clock, deadline);
    } catch (IOException e) {
      throw Replies.failed(e);
    }
  }
}
