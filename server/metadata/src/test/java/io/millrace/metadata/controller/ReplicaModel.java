package io.millrace.metadata.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.Partition;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Models the logs of one partition's replicas without delays: every broker knows the newest image.
/// Checks that the replicas the controller trusts have all committed records.
final class ReplicaModel {
  private final TreeMap<Integer, List<Integer>> logs = new TreeMap<>();
  private List<Integer> committed = List.of();
  private int nextRecord;
  private boolean wasReached;

  List<Integer> log(int broker) {
    return logs.computeIfAbsent(broker, _ -> new ArrayList<>());
  }

  void append(int leader) {
    log(leader).add(nextRecord++);
  }

  /// The follower truncates what the leader does not have, and fetches some of the leader's
  /// records.
  void replicate(int leader, int follower, SplittableRandom random) {
    List<Integer> from = log(leader);
    List<Integer> to = log(follower);
    int common = 0;
    while (common < Math.min(from.size(), to.size()) && from.get(common).equals(to.get(common))) {
      common++;
    }
    int end = common + random.nextInt(from.size() - common + 1);
    logs.put(follower, new ArrayList<>(from.subList(0, end)));
  }

  boolean isCaughtUp(int leader, int follower) {
    return log(leader).equals(log(follower));
  }

  /// Commits the records that all ISR members have, if the ISR is large enough.
  void commit(Partition partition, int minIsr) {
    if (partition.isr().size() < Math.min(minIsr, partition.replicas().size())) {
      return;
    }
    List<Integer> leading = log(partition.leader());
    int end = leading.size();
    for (int member : partition.isr()) {
      List<Integer> log = log(member);
      int same = 0;
      while (same < Math.min(end, log.size()) && log.get(same).equals(leading.get(same))) {
        same++;
      }
      end = same;
    }
    if (end > committed.size()) {
      committed = List.copyOf(leading.subList(0, end));
    }
  }

  void loseSome(int broker, SplittableRandom random) {
    List<Integer> log = log(broker);
    logs.put(broker, new ArrayList<>(log.subList(0, random.nextInt(log.size() + 1))));
  }

  /// Checks the change of a partition from `before` to `after`.
  void check(@Nullable Partition before, Partition after, Trust trust, String where) {
    boolean isElected =
        after.hasLeader() && (before == null || before.leaderEpoch() < after.leaderEpoch());
    if (isElected && after.recovering()) {
      // An unclean election: the records that the new leader lacks are known to be lost.
      committed = common(committed, log(after.leader()));
      wasReached = false;
    }
    List<Integer> trusted = new ArrayList<>(after.isr());
    trusted.addAll(after.elr());
    for (int broker : trusted) {
      if (trust.isTrusted(broker)) {
        assertThat(
                log(broker).size() >= committed.size()
                    && log(broker).subList(0, committed.size()).equals(committed))
            .as(
                "broker %d has %s of %s; %s -> %s, %s",
                broker, log(broker), committed, before, after, where)
            .isTrue();
      }
    }
    int enough = Math.min(trust.minIsr(), after.replicas().size());
    if (trust.keepsEnough()) {
      wasReached |= after.isr().size() >= enough;
      assertThat(!wasReached || trusted.size() >= enough)
          .as("%d of %d eligible: %s, %s", trusted.size(), enough, after, where)
          .isTrue();
    }
    assertThat(after.isr().size() < enough || after.elr().isEmpty())
        .as("eligible although enough are in sync: %s, %s", after, where)
        .isTrue();
  }

  private static List<Integer> common(List<Integer> some, List<Integer> other) {
    int same = 0;
    while (same < Math.min(some.size(), other.size())
        && Objects.equals(some.get(same), other.get(same))) {
      same++;
    }
    return List.copyOf(some.subList(0, same));
  }

  /// @param crashed brokers that lost records, and have not registered since
  /// @param keepsEnough whether enough replicas always stay eligible
  record Trust(HashSet<Integer> crashed, int minIsr, boolean keepsEnough) {
    boolean isTrusted(int broker) {
      return !crashed.contains(broker);
    }
  }

  /// Checks the invariants of every partition in every image.
  static void checkShape(
      ClusterImage image, @Nullable Partition before, Partition after, String where) {
    String as = after + ", " + where;
    assertThat(new HashSet<>(after.replicas())).as(as).hasSameSizeAs(after.replicas());
    assertThat(after.directories()).as(as).hasSameSizeAs(after.replicas());
    assertThat(after.replicas()).as(as).containsAll(after.isr()).containsAll(after.elr());
    assertThat(after.replicas()).as(as).containsAll(after.adding()).containsAll(after.removing());
    assertThat(after.isr())
        .as(as)
        .doesNotContainAnyElementsOf(after.elr().isEmpty() ? List.of(-1) : after.elr());
    assertThat(after.hasLeader()).as(as).isEqualTo(!after.isr().isEmpty());
    if (after.hasLeader()) {
      assertThat(after.isr()).as(as).contains(after.leader());
    }
    if (after.recovering() && after.hasLeader()) {
      assertThat(after.isr()).as(as).hasSize(1);
    }
    boolean isSole = after.replicas().size() == 1;
    for (int member : after.isr()) {
      assertThat(isSole || image.broker(member).filter(broker -> !broker.fenced()).isPresent())
          .as("broker %d is in sync: %s", member, as)
          .isTrue();
    }
    if (before == null) {
      return;
    }
    assertThat(after.leaderEpoch()).as(as).isGreaterThanOrEqualTo(before.leaderEpoch());
    assertThat(after.equals(before) || after.partitionEpoch() > before.partitionEpoch())
        .as(as)
        .isTrue();
    assertThat(after.leader() == before.leader() || after.leaderEpoch() > before.leaderEpoch())
        .as(as)
        .isTrue();
  }
}
