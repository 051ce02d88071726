package io.millrace.quorum;

import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import io.millrace.host.Host;
import io.millrace.metadata.log.Quorum.Voter;
import java.io.IOException;
import java.net.ConnectException;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The addresses at which the voters are reached.
///
/// The quorum stores the address that each voter had when it was added. If this node's address
/// differs from the stored one, the nodes were moved, and the configured addresses are newer, so
/// they are used. As soon as all voters respond to the leader there, the quorum stores the new
/// addresses ([RatisQuorum#keepAddresses]).
///
/// If this node's address is unchanged, the configured addresses may be the older ones, because a
/// voter can also be moved by removing it and adding it again. A node may also have been added
/// under another of its names. So a voter that responds only at its stored address keeps that
/// ([#check]).
final class Addresses {
  private static final Logger LOG = LoggerFactory.getLogger(Addresses.class);
  private static final Duration PATIENCE = Duration.ofSeconds(2);
  private static final Duration REMINDER = Duration.ofMinutes(1);

  private static final Duration PING_TIMEOUT = Duration.ofSeconds(3);
  private static final Duration CHECK_PAUSE = Duration.ofMillis(500);

  private final Voter self;

  /// This node at the address of its listener, which may differ from the configured one.
  private final Voter listening;

  /// The configured voters.
  private final Map<RaftPeerId, Voter> configured = new HashMap<>();

  /// Where each voter has last responded, by its stored address.
  private final Map<Voter, Voter> found = new ConcurrentHashMap<>();

  private final Set<Voter> beingChecked = ConcurrentHashMap.newKeySet();

  /// When to log next why no leader is in contact. Used by one task.
  private Deadline nextWarning = Deadline.NEVER;

  Addresses(QuorumSettings settings) {
    this.self = settings.self();
    this.listening = settings.listening();
    settings.voters().forEach(voter -> configured.put(Peers.id(voter), voter));
  }

  /// Whether the voters' addresses differ from those stored in `kept`.
  boolean haveChanged(RaftConfiguration kept) {
    @Nullable RaftPeer own = kept.getPeer(Peers.id(self));
    return own != null && seemChanged(kept) && !staysAt(Peers.voter(own));
  }

  private boolean staysAt(Voter stored) {
    return stored.equals(found.get(stored));
  }

  private Voter configured(Voter stored) {
    return configured.getOrDefault(Peers.id(stored), stored);
  }

  /// The voters whose configured address may be newer than the stored one.
  private Stream<Voter> inDoubt(RaftConfiguration kept) {
    return seemChanged(kept)
        ? Peers.voters(kept.getCurrentPeers()).stream()
            .filter(each -> !isAt(each, configured(each)))
        : Stream.empty();
  }

  /// Whether [#now] has confirmed addresses for all voters.
  boolean areChecked(RaftConfiguration kept) {
    return inDoubt(kept).allMatch(found::containsKey);
  }

  /// Finds out in the background where the voters respond. Called regularly.
  ///
  /// @param direct a transport without [#redirect]
  void check(RaftConfiguration kept, Host host, QuorumTransport direct) {
    for (Voter stored : inDoubt(kept).toList()) {
      if (beingChecked.add(stored)) {
        host.tasks()
            .start(
                "metadata-address",
                () -> {
                  locate(stored, host.clock(), direct);
                  host.clock().sleep(CHECK_PAUSE);
                  beingChecked.remove(stored);
                });
      }
    }
  }

  private void locate(Voter stored, Clock clock, QuorumTransport direct)
      throws InterruptedException {
    Voter other = configured(stored);
    if (responds(other, clock, direct)) {
      found.put(stored, other);
    } else if (!responds(stored, clock, direct)) {
      // Behind address translation, a node may not reach itself.
      if (stored.nodeId() == self.nodeId()) {
        found.putIfAbsent(stored, other);
      }
    } else if (!staysAt(stored) && !responds(other, clock, direct)) { // It may have just started.
      found.put(stored, stored);
      LOG.warn(
          "Voter {} responds at {}:{}, not at {}:{}. Replace this node's controller.quorum.voters with controller.quorum.bootstrap.servers",
          stored.nodeId(),
          stored.host(),
          stored.port(),
          other.host(),
          other.port());
    }
  }

