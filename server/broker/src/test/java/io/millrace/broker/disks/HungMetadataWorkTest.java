package io.millrace.broker.disks;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.fixture.Batches;
import io.millrace.broker.fixture.ClusterAdmin;
import io.millrace.broker.fixture.ProductClients;
import io.millrace.broker.fixture.Series;
import io.millrace.broker.fixture.SimulatedCluster;
import io.millrace.broker.fixture.SimulatedCluster.Node;
import io.millrace.client.Client;
import io.millrace.client.admin.SettingsOf;
import io.millrace.protocol.TopicPartition;
import io.millrace.replication.LedPartition;
import io.millrace.simulator.SimulatedHost;
import io.millrace.simulator.Simulation;
import io.millrace.storage.producer.VerificationGuard;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// A single node with two disks applies metadata that concerns one on which no fsync returns. After
/// 0 s the node does not know yet that the disk hangs, and after 10 s it does.
final class HungMetadataWorkTest {
  private static final Duration LIMIT = Duration.ofMinutes(1);
  private static final Path HEALTHY = Path.of("/data/first");
  private static final Path HANGING = Path.of("/data/second");
  private static final int PARTITIONS = 4;
  private static final int CALLS_OF_A_MOVE = 80;

  private final Simulation simulation = new Simulation(5);
  private final SimulatedHost client = simulation.host("admin");
  private final SimulatedCluster cluster =
      new SimulatedCluster(
          simulation, 1, 1, List.of(HEALTHY, HANGING), Map.of(), SimulatedCluster.Seams.NONE);
  private final Node node = cluster.node(1);
  private final List<TopicPartition> moved = new ArrayList<>();
  private final ClusterAdmin admin =
      new ClusterAdmin(client, cluster.addresses(), () -> moved, 1, 1);

  @AfterEach
  void close() {
    simulation.close();
  }

  @ParameterizedTest
  @CsvSource({"3600000,0", "3600000,10", "0,0", "0,10"})
  void aDeletion(String retentionMs, int afterSeconds) {
    cluster.set("deleted.topic.retention.ms", retentionMs);
    hangFor(afterSeconds);

    simulation.run(client, "delete", () -> delete("old"));

    assertThatTheHealthyDiskWorks();
    // The deletion that is still pending must not take the logs of the next topic of that name.
    create("old", PARTITIONS);
    simulation.runUntil(() -> led("old").size() == PARTITIONS, LIMIT);
    assertWholeAfterTheHang("old", 0);
  }

  @ParameterizedTest
  @ValueSource(ints = {PARTITIONS, 100})
  void aCreation(int partitions) {
    hangFor(0);

    create("fresh", partitions);

    assertThatTheHealthyDiskWorks();
    node.host().disk().faults().heal();
    simulation.runUntil(() -> led("fresh").size() == partitions, LIMIT);
  }

  /// Nothing hangs here, but the deletion takes a while.
  @Test
  void aLargeTopicIsDeletedAndCreatedAgainBesideOthers() {
    cluster.start(LIMIT);
    create("old", 300);
    simulation.runUntil(() -> led("old").size() == 300, LIMIT);
    led("old").forEach(this::append);
    node.host().disk().faults().slow(Duration.ofMillis(100));
    var directories = node.server().orElseThrow().services().node().directories();

    simulation.run(client, "delete", () -> delete("old"));
    create("old", PARTITIONS);
    create("new", 1);
    simulation.runUntil(() -> !led("new").isEmpty(), LIMIT);

    assertThat(directories.hasPendingJobs()).isTrue();
    assertWholeAfterTheHang("old", 0);
  }

  @Test
  void aStopWhileLogsWaitToBeCreated() {
    hangFor(0);
    create("fresh", 3 * PARTITIONS);
    simulation.runFor(Duration.ofSeconds(10));
    node.stop();
    simulation.runFor(Duration.ofSeconds(15));

    node.host().disk().faults().heal();

    simulation.runUntil(() -> !node.isStopping(), LIMIT);
    assertThat(node.host().isUp()).isFalse();
    assertThat(node.lastFailure()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"true,0", "true,10", "false,0", "false,10"})
  void aMove(boolean isAway, int afterSeconds) {
    hangFor(afterSeconds);
    moveOne(isAway);

    assertThatTheHealthyDiskWorks();
    assertThat(led("old")).hasSize(PARTITIONS);
    assertWholeAfterTheHang("old", 1);
  }

