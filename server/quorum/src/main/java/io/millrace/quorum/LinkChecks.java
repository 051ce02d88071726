package io.millrace.quorum;

import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import io.millrace.metadata.CommandFailedException;
import io.millrace.metadata.log.Quorum.Voter;
import io.millrace.protocol.message.ErrorCode;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Checks the connections that a new voter needs only later, under another leader or after its
/// removal. Nodes of earlier versions cannot be asked.
record LinkChecks(Clock clock, QuorumTransport transport) {
  private static final Logger LOG = LoggerFactory.getLogger(LinkChecks.class);

  /// The timeout of a ping, which includes its login.
  private static final Duration TIMEOUT = Duration.ofSeconds(3);

  @FunctionalInterface
  interface OtherNodes {
    /// The other nodes that need the log and respond to this leader.
    List<Voter> responding() throws CommandFailedException;
  }

  /// Whether a ping that gets no response would end before the deadline.
  boolean hasTime(Deadline deadline) {
    return deadline.remainingNanos(clock.nanos()) >= TIMEOUT.plus(QuorumRpc.RETRY_PAUSE).toNanos();
  }

  /// Waits until the node and the others reach each other. Returns it at each of its addresses.
  List<Voter> await(Voter node, OtherNodes others, Deadline deadline)
      throws CommandFailedException, InterruptedException {
    while (true) {
      try {
        List<Voter> addresses = checkOwnAddress(node);
        for (Voter other : others.responding()) {
          checkLink(node, other);
          for (Voter address : addresses) {
            checkLink(other, address);
          }
        }
        return addresses;
      } catch (IOException e) {
        // The reason has to reach the client before its own timeout.
        if (!hasTime(deadline)) {
          String reason = "Node %d has no vote yet: %s".formatted(node.nodeId(), e.getMessage());
          LOG.warn(reason);
          throw new CommandFailedException(ErrorCode.REQUEST_TIMED_OUT, reason);
        }
        clock.sleep(QuorumRpc.RETRY_PAUSE);
      }
    }
  }

  /// Whether `from` reaches the process `incarnation` at this address. Empty if `from` runs an
  /// earlier version. Throws if it does not respond.
  Optional<Boolean> reaches(Voter from, Voter to, long incarnation)
      throws IOException, InterruptedException {
    ByteBuffer response = askToProbe(from, to);
    return RpcMessage.isUnknownKind(response) || !RpcMessage.content(response).hasRemaining()
        ? Optional.empty()
        : Optional.of(
            RpcMessage.kind(response) == RpcMessage.ANSWER
                && Candidates.Pong.decode(response).incarnation() == incarnation);
  }

  boolean leadsTo(Voter address, long incarnation) throws InterruptedException {
    try {
      return incarnation(address) == incarnation;
    } catch (IOException e) {
      return false;
    }
  }

  boolean responds(Voter voter) throws InterruptedException {
    try {
      var _ = call(voter, RpcMessage.ping());
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  private ByteBuffer askToProbe(Voter from, Voter to) throws IOException, InterruptedException {
    return transport.call(
        from,
        RpcMessage.of(RpcMessage.PROBE, Peers.encode(to)),
        clock.deadlineIn(TIMEOUT.plusSeconds(1)));
  }

  private void checkLink(Voter from, Voter to) throws IOException, InterruptedException {
    try {
      ByteBuffer response = askToProbe(from, to);
      if (!RpcMessage.isUnknownKind(response)) {
        var _ = RpcMessage.answered(response);
      }
    } catch (IOException e) {
      throw new IOException(
          "node %d cannot reach node %d at %s:%d (%s). Check the firewall, and the trust stores and super.users of both"
              .formatted(from.nodeId(), to.nodeId(), to.host(), to.port(), e.getMessage()),
          e);
    }
  }

  /// Others may come to call a node at the address that it names itself, as when all voters move.
  private List<Voter> checkOwnAddress(Voter node) throws IOException, InterruptedException {
    ByteBuffer response = call(node, RpcMessage.of(RpcMessage.OWN_ADDRESS, ByteBuffer.allocate(0)));
    if (RpcMessage.isUnknownKind(response) || !RpcMessage.answered(response).hasRemaining()) {
      return List.of(node);
    }
    Voter own = Peers.decode(RpcMessage.answered(response));
    if (Addresses.isAt(own, node)) {
      return List.of(node);
    }
    long expected = incarnation(node);
    try {
      if (incarnation(own) != expected) {
        throw new IOException("another node responds there");
      }
      return List.of(node, own);
    } catch (IOException e) {
      throw new IOException(
          "it advertises %s:%d, where the leader cannot reach it (%s). Add %s://%s:%d to its advertised.listeners"
              .formatted(
                  own.host(), own.port(), e.getMessage(), own.listener(), node.host(), node.port()),
          e);
    }
  }

  /// Responds to [RpcMessage#OWN_ADDRESS]. A node whose settings have two addresses names none,
  /// because [Addresses] chooses between them.
  static ByteBuffer ownAddress(QuorumSettings settings) {
    return RpcMessage.answer(
        Addresses.isAt(settings.self(), settings.listening())
            ? Peers.encode(settings.self())
            : ByteBuffer.allocate(0));
  }

  /// Responds to [RpcMessage#PROBE].
  ByteBuffer probe(Voter target) throws InterruptedException {
    try {
      ByteBuffer pong = call(target, RpcMessage.ping());
      return RpcMessage.kind(pong) == RpcMessage.ANSWER
          ? pong
          : RpcMessage.answer(ByteBuffer.allocate(0));
    } catch (IOException e) {
      return RpcMessage.error(e);
    }
  }

  private long incarnation(Voter node) throws IOException, InterruptedException {
    return Candidates.Pong.decode(call(node, RpcMessage.ping())).incarnation();
  }

  private ByteBuffer call(Voter node, ByteBuffer message) throws IOException, InterruptedException {
    return transport.call(node, message, clock.deadlineIn(TIMEOUT));
  }
}