  private static boolean responds(Voter voter, Clock clock, QuorumTransport direct)
      throws InterruptedException {
    try {
      var _ = direct.call(voter, RpcMessage.ping(), clock.deadlineIn(PING_TIMEOUT));
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  private boolean seemChanged(RaftConfiguration kept) {
    @Nullable RaftPeer own = kept.getPeer(Peers.id(self));
    return own != null
        && configured.containsKey(own.getId())
        && !isAt(self(kept), Peers.voter(own));
  }

  /// This node with its current address. If it was removed and added at another one, its configured
  /// voters may still have the old address. They are the newer ones only if they give all voters
  /// new addresses, and this node its own port: a listener need not show a new host name.
  private Voter self(RaftConfiguration kept) {
    List<Voter> voters = Peers.voters(kept.getCurrentPeers());
    boolean haveAllMoved =
        self.port() == listening.port()
            && voters.stream()
                .noneMatch(each -> isAt(each, configured.getOrDefault(Peers.id(each), each)));
    boolean isStoredRight =
        voters.size() > 1
            && voters.stream()
                .anyMatch(each -> each.nodeId() == self.nodeId() && isAt(each, listening));
    return isStoredRight && !haveAllMoved ? listening : self;
  }

  /// Returns the voter with its current address.
  Voter now(RaftConfiguration kept, Voter voter) {
    return haveChanged(kept) && !staysAt(voter) ? configured(voter) : voter;
  }

  /// Like [#now], for brokers. A sole voter can move without any change of the configured voters.
  Voter described(RaftConfiguration kept, Voter voter) {
    boolean isSole = kept.getCurrentPeers().size() == 1 && Peers.id(voter).equals(Peers.id(self));
    return isSole && !staysAt(voter) ? self : now(kept, voter);
  }

  /// Calls voters at the addresses that `now` returns. These are the configured addresses, which
  /// may be older than the quorum's entry for an individual voter, so the stored address is tried
  /// next.
  static QuorumTransport redirect(QuorumTransport transport, UnaryOperator<Voter> now) {
    return (to, message, deadline) -> {
      Voter moved = now.apply(to);
      try {
        return transport.call(moved, message.duplicate(), deadline);
      } catch (ConnectException | UnknownHostException e) {
        if (moved.equals(to)) {
          throw e;
        }
        return transport.call(to, message, deadline);
      }
    };
  }

  static boolean isAt(Voter one, Voter other) {
    return one.host().equals(other.host()) && one.port() == other.port();
  }

  /// Logs the cause if this node hears from no leader because the others call it at its old
  /// address. Called regularly.
  void explainSilence(RaftConfiguration kept, boolean hasLeader, Clock clock) {
    @Nullable RaftPeer own = kept.getPeer(Peers.id(self));
    boolean isMisplaced =
        own == null ? !isAt(self, listening) : !isAt(self(kept), Peers.voter(own));
    if (hasLeader || !isMisplaced) {
      nextWarning = Deadline.NEVER;
    } else if (nextWarning.isNever()) {
      nextWarning = clock.deadlineIn(PATIENCE);
    } else if (clock.isPast(nextWarning) && own == null) {
      nextWarning = clock.deadlineIn(REMINDER);
      LOG.warn(
          "This former voter hears from no leader. It listens at {}:{}, but controller.quorum.voters"
              + " has it at {}:{}. If it has moved, replace that setting with"
              + " controller.quorum.bootstrap.servers",
          listening.host(),
          listening.port(),
          self.host(),
          self.port());
    } else if (clock.isPast(nextWarning) && own != null) {
      nextWarning = clock.deadlineIn(REMINDER);
      LOG.warn(
          "This voter hears from no leader. It listens at {}:{} now, but the quorum has it at {}, where"
              + " the other voters call it. Go back to that address, or remove this node from the"
              + " voters and add it again (docs/cluster.md, 'Move a voter to another address'). If"
              + " all voters have moved, start them all with the same controller.quorum.voters",
          self.host(),
          self.port(),
          own.getAddress());
    }
  }

  /// Logs where the settings and the quorum differ.
  void compare(RaftConfiguration kept) {
    List<Voter> voters = Peers.voters(kept.getCurrentPeers());
    for (Voter voter : voters) {
      Voter other = configured.getOrDefault(Peers.id(voter), voter);
      if (isAt(voter, other)) {
        continue;
      }
      if (haveChanged(kept)) {
        LOG.info(
            "Voter {} has moved from {}:{} to {}:{}",
            voter.nodeId(),
            voter.host(),
            voter.port(),
            other.host(),
            other.port());
      } else {
        LOG.warn(
            "Voter {} is at {}:{} for the quorum, not at {}:{}. To move it, remove it from the"
                + " voters and add it again",
            voter.nodeId(),
            voter.host(),
            voter.port(),
            other.host(),
            other.port());
      }
    }
  }
}
