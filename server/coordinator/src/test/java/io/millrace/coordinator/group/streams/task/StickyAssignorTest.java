package io.millrace.coordinator.group.streams.task;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordinator.group.streams.task.StickyAssignor.Member;
import io.millrace.coordinator.group.streams.task.StickyAssignor.Subtopology;
import java.util.ArrayList;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The assignor's promises, checked by counting.
final class StickyAssignorTest {
  private static final int SEEDS = 300 * Integer.getInteger("millrace.rounds", 1);

  private static Member fresh(String process) {
    return new Member(process, TaskAssignment.EMPTY, Map.of());
  }

  private static void adopt(
      SortedMap<String, Member> members, SortedMap<String, TaskAssignment> result) {
    members.replaceAll(
        (id, member) ->
            new Member(
                member.processId(), Objects.requireNonNull(result.get(id)), member.offsets()));
  }

  @Test
  void randomGroupsGetCompleteBalancedAndStickyAssignments() {
    for (int seed = 0; seed < SEEDS; seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      TreeMap<String, Member> members = new TreeMap<>();
      List<Subtopology> topology = new ArrayList<>();
      for (int round = 0; round < 5; round++) {
        if (round == 0 || random.nextInt(4) == 0) {
          topology.clear();
          for (int i = random.nextInt(4); i >= 0; i--) {
            topology.add(new Subtopology("s" + i, 1 + random.nextInt(9), random.nextBoolean()));
          }
        }
        members.keySet().removeIf(_ -> random.nextInt(5) == 0);
        for (int i = random.nextInt(4); i > 0 || members.isEmpty(); i--) {
          Map<TaskId, Long> offsets =
              Map.of(new TaskId("s" + random.nextInt(5), random.nextInt(9)), random.nextLong(100));
          members.put(
              round + "-" + i, new Member("p" + random.nextInt(5), TaskAssignment.EMPTY, offsets));
        }
        int standbys = random.nextInt(4);
        SortedMap<String, TaskAssignment> result =
            StickyAssignor.assign(topology, members, standbys);
        String what = "seed " + seed + ", round " + round;
        assertComplete(what, topology, members, standbys, result);
        assertFewestMoves(what, members, result);
        assertNoStandbyMoveHelps(what, members, result);
        adopt(members, result);
        assertThat(StickyAssignor.assign(topology, members, standbys)).as(what).isEqualTo(result);
      }
    }
  }

  private static String processOf(SortedMap<String, Member> members, String id) {
    return Objects.requireNonNull(members.get(id)).processId();
  }

  private static List<String> processesWith(
      TaskId task, SortedMap<String, Member> members, SortedMap<String, TaskAssignment> result) {
    return result.entrySet().stream()
        .filter(each -> each.getValue().contains(task))
        .map(each -> processOf(members, each.getKey()))
        .toList();
  }

  private static void assertComplete(
      String what,
      List<Subtopology> topology,
      SortedMap<String, Member> members,
      int standbys,
      SortedMap<String, TaskAssignment> result) {
    long processes = members.values().stream().map(Member::processId).distinct().count();
    int total = 0;
    for (Subtopology subtopology : topology) {
      int copies = 1 + (subtopology.isStateful() ? (int) Math.min(standbys, processes - 1) : 0);
      for (int i = 0; i < subtopology.taskCount(); i++) {
        TaskId task = new TaskId(subtopology.id(), i);
        assertThat(result.values().stream().filter(each -> each.active().contains(task)).count())
            .as(what)
            .isEqualTo(1);
        assertThat(processesWith(task, members, result))
            .as(what)
            .hasSize(copies)
            .doesNotHaveDuplicates();
        total += copies;
      }
    }
    assertThat(result.values().stream().mapToInt(TaskAssignment::size).sum())
        .as(what)
        .isEqualTo(total);
    IntSummaryStatistics active =
        result.values().stream().mapToInt(each -> each.active().size()).summaryStatistics();
    assertThat(active.getMax() - active.getMin()).as(what).isLessThanOrEqualTo(1);
  }

