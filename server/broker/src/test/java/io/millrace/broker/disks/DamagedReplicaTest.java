package io.millrace.broker.disks;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.fixture.ClusterAdmin;
import io.millrace.broker.fixture.ClusterHistory;
import io.millrace.broker.fixture.OneTopicCluster;
import io.millrace.broker.fixture.ProductClients;
import io.millrace.broker.fixture.SimulatedCluster;
import io.millrace.broker.fixture.SimulatedCluster.Node;
import io.millrace.host.Disk;
import io.millrace.metadata.Partition;
import io.millrace.protocol.TopicPartition;
import io.millrace.replication.HostedPartition;
import io.millrace.simulator.DiskFaults.Operation;
import io.millrace.simulator.SimulatedHost;
import io.millrace.simulator.Simulation;
import io.millrace.storage.file.OffsetRange;
import io.millrace.storage.flush.Journal;
import io.millrace.storage.recovery.RecoveryCase;
import io.millrace.storage.repair.LossReport;
import io.millrace.workloads.ProductProducer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// What happens to a replica whose files changed while its broker was down.
class DamagedReplicaTest {
  private static final Duration LIMIT = Duration.ofMinutes(3);
  private static final Path DATA = Path.of("/data");
  private static final TopicPartition NAME = new TopicPartition("a", 0);
  private static final Path REPLICA = DATA.resolve("a-0");

  private final Simulation simulation = new Simulation(8);
  private final SimulatedCluster cluster =
      new SimulatedCluster(
          simulation,
          4,
          3,
          List.of(DATA),
          Map.of("min.insync.replicas", "2", "log.roll.ms", "2000"),
          SimulatedCluster.Seams.NONE);

  private final ClusterHistory history = new ClusterHistory(simulation, List.of(NAME.topic()), 1);
  private final SimulatedHost client = simulation.host("client");
  private final ClusterAdmin admin = new ClusterAdmin(client, cluster.addresses(), history, 4, 3);

  /// The end of the acknowledged records.
  private long end;

  @BeforeEach
  void writeSome() {
    cluster.start(LIMIT);
    simulation.run(client, "create topics", () -> admin.create(List.of(NAME.topic()), 1));
    AtomicBoolean isOver = produce();
    simulation.runFor(Duration.ofSeconds(5));
    isOver.set(true);
    // So that the checkpoints cover all records.
    simulation.runFor(Duration.ofSeconds(10));
    end = hosted(leader()).highWatermark();
    assertThat(end).isGreaterThan(20);
  }

  /// Produces until the result is set.
  private AtomicBoolean produce() {
    AtomicBoolean isOver = new AtomicBoolean();
    client
        .tasks()
        .start(
            "producer",
            () ->
                new ProductProducer(
                        new ProductClients(cluster.addresses()).connect(client), client, history)
                    .run(isOver::get));
    return isOver;
  }

  @AfterEach
  void close() {
    simulation.close();
  }

  private Partition partition() {
    return Objects.requireNonNull(
        cluster.image().topic(NAME.topic()).orElseThrow().partition(NAME.partition()));
  }

  private Node leader() {
    return cluster.node(partition().leader());
  }

  private static HostedPartition hosted(Node node) {
    var partitions = node.server().orElseThrow().partitions();
    return partitions
        .find(NAME)
        .<HostedPartition>map(led -> led)
        .or(() -> partitions.findFollowed(NAME))
        .orElseThrow();
  }

  /// Retries until a controller accepts it: there may be none for a moment.
  private void reassign(List<Integer> replicas) {
    do {
      admin.reassign(NAME, replicas);
      simulation.runFor(Duration.ofSeconds(1));
    } while (!partition().isReassigning() && !partition().replicas().equals(replicas));
  }

