package io.millrace.quorum;

import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import io.millrace.metadata.CommandFailedException;
import io.millrace.metadata.log.Quorum.Candidate;
import io.millrace.metadata.log.Quorum.Voter;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ErrorCode;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.function.LongUnaryOperator;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.raftlog.RaftLog;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Asks the nodes that are to become voters who they are, and whether they have started.
///
/// @param endOffsets the offset after an entry of this log, or -1
/// @param precondition checked before each request, so that a wait ends with its reason
record Candidates(
    Clock clock,
    QuorumTransport transport,
    WitnessedEngine.Source engine,
    LongUnaryOperator endOffsets,
    Precondition precondition) {
  private static final Logger LOG = LoggerFactory.getLogger(Candidates.class);

  /// The timeout of one request, which includes its login.
  private static final Duration PING_TIMEOUT = Duration.ofSeconds(10);

  private static final Duration OBSERVER_TIMEOUT = Duration.ofSeconds(1);

  /// A node whose requests fail for this long has stopped.
  private static final Duration SILENCE_LIMIT = Duration.ofSeconds(3);

  @FunctionalInterface
  interface Precondition {
    void check(Voter node) throws CommandFailedException;
  }

  /// Takes a step towards making the node an observer. Returns whether it is one.
  @FunctionalInterface
  interface Observation {
    boolean advance(Voter node) throws CommandFailedException, InterruptedException;
  }

  /// The last committed entry of a node.
  ///
  /// @param isOwn whether the node founds a quorum, or leads one alone
  /// @param endOffset the offset after it, or -1. It differs if the entry follows another history
  record History(boolean isOwn, long index, long checksum, long endOffset) {
    static final History UNKNOWN = new History(false, -1, Witnesses.NO_CHECKSUM, -1);

    /// The node has entries, but has not opened its log yet.
    static final History CLOSED = new History(false, -2, Witnesses.NO_CHECKSUM, -1);
  }

  /// The response to a ping. Neither an id nor an address tells two machines apart.
  ///
  /// @param incarnation a random number that differs for each process; 0 from earlier versions
  record Pong(Candidate candidate, long incarnation, History history) {
    private static final int BYTES = 1 + 3 * Long.BYTES;
    private static final int HISTORY_BYTES = 3 * Long.BYTES;
    private static final int EMPTY = 1;
    private static final int STARTING = 2;
    private static final int OWN_HISTORY = 4;

    ByteBuffer encode() {
      return RpcMessage.answer(
          ByteBuffer.allocate(BYTES + HISTORY_BYTES)
              .put(
                  (byte)
                      ((candidate.isEmpty() ? EMPTY : 0)
                          | (candidate.isReady() ? 0 : STARTING)
                          | (history.isOwn ? OWN_HISTORY : 0)))
              .putLong(candidate.directoryId().mostSignificantBits())
              .putLong(candidate.directoryId().leastSignificantBits())
              .putLong(incarnation)
              .putLong(history.index)
              .putLong(history.checksum)
              .putLong(history.endOffset)
              .flip());
    }

    static Pong decode(ByteBuffer response) {
      if (RpcMessage.kind(response) != RpcMessage.ANSWER || response.remaining() <= BYTES) {
        return new Pong(Candidate.UNKNOWN, 0, History.UNKNOWN);
      }
      ByteBuffer in = response.slice(response.position() + 1, response.remaining() - 1);
      int flags = in.get();
      var directoryId = new Uuid(in.getLong(), in.getLong());
      return new Pong(
          new Candidate((flags & EMPTY) != 0, (flags & STARTING) == 0, directoryId),
          in.getLong(),
          in.remaining() < HISTORY_BYTES
              ? History.UNKNOWN
              : new History((flags & OWN_HISTORY) != 0, in.getLong(), in.getLong(), in.getLong()));
    }
  }

  /// Waits until the node responds at the given address. An attempt to add it elsewhere would keep
  /// it from being an observer, and so from getting metadata, until the attempt has failed.
  Pong awaitResponse(Voter node, Deadline deadline)
      throws CommandFailedException, InterruptedException {
    while (true) {
      precondition.check(node);
      try {
        Pong response = ping(node, deadline);
        refuseOtherHistory(node, response.history());
        return response;
      } catch (IOException e) {
        clock.sleep(QuorumRpc.RETRY_PAUSE);
        if (clock.isPast(deadline)) {
          // The command `add-voter` looks for these words.
          throw new CommandFailedException(
              ErrorCode.REQUEST_TIMED_OUT,
              "Node %d does not respond at %s:%d: %s"
                  .formatted(node.nodeId(), node.host(), node.port(), e.getMessage()));
        }
      }
    }
  }

  /// Waits until the node is an observer and ready. Returns false if it has stopped instead.
  boolean awaitReady(Voter node, Observation observation, Deadline deadline)
      throws CommandFailedException, InterruptedException {
    Deadline stoppedAt = Deadline.NEVER;
    while (!clock.isPast(deadline)) {
      precondition.check(node);
      try {
        Candidate candidate = ping(node, deadline).candidate();
        if (observation.advance(node) && candidate.isReady()) {
          return true;
        }
        stoppedAt = Deadline.NEVER;
      } catch (IOException e) {
        stoppedAt = stoppedAt.earlier(clock.deadlineIn(SILENCE_LIMIT));
        if (clock.isPast(stoppedAt)) {
          return false;
        }
      }
      clock.sleep(QuorumRpc.RETRY_PAUSE);
    }
    throw stillStarting(node);
  }

  /// The command `add-voter` repeats its request upon these words.
  static CommandFailedException stillStarting(Voter node) {
    return new CommandFailedException(
        ErrorCode.REQUEST_TIMED_OUT,
        "Node %d has not finished its start, and has no vote yet. Its log says what it waits for"
            .formatted(node.nodeId()));
  }

  /// Two quorums may have the same cluster id, and entries with the same indexes and terms. The
  /// engine would take the other one's entries for its own. If this log no longer has the entry to
  /// compare, the node gets a snapshot in place of its log.
  private void refuseOtherHistory(Voter node, History theirs)
      throws CommandFailedException, IOException {
    if (theirs.equals(History.CLOSED)) {
      throw new IOException("it has not finished its start");
    }
    RaftLog log = engine.division().getRaftLog();
    long endOffset = endOffsets.applyAsLong(theirs.index);
    if (theirs.isOwn
        || (Math.min(endOffset, theirs.endOffset) >= 0 && endOffset != theirs.endOffset)
        || theirs.index > log.getNextIndex() - 1
        || Witnesses.differ(theirs.checksum, checksum(log, theirs.index))) {
      throw new CommandFailedException(
          ErrorCode.INVALID_VOTER_KEY,
          "Node %d at %s:%d belongs to another quorum with the same cluster id. To add it, move its directories aside, and start it with controller.quorum.bootstrap.servers in place of controller.quorum.voters"
              .formatted(node.nodeId(), node.host(), node.port()));
    }
  }

  /// Checks a node that asks to become an observer. Returns false if it does not respond.
  boolean hasSameHistory(Voter node) throws CommandFailedException, InterruptedException {
    try {
      refuseOtherHistory(node, ping(node, clock.deadlineIn(PING_TIMEOUT)).history());
      return true;
    } catch (IOException e) {
      LOG.debug("Node {} does not respond: {}", node.nodeId(), e.getMessage());
      return false;
    }
  }

  /// The checksum of an entry. Unlike that of [Witnesses], it includes the voters of a
  /// configuration.
  static long checksum(RaftLog log, long index) {
    try {
      long checksum = WitnessedEngine.checksum(log, index);
      LogEntryProto entry = checksum == Witnesses.NO_CHECKSUM ? null : log.get(index);
      return entry == null
          ? Witnesses.NO_CHECKSUM
          : checksum
              ^ Integer.toUnsignedLong(
                  entry.getConfigurationEntry().getPeersList().stream()
                      .map(peer -> peer.getId().toStringUtf8())
                      .toList()
                      .hashCode());
    } catch (IOException e) {
      LOG.warn("Cannot read index {} of the metadata log: {}", index, e.getMessage());
      return Witnesses.NO_CHECKSUM; // A snapshot replaces damaged entries.
    }
  }

  /// A running observer would lose its place to another process with its id.
  void refuseNamesake(Voter node, Pong response, Voter observer)
      throws CommandFailedException, InterruptedException {
    try {
      if (!Addresses.isAt(observer, node)
          && ping(observer, clock.deadlineIn(OBSERVER_TIMEOUT)).incarnation()
              != response.incarnation()) {
        throw new CommandFailedException(
            ErrorCode.INVALID_VOTER_KEY,
            "Node %d is running at %s:%d. Give the node at %s:%d a node.id of its own"
                .formatted(
                    node.nodeId(), observer.host(), observer.port(), node.host(), node.port()));
      }
    } catch (IOException e) {
      LOG.info(
          "Node {} no longer responds at {}:{}", node.nodeId(), observer.host(), observer.port());
    }
  }

  private Pong ping(Voter node, Deadline deadline) throws IOException, InterruptedException {
    return Pong.decode(
        transport.call(node, RpcMessage.ping(), deadline.earlier(clock.deadlineIn(PING_TIMEOUT))));
  }
}
