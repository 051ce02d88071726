package io.millrace.quorum;

import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import io.millrace.metadata.CommandFailedException;
import io.millrace.metadata.log.Quorum.Voter;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.quorum.engine.Followers;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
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
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Has the engine change its voters and observers. [RatisQuorum] decides on the changes, and calls
/// this class for one at a time.
final class Reconfigurations {
  private static final Logger LOG = LoggerFactory.getLogger(Reconfigurations.class);

  /// The pause before a change is retried.
  private static final Duration PAUSE = Duration.ofMillis(20);

  private final Clock clock;
  private final RunningEngine engine;
  private final Followers followers;
  private @Nullable Attempt lastAttempt;

  /// The voters and observers of the quorum.
  record Nodes(List<Voter> voters, List<Voter> observers) {
    static Nodes of(RaftConfiguration kept) {
      return new Nodes(
          Peers.voters(kept.getCurrentPeers()),
          Peers.voters(kept.getCurrentPeers(RaftPeerRole.LISTENER)));
    }

    List<RaftPeerId> ids() {
      return Stream.concat(voters.stream(), observers.stream()).map(Peers::id).toList();
    }

    Nodes withVoters(List<Voter> others) {
      return new Nodes(others, observers);
    }

    Nodes withObservers(List<Voter> others) {
      return new Nodes(voters, others);
    }

    Nodes withVoter(Voter node) {
      return new Nodes(with(voters, node), without(observers, node.nodeId()));
    }

    Nodes withObserver(Voter node) {
      return withObservers(with(observers, node));
    }

    static List<Voter> without(List<Voter> nodes, int nodeId) {
      return nodes.stream().filter(each -> each.nodeId() != nodeId).toList();
    }

    private static List<Voter> with(List<Voter> nodes, Voter node) {
      return Stream.concat(without(nodes, node.nodeId()).stream(), Stream.of(node)).toList();
    }
  }

  private record Attempt(int epoch, CompletableFuture<RaftClientReply> reply) {}

  Reconfigurations(Clock clock, RunningEngine engine, Followers followers) {
    this.clock = clock;
    this.engine = engine;
    this.followers = followers;
  }

  Nodes nodesAsLeader() throws CommandFailedException {
    return Nodes.of(divisionAsLeader().getRaftConf());
  }

  private int epochAsLeader() throws CommandFailedException {
    return Math.toIntExact(divisionAsLeader().getInfo().getCurrentTerm());
  }

  RaftServer.Division divisionAsLeader() throws CommandFailedException {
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
  void make(UnaryOperator<Nodes> wanted, Deadline deadline)
      throws CommandFailedException, InterruptedException {
    while (true) {
      Nodes now = nodesAsLeader();
      Nodes next = wanted.apply(now);
      if (next.equals(now)) {
        return;
      }
      int epoch = epochAsLeader();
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

  /// Begins a change, and does not wait for it. The caller repeats that until the change is made.
  void attempt(Nodes now, Nodes next) throws CommandFailedException, InterruptedException {
    int epoch = epochAsLeader();
    Attempt last = lastAttempt;
    if (last != null
        && last.epoch == epoch
        && Replies.failure(last.reply) instanceof IllegalStateException failure) {
      throw resignAfter(failure, epoch);
    }
    lastAttempt = new Attempt(epoch, begin(now, next));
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
  CompletableFuture<RaftClientReply> begin(Nodes now, Nodes next, int priority) {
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
      if (!now.ids().containsAll(next.ids())) {
        followers.markMembersAsAdded(engine.division());
      }
      followers.expireSilentNewNodes();
      return engine.configure(change);
    } catch (IOException e) {
      return CompletableFuture.failedFuture(e);
    }
  }
}
