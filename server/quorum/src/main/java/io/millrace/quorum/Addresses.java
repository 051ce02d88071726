package io.millrace.quorum;

import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import io.millrace.host.Disk;
import io.millrace.host.Tasks;
import io.millrace.metadata.log.Quorum.Voter;
import io.millrace.quorum.Reconfigurations.Nodes;
import io.millrace.quorum.file.ProvenAddress;
import java.io.IOException;
import java.net.ConnectException;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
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
/// under another of its names. So a stored address that works stays, unless all voters have other
/// ones that work too ([#check]).
final class Addresses {
  private static final Logger LOG = LoggerFactory.getLogger(Addresses.class);
  private static final Duration PATIENCE = Duration.ofSeconds(2);
  private static final Duration REMINDER = Duration.ofMinutes(1);

  private static final Pattern LOOPBACK = Pattern.compile("localhost|127\\.[\\d.]+|\\[?::1]?");
  private static final Duration CHECK_PAUSE = Duration.ofMillis(500);

  private final LinkChecks links;
  private final ProvenAddress proven;
  private final CopyGuard guard;
  private final long incarnation;

  private final Voter self;

  /// This node at the address of its listener, which may differ from the configured one.
  private final Voter listening;

  /// The configured voters.
  private final Map<RaftPeerId, Voter> configured = new HashMap<>();

  /// Where each voter has last responded, by its stored address.
  private final Map<Voter, Voter> found = new ConcurrentHashMap<>();

  /// The voters for which [#found] is the result of a whole check.
  private final Set<Voter> checked = ConcurrentHashMap.newKeySet();

  private final Set<Voter> beingChecked = ConcurrentHashMap.newKeySet();

  private volatile boolean isHostGiven;

  /// When to log next why no leader is in contact. Used by one task.
  private Deadline nextWarning = Deadline.NEVER;

  /// @param links without [#redirect]
  Addresses(QuorumSettings settings, Disk disk, LinkChecks links, long incarnation)
      throws IOException {
    this.proven =
        new ProvenAddress(disk, settings.directory(), settings.listening(), settings.voters());
    this.links = links;
    this.guard = new CopyGuard(settings, links, incarnation);

    this.incarnation = incarnation;
    this.self = settings.self();
    this.listening = settings.listening();
    settings.voters().forEach(voter -> configured.put(Peers.id(voter), voter));
  }

  CopyGuard guard() {
    return guard;
  }

  /// Called before the first call to another node.
  void begin(RaftConfiguration kept) {
    @Nullable RaftPeer own = kept.getPeer(Peers.id(self));
    // Earlier versions kept no proof, and their former voters called the stored address.
    if (own != null && configured.isEmpty() && !Nodes.of(kept).observers().isEmpty()) {
      proven.noteIfFirst(Peers.voter(own));
    }
    boolean isElsewhere =
        own != null && Stream.of(self, listening).noneMatch(each -> isAt(each, Peers.voter(own)));
    if (seemChanged(kept)
        || (isElsewhere && (configured.isEmpty() || kept.getCurrentPeers().size() > 1))) {
      guard.activate(Nodes.of(kept));
    }
    compare(kept);
  }

  /// Whether the voters' addresses differ from those stored in `kept`.
  boolean haveChanged(RaftConfiguration kept) {
    @Nullable RaftPeer own = kept.getPeer(Peers.id(self));
    return own != null && seemChanged(kept) && !staysAt(Peers.voter(own));
  }

  /// See [RatisMetadataLog#setHostGiven].
  void setHostGiven(boolean value) {
    isHostGiven = value;
  }

  private boolean staysAt(Voter stored) {
    return stored.equals(found.get(stored));
  }

  private Voter configured(Voter stored) {
    return isSelf(stored) ? self : configured.getOrDefault(Peers.id(stored), stored);
  }

  private boolean isSelf(Voter voter) {
    return Peers.id(voter).equals(Peers.id(self));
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
    return inDoubt(kept).allMatch(checked::contains);
  }

  /// Finds out in the background where the voters respond. Called regularly.
  void check(RaftConfiguration kept, Tasks tasks) {
    // By the time that a task runs, the guard may have ended with a later configuration.
    boolean isGuarded = guard.isActive();
    for (Voter stored : inDoubt(kept).toList()) {
      if (beingChecked.add(stored)) {
        tasks.start(
            "metadata-address",
            () -> {
              locate(kept, stored, isGuarded);
              links.clock().sleep(CHECK_PAUSE);
              beingChecked.remove(stored);
            });
      }
    }
  }

  /// Called regularly while this node is in contact with a leader, or leads.
  void noteContact(RaftConfiguration kept) {
    @Nullable RaftPeer own = kept.getPeer(Peers.id(self));
    if (own != null && kept.getCurrentPeers().size() > 1 && !haveChanged(kept)) {
      proven.note(Peers.voter(own));
    }
  }

  private void locate(RaftConfiguration kept, Voter stored, boolean isGuarded)
      throws InterruptedException {
    if (kept.getCurrentPeers().size() == 1) {
      locateSole(stored);
      return;
    }
    Voter other = configured(stored);
    if (!isGuarded && works(kept, stored)) {
      found.putIfAbsent(stored, stored); // The other address may take a timeout.
      settle(stored, renamesAll(kept) && works(kept, other) ? other : stored);
    } else if (works(kept, other)) {
      settle(stored, other);
    } else {
      checked.remove(stored);
    }
  }