  private void assertAllHaveEverything() {
    simulation.runUntil(cluster::isWhole, LIMIT);
    for (int id : partition().replicas()) {
      assertThat(hosted(cluster.node(id)).log().logEndOffset()).isGreaterThanOrEqualTo(end);
      assertThat(hosted(cluster.node(id)).log().logStartOffset()).isZero();
    }
  }

  enum Damage {
    LAST_SEGMENT_OVERWRITTEN,
    FIRST_SEGMENT_GONE,
    EVERYTHING_GONE
  }

  /// All nodes lose power. The first one back is the former leader, which lacks records.
  @ParameterizedTest
  @EnumSource
  void oneThatLacksRecordsDoesNotLeadBeforeItHasThem(Damage damage) {
    Node damaged = leader();
    cluster.nodes().forEach(Node::crash);
    damaged.host().restart();
    simulation.run(damaged.host(), "damage", () -> damage(damaged.host().disk(), damage));
    startWithOneOtherFirst(damaged);
    assertAllHaveEverything();
  }

  /// The same when the last records are only in the leader's journal, and most of it is zeroed.
  @Test
  void oneWhoseJournalIsDamagedDoesNotLeadBeforeItHasTheRecords() throws IOException {
    AtomicBoolean isOver = produce();
    Node damaged = leader();
    simulation.runUntil(() -> hosted(damaged).highWatermark() > end + 30, LIMIT);
    isOver.set(true);
    end = hosted(damaged).highWatermark();
    client.kill();
    cluster.nodes().forEach(Node::kill);
    damaged.host().restart();
    simulation.run(damaged.host(), "damage", () -> zeroJournal(damaged.host().disk()));
    startWithOneOtherFirst(damaged);
    assertAllHaveEverything();
    assertThat(hosted(damaged).log().damage().cases()).anyMatch(RecoveryCase::isDamage);
    for (int id : partition().replicas()) {
      assertThat(missing(cluster.node(id))).isEmpty();
      assertThat(hosted(cluster.node(id)).log().logEndOffset())
          .as("no offset is skipped")
          .isLessThan(end + 1_000);
    }
  }

  private List<OffsetRange> missing(Node node) {
    List<OffsetRange> missing = new ArrayList<>();
    simulation.run(
        node.host(),
        "look",
        () ->
            LossReport.of(hosted(node).log())
                .ifPresent(report -> missing.addAll(report.missing())));
    return missing;
  }

  private static void zeroJournal(Disk disk) throws IOException {
    try (Disk.File file = disk.open(DATA.resolve(Journal.FILE + 0), Disk.OpenMode.EXISTING)) {
      file.write(ByteBuffer.allocate((int) file.size() - 8_192), 8_192);
    }
  }

  private void startWithOneOtherFirst(Node damaged) {
    damaged.start();
    Node other =
        partition().replicas().stream()
            .filter(id -> id != damaged.id())
            .map(cluster::node)
            .findFirst()
            .orElseThrow();
    other.restart();
    simulation.runFor(Duration.ofSeconds(20));
    cluster.nodes().stream().filter(node -> !node.host().isUp()).forEach(Node::restart);
  }

  private static void damage(Disk disk, Damage damage) throws IOException {
    List<Path> segments = segments(disk);
    assertThat(segments).hasSizeGreaterThan(1);
    switch (damage) {
      case LAST_SEGMENT_OVERWRITTEN -> {
        try (Disk.File log = disk.open(segments.getLast(), Disk.OpenMode.EXISTING)) {
          log.write(ByteBuffer.wrap(new byte[200]), log.size() / 2);
          log.force();
        }
      }
      case FIRST_SEGMENT_GONE -> disk.delete(segments.getFirst());
      case EVERYTHING_GONE -> {
        for (Path segment : segments) {
          disk.delete(segment);
        }
      }
    }
    disk.forceDirectory(REPLICA);
  }

  private static List<Path> segments(Disk disk) throws IOException {
    return disk.list(REPLICA).stream()
        .filter(name -> name.endsWith(".log"))
        .sorted()
        .map(REPLICA::resolve)
        .toList();
  }

