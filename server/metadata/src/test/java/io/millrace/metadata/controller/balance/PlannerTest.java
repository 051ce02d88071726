package io.millrace.metadata.controller.balance;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.DiskUse;
import io.millrace.metadata.Partition;
import io.millrace.metadata.controller.balance.BrokerView.Role;
import io.millrace.metadata.controller.partition.Move;
import io.millrace.metadata.controller.partition.Move.Goal;
import io.millrace.protocol.Placement;
import io.millrace.protocol.TopicPartition;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

final class PlannerTest {
  private static final int SEEDS = 300 * Integer.getInteger("millrace.rounds", 1);
  private static final TopicPartition FIRST = new TopicPartition("a", 0);

  private final PlannedCluster cluster = new PlannedCluster();

  private static IntFunction<List<Integer>> ring(int brokers, int start) {
    return index -> IntStream.range(0, 3).mapToObj(i -> (start + index + i) % brokers).toList();
  }

  private static void assertEven(IntSummaryStatistics counts) {
    assertThat(counts.getMax() - counts.getMin())
        .as("%s", counts)
        .isLessThanOrEqualTo(Math.max(1, (int) (counts.getAverage() / 10)));
  }

  @Test
  void aBrokerCanCopyByDefault() {
    assertThat(new BrokerView(1, "", Role.AVAILABLE, 10, DiskUse.UNKNOWN).cannotCopy()).isFalse();
  }

  @Test
  void newBrokersGetTheirShareOfEveryTopic() {
    cluster.addBrokers(5, _ -> "");
    cluster.addTopic("a", 5, ring(3, 0));
    cluster.addTopic("b", 95, ring(3, 0));

    cluster.settle(7);

    assertEven(cluster.replicas());
    assertEven(cluster.leaders());
    assertThat(cluster.copies).isLessThanOrEqualTo(120);
    for (int broker = 0; broker < 5; broker++) {
      int id = broker;
      assertThat(cluster.topic("a").partitions().values().stream().filter(each -> each.isOn(id)))
          .hasSizeBetween(2, 4);
    }
  }

  @Test
  void aSmallDifferenceMovesNothing() {
    cluster.addBrokers(2, _ -> "");
    cluster.addTopic("a", 200, index -> List.of(index < 104 ? 0 : 1));

    assertThat(cluster.plan().moves()).isEmpty();
  }

  @Test
  void aDrainedReplicaKeepsItsPlaceAndGetsARackOfItsOwn() {
    cluster.addBrokers(4, id -> id == 2 ? "west" : id == 3 ? "north" : "east");
    cluster.addTopic("a", 1, _ -> List.of(2, 0));
    cluster.roles.put(2, Role.DRAINING);

    assertThat(cluster.plan().moves())
        .containsExactly(new Move(FIRST, List.of(2, 0), List.of(3, 0), Goal.DRAIN, 0, Map.of()));
  }

  @Test
  void whatCannotLeaveIsNamed() {
    cluster.addBrokers(3, _ -> "");
    cluster.addTopic("a", 2, ring(3, 0));
    cluster.roles.put(2, Role.LOST);

    Plan plan = cluster.plan();

    assertThat(plan.moves()).allMatch(move -> move.goal() == Goal.LEADERS);
    assertThat(plan.problems().get(2))
        .singleElement()
        .asString()
        .startsWith("2 partitions, such as a-")
        .contains("add a broker");
  }

  @Test
  void aMoveWithoutALeaderIsNamed() {
    cluster.addBrokers(2, _ -> "");
    cluster.addTopic("a", 0, _ -> List.of());
    Partition moving =
        new Partition(
            List.of(1, 0),
            List.of(),
            new Partition.Reassignment(List.of(0), List.of(1)),
            new Partition.InSync(List.of(), List.of(0), List.of(0)),
            Partition.Leadership.first(Partition.NO_LEADER),
            0,
            -1,
            Placement.FREE);
    cluster.topics.put("a", cluster.topic("a").with(0, moving));
    cluster.roles.put(0, Role.DRAINING);

    assertThat(cluster.plan().problems().get(0)).singleElement().asString().contains("no leader");
  }

  @Test
  void anOperatorsMoveToABrokerThatIsDownIsNamed() {
    cluster.addBrokers(3, _ -> "");
    cluster.addTopic("a", 0, _ -> List.of());
    Partition growing =
        new Partition(
            List.of(0, 1),
            List.of(),
            new Partition.Reassignment(List.of(), List.of(1)),
            new Partition.InSync(List.of(0), List.of(), List.of()),
            Partition.Leadership.first(0),
            0,
            -1,
            Placement.FREE);
    cluster.topics.put("a", cluster.topic("a").with(0, growing));
    cluster.roles.put(0, Role.DRAINING);
    cluster.roles.put(1, Role.RESTING);
    assertThat(cluster.plan().problems()).isEmpty();

    cluster.roles.put(1, Role.LOST);
    assertThat(cluster.plan().problems().get(0)).singleElement().asString().contains("is down");
  }

  @Test
  void aPinnedPartitionMovesOnlyOffALostBroker() {
    cluster.addBrokers(4, _ -> "");
    cluster.addTopic("a", 9, _ -> List.of(0, 1));
    IntStream.range(0, 9)
        .forEach(
            index ->
                cluster.place(new TopicPartition("a", index), List.of(0, 1), Placement.PINNED));
    assertThat(cluster.plan().moves()).isEmpty();

    cluster.roles.put(1, Role.LOST);
    cluster.settle(Integer.MAX_VALUE);

    assertThat(cluster.partitions())
        .allMatch(each -> each.replicas().getFirst() == 0 && !each.isOn(1));
  }

