package io.millrace.coordinator.group.share;

import io.millrace.coordinator.group.assignor.Assignment;
import io.millrace.coordinator.group.membership.AssignmentProtocol;
import io.millrace.metadata.ClusterImage;
import io.millrace.protocol.Uuid;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/// Spreads the members of a share group over the partitions of their topics. Every subscriber gets
/// a partition of each of its topics, and all partitions of a topic have the same number of
/// members. Members keep their partitions as far as the balance allows.
final class SimpleAssignor implements AssignmentProtocol.Computation<ShareGroup, Assignment> {
  static final String NAME = "simple";

  private final ShareGroup group;
  private final ClusterImage image;

  /// A member while the assignment is computed.
  private static final class Seat {
    final String memberId;
    final Map<Uuid, List<Integer>> before;
    final Map<Uuid, Set<Integer>> after = new TreeMap<>();
    int total;

    Seat(String memberId, Assignment before) {
      this.memberId = memberId;
      this.before = before.toMap();
    }

    Set<Integer> of(Uuid topic) {
      return after.computeIfAbsent(topic, _ -> new HashSet<>());
    }

    void take(Uuid topic, int partition) {
      of(topic).add(partition);
      total++;
    }
  }

  SimpleAssignor(ShareGroup group, ClusterImage image) {
    this.group = group;
    this.image = image;
  }

  @Override
  public ShareGroup group() {
    return group;
  }

  @Override
  public boolean exceeds(long maxSteps) {
    long steps =
        group.members().values().stream().mapToLong(member -> member.topics().size()).sum();
    for (StatefulTopics.Listed topic : group.topics().listed().values()) {
      steps += topic.partitionCount();
    }
    return 10 * steps > maxSteps;
  }

  @Override
  public SortedMap<String, Assignment> run() {
    List<Seat> seats = new ArrayList<>();
    TreeMap<String, List<Seat>> subscribers = new TreeMap<>();
    for (ShareMember member : group.members().values()) {
      Seat seat = new Seat(member.id(), group.target().of(member.id()));
      seats.add(seat);
      member
          .topics()
          .forEach(topic -> subscribers.computeIfAbsent(topic, _ -> new ArrayList<>()).add(seat));
    }
    subscribers.forEach(
        (name, members) -> image.topic(name).ifPresent(topic -> assign(topic.id(), members)));
    TreeMap<String, Assignment> targets = new TreeMap<>();
    seats.forEach(seat -> targets.put(seat.memberId, Assignment.of(seat.after)));
    return targets;
  }

  /// Assigns only listed partitions, because no others may have state.
  private void assign(Uuid topic, List<Seat> members) {
    StatefulTopics.Listed listed = group.topics().listed().get(topic);
    if (listed == null || listed.partitionCount() == 0) {
      return;
    }
    int[] missing = new int[listed.partitionCount()];
    Arrays.fill(missing, Math.ceilDiv(members.size(), missing.length));
    keep(topic, members, missing);
    fill(topic, members, missing);
  }

  /// @param missing how many more members each partition needs
  private static void keep(Uuid topic, List<Seat> members, int[] missing) {
    int places = missing[0] * missing.length;
    int share = places / members.size();
    int extra = places % members.size();
    for (Seat member : members) {
      int allowed = extra > 0 ? share + 1 : share;
      for (int partition : member.before.getOrDefault(topic, List.of())) {
        if (member.of(topic).size() < allowed
            && partition < missing.length
            && missing[partition] > 0) {
          member.take(topic, partition);
          missing[partition]--;
        }
      }
      extra -= member.of(topic).size() > share ? 1 : 0;
    }
  }

  private static void fill(Uuid topic, List<Seat> members, int[] missing) {
    PriorityQueue<Seat> leastLoaded =
        new PriorityQueue<>(
            Comparator.comparingInt((Seat seat) -> seat.of(topic).size())
                .thenComparingInt(seat -> seat.total)
                .thenComparing(seat -> seat.memberId));
    leastLoaded.addAll(members);
    for (int partition = 0; partition < missing.length; partition++) {
      List<Seat> tried = new ArrayList<>();
      while (missing[partition] > 0) {
        Seat member = leastLoaded.remove();
        tried.add(member);
        if (!member.of(topic).contains(partition)) {
          member.take(topic, partition);
          missing[partition]--;
        }
      }
      leastLoaded.addAll(tried);
    }
  }
}