  /// The others continue without it.
  @Test
  void oneThatCannotBeReadIsOfflineAndTheOthersLead() throws IOException {
    Node damaged = leader();
    damaged.crash();
    damaged.host().restart();
    Path last = segments(damaged.host().disk()).getLast();
    damaged.host().disk().faults().fail(Operation.READ, last);
    damaged.start();
    simulation.runUntil(damaged::isServing, LIMIT);
    simulation.runFor(Duration.ofSeconds(5));
    assertThat(partition().leader()).isNotIn(-1, damaged.id());
    assertThat(partition().isr()).hasSize(2).doesNotContain(damaged.id());
    damaged.host().disk().faults().heal();
    damaged.kill();
    damaged.restart();
    assertAllHaveEverything();
  }

  /// Records that no replica has any more become a single offset gap on all replicas.
  @ParameterizedTest
  @ValueSource(ints = {0, 1, -1})
  void othersCopyAcrossWhatIsLost(int segment) throws IOException {
    List<Integer> replicas = partition().replicas();
    Node only = leader();
    reassign(List.of(only.id()));
    simulation.runUntil(() -> partition().replicas().size() == 1 && cluster.isWhole(), LIMIT);
    simulation.runFor(Duration.ofSeconds(10));
    only.crash();
    only.host().restart();
    Disk disk = only.host().disk();
    List<Path> segments = segments(disk);
    Path lost = segments.get(Math.floorMod(segment, segments.size()));
    simulation.run(only.host(), "damage", () -> disk.delete(lost));
    only.start();
    simulation.runUntil(() -> only.isServing() && partition().leader() == only.id(), LIMIT);
    reassign(replicas);
    simulation.runUntil(() -> partition().isr().size() == 3 && cluster.isWhole(), LIMIT);
    long endAfterLoss = hosted(only).log().logEndOffset();
    assertThat(endAfterLoss).isGreaterThanOrEqualTo(end);
    if (segment >= 0) {
      assertThat(missing(only)).isNotEmpty();
      replicas.forEach(id -> assertThat(missing(cluster.node(id))).isEqualTo(missing(only)));
    }
    only.kill();
    simulation.runUntil(() -> partition().leader() != only.id() && partition().hasLeader(), LIMIT);
    only.restart();
    simulation.runUntil(cluster::isWhole, LIMIT);
    for (int id : replicas) {
      assertThat(hosted(cluster.node(id)).log().logEndOffset()).isEqualTo(endAfterLoss);
    }
  }

  @Test
  void damagedFilesStayWhenTheirReplicaMoves() throws IOException {
    Node only = leader();
    reassign(List.of(only.id()));
    simulation.runUntil(() -> partition().replicas().size() == 1 && cluster.isWhole(), LIMIT);
    only.crash();
    only.host().restart();
    simulation.run(
        only.host(), "damage", () -> damage(only.host().disk(), Damage.LAST_SEGMENT_OVERWRITTEN));
    only.start();
    simulation.runUntil(() -> only.isServing() && partition().leader() == only.id(), LIMIT);
    reassign(List.of(only.id() % 4 + 1));
    simulation.runUntil(() -> !partition().isOn(only.id()), LIMIT);
    simulation.runFor(Duration.ofSeconds(5));
    assertThat(only.host().disk().exists(REPLICA)).isFalse();
    assertThat(only.host().disk().files(DATA))
        .anyMatch(file -> file.toString().matches(".*-truncated/.*log.quarantined"));
  }

