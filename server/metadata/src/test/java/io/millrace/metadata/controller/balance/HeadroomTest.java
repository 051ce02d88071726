package io.millrace.metadata.controller.balance;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.DiskUse;
import io.millrace.metadata.Partition;
import io.millrace.metadata.controller.balance.BrokerView.Role;
import io.millrace.metadata.controller.partition.Move;
import io.millrace.metadata.controller.partition.Move.Goal;
import io.millrace.protocol.Placement;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.DirectorySpace;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// How much of the draining broker 0 the planner moves to broker 1.
final class HeadroomTest {
  private static final Uuid SMALL = new Uuid(7, 1);
  private static final Uuid LARGE = new Uuid(7, 2);

  private final PlannedCluster cluster = new PlannedCluster();
  private final Map<DiskUse.Replica, Long> onSource = new HashMap<>();
  private final Map<DiskUse.Replica, Long> onTarget = new HashMap<>();
  private int diskPercent = 80;
  private Set<Uuid> impaired = Set.of();

  private DiskUse.Replica replica(int index) {
    return new DiskUse.Replica(cluster.topic("a").id(), index);
  }

  /// @param bytes 0 for replicas that are too small to be reported
  private void fillSource(int replicas, long bytes) {
    cluster.addTopic("a", replicas, _ -> List.of(0));
    for (int index = 0; bytes > 0 && index < Math.min(replicas, DiskUse.MAX_REPLICAS); index++) {
      onSource.put(replica(index), bytes);
    }
  }

  private void beginMove(int index, Uuid directory) {
    Partition moving =
        new Partition(
            List.of(1, 0),
            List.of(directory, Uuid.ZERO),
            new Partition.Reassignment(List.of(0), List.of(1)),
            Partition.InSync.of(List.of(0)),
            Partition.Leadership.first(0),
            0,
            -1,
            Placement.FREE);
    cluster.topics.put("a", cluster.topic("a").with(index, moving));
  }

  private Plan plan(DirectorySpace... target) {
    List<DirectorySpace> spaces = List.of(target);
    long total = spaces.stream().mapToLong(DirectorySpace::totalBytes).sum();
    long usable = spaces.stream().mapToLong(DirectorySpace::usableBytes).sum();
    return Planner.plan(
        cluster.topics.values(),
        List.of(
            new BrokerView(0, "", Role.DRAINING, 0, new DiskUse(0, 0, onSource, List.of())),
            new BrokerView(
                1,
                "",
                Role.AVAILABLE,
                Integer.MAX_VALUE,
                new DiskUse(total, total - usable, onTarget, spaces),
                false,
                impaired)),
        new Planner.Options(Set.of(Goal.DRAIN), diskPercent, Set.of()));
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "up to 90 percent,                      10, 500,  10, 80, 40",
    "or a higher limit,                     10, 500,  10, 95, 45",
    "never into twice the reserve,          10, 500, 100, 95, 30",
    "small replicas beyond the limit,        0,  50,  10, 80, 60",
    "small replicas not into the reserves,   0,  19,  10, 80,  0"
  })
  void movesLeaveRoomForNewRecords(
      String name, long bytes, long usable, long reserve, int percent, int moves) {
    fillSource(60, bytes);
    diskPercent = percent;

    Plan plan = plan(new DirectorySpace(LARGE, 1_000, usable, reserve, 0));

    assertThat(plan.moves()).as(name).hasSize(moves);
    assertThat(plan.problems().toString().contains("free disk space")).isEqualTo(moves < 60);
  }

  @Test
  void replicasBeyondTheReportedOnesAreNotTakenForSmall() {
    fillSource(DiskUse.MAX_REPLICAS + 5, 10);

    assertThat(plan(new DirectorySpace(LARGE, 1_000, 50, 10, 0)).moves()).isEmpty();
  }

  @Test
  void aCopyCountsOnceWhetherItIsReportedOrNot() {
    fillSource(5, 200);
    beginMove(0, LARGE);
    onTarget.put(replica(0), 150L);
    cluster.place(new TopicPartition("a", 1), List.of(1), Placement.FREE);

    assertThat(plan(new DirectorySpace(LARGE, 1_000, 850, 10, 0)).moves()).hasSize(2);
  }

  @Test
  void aReplicaGoesToADiskThatHasRoomForIt() {
    fillSource(6, 210);

    Plan plan =
        plan(
            new DirectorySpace(SMALL, 200, 200, 10, 1),
            new DirectorySpace(LARGE, 1_000, 1_000, 10, 0));

    assertThat(plan.moves())
        .extracting(Move::directories)
        .hasSize(4)
        .containsOnly(Map.of(1, LARGE));
  }

  @Test
  void directoriesOnOneFileSystemShareItsSpace() {
    fillSource(6, 210);
    beginMove(0, SMALL);

    Plan plan =
        plan(
            new DirectorySpace(LARGE, 1_000, 1_000, 10, 0),
            new DirectorySpace(SMALL, 1_000, 1_000, 10, 0));

    assertThat(plan.moves()).extracting(Move::directories).hasSize(3).containsOnly(Map.of());
  }

  @Test
  void smallReplicasAvoidADiskThatTakesNoMoves() {
    fillSource(3, 0);
    impaired = Set.of(SMALL);

    Plan plan =
        plan(
            new DirectorySpace(SMALL, 200, 19, 10, 1),
            new DirectorySpace(LARGE, 1_000, 1_000, 10, 0));

    assertThat(plan.moves())
        .extracting(Move::directories)
        .hasSize(3)
        .containsOnly(Map.of(1, LARGE));
  }

  @Test
  void aMoveToTheOneFullDiskOfABrokerIsNamed() {
    fillSource(1, 210);
    beginMove(0, SMALL);
    impaired = Set.of(SMALL);

    Plan plan =
        plan(
            new DirectorySpace(SMALL, 200, 5, 10, 1),
            new DirectorySpace(LARGE, 1_000, 1_000, 10, 0));

    assertThat(plan.problems().get(0)).singleElement().asString().contains("a disk that is full");
  }
}
