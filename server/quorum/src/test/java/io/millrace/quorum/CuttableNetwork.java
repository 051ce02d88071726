package io.millrace.quorum;

import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import io.millrace.metadata.log.Quorum;
import io.millrace.metadata.log.Quorum.Voter;
import java.io.IOException;
import java.net.ConnectException;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.jspecify.annotations.Nullable;

/// Carries messages between the nodes of a test, over links that can be cut in either direction, or
/// on which requests get no response, as if the process at the other end were stopped.
final class CuttableNetwork {
  /// Further processes, which respond to pings only.
  final Set<Voter> twins = ConcurrentHashMap.newKeySet();

  /// The kinds of the messages that [#twins] have received.
  final Set<Byte> sentToTwins = ConcurrentHashMap.newKeySet();

  /// Second names of the nodes.
  final Set<Voter> aliases = ConcurrentHashMap.newKeySet();

  private record Link(int from, int to) {}

  private final Clock clock;
  private final Map<Integer, RatisMetadataLog> nodes = new ConcurrentHashMap<>();

  /// The number of requests that each node is handling.
  private final Map<Integer, AtomicInteger> answering = new ConcurrentHashMap<>();

  private final Set<Link> cut = ConcurrentHashMap.newKeySet();
  private final Set<Link> silent = ConcurrentHashMap.newKeySet();
  private final AtomicInteger unansweredCount = new AtomicInteger();
  private final AtomicInteger snapshotCount = new AtomicInteger();
  private final AtomicReference<@Nullable ByteBuffer> firstChunk = new AtomicReference<>();
  private volatile boolean losesEntries;
  private volatile boolean refusesParts;
  private volatile int withoutNotes = -1;
  private volatile @Nullable Predicate<LogEntryProto> isLost;
  private volatile IntPredicate isLosingNode = _ -> true;
  private volatile long bytesPerSecond = Long.MAX_VALUE;
  private volatile Duration voteDelay = Duration.ZERO;
  private volatile String domain = "";
  private final Map<Integer, String> ownDomains = new ConcurrentHashMap<>();

  CuttableNetwork(Clock clock) {
    this.clock = clock;
  }

  void attach(int node, RatisMetadataLog log) {
    nodes.put(node, log);
  }

  void detach(int node) {
    nodes.remove(node);
  }

  /// Waits until a closed node has answered its last request. Until then, the node may write to its
  /// directory: the request runs on a thread of the node that sent it.
  void awaitAnswered(int node) {
    while (answeredBy(node).get() > 0) {
      LockSupport.parkNanos(Duration.ofMillis(1).toNanos());
    }
  }

  private AtomicInteger answeredBy(int node) {
    return answering.computeIfAbsent(node, _ -> new AtomicInteger());
  }

  void cut(int from, int to) {
    cut.add(new Link(from, to));
  }

  void isolate(int node, Iterable<Integer> others) {
    for (int other : others) {
      cut(node, other);
      cut(other, node);
    }
  }

  /// Requests from `from` to `to` get no response; the other direction still works.
  void silence(int from, int to) {
    silent.add(new Link(from, to));
  }

  /// Nodes are reached at another address from now on.
  void moveTo(String newDomain) {
    domain = newDomain;
  }

  /// One node is reached at another address from now on.
  void move(int node, String newDomain) {
    ownDomains.put(node, newDomain);
  }

  /// A voter with the address at which it is reached.
  Voter whereItIs(Voter voter) {
    return new Voter(
        voter.nodeId(),
        voter.directoryId(),
        voter.listener(),
        TestQuorum.voter(voter.nodeId()).host() + ownDomains.getOrDefault(voter.nodeId(), domain),
        voter.port());
  }

  /// Delivers votes, but drops the entries that leaders send.
  void loseEntries() {
    losesEntries = true;
  }

  /// Drops the notes of [Witnesses] from and to a node.
  void loseNotesOf(int node) {
    withoutNotes = node;
  }

  /// Drops the requests that have such an entry.
  void loseEntriesIf(Predicate<LogEntryProto> condition) {
    loseEntriesTo(_ -> true, condition);
  }

  /// The same for some receivers.
  void loseEntriesTo(IntPredicate receivers, Predicate<LogEntryProto> condition) {
    isLosingNode = receivers;
    isLost = condition;
  }

