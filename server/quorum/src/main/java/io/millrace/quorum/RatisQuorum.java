package io.millrace.quorum;

import static io.millrace.quorum.Reconfigurations.Nodes.without;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import io.millrace.metadata.CommandFailedException;
import io.millrace.metadata.log.Quorum;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.quorum.Reconfigurations.Nodes;
import io.millrace.quorum.engine.Followers;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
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

  /// The pause between two looks at a condition.
  private static final Duration PAUSE = Duration.ofMillis(20);

  private static final Duration MOMENT = Duration.ofSeconds(1);

  /// New addresses are stored within this time once all voters run.
  private static final Duration STORING_WAIT = Duration.ofSeconds(10);

  /// How long the engine may take to transfer leadership to another voter.
  private static final Duration LONGEST_TRANSFER = Duration.ofSeconds(10);

  private final Clock clock;
  private final QuorumSettings settings;
  private final Addresses addresses;
  private final RunningEngine engine;
  private final LogStateMachine machine;
  private final Leader leader;
  private final Followers followers;
  private final Candidates candidates;
  private final LinkChecks links;
  private final Reconfigurations changes;

  /// When each lagging follower was last caught up, in wall-clock milliseconds.
  private final ConcurrentMap<RaftPeerId, Long> caughtUpMs = new ConcurrentHashMap<>();

  private final List<Voter> adding = new CopyOnWriteArrayList<>();

  /// Held from the first to the last step of a change.
  private final ReentrantLock changing = new ReentrantLock();

  RatisQuorum(
      Clock clock,
      QuorumSettings settings,
      Addresses addresses,
      RunningEngine engine,
      LogStateMachine machine,
      Leader leader,
      Followers followers,
      QuorumTransport transport) {
    this.clock = clock;
    this.settings = settings;
    this.addresses = addresses;
    this.engine = engine;
    this.machine = machine;
    this.leader = leader;
    this.followers = followers;
    this.candidates =
        new Candidates(clock, transport, engine::division, machine::endOffsetAt, this::checkIsNew);
    this.links = new LinkChecks(clock, transport);
    this.changes = new Reconfigurations(clock, engine, followers);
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
    List<Voter> current = voters.stream().map(voter -> addresses.now(kept, voter)).toList();
    return new Description(
        leaderId == null ? NOBODY : Peers.nodeId(leaderId),
        Math.toIntExact(division.getInfo().getCurrentTerm()),
        machine.nextOffset(),
        // Brokers that find no leader here would try the other voters.
        leaderId != null || current.stream().allMatch(addresses.guard()::mayCall)
            ? current
            : List.of(),
        replicas,
        Nodes.of(kept).observers().stream().map(each -> replica(division, each)).toList());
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

  /// Stores the new addresses of moved voters in the quorum, if this node leads and all of them
  /// respond. Otherwise a node that is added later would not find them. Does not block; called
  /// periodically. Throws `IOException` once the engine is closed.
  void keepAddresses() throws IOException {
    RaftServer.Division division = engine.division();
    RaftConfiguration kept = division.getRaftConf();
    boolean isDue =
        addresses.haveChanged(kept)
            && addresses.areChecked(kept)
            && division.getInfo().isLeaderReady()
            && doAllAnswer(kept);
    if (!isDue || !changing.tryLock()) {
      return;
    }
    try {
      Nodes now = Nodes.of(kept);
      List<Voter> moved = now.voters().stream().map(voter -> addresses.now(kept, voter)).toList();
      // The engine does not see a new address as a change, but it does see a new priority. The
      // value does not matter, since all voters have the same.
      int priority = 1 - Objects.requireNonNull(kept.getPeer(engine.id())).getPriority();
      // The observers may be those of the cluster that this one was copied from. They go first,
      // while no call reaches them.
      boolean dropsObservers = !now.observers().stream().allMatch(addresses.guard()::mayCall);
      var _ =
          changes.begin(
              now, dropsObservers ? now.withObservers(List.of()) : now.withVoters(moved), priority);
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

  /// See [LogStateMachine#endOffsetAt].
  long endOffsetAt(long index) {
    return machine.endOffsetAt(index);
  }

  private long matchIndex(RaftPeerId id) {
    return followers.info(id).map(FollowerInfo::getMatchIndex).orElse(-1L);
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

  @Override
  public void addVoter(Voter voter, Deadline deadline)
      throws CommandFailedException, InterruptedException {
    addVoter(voter, _ -> {}, deadline);
  }

  @Override
  public void addVoter(Voter voter, Admission admission, Deadline deadline)
      throws CommandFailedException, InterruptedException {
    adding.add(voter);
    try {
      awaitStoredAddresses(voter, deadline);
      Candidates.Pong response = candidates.awaitResponse(voter, deadline);
      Optional<Voter> observer =
          find(changes.nodesAsLeader().observers(), voter.nodeId(), voter.directoryId());
      if (observer.isPresent()) {
        candidates.refuseNamesake(voter, response, observer.get());
      }
      admission.check(response.candidate());
      if (!response.candidate().isReady()) {
        observeUntilReady(voter, response.candidate(), deadline);
        if (!links.hasTime(deadline)) {
          throw Candidates.stillStarting(voter);
        }
      }
      // A node whose links fail asks again and again, and has to be removable meanwhile.
      adding.remove(voter);
      try {
        List<Voter> reached =
            links.await(voter, () -> respondingFollowers(voter, admission), deadline);
        // A node of an earlier version has no metadata yet, and so may refuse brokers that it
        // accepts later.
        if (!response.candidate().equals(Candidate.UNKNOWN)) {
          admission.checkReady(reached, response.incarnation());
        }
      } finally {
        adding.add(voter);
      }
      admission.confirm(response.candidate());
      replaceObserver(voter, now -> now.withVoter(voter), deadline);
    } finally {
      adding.remove(voter);
    }
  }

  /// A new node knows only the stored addresses.
  private void awaitStoredAddresses(Voter node, Deadline deadline)
      throws CommandFailedException, InterruptedException {
    Deadline limit = clock.deadlineIn(STORING_WAIT);
    while (addresses.guard().isActive()
        && addresses.haveChanged(changes.divisionAsLeader().getRaftConf())) {
      checkIsNew(node);
      if (!links.hasTime(deadline) || clock.isPast(limit)) {
        throw notStoredYet(node.nodeId());
      }
      clock.sleep(PAUSE);
    }
  }

  private static CommandFailedException notStoredYet(int nodeId) {
    return new CommandFailedException(
        ErrorCode.REQUEST_TIMED_OUT,
        "The new addresses of the voters are not stored yet, so node %d would not find the others. Start or remove the voters that are down first"
            .formatted(nodeId));
  }

  private List<Voter> respondingFollowers(Voter candidate, Admission admission)
      throws CommandFailedException {
    RaftServer.Division division = changes.divisionAsLeader();
    RaftConfiguration kept = division.getRaftConf();
    Duration limit = Duration.ofMillis(division.properties().maxRpcTimeoutMs());
    Nodes nodes = Nodes.of(kept);
    Stream<Voter> observers =
        nodes.observers().stream()
            .filter(
                each -> each.nodeId() != candidate.nodeId() && admission.isServing(each.nodeId()));
    return Stream.concat(nodes.voters().stream(), observers)
        .filter(each -> !Peers.id(each).equals(engine.id()))
        .filter(each -> isRecent(Peers.id(each), FollowerInfo::getLastRpcResponseTime, limit))
        .toList();
  }

  @Override
  public boolean isAdding(int nodeId) {
    return adding.stream().anyMatch(each -> each.nodeId() == nodeId);
  }

  private void observeUntilReady(Voter node, Candidate candidate, Deadline deadline)
      throws CommandFailedException, InterruptedException {
    // A repeated request must not interrupt the node's metadata.
    boolean isFollowing =
        !candidate.isEmpty()
            && isRecent(
                Peers.id(node), FollowerInfo::getLastRpcResponseTime, settings.electionTimeoutMin())
            && changes.nodesAsLeader().observers().stream()
                .anyMatch(each -> Addresses.isAt(each, node));
    if (!isFollowing) {
      replaceObserver(node, now -> now, deadline);
    }
    if (!candidates.awaitReady(node, this::tryAddObserver, deadline)) {
      replaceObserver(node, now -> now, deadline);
      throw new CommandFailedException(
          ErrorCode.INVALID_VOTER_KEY,
          "Node %d has stopped during its start, and has no vote. Its log has the reason"
              .formatted(node.nodeId()));
    }
  }

  /// A node may take over the address of one that has stopped.
  private void checkIsNew(Voter voter) throws CommandFailedException {
    int id = voter.nodeId();
    Nodes now = changes.nodesAsLeader();
    if (now.voters().stream().anyMatch(each -> each.nodeId() == id)) {
      throw new CommandFailedException(
          ErrorCode.DUPLICATE_VOTER,
          "Node %d is a voter already. Remove it first, if its directory was lost".formatted(id));
    }
    for (Voter other : Stream.concat(now.voters().stream(), now.observers().stream()).toList()) {
      if (other.nodeId() != id
          && Addresses.isAt(other, voter)
          && isRecent(
              Peers.id(other),
              FollowerInfo::getLastRpcResponseTime,
              settings.electionTimeoutMin())) {
        throw new CommandFailedException(
            ErrorCode.INVALID_VOTER_KEY,
            "%s:%d is the address of node %d. Give the controller listener of node %d"
                .formatted(voter.host(), voter.port(), other.nodeId(), id));
      }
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

  /// Takes a node out of the observers, and then makes a change. The engine assumes that an
  /// observer still has its log, but its directory may have been wiped. Only for a new node does it
  /// wait until the node has caught up.
  private void replaceObserver(Voter node, UnaryOperator<Nodes> change, Deadline deadline)
      throws CommandFailedException, InterruptedException {
    beginChanging(deadline);
    try {
      checkIsNew(node);
      // An observer with the same address is dead, and calls to it would disturb the new node's.
      UnaryOperator<Nodes> removal =
          now ->
              now.withObservers(
                  without(now.observers(), node.nodeId()).stream()
                      .filter(each -> !Addresses.isAt(each, node))
                      .toList());
      Predicate<Nodes> isOut = now -> removal.apply(now).equals(now);
      // The node's own request to observe may take effect between the two steps. If the engine
      // promoted it from there, it could stay in its start, and neither vote nor lead.
      do {
        changes.make(removal, deadline);
        changes.make(now -> isOut.test(now) ? change.apply(now) : now, deadline);
      } while (!isOut.test(changes.nodesAsLeader()));
    } finally {
      changing.unlock();
    }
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
    Nodes before = changes.nodesAsLeader();
    if (find(before.observers(), nodeId, directoryId).isPresent()) {
      changes.make(now -> now.withObservers(without(now.observers(), nodeId)), deadline);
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
    // A former voter knows only the stored addresses.
    if (addresses.isMoving(changes.divisionAsLeader().getRaftConf(), leaving)
        && isRecent(
            Peers.id(leaving),
            FollowerInfo::getLastRpcResponseTime,
            settings.electionTimeoutMax())) {
      throw notStoredYet(nodeId);
    }
    if (Peers.id(leaving).equals(engine.id())) {
      try {
        handLeadershipOver(deadline);
      } catch (CommandFailedException e) {
        // A voter other than the intended one may have become leader, and can do the rest.
        var _ = changes.divisionAsLeader();
        throw e;
      }
      throw new CommandFailedException(
          ErrorCode.NOT_CONTROLLER,
          "Node %d has handed the leadership over, so that the new leader can remove it"
              .formatted(nodeId));
    }
    awaitMajority(without(before.voters(), nodeId), nodeId, deadline);
    changes.make(now -> now.withVoters(without(now.voters(), nodeId)), deadline);
  }

  /// Waits until the other voters have a majority without the one that leaves. Otherwise they would
  /// have no leader afterwards, and could not undo the removal. Only new responses count, because a
  /// voter may have died a moment ago.
  private void awaitMajority(List<Voter> others, int leaving, Deadline deadline)
      throws CommandFailedException, InterruptedException {
    long beginNs = clock.nanos();
    while (true) {
      var _ = changes.divisionAsLeader(); // A former leader gets no responses.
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

  /// Makes a node that is no voter an observer at its present address. Returns whether it is one by
  /// now, or a voter again. If not, the node must ask again.
  boolean observe(Voter node) throws CommandFailedException, InterruptedException {
    Nodes before = changes.nodesAsLeader();
    boolean isKnown =
        Stream.concat(before.voters().stream(), before.observers().stream())
            .anyMatch(each -> each.nodeId() == node.nodeId());
    return (isKnown || candidates.hasSameHistory(node)) && tryAddObserver(node);
  }

  private boolean tryAddObserver(Voter node) throws CommandFailedException, InterruptedException {
    if (!changing.tryLock()) {
      return false;
    }
    try {
      Nodes now = changes.nodesAsLeader();
      Optional<Voter> known = find(now.observers(), node.nodeId(), node.directoryId());
      if (find(now.voters(), node.nodeId(), node.directoryId()).isPresent()
          || known.filter(each -> Addresses.isAt(each, node)).isPresent()) {
        return true;
      }
      if (known.isPresent()
          && isRecent(
              Peers.id(node),
              FollowerInfo::getLastRpcResponseTime,
              settings.electionTimeoutMax())) {
        return false; // It still responds at its known address, so this may be a copy of it.
      }
      // The engine does not see a new address as a change. The next request adds the node again.
      if (known.isEmpty()) {
        changes.attempt(now, now.withObserver(node));
      } else {
        LOG.info("Node {} has moved to {}:{}", node.nodeId(), node.host(), node.port());
        changes.attempt(now, now.withObservers(without(now.observers(), node.nodeId())));
      }
      return false;
    } finally {
      changing.unlock();
    }
  }

  /// The voter that has the id of `node` and responds to this leader at another address.
  Optional<Voter> findElsewhere(Voter node) throws CommandFailedException {
    Duration limit = settings.electionTimeoutMax();
    return find(changes.nodesAsLeader().voters(), node.nodeId(), node.directoryId())
        .filter(each -> !Addresses.isAt(each, node))
        .filter(each -> isRecent(Peers.id(each), FollowerInfo::getLastRpcResponseTime, limit));
  }

  private static Optional<Voter> find(List<Voter> nodes, int nodeId, Uuid directoryId) {
    return nodes.stream()
        .filter(each -> each.nodeId() == nodeId && each.directoryId().equals(directoryId))
        .findFirst();
  }

  /// Transfers leadership to the responding voter with the longest log, if this node leads and is
  /// not the only voter.
  void handLeadershipOver(Deadline deadline) throws CommandFailedException, InterruptedException {
    Optional<RaftPeerId> heir =
        changes.nodesAsLeader().voters().stream()
            .map(Peers::id)
            .filter(id -> !id.equals(engine.id()))
            .max(
                Comparator.comparing(
                        (RaftPeerId id) ->
                            isRecent(
                                id,
                                FollowerInfo::getLastRpcResponseTime,
                                settings.electionTimeoutMin()))
                    .thenComparingLong(this::matchIndex));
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
