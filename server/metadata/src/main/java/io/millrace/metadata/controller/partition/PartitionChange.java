package io.millrace.metadata.controller.partition;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.Impairment;
import io.millrace.metadata.Partition;
import io.millrace.metadata.Topic;
import io.millrace.metadata.controller.decision.Situation;
import io.millrace.metadata.record.PartitionChangeRecord;
import io.millrace.protocol.BrokerMode;
import io.millrace.protocol.Placement;
import io.millrace.protocol.Uuid;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntPredicate;

/// Computes the state of a partition after a change to its replicas, its ISR or the brokers. All
/// decisions about partitions go through this class, so that the rules are in one place:
///
/// 1. A reassignment ends when all replicas that it adds are in sync. As many of the remaining
///    replicas as a commit needs must have all committed records.
/// 2. Only active replicas are in the ISR: their brokers are in service, and their log directories
///    are online. A replica on a broker in controlled shutdown stays only while no other replica is
///    in sync. A replica that would stall commits ([Impairment]) stays only while every other one
///    would too.
/// 3. While the ISR is smaller than `min.insync.replicas`, nothing is committed. So a replica that
///    leaves the ISR then, or whose leaving makes it that small, stays eligible to lead (KIP-966),
///    unless it has lost records.
/// 4. The leader stays if it can, and no ISR member is less impaired. Otherwise the least impaired
///    replica that can lead is elected, in replica order: first from the ISR, then from the ELR. If
///    both fail, the last leader is elected or, if the topic allows unclean elections, any replica.
///    Such a leader may lack committed records, so the partition is recovering until its leader
///    reports that it has recovered. Among equally impaired replicas, those on brokers that are in
///    maintenance or draining come last.
public final class PartitionChange {
  private final Situation situation;
  private final ClusterImage image;
  private final TopicRules.Rules rules;
  private final Topic topic;
  private final int index;
  private final Partition before;

  private List<Integer> replicas;
  private List<Uuid> directories;
  private Partition.Reassignment reassignment;
  private Placement placement;
  private List<Integer> isr;
  private List<Integer> elr;
  private List<Integer> lastKnown;
  private int leader;
  private boolean recovering;
  private boolean isElectedUncleanly;
  private boolean allowsUnclean;
  private boolean isUncleanOrdered;
  private boolean wantsPreferred;
  private boolean isIsrProposed;
  private final Set<Integer> suspects = new LinkedHashSet<>();
  private final Set<Integer> lost = new LinkedHashSet<>();

  /// Starts a change of partition `index` of `topic`. The situation's image says which brokers are
  /// active.
  PartitionChange(
      Situation situation, TopicRules.Rules rules, Topic topic, int index, Partition before) {
    this.situation = situation;
    this.image = situation.image();
    this.rules = rules;
    this.topic = topic;
    this.index = index;
    this.before = before;
    this.allowsUnclean = rules.allowsUncleanElection();
    this.replicas = before.replicas();
    this.directories = before.directories();
    this.reassignment = before.reassignment();
    this.placement = before.placement();
    this.isr = before.isr();
    this.elr = before.elr();
    this.lastKnown = before.lastKnownElr();
    this.leader = before.leader();
    this.recovering = before.recovering();
  }

  public Topic topic() {
    return topic;
  }

  /// The partition before the change.
  public Partition before() {
    return before;
  }

  /// The settings of the topic that affect elections.
  public TopicRules.Rules rules() {
    return rules;
  }

  /// Proposes an ISR. Even an unchanged one gets a new partition epoch: with it a leader rules out
  /// an earlier proposal that got no response.
  PartitionChange isr(List<Integer> newIsr) {
    this.isr = List.copyOf(newIsr);
    this.isIsrProposed = true;
    return this;
  }

  /// Sets whether the leader is still recovering.
  PartitionChange recovering(boolean isRecovering) {
    this.recovering = isRecovering;
    return this;
  }

  /// Marks the replica of `broker` as possibly having lost records that it had acknowledged.
  public PartitionChange suspect(int broker) {
    suspects.add(broker);
    return this;
  }

  /// Marks the replica of `broker` as certain to have lost records, because its directory is gone
  /// or is an older copy. It then cannot be elected even as the last leader, unless it is the only
  /// replica.
  public PartitionChange lost(int broker) {
    lost.add(broker);
    return suspect(broker);
  }

  /// Elects the preferred leader if it is in sync.
  PartitionChange preferred() {
    this.wantsPreferred = true;
    return this;
  }

  /// Allows the election of a replica that may lack committed records, if no other can lead.
  PartitionChange unclean() {
    this.allowsUnclean = true;
    this.isUncleanOrdered = true;
    return this;
  }