  /// A sole voter can only try its addresses itself. It reaches names that no other node does, and
  /// behind address translation not its public one. So an address that the operator wrote wins.
  private void locateSole(Voter stored) throws InterruptedException {
    boolean isAtStoredAddress = links.leadsTo(stored, incarnation);
    boolean isOpenedUp = isLoopback(stored) && !isLoopback(self);
    boolean isShutIn = isLoopback(self) && !isLoopback(stored);
    boolean isWanted = isOpenedUp || !configured.isEmpty() || (isHostGiven && !isShutIn);
    if (!isLeftOver(stored) || ((isWanted || !isAtStoredAddress) && links.responds(self))) {
      settle(stored, self);
    } else {
      settle(stored, stored);
    }
  }

  /// Whether the configured voters of a sole voter are missing, or may be out of date.
  private boolean isLeftOver(Voter stored) {
    return configured.size() != 1 || isAt(stored, listening);
  }

  private boolean renamesAll(RaftConfiguration kept) {
    return !configured.isEmpty()
        && seemChanged(kept)
        && inDoubt(kept).count() == kept.getCurrentPeers().size();
  }

  private void settle(Voter stored, Voter address) {
    if (!address.equals(found.put(stored, address)) && !address.equals(stored)) {
      LOG.info(
          "Voter {} has moved from {}:{} to {}:{}",
          stored.nodeId(),
          stored.host(),
          stored.port(),
          address.host(),
          address.port());
    }
    if (checked.add(stored) && address.equals(stored)) {
      Voter other = configured(stored);
      LOG.warn(
          "Voter {} stays at {}:{}, although this node's settings have it at {}:{}. To move it, see docs/cluster.md",
          stored.nodeId(),
          stored.host(),
          stored.port(),
          other.host(),
          other.port());
    }
  }

  private static boolean isLoopback(Voter voter) {
    return LOOPBACK.matcher(voter.host()).matches();
  }

  /// An address of this node works if the running voters reach it there. Those of earlier versions
  /// cannot be asked, and the settings decide.
  private boolean works(RaftConfiguration kept, Voter address) throws InterruptedException {
    List<Voter> others =
        Peers.voters(kept.getCurrentPeers()).stream().filter(each -> !isSelf(each)).toList();
    if (!isSelf(address)) {
      return links.responds(address);
    }
    boolean isReached = false;
    for (Voter other : others) {
      try {
        if (!links.reaches(now(kept, other), address, incarnation).orElse(isAt(address, self))) {
          return false;
        }
        isReached = true;
      } catch (IOException e) {
        LOG.debug("Voter {} cannot try this node's address: {}", other.nodeId(), e.getMessage());
      }
    }
    return isReached;
  }

  private boolean seemChanged(RaftConfiguration kept) {
    @Nullable RaftPeer own = kept.getPeer(Peers.id(self));
    return own != null
        && (kept.getCurrentPeers().size() == 1
            ? !proven.holdsFor(Peers.voter(own))
            : configured.containsKey(own.getId()))
        && !isAt(self(kept), Peers.voter(own));
  }

  /// This node with its current address. If it was removed and added at another one, its configured
  /// voters may still have the old address. They are the newer ones only if they give most voters
  /// new addresses, and this node its own port: a listener need not show a new host name.
  private Voter self(RaftConfiguration kept) {
    List<Voter> voters = Peers.voters(kept.getCurrentPeers());
    boolean haveAllMoved = self.port() == listening.port() && guard.movesMajority(voters);
    boolean isStoredRight =
        voters.size() > 1
            && voters.stream()
                .anyMatch(each -> each.nodeId() == self.nodeId() && isAt(each, listening));
    return isStoredRight && !haveAllMoved ? listening : self;
  }

  /// Returns the voter with its current address.
  Voter now(RaftConfiguration kept, Voter voter) {
    // The last voter of a larger quorum has probably not moved.
    boolean isLeftOver = kept.getCurrentPeers().size() == 1 && isLeftOver(voter);
    return seemChanged(kept)
        ? found.getOrDefault(voter, isLeftOver ? voter : configured(voter))
        : voter;
  }

  /// Whether this node or the voter has a new address that the quorum has not stored yet.
  boolean isMoving(RaftConfiguration kept, Voter voter) {
    return haveChanged(kept)
        && (guard.isActive() || !found.getOrDefault(voter, voter).equals(voter));
  }

  /// Calls voters at the addresses that `now` returns. These are the configured addresses, which
  /// may be older than the quorum's entry for an individual voter, so the stored address is tried
  /// next.
  static QuorumTransport redirect(
      QuorumTransport transport, UnaryOperator<Voter> now, Predicate<Voter> mayCallStored) {
    return (to, message, deadline) -> {
      Voter moved = now.apply(to);
      if (moved.equals(to) && !mayCallStored.test(to)) {
        throw new IOException(
            "node %d is not called at %s:%d, which may be its address in a cluster that this one was copied from"
                .formatted(to.nodeId(), to.host(), to.port()));
      }
      try {
        return transport.call(moved, message.duplicate(), deadline);
      } catch (ConnectException | UnknownHostException e) {
        if (moved.equals(to) || !mayCallStored.test(to)) {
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
  private void compare(RaftConfiguration kept) {
    List<Voter> voters = Peers.voters(kept.getCurrentPeers());
    for (Voter voter : voters) {
      Voter other =
          voters.size() == 1 ? configured(voter) : configured.getOrDefault(Peers.id(voter), voter);
      if (isAt(voter, other)) {
        continue;
      }
      if (haveChanged(kept)) {
        LOG.info(
            "Voter {} may have moved from {}:{} to {}:{}",
            voter.nodeId(),
            voter.host(),
            voter.port(),
            other.host(),
            other.port());
      } else {
        LOG.warn(
            "Voter {} is at {}:{} for the quorum, not at {}:{}. To move it, see docs/cluster.md",
            voter.nodeId(),
            voter.host(),
            voter.port(),
            other.host(),
            other.port());
      }
    }
  }
}
