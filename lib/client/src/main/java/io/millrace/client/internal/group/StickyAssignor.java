package io.millrace.client.internal.group;

import io.millrace.protocol.TopicPartition;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Balances partitions evenly across members, and preserves existing assignments where possible.
///
/// The cooperative variant (KIP-429) revokes a partition in one rebalance and reassigns it in the
/// next, so that members keep processing their other partitions.
final class StickyAssignor implements Assignor {
  private final boolean isCooperative;

  StickyAssignor(boolean isCooperative) {
    this.isCooperative = isCooperative;
  }

  @Override
  public String name() {
    return isCooperative ? "cooperative-sticky" : "sticky";
  }

  @Override
  public Map<String, Set<TopicPartition>> assign(
      List<Candidate> members, SortedMap<String, Integer> partitions) {
    Map<String, Candidate> byId = new TreeMap<>();
    Map<String, Set<TopicPartition>> result = new TreeMap<>();
    for (Candidate member : members) {
      byId.put(member.id(), member);
      result.put(member.id(), new TreeSet<>());
    }
    Map<TopicPartition, Candidate> owners = owners(members, partitions);
    owners.forEach((partition, owner) -> add(result, owner.id(), partition));
    partitions.forEach(
        (topic, count) -> {
          for (int i = 0; i < count; i++) {
            TopicPartition partition = new TopicPartition(topic, i);
            if (!owners.containsKey(partition)) {
              String least = least(byId, result, topic);
              if (least != null) {
                add(result, least, partition);
              }
            }
          }
        });
    while (moveOne(byId, result)) {
      // Repeat until no member has two partitions more than another that could take one.
    }
    if (isCooperative) {
      result.forEach(
          (id, taken) ->
              taken.removeIf(
                  partition -> {
                    Candidate owner = owners.get(partition);
                    return owner != null && !owner.id().equals(id);
                  }));
    }
    return result;
  }

  private static void add(
      Map<String, Set<TopicPartition>> result, String id, TopicPartition partition) {
    result.computeIfAbsent(id, key -> new TreeSet<>()).add(partition);
  }

  /// Returns each partition's current owner. If two members claim it, the later generation wins.
  private static Map<TopicPartition, Candidate> owners(
      List<Candidate> members, SortedMap<String, Integer> partitions) {
    Map<TopicPartition, Candidate> owners = new TreeMap<>();
    for (Candidate member : members) {
      for (TopicPartition partition : member.owned()) {
        if (member.topics().contains(partition.topic())
            && partition.partition() < partitions.getOrDefault(partition.topic(), 0)) {
          owners.merge(partition, member, (a, b) -> b.generation() > a.generation() ? b : a);
        }
      }
    }
    return owners;
  }

  /// Returns the topic's subscriber with the fewest partitions.
  private static @Nullable String least(
      Map<String, Candidate> members, Map<String, Set<TopicPartition>> result, String topic) {
    return members.values().stream()
        .filter(member -> member.topics().contains(topic))
        .map(Candidate::id)
        .min(Comparator.comparingInt(id -> size(result, id)))
        .orElse(null);
  }

  private static int size(Map<String, Set<TopicPartition>> result, String id) {
    return result.getOrDefault(id, Set.of()).size();
  }

  /// Moves one partition to a less loaded member. Returns false if no move improves the balance.
  private static boolean moveOne(
      Map<String, Candidate> members, Map<String, Set<TopicPartition>> result) {
    List<String> byLoad = new ArrayList<>(members.keySet());
    Map<String, Integer> loads = new HashMap<>();
    byLoad.forEach(id -> loads.put(id, size(result, id)));
    byLoad.sort(Comparator.comparingInt(id -> -loads.getOrDefault(id, 0)));
    for (String from : byLoad) {
      for (TopicPartition partition : result.getOrDefault(from, Set.of())) {
        String to = least(members, result, partition.topic());
        if (to != null && size(result, to) + 1 < size(result, from)) {
          result.getOrDefault(from, Set.of()).remove(partition);
          add(result, to, partition);
          return true;
        }
      }
    }
    return false;
  }
}