  /// Assigns the partition to `newReplicas`. Some of them may hold it only during the reassignment.
  /// `placer` chooses the directories of new replicas.
  PartitionChange replicas(
      List<Integer> newReplicas, Partition.Reassignment newReassignment, DirectoryPlacer placer) {
    List<Uuid> newDirectories = new ArrayList<>(newReplicas.size());
    for (int broker : newReplicas) {
      newDirectories.add(before.isOn(broker) ? before.directory(broker) : placer.place(broker));
    }
    this.replicas = List.copyOf(newReplicas);
    this.directories = List.copyOf(newDirectories);
    this.reassignment = newReassignment;
    this.isr = without(isr, broker -> !newReplicas.contains(broker));
    return this;
  }

  PartitionChange placement(Placement newPlacement) {
    this.placement = newPlacement;
    return this;
  }

  /// Sets the directory of the replica of `broker`.
  PartitionChange directory(int broker, Uuid directory) {
    List<Uuid> changed = new ArrayList<>(directories);
    changed.set(replicas.indexOf(broker), directory);
    this.directories = List.copyOf(changed);
    return this;
  }

  /// The record that makes the change; empty if nothing changes.
  Optional<PartitionChangeRecord> record() {
    completeReassignment();
    isr = without(isr, suspects::contains);
    keepActive();
    trackEligible();
    elect();
    return written();
  }

  private void completeReassignment() {
    if (reassignment.equals(Partition.Reassignment.NONE)
        || !isr.containsAll(reassignment.adding())) {
      return;
    }
    List<Integer> removing = reassignment.removing();
    List<Integer> stayInSync = without(isr, removing::contains);
    List<Integer> target = without(replicas, removing::contains);
    // Removed replicas are deleted, so at least one remaining ISR member must be active.
    if (stayInSync.stream().noneMatch(this::isActive)
        || !keepsEnough(isr, elr, target, rules.minIsr())) {
      return;
    }
    List<Uuid> targetDirectories = new ArrayList<>(target.size());
    target.forEach(broker -> targetDirectories.add(directories.get(replicas.indexOf(broker))));
    replicas = target;
    directories = List.copyOf(targetDirectories);
    isr = stayInSync;
    reassignment = Partition.Reassignment.NONE;
  }

  /// Whether enough replicas in `target` have all committed records: as many as a commit needs, or
  /// as many as there are.
  static boolean keepsEnough(
      List<Integer> isr, List<Integer> elr, List<Integer> target, int minIsr) {
    Set<Integer> complete = new HashSet<>(isr);
    complete.addAll(elr);
    int wanted = Math.min(complete.size(), Math.min(minIsr, target.size()));
    complete.retainAll(target);
    return complete.size() >= wanted;
  }

  /// Whether `target` drops a complete replica, and keeps no active one that is in sync. A broker
  /// that is down may have lost its disk.
  boolean keepsOnlyOfflineCopies(List<Integer> target) {
    return !(target.containsAll(isr) && target.containsAll(elr))
        && isr.stream().filter(target::contains).noneMatch(this::isActive);
  }

  /// Applies rule 2.
  private void keepActive() {
    List<Integer> active = without(isr, broker -> !isActive(broker));
    List<Integer> able = without(active, broker -> impairment(broker).stallsCommits());
    if (active.isEmpty()) {
      isr = without(isr, broker -> !isLeaving(broker));
    } else {
      isr = able.isEmpty() ? active : able;
    }
  }

  /// Applies rule 3.
  private void trackEligible() {
    if (isr.size() >= Math.min(rules.minIsr(), replicas.size())) {
      elr = List.of();
      lastKnown = List.of();
      return;
    }
    Set<Integer> candidates = new LinkedHashSet<>(before.isr());
    candidates.addAll(before.elr());
    elr =
        without(
            replicas,
            broker ->
                !candidates.contains(broker) || isr.contains(broker) || suspects.contains(broker));
    if (isr.isEmpty() && before.hasLeader()) {
      lastKnown = List.of(before.leader());
    }
    lastKnown =
        without(
            lastKnown,
            broker -> !replicas.contains(broker) || (lost.contains(broker) && replicas.size() > 1));
  }

  /// Applies rule 4.
  private void elect() {
    Optional<Integer> inSync = firstActive(isr);
    if (wantsPreferred && isAsGood(replicas.getFirst(), inSync)) {
      leader = replicas.getFirst();
      return;
    }
    if (isAsGood(leader, inSync)) {
      return;
    }
    Optional<Integer> eligible = firstActive(elr);
    if (inSync.isPresent()) {
      leader = inSync.get();
    } else if (eligible.isPresent()) {
      electEligible(eligible.get());
    } else if (isr.isEmpty()) {
      electUnclean();
    } else if (!isr.contains(leader)) {
      leader = isr.getFirst();
    }
  }

  /// Whether a replica can lead, and is no more impaired than the best ISR member.
  private boolean isAsGood(int broker, Optional<Integer> best) {
    return isr.contains(broker)
        && isActive(broker)
        && compareAsLeaders(broker, best.orElseThrow()) == 0;
  }