  /// The disk begins to hang before each of the calls that a move makes, in turn.
  @ParameterizedTest
  @MethodSource("callsOfAMove")
  void aDiskBeginsToHangDuringAMove(boolean isAway, int call, boolean isDeleted) {
    cluster.start(LIMIT);
    create("old", PARTITIONS);
    simulation.runUntil(() -> led("old").size() == PARTITIONS, LIMIT);
    led("old").forEach(this::append);
    simulation.runFor(Duration.ofSeconds(1));
    var faults = node.host().disk().faults();
    faults.beforeCall(faults.calls() + call, () -> faults.hang(HANGING));

    moveOne(isAway);
    simulation.runFor(Duration.ofSeconds(1));
    faults.beforeCall(0, () -> {});
    faults.hang(HANGING);
    if (isDeleted) {
      simulation.run(client, "delete", () -> delete("old"));
    } else {
      simulation.run(client, "set", () -> keepForever("old"));
    }

    assertThatTheHealthyDiskWorks();
    if (isDeleted) {
      create("old", PARTITIONS);
    }
    assertWholeAfterTheHang("old", isDeleted ? 0 : 1);
    assertThat(led("old")).allMatch(each -> isDeleted || each.log().config().retention().ms() < 0);
  }

  private static List<Arguments> callsOfAMove() {
    int count = 4 * CALLS_OF_A_MOVE;
    // The stride spreads the sample over the move.
    return Series.sample(
        IntStream.range(0, count)
            .map(i -> i * 27 % count)
            .mapToObj(i -> Arguments.of(i % 2 == 0, 1 + i / 4, i % 4 < 2))
            .toList(),
        12);
  }

  private void moveOne(boolean isAway) {
    Path from = isAway ? HANGING : HEALTHY;
    led("old").stream()
        .filter(each -> each.log().path().startsWith(from))
        .limit(1)
        .forEach(each -> moved.add(each.name()));
    admin.moveReplica(node.address(), isAway ? HEALTHY : HANGING, new SplittableRandom(1));
  }

  @Test
  void aDeletionOnADiskThatFailsWhileOneCallStillHangs() {
    hangFor(0);
    LedPartition hung =
        led("old").stream()
            .filter(each -> each.log().path().startsWith(HANGING))
            .findAny()
            .orElseThrow();
    simulation.run(client, "delete", () -> delete("old"));
    simulation.runFor(Duration.ofSeconds(10));

    simulation.run(
        node.host(), "fail", () -> hung.log().home().failure().happen(new IOException("EIO")));

    assertThatTheHealthyDiskWorks();
  }

  /// Each partition of `old` gets one record, whose flush hangs on one of the disks.
  private void hangFor(int seconds) {
    cluster.start(LIMIT);
    create("old", PARTITIONS);
    simulation.runUntil(() -> led("old").size() == PARTITIONS, LIMIT);
    assertThat(led("old")).anyMatch(each -> each.log().path().startsWith(HANGING));
    node.host().disk().faults().hang(HANGING);
    led("old").forEach(this::append);
    simulation.runFor(Duration.ofSeconds(seconds));
  }

  private void assertThatTheHealthyDiskWorks() {
    simulation.runFor(Duration.ofSeconds(10));
    create("new", 1);
    simulation.runUntil(() -> !led("new").isEmpty(), LIMIT);
    LedPartition fresh = led("new").getFirst();
    append(fresh);
    simulation.runUntil(() -> fresh.highWatermark() == 1, LIMIT);
  }

  private void assertWholeAfterTheHang(String topic, int records) {
    node.host().disk().faults().heal();
    simulation.runUntil(() -> led(topic).size() == PARTITIONS, LIMIT);
    simulation.runFor(Duration.ofSeconds(5));
    led(topic).forEach(this::append);
    simulation.runFor(Duration.ofSeconds(1));
    assertThat(led(topic))
        .hasSize(PARTITIONS)
        .allMatch(each -> each.highWatermark() == records + 1);
  }

  private void create(String topic, int partitions) {
    simulation.run(client, "create", () -> admin.create(List.of(topic), partitions));
  }

  private void delete(String topic) {
    try (Client connected = new ProductClients(cluster.addresses()).connect(client)) {
      connected.admin().topics().delete(topic);
    }
  }

  private void keepForever(String topic) {
    try (Client connected = new ProductClients(cluster.addresses()).connect(client)) {
      connected
          .admin()
          .settings()
          .change(SettingsOf.TOPIC, topic, Map.of("retention.ms", Optional.of("-1")));
    }
  }

  private List<LedPartition> led(String topic) {
    return node.server().orElseThrow().partitions().led().stream()
        .filter(each -> each.name().topic().equals(topic))
        .toList();
  }

  private void append(LedPartition partition) {
    simulation.run(
        node.host(),
        "append",
        () ->
            partition.append(
                Batches.at(node.host().clock().wallMs(), "x"), VerificationGuard.NONE, null));
  }
}