  /// In a balanced assignment every member can keep its share, and some one task more.
  private static void assertFewestMoves(
      String what, SortedMap<String, Member> members, SortedMap<String, TaskAssignment> result) {
    Set<TaskId> all =
        result.values().stream()
            .flatMap(each -> each.active().stream())
            .collect(Collectors.toSet());
    int share = all.size() / members.size();
    long possible = 0;
    long above = 0;
    long kept = 0;
    for (Map.Entry<String, Member> member : members.entrySet()) {
      SortedSet<TaskId> previous = member.getValue().previous().active();
      long left = previous.stream().filter(all::contains).count();
      possible += Math.min(left, share);
      above += left > share ? 1 : 0;
      kept +=
          previous.stream()
              .filter(
                  task ->
                      Objects.requireNonNull(result.get(member.getKey())).active().contains(task))
              .count();
    }
    assertThat(kept).as(what).isEqualTo(possible + Math.min(above, all.size() % members.size()));
  }

  private static void assertNoStandbyMoveHelps(
      String what, SortedMap<String, Member> members, SortedMap<String, TaskAssignment> result) {
    result.forEach(
        (from, tasks) -> {
          for (TaskId task : tasks.standby()) {
            List<String> taken = new ArrayList<>(processesWith(task, members, result));
            taken.remove(processOf(members, from));
            result.forEach(
                (to, others) ->
                    assertThat(
                            taken.contains(processOf(members, to))
                                || others.size() >= tasks.size() - 1)
                        .as(what)
                        .isTrue());
          }
        });
  }

  @Test
  void subtopologiesAreSpreadOverProcesses() {
    List<Subtopology> topology =
        List.of(new Subtopology("0", 2, false), new Subtopology("1", 2, true));
    TreeMap<String, Member> members = new TreeMap<>();
    for (int i = 0; i < 8; i++) {
      members.put("m" + i, fresh("p" + i / 4));
    }
    SortedMap<String, TaskAssignment> result = StickyAssignor.assign(topology, members, 0);
    assertThat(
            result.headMap("m4").values().stream()
                .flatMap(each -> each.active().stream())
                .map(TaskId::subtopology))
        .containsExactlyInAnyOrder("0", "1");
  }

  @Test
  void theMostRecentCopyTakesOver() {
    TaskId task = new TaskId("0", 0);
    TaskAssignment standby = new TaskAssignment(new TreeSet<>(), new TreeSet<>(List.of(task)));
    TreeMap<String, Member> members = new TreeMap<>();
    members.put("a", new Member("a", TaskAssignment.EMPTY, Map.of(task, 9L)));
    members.put("b", new Member("b", standby, Map.of(task, 5L)));
    members.put("c", new Member("c", standby, Map.of(task, 7L)));
    SortedMap<String, TaskAssignment> result =
        StickyAssignor.assign(List.of(new Subtopology("0", 1, true)), members, 1);
    assertThat(result.values())
        .containsExactly(
            TaskAssignment.EMPTY, standby, new TaskAssignment(standby.standby(), new TreeSet<>()));
  }

  @Test
  @Tag("long")
  void theLargestTopologyIsAssigned() {
    List<Subtopology> topology =
        IntStream.range(0, 50).mapToObj(i -> new Subtopology("s" + i, 1_000, true)).toList();
    TreeMap<String, Member> members = new TreeMap<>();
    for (int size : new int[] {500, 1_000}) {
      IntStream.range(members.size(), size).forEach(i -> members.put("m" + i, fresh("p" + i / 4)));
      SortedMap<String, TaskAssignment> result = StickyAssignor.assign(topology, members, 2);
      assertThat(result.values())
          .allSatisfy(
              each -> assertThat(each.size()).isBetween(150_000 / size - 1, 150_000 / size + 1));
      adopt(members, result);
    }
  }
}