  @Test
  void oneThatWasGivenToAnotherKeepsWhatItsLeaderHasLost() throws IOException {
    Node damaged = leader();
    Node away = cluster.node(partition().replicas().getLast());
    away.kill();
    reassign(List.of(damaged.id()));
    simulation.runUntil(() -> partition().replicas().size() == 1, LIMIT);
    Path lost = segments(damaged.host().disk()).getFirst();
    byte[] bytes = damaged.host().disk().content(lost).orElseThrow();
    bytes[bytes.length - 1]++;
    damaged.host().disk().tamper(lost, Optional.of(bytes));
    simulation.run(
        damaged.host(), "report", () -> hosted(damaged).log().home().damages().add(NAME, 0));
    simulation.runFor(Duration.ofSeconds(5));
    assertThat(missing(damaged)).isNotEmpty();

    // Without a leader it cannot decide, not even after a restart.
    damaged.kill();
    away.restart();
    simulation.runUntil(away::isServing, LIMIT);
    simulation.runFor(Duration.ofSeconds(5));
    away.kill();
    away.restart();
    simulation.runUntil(away::isServing, LIMIT);
    damaged.restart();
    simulation.runUntil(cluster::isWhole, LIMIT);
    simulation.runFor(Duration.ofSeconds(15));
    assertThat(away.host().disk().files(DATA))
        .filteredOn(file -> file.toString().startsWith(REPLICA.toString()))
        .singleElement()
        .asString()
        .endsWith("-truncated/" + lost.getFileName());
  }

  @Test
  void aFollowerWithoutItsFirstSegmentKeepsTheOthers() throws IOException {
    Node follower = cluster.node(partition().replicas().getLast());
    follower.stop();
    simulation.runUntil(() -> !follower.host().isUp(), LIMIT);
    follower.host().restart();
    List<Path> before = segments(follower.host().disk());
    follower.host().disk().tamper(before.getFirst(), Optional.empty());

    follower.start();
    simulation.runUntil(cluster::isWhole, LIMIT);

    assertThat(follower.host().disk().files(DATA))
        .anyMatch(file -> file.toString().endsWith("-truncated/" + before.get(1).getFileName()));
  }

  /// Nothing would ever use it again.
  @Test
  void oneThatWasGivenToAnotherMeanwhileIsDeleted() throws IOException {
    Node away = cluster.node(partition().replicas().getLast());
    away.kill();
    int successor = 10 - partition().replicas().stream().mapToInt(Integer::intValue).sum();
    List<Integer> replicas =
        partition().replicas().stream().map(id -> id == away.id() ? successor : id).toList();
    reassign(replicas);
    simulation.runUntil(() -> partition().replicas().equals(replicas), LIMIT);
    away.restart();
    simulation.runUntil(away::isServing, LIMIT);
    simulation.runFor(Duration.ofSeconds(5));
    assertThat(away.host().disk().exists(REPLICA)).isFalse();
    assertAllHaveEverything();
  }

  /// The leader was the last in sync, so it leads again. The others have the only copies.
  @ParameterizedTest
  @EnumSource(names = {"FIRST_SEGMENT_GONE", "EVERYTHING_GONE"})
  void followersKeepTheFirstRecordsThatTheirLeaderHasLost(Damage damage) {
    try (OneTopicCluster test =
        new OneTopicCluster(3, List.of(DATA), Map.of("log.roll.ms", "1000"))) {
      test.write();
      test.pass(Duration.ofSeconds(10));
      Node damaged = test.leader();
      List<Node> others = test.followers();
      for (Node other : others) {
        // Not after the stop: without a quorum, a new producer may get no id.
        test.write();
        other.stop();
        test.await(() -> !other.host().isUp() && !test.partition().isr().contains(other.id()));
      }
      damaged.stop();
      test.await(() -> !damaged.host().isUp());
      damaged.host().restart();
      test.simulation.run(damaged.host(), "damage", () -> damage(damaged.host().disk(), damage));
      damaged.start();
      others.forEach(Node::restart);
      test.await(test.cluster::isWhole);

      for (Node other : others) {
        assertThat(other.host().disk().files(DATA))
            .anyMatch(file -> file.toString().endsWith("-truncated/00000000000000000000.log"))
            .contains(REPLICA.resolve("lost-offsets"));
      }
    }
  }
}
