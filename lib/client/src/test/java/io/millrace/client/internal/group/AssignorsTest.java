package io.millrace.client.internal.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.client.internal.group.Assignor.Candidate;
import io.millrace.protocol.TopicPartition;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

final class AssignorsTest {
  private static final SortedMap<String, Integer> TOPICS =
      new TreeMap<>(Map.of("a", 7, "b", 3, "c", 12));

  /// As members join and leave, each partition has one subscribed owner, the load is balanced, and
  /// no partition moves unnecessarily.
  @Test
  void stickyAssignmentsAreEvenAndStay() {
    for (int seed = 0; seed < 100; seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      Map<String, Set<TopicPartition>> owned = new TreeMap<>();
      for (int generation = 0; generation < 20; generation++) {
        if (owned.size() < 2 || random.nextBoolean()) {
          owned.put("member-" + generation, new TreeSet<>());
        } else {
          owned.remove(List.copyOf(owned.keySet()).get(random.nextInt(owned.size())));
        }
        List<Candidate> members = new ArrayList<>();
        int now = generation;
        owned.forEach((id, partitions) -> members.add(candidate(id, partitions, now)));
        Map<String, Set<TopicPartition>> next = new StickyAssignor(false).assign(members, TOPICS);
        assertComplete(next);
        int least = next.values().stream().mapToInt(Set::size).min().orElseThrow();
        int most = next.values().stream().mapToInt(Set::size).max().orElseThrow();
        assertThat(most - least).as("seed %d", seed).isLessThanOrEqualTo(1);
        owned.forEach(
            (id, before) -> {
              Set<TopicPartition> kept = new TreeSet<>(before);
              kept.retainAll(next.get(id));
              assertThat(kept).hasSizeGreaterThanOrEqualTo(Math.min(before.size(), least));
            });
        owned.clear();
        owned.putAll(next);
      }
    }
  }

  /// A partition is reassigned only after its previous owner has released it.
  @Test
  void theCooperativeFormTakesTwoSteps() {
    Assignor assignor = new StickyAssignor(true);
    Map<String, Set<TopicPartition>> alone =
        assignor.assign(List.of(candidate("one", Set.of(), 0)), TOPICS);
    assertComplete(alone);
    Map<String, Set<TopicPartition>> first =
        assignor.assign(
            List.of(
                candidate("one", alone.getOrDefault("one", Set.of()), 1),
                candidate("two", Set.of(), -1)),
            TOPICS);
    assertThat(first.get("one")).hasSize(11);
    assertThat(first.get("two")).isEmpty();
    Map<String, Set<TopicPartition>> second =
        assignor.assign(
            List.of(
                candidate("one", first.getOrDefault("one", Set.of()), 2),
                candidate("two", Set.of(), 2)),
            TOPICS);
    assertComplete(second);
    assertThat(second.get("one")).isEqualTo(first.get("one"));
  }

  @Test
  void rangesFollowEachOther() {
    Map<String, Set<TopicPartition>> ranges =
        new RangeAssignor()
            .assign(
                List.of(candidate("two", Set.of(), 0), candidate("one", Set.of(), 0)),
                new TreeMap<>(Map.of("b", 3)));
    assertThat(ranges.get("one"))
        .containsExactly(new TopicPartition("b", 0), new TopicPartition("b", 1));
    assertThat(ranges.get("two")).containsExactly(new TopicPartition("b", 2));
  }

  private static Candidate candidate(String id, Set<TopicPartition> owned, int generation) {
    return new Candidate(id, new TreeSet<>(TOPICS.keySet()), owned, generation);
  }

  private static void assertComplete(Map<String, Set<TopicPartition>> assignment) {
    List<TopicPartition> given = new ArrayList<>();
    assignment.values().forEach(given::addAll);
    List<TopicPartition> all = new ArrayList<>();
    TOPICS.forEach(
        (topic, count) -> {
          for (int i = 0; i < count; i++) {
            all.add(new TopicPartition(topic, i));
          }
        });
    assertThat(given).containsExactlyInAnyOrderElementsOf(all);
  }
}
