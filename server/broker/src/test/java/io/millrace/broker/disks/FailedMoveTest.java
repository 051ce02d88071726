package io.millrace.broker.disks;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.fixture.ClusterAdmin;
import io.millrace.broker.fixture.Series;
import io.millrace.broker.fixture.SimulatedCluster;
import io.millrace.broker.fixture.SimulatedCluster.Node;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;
import io.millrace.replication.LedPartition;
import io.millrace.simulator.DiskFaults;
import io.millrace.simulator.SimulatedHost;
import io.millrace.simulator.Simulation;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// The target of a move between disks fails before each of the move's calls, in turn.
final class FailedMoveTest {
  private static final Duration LIMIT = Duration.ofMinutes(1);
  private static final Path SOURCE = Path.of("/data/first");
  private static final Path TARGET = Path.of("/data/second");
  private static final int CALLS = 80;

  private static List<Integer> calls() {
    return Series.sample(IntStream.range(0, CALLS).mapToObj(i -> 1 + i * 7 % CALLS).toList(), 11);
  }

  @ParameterizedTest
  @MethodSource("calls")
  void theOldLogLeadsOnlyWhileTheMetadataNamesIt(int call) {
    try (Simulation simulation = new Simulation(5)) {
      SimulatedCluster cluster =
          new SimulatedCluster(
              simulation, 1, 1, List.of(SOURCE, TARGET), Map.of(), SimulatedCluster.Seams.NONE);
      Node node = cluster.node(1);
      SimulatedHost client = simulation.host("admin");
      List<TopicPartition> moved = new ArrayList<>();
      ClusterAdmin admin = new ClusterAdmin(client, cluster.addresses(), () -> moved, 1, 1);
      cluster.start(LIMIT);
      simulation.run(client, "create", () -> admin.create(List.of("t"), 2));
      simulation.runUntil(() -> !led(node, SOURCE).isEmpty(), LIMIT);
      LedPartition before = led(node, SOURCE).getFirst();
      moved.add(before.name());
      DiskFaults faults = node.host().disk().faults();
      faults.beforeCall(
          faults.calls() + call, () -> faults.fail(DiskFaults.Operation.FORCE, TARGET));

      admin.moveReplica(node.address(), TARGET, new SplittableRandom(1));

      boolean hasEndedRole = false;
      for (int step = 0; step < 3_000; step++) {
        simulation.runFor(Duration.ofMillis(1));
        var placement =
            node.server().orElseThrow().services().metadata().inForce().partition(before.name());
        List<LedPartition> now = led(node, SOURCE);
        hasEndedRole |= !now.contains(before);
        boolean hasTwoLogs =
            node.host()
                .disk()
                .content(TARGET.resolve(before.name() + "/partition.metadata"))
                .isPresent();
        if (hasTwoLogs && hasEndedRole && !now.isEmpty()) {
          assertThat(named(node, before)).isEqualTo(sourceId(node));
        }
        assertThat(placement.orElseThrow().uncleanEpoch()).isNegative();
      }
    }
  }

  private static Uuid named(Node node, LedPartition partition) {
    return node.server()
        .orElseThrow()
        .image()
        .orElseThrow()
        .partition(partition.name())
        .orElseThrow()
        .directory(1);
  }

  private static Uuid sourceId(Node node) {
    return node.server().orElseThrow().services().node().directories().metadata().directoryId();
  }

  private static List<LedPartition> led(Node node, Path directory) {
    return node.server().orElseThrow().partitions().led().stream()
        .filter(each -> each.name().topic().equals("t") && each.log().path().startsWith(directory))
        .toList();
  }
}
