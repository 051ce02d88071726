package io.millrace.quorum;

import io.millrace.host.Tasks;
import io.millrace.metadata.log.Quorum.Voter;
import io.millrace.quorum.Reconfigurations.Nodes;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps a copy of a voter's disk away from the cluster that it was copied from.
///
/// A voter that starts at another address than its stored one may be such a copy. It calls only the
/// addresses in its settings, and those that it learns later. That ends when another voter reaches
/// this very process at the stored address, or when the quorum has stored the new one.
final class CopyGuard {
  private static final Logger LOG = LoggerFactory.getLogger(CopyGuard.class);

  private final QuorumSettings settings;
  private final LinkChecks links;
  private final long incarnation;
  private final Set<Voter> beingAsked = ConcurrentHashMap.newKeySet();

  private volatile List<Voter> avoided = List.of();
  private volatile boolean isActive;

  /// Whether the settings have new addresses for most voters, or for all that they list.
  private volatile boolean isWholeMove;

  CopyGuard(QuorumSettings settings, LinkChecks links, long incarnation) {
    this.settings = settings;
    this.links = links;
    this.incarnation = incarnation;
  }

  /// Called before the first call to another node, if this one is not at its stored address.
  void activate(Nodes stored) {
    boolean isSole = stored.voters().size() == 1;
    isWholeMove =
        movesMajority(stored.voters())
            || (settings.voters().size() > 1 && stored.voters().stream().noneMatch(this::isListed));
    avoided =
        Stream.concat(
                stored.voters().stream(),
                stored.observers().stream().filter(_ -> isWholeMove || isSole))
            .filter(each -> !isListed(each))
            .toList();
    isActive = true;
    for (Voter voter : stored.voters()) {
      if (isWholeMove && !hasEntry(voter)) {
        LOG.warn(
            "controller.quorum.voters has new addresses, but none for voter {}. If the voters have moved, it is not called: list it too, or remove it with millrace cluster remove-voter",
            voter.nodeId());
      }
    }
  }

  boolean movesMajority(List<Voter> stored) {
    return stored.stream().filter(each -> hasEntry(each) && !isListed(each)).count()
        > stored.size() / 2;
  }

  /// Whether calls to this voter are expected to be allowed soon.
  boolean defers(Voter voter) {
    return !isWholeMove && !mayCall(voter);
  }

  boolean isActive() {
    return isActive;
  }

  boolean mayCall(Voter node) {
    return !isActive || avoided.stream().noneMatch(each -> isSame(each, node));
  }

  /// A single voter may have been removed and moved while it was down. The leader tells that from a
  /// copy, and the copy exits ([Membership]).
  boolean mayAskToObserve(Voter node) {
    return !isWholeMove || mayCall(node);
  }

  /// Looks in the background for proof that this node is no copy. Called regularly.
  void check(RaftServer.Division division, Tasks tasks) {
    RaftConfiguration kept = division.getRaftConf();
    Nodes stored = Nodes.of(kept);
    Voter own =
        Stream.concat(
                stored.voters().stream(), stored.observers().stream().filter(_ -> !isWholeMove))
            .filter(each -> each.nodeId() == settings.self().nodeId())
            .findFirst()
            .orElse(null);
    if (!isActive || own == null) {
      return;
    }
    if (Addresses.isAt(own, settings.self())) {
      // The next leader may undo a change that is not committed.
      if (!isWholeMove
          || kept.getLogEntryIndex() <= division.getRaftLog().getLastCommittedIndex()) {
        isActive = false;
      }
      return;
    }
    for (Voter voter : stored.voters()) {
      boolean isWitness = !voter.equals(own) || stored.voters().size() == 1;
      if (isWitness && !isTakenOver(voter) && beingAsked.add(voter)) {
        tasks.start(
            "metadata-identity",
            () -> {
              if (confirms(voter, own)) {
                isActive = false;
              }
              beingAsked.remove(voter);
            });
      }
    }
  }

  private boolean confirms(Voter witness, Voter own) throws InterruptedException {
    try {
      Optional<Boolean> isReached =
          witness.equals(own) ? Optional.empty() : links.reaches(witness, own, incarnation);
      if (isReached.isPresent()) {
        return isReached.get();
      }
      // A voter of an earlier version cannot be asked. Behind address translation, this node may
      // not reach its own address.
      return links.leadsTo(own, incarnation) || !(isWholeMove || links.responds(own));
    } catch (IOException e) {
      LOG.debug("Voter {} is not at its stored address: {}", witness.nodeId(), e.getMessage());
      return false;
    }
  }

  private boolean hasEntry(Voter node) {
    return settings.voters().stream().anyMatch(each -> each.nodeId() == node.nodeId());
  }

  private boolean isListed(Voter node) {
    return settings.voters().stream().anyMatch(each -> isSame(each, node));
  }

  /// A call to an address that another voter has taken over would close its connections.
  private boolean isTakenOver(Voter node) {
    return !isListed(node)
        && settings.voters().stream().anyMatch(each -> Addresses.isAt(each, node));
  }

  private static boolean isSame(Voter one, Voter other) {
    return one.nodeId() == other.nodeId() && Addresses.isAt(one, other);
  }
}