  @Test
  void aFullDiskGivesItsLargestReplicaAwayAndGetsNothingLargeBack() {
    cluster.addBrokers(3, _ -> "");
    cluster.addTopic("a", 9, index -> List.of(index % 3));
    cluster.sizes.putAll(
        Map.of(
            FIRST,
            500_000L,
            new TopicPartition("a", 3),
            400_000L,
            new TopicPartition("a", 1),
            600_000L));

    assertThat(cluster.plan().moves().getFirst())
        .isEqualTo(new Move(FIRST, List.of(0), List.of(2), Goal.DISK, 500_000, Map.of()));
    cluster.settle(1);

    assertThat(IntStream.range(0, 3).map(id -> cluster.disk(id).percent()))
        .allMatch(percent -> percent <= 75);
    assertEven(cluster.replicas());
  }

  @Test
  void manySmallReplicasOfALostBrokerDoNotFillTheOthers() {
    cluster.addBrokers(2, _ -> "");
    cluster.addTopic("a", 140, index -> List.of(index % 2));
    IntStream.range(0, 140).forEach(i -> cluster.sizes.put(new TopicPartition("a", i), 10_000L));
    cluster.roles.put(1, Role.LOST);

    cluster.settle(Integer.MAX_VALUE);

    assertThat(cluster.disk(0).percent()).isEqualTo(90);
    assertThat(cluster.plan().problems().get(1)).singleElement().asString().contains("disk space");
  }

  @Test
  void equallyFullDisksDoNotKeepCountsUneven() {
    cluster.addBrokers(2, _ -> "");
    cluster.addTopic("a", 1, _ -> List.of(0, 1));
    cluster.addTopic("b", 10, _ -> List.of(0));
    cluster.sizes.put(FIRST, 900_000L);

    cluster.settle(Integer.MAX_VALUE);

    assertEven(cluster.replicas());
  }

  @Test
  @Tag("slow")
  void randomClustersComeToRestWithoutBreakingRules() {
    for (long seed = 0; seed < SEEDS; seed++) {
      try {
        settleRandom(new SplittableRandom(seed));
      } catch (AssertionError e) {
        throw new AssertionError("seed " + seed, e);
      }
    }
  }

  private static void settleRandom(SplittableRandom random) {
    PlannedCluster any = new PlannedCluster();
    int brokers = random.nextInt(5, 12);
    int racks = random.nextInt(1, 5);
    any.addBrokers(brokers, _ -> "rack" + random.nextInt(racks));
    for (int topic = random.nextInt(1, 6); topic > 0; topic--) {
      int factor = random.nextInt(1, 4);
      int used = random.nextInt(3, brokers + 1);
      any.addTopic(
          "t" + topic,
          random.nextInt(1, 30),
          _ -> random.ints(0, used).distinct().limit(factor).boxed().toList());
    }
    boolean hasSizes = random.nextBoolean();
    for (int index = 0; hasSizes && index < any.topic("t1").partitionCount(); index++) {
      any.sizes.put(new TopicPartition("t1", index), random.nextLong(1, 200_000));
    }
    any.roles.put(0, List.of(Role.RESTING, Role.DRAINING, Role.LOST).get(random.nextInt(3)));
    long restingBefore = any.partitions().filter(each -> each.isOn(0)).count();

    any.settle(random.nextInt(1, 20));

    long left = any.partitions().filter(each -> each.isOn(0)).count();
    if (any.roles.get(0) == Role.RESTING) {
      assertThat(left).isEqualTo(restingBefore);
    } else if (!hasSizes) {
      long usable = any.racks.tailMap(1).values().stream().distinct().count();
      assertThat(left).isZero();
      assertThat(any.partitions())
          .allMatch(each -> any.racksOf(each) == Math.min(usable, each.replicas().size()));
      if (usable == 1) {
        assertEven(any.replicas());
      }
    }
  }

  @Test
  @Tag("slow")
  void hundredBrokersGrowByAQuarter() {
    grow(100, 10_000);
  }

  @Tag("long")
  @Test
  void thousandBrokersWithAMillionReplicasGrowByAQuarter() {
    grow(1_000, 333_400);
  }

  private void grow(int brokers, int partitions) {
    int old = brokers * 4 / 5 / 4 * 4;
    cluster.addBrokers(brokers, id -> "rack" + id % 4);
    for (int topic = 0; topic < partitions / 100; topic++) {
      cluster.addTopic("t" + topic, 100, ring(old, topic * 100));
    }
    long begin = System.nanoTime();
    int planned = cluster.plan().moves().size();
    long millis = (System.nanoTime() - begin) / 1_000_000;

    int rounds = cluster.settle(partitions / 10);

    long fewest = 3L * partitions * (brokers - old) / brokers;
    System.out.printf(
        "%d moves planned in %d ms; %d rounds, %d copies, %d for even counts; replicas %s, leaders %s%n",
        planned, millis, rounds, cluster.copies, fewest, cluster.replicas(), cluster.leaders());
    assertEven(cluster.replicas());
    assertEven(cluster.leaders());
    assertThat((long) cluster.copies).isLessThanOrEqualTo(fewest);
    assertThat(cluster.partitions().filter(each -> cluster.racksOf(each) < 3)).isEmpty();
  }
}