  private void electEligible(int elected) {
    List<Integer> others = new ArrayList<>(isr);
    others.addAll(elr);
    boolean suffices = Math.min(rules.minIsr(), replicas.size()) <= 1;
    elr =
        suffices
            ? List.of()
            : without(replicas, broker -> broker == elected || !others.contains(broker));
    isr = List.of(elected);
    lastKnown = List.of();
    leader = elected;
  }

  /// Elects a leader that may lack committed records. Replicas that have these records no longer
  /// count as eligible.
  private void electUnclean() {
    Optional<Integer> last = elr.isEmpty() ? firstActive(lastKnown) : Optional.empty();
    Optional<Integer> anybody = allowsUnclean ? uncleanCandidate() : Optional.empty();
    Optional<Integer> elected = last.or(() -> anybody);
    if (elected.isEmpty()) {
      leader = Partition.NO_LEADER;
      return;
    }
    leader = elected.get();
    isr = List.of(leader);
    elr = List.of();
    lastKnown = List.of();
    recovering = true;
    isElectedUncleanly = true;
  }

  /// A replica that is still being copied comes last. Unless an operator has pinned the partition,
  /// it needs an ordered election: without that copy, a restart of the only replica loses nothing.
  private Optional<Integer> uncleanCandidate() {
    boolean allowsCopy = isUncleanOrdered || (placement.isPinned() && !placement.isBalancing());
    return firstActive(without(replicas, reassignment.adding()::contains))
        .or(() -> allowsCopy ? firstActive(replicas) : Optional.empty());
  }

  /// The first of the least impaired candidates that are active.
  private Optional<Integer> firstActive(List<Integer> candidates) {
    int best = Partition.NO_LEADER;
    for (int broker : replicas) {
      if (candidates.contains(broker)
          && isActive(broker)
          && (best == Partition.NO_LEADER || compareAsLeaders(broker, best) < 0)) {
        best = broker;
      }
    }
    return best == Partition.NO_LEADER ? Optional.empty() : Optional.of(best);
  }

  /// Orders replicas by impairment, and then brokers in normal mode first.
  private int compareAsLeaders(int one, int other) {
    int byImpairment = impairment(one).compareTo(impairment(other));
    return byImpairment != 0
        ? byImpairment
        : Boolean.compare(
            image.mode(one) != BrokerMode.NORMAL, image.mode(other) != BrokerMode.NORMAL);
  }

  private Impairment impairment(int broker) {
    return image.impairment(broker, directory(broker), topic.name());
  }

  private boolean isActive(int broker) {
    return image.isActive(broker, directory(broker));
  }

  private boolean isLeaving(int broker) {
    return image
        .broker(broker)
        .filter(each -> !each.fenced() && each.inControlledShutdown())
        .filter(each -> each.isOnline(directory(broker)))
        .isPresent();
  }

  private Uuid directory(int broker) {
    int place = replicas.indexOf(broker);
    return place < 0 || place >= directories.size() ? Uuid.ZERO : directories.get(place);
  }

  private Optional<PartitionChangeRecord> written() {
    boolean changes = !placement.equals(before.placement());

    PartitionChangeRecord.Builder record =
        PartitionChangeRecord.builder()
            .topicId(topic.id())
            .partitionId(index)
            .sinceMs(situation.nowMs())
            .placement(changes ? placement.bits() : -1);
    // A new leader epoch notifies the fetchers of a removed replica. It also makes the leader
    // forget the position of a replica that has lost records.
    if (leader != before.leader() || !replicas.containsAll(before.replicas()) || !lost.isEmpty()) {
      record.leader(leader);
      changes = true;
    }
    if (!replicas.equals(before.replicas())) {
      record.replicas(replicas);
      changes = true;
    }
    if (!directories.equals(before.directories())) {
      record.directories(directories);
      changes = true;
    }
    if (!reassignment.removing().equals(before.removing())) {
      record.removingReplicas(reassignment.removing());
      changes = true;
    }
    if (!reassignment.adding().equals(before.adding())) {
      record.addingReplicas(reassignment.adding());
      changes = true;
    }
    if (isIsrProposed || !isr.equals(before.isr())) {
      record.isr(isr);
      changes = true;
    }
    if (!elr.equals(before.elr())) {
      record.eligibleLeaderReplicas(elr);
      changes = true;
    }
    if (!lastKnown.equals(before.lastKnownElr())) {
      record.lastKnownElr(lastKnown);
      changes = true;
    }
    // The state is repeated for each unclean election, because it marks the epoch
    // ([Partition.Leadership#uncleanEpoch]).
    if (recovering != before.recovering() || isElectedUncleanly) {
      record.leaderRecoveryState(Partition.recoveryState(recovering));
      changes = true;
    }
    return changes ? Optional.of(record.build()) : Optional.empty();
  }

  private static List<Integer> without(List<Integer> list, IntPredicate out) {
    for (int each : list) {
      if (out.test(each)) {
        return list.stream().filter(kept -> !out.test(kept)).toList();
      }
    }
    return list;
  }
}
