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
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Asks the nodes that are to become voters who they are, and whether they have started.
///
/// @param precondition checked before each request, so that a wait ends with its reason
record Candidates(Clock clock, QuorumTransport transport, Precondition precondition) {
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

  /// The response to a ping. Neither an id nor an address tells two machines apart.
  ///
  /// @param incarnation a random number that differs for each process; 0 from earlier versions
  record Pong(Candidate candidate, long incarnation) {
    private static final int BYTES = 1 + 3 * Long.BYTES;
    private static final int EMPTY = 1;
    private static final int STARTING = 2;

    ByteBuffer encode() {
      return RpcMessage.answer(
          ByteBuffer.allocate(BYTES)
              .put(
                  (byte) ((candidate.isEmpty() ? EMPTY : 0) | (candidate.isReady() ? 0 : STARTING)))
              .putLong(candidate.directoryId().mostSignificantBits())
              .putLong(candidate.directoryId().leastSignificantBits())
              .putLong(incarnation)
              .flip());
    }

    static Pong decode(ByteBuffer response) {
      if (RpcMessage.kind(response) != RpcMessage.ANSWER || response.remaining() <= BYTES) {
        return new Pong(Candidate.UNKNOWN, 0);
      }
      ByteBuffer in = response.slice(response.position() + 1, BYTES);
      int flags = in.get();
      var directoryId = new Uuid(in.getLong(), in.getLong());
      return new Pong(
          new Candidate((flags & EMPTY) != 0, (flags & STARTING) == 0, directoryId), in.getLong());
    }
  }

  /// Waits until the node responds at the given address. An attempt to add it elsewhere would keep
  /// it from being an observer, and so from getting metadata, until the attempt has failed.
  Pong awaitResponse(Voter node, Deadline deadline)
      throws CommandFailedException, InterruptedException {
    while (true) {
      precondition.check(node);
      try {
        return ping(node, deadline);
      } catch (IOException e) {
        clock.sleep(QuorumRpc.RETRY_PAUSE);
        if (clock.isPast(deadline)) {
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
    // The command `add-voter` repeats its request upon these words.
    throw new CommandFailedException(
        ErrorCode.REQUEST_TIMED_OUT,
        "Node %d has not finished its start, and has no vote yet. Its log says what it waits for"
            .formatted(node.nodeId()));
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