  private boolean hasLostEntry(int to, ByteBuffer message) throws IOException {
    Predicate<LogEntryProto> condition = isLost;
    return condition != null
        && isLosingNode.test(to)
        && AppendEntriesRequestProto.parseFrom(RpcMessage.content(copy(message)))
            .getEntriesList()
            .stream()
            .anyMatch(condition);
  }

  /// Nodes respond as the versions before [RpcMessage#APPEND_PART] do.
  void refuseParts() {
    refusesParts = true;
  }

  /// Requests are delayed by this rate, and get no response if that exceeds their timeout.
  void limitTo(long rate) {
    bytesPerSecond = rate;
  }

  /// Every vote takes this long, as if it were written to a slow disk.
  void delayVotes(Duration delay) {
    voteDelay = delay;
  }

  void heal() {
    losesEntries = false;
    withoutNotes = -1;
    isLost = null;
    cut.clear();
    silent.clear();
  }

  /// The number of requests that timed out.
  int unansweredCount() {
    return unansweredCount.get();
  }

  /// The number of snapshot chunks sent, whether or not they arrived.
  int snapshotCount() {
    return snapshotCount.get();
  }

  /// The first snapshot chunk that was sent.
  ByteBuffer firstChunk() {
    return copy(Objects.requireNonNull(firstChunk.get()));
  }

  /// The transport of node `from`.
  QuorumTransport from(int from) {
    return (Voter to, ByteBuffer message, Deadline deadline) -> {
      if (RpcMessage.kind(message) == RpcMessage.INSTALL_SNAPSHOT) {
        snapshotCount.incrementAndGet();
        firstChunk.compareAndSet(null, copy(message));
      }
      pass(from, to.nodeId());
      if (RpcMessage.kind(message) == RpcMessage.REQUEST_VOTE
          && !RequestVoteRequestProto.parseFrom(RpcMessage.content(copy(message))).getPreVote()) {
        clock.sleep(voteDelay);
      }
      if (RpcMessage.kind(message) == RpcMessage.APPEND_ENTRIES
          && (losesEntries || hasLostEntry(to.nodeId(), message))) {
        throw new IOException("lost");
      }
      if (RpcMessage.kind(message) == RpcMessage.PROGRESS
          && (from == withoutNotes || to.nodeId() == withoutNotes)) {
        throw new IOException("lost");
      }
      if (refusesParts && RpcMessage.kind(message) == RpcMessage.APPEND_PART) {
        return RpcMessage.error(new IOException(RpcMessage.UNKNOWN_KIND));
      }
      long transferNanos = message.remaining() * 1_000_000_000L / bytesPerSecond;
      boolean isTooLarge = transferNanos > deadline.remainingNanos(clock.nanos());
      if (isTooLarge || silent.contains(new Link(from, to.nodeId()))) {
        clock.sleep(Duration.ofNanos(deadline.remainingNanos(clock.nanos())));
        unansweredCount.incrementAndGet();
        throw new SocketTimeoutException("no answer in time"); // as the broker's connections do
      }
      if (transferNanos > 0) {
        clock.sleep(Duration.ofNanos(transferNanos));
      }
      if (twins.contains(to)) {
        sentToTwins.add(RpcMessage.kind(message));
        return new Candidates.Pong(Quorum.Candidate.UNKNOWN, 1, Candidates.History.UNKNOWN)
            .encode();
      }
      @Nullable RatisMetadataLog node = nodes.get(to.nodeId());
      if (node == null || !(to.equals(whereItIs(to)) || aliases.contains(to))) {
        throw new ConnectException("connection refused");
      }
      answeredBy(to.nodeId()).incrementAndGet();
      try {
        ByteBuffer answer = node.answer(copy(message));
        pass(to.nodeId(), from);
        return copy(answer);
      } finally {
        answeredBy(to.nodeId()).decrementAndGet();
      }
    };
  }

  private void pass(int from, int to) throws IOException {
    if (cut.contains(new Link(from, to))) {
      throw new IOException("the link from " + from + " to " + to + " is cut");
    }
  }

  private static ByteBuffer copy(ByteBuffer bytes) {
    return ByteBuffer.allocate(bytes.remaining()).put(bytes.duplicate()).flip();
  }
}
