package io.millrace.tiering.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.fixture.SimulatedCluster;
import io.millrace.broker.fixture.StoreCluster;
import io.millrace.protocol.TopicPartition;
import io.millrace.simulator.SimulatedDisk;
import io.millrace.storage.file.LogNames;
import io.millrace.storage.file.OffsetRange;
import io.millrace.storage.log.PartitionLog;
import io.millrace.storage.repair.LossReport;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// A leader has lost a segment before its upload, and another copy turns up later.
final class StoreHolesTest {
  private static final String TOPIC = "plain";
  private static final Duration A_WHILE = Duration.ofSeconds(20);

  private record Loss(SimulatedCluster.Node leader, SimulatedCluster.Node follower, Path file) {
    byte[] content() {
      return follower.host().disk().content(file).orElseThrow();
    }
  }

  @Test
  void aSegmentThatIsPutBackIsUploadedBeforeItLeavesTheDisk() {
    try (StoreCluster site = new StoreCluster(3)) {
      Loss loss = lose(site, 1);
      putBack(site, loss);

      assertWholeInStore(site, loss);
    }
  }

  @Test
  void theRecordsOfAReturningReplicaAreUploaded() {
    try (StoreCluster site = new StoreCluster(3)) {
      Loss loss = lose(site, 1);

      loss.follower.restart();
      site.await(
          () -> site.archive(TOPIC).extents().stream().allMatch(each -> each.holes().isEmpty()));

      assertWholeInStore(site, loss);
    }
  }

  @Test
  void aReturningReplicaKeepsTheFirstSegment() {
    assertKept(0);
  }

  @Test
  void aReturningReplicaKeepsWhatHasLeftTheLeadersDisk() {
    assertKept(1);
  }

  @Test
  void aFirstSegmentThatIsPutBackStaysOnTheDiskAndListed() {
    try (StoreCluster site = new StoreCluster(3)) {
      Loss loss = lose(site, 0);

      putBack(site, loss);
      site.pass(A_WHILE);

      assertThat(keptBy(loss.leader)).containsExactly(loss.content());
      assertThat(listedBy(site, loss.leader)).containsExactly(new OffsetRange(0, 3));
    }
  }

  @Test
  void aBackupGetsAFirstSegmentThatIsPutBack() {
    try (StoreCluster site = new StoreCluster(3)) {
      putBack(site, lose(site, 0, false));
      site.pass(A_WHILE);
      site.awaitBackup();

      site.replace(3);

      assertThat(site.restore(-1).notes()).isEmpty();
      assertThat(site.read(TOPIC)).isEqualTo(StoreCluster.values(0, 10));
    }
  }

  @Test
  void aFileThatIsPutBackTooLateIsNotDeleted() {
    try (StoreCluster site = new StoreCluster(3)) {
      Loss loss = lose(site, 1);
      site.set(TOPIC, "local.retention.bytes", "0");
      site.awaitCold(TOPIC);

      putBack(site, loss);
      site.pass(A_WHILE);

      assertThat(loss.leader.host().disk().content(Path.of(loss.file + LogNames.RESTORED)))
          .isPresent();
    }
  }

  /// A replica that has moved away relies on the list of the current leader.
  @Test
  void aReplicaThatHasNotHadTheLossListsTheHole() {
    try (StoreCluster site = new StoreCluster(3)) {
      Loss loss = lose(site, 1);
      site.set(TOPIC, "local.retention.bytes", "0");
      site.write(TOPIC, 10, 20);
      site.awaitCold(TOPIC);

      loss.follower.restart();
      site.pass(A_WHILE);

      assertThat(listedBy(site, loss.follower)).containsExactly(new OffsetRange(3, 6));
      assertThat(keptBy(loss.follower)).hasSize(1);
    }
  }

  @Test
  void aRepairPassesRecordsThatTheStoreHasLostToo() {
    try (StoreCluster site = new StoreCluster(1)) {
      site.create(
          TOPIC, 1, 1, Map.of("remote.storage.enable", "true", "internal.segment.bytes", "1000"));
      for (int i = 0; i < 5; i++) {
        site.write(TOPIC, i, i + 1);
        site.awaitBackup();
      }
      SimulatedCluster.Node node = site.cluster.node(1);
      PartitionLog log = site.log(node, TOPIC);
      Path file = log.path().resolve(LogNames.file(0, LogNames.LOG));
      node.host()
          .disk()
          .tamper(file, node.host().disk().content(file).map(bytes -> new byte[bytes.length]));
      site.keysWith(StoreCluster.values(0, 1).getFirst()).forEach(site.store::remove);
      assertThat(site.skipLost()).hasSize(1);

      site.simulation.run(
          node.host(), "report", () -> log.home().damages().add(log.partition(), 0));
      site.pass(A_WHILE);

      assertThat(listedBy(site, node)).containsExactly(new OffsetRange(0, 1));
      assertThat(site.read(TOPIC)).isEqualTo(StoreCluster.values(1, 5));
    }
  }

  private static List<OffsetRange> listedBy(StoreCluster site, SimulatedCluster.Node node) {
    List<OffsetRange> listed = new ArrayList<>();
    site.simulation.run(
        node.host(),
        "report",
        () ->
            listed.addAll(
                LossReport.missingIn(LossReport.of(site.log(node, TOPIC)).orElseThrow().toText())));
    return listed;
  }

  private static void putBack(StoreCluster site, Loss loss) {
    loss.leader.stop();
    site.pass(A_WHILE);
    loss.leader
        .host()
        .disk()
        .tamper(Path.of(loss.file + LogNames.RESTORED), Optional.of(loss.content()));
    loss.leader.restart();
  }

  private static void assertKept(int segment) {
    try (StoreCluster site = new StoreCluster(3)) {
      Loss loss = lose(site, segment);
      byte[] content = loss.content();
      site.set(TOPIC, "local.retention.bytes", "0");
      site.awaitCold(TOPIC);

      loss.follower.restart();
      for (int i = 0; i < 40 && loss.follower.host().disk().content(loss.file).isPresent(); i++) {
        site.pass(A_WHILE);
      }

      assertThat(keptBy(loss.follower)).containsExactly(content);
    }
  }

  private static Loss lose(StoreCluster site, int segment) {
    return lose(site, segment, true);
  }

  private static Loss lose(StoreCluster site, int segment, boolean isTiered) {
    site.create(
        TOPIC,
        1,
        2,
        Map.of(
            "backup.enable",
            "false",
            "internal.segment.bytes",
            "1000",
            "min.insync.replicas",
            "1"));
    site.write(TOPIC, 0, 10);
    SimulatedCluster.Node leader = site.leader(TOPIC);
    SimulatedCluster.Node follower =
        site.cluster.node(
            site.cluster
                .image()
                .partition(new TopicPartition(TOPIC, 0))
                .orElseThrow()
                .replicas()
                .getLast());
    Path file = site.log(leader, TOPIC).view().segments().get(segment).file().path();
    follower.stop();
    site.pass(A_WHILE);
    leader.stop();
    site.pass(A_WHILE);
    leader.host().disk().tamper(file, Optional.empty());
    leader.restart();
    site.set(TOPIC, "backup.enable", "true", "remote.storage.enable", Boolean.toString(isTiered));
    site.await(() -> site.archive(TOPIC).end() == 10);
    assertThat(site.read(TOPIC)).hasSizeLessThan(10);
    return new Loss(leader, follower, file);
  }

  private static void assertWholeInStore(StoreCluster site, Loss loss) {
    site.set(TOPIC, "local.retention.bytes", "0");
    site.pass(A_WHILE);
    site.awaitCold(TOPIC);
    assertThat(site.read(TOPIC)).isEqualTo(StoreCluster.values(0, 10));
    assertThat(keptBy(loss.leader)).isEmpty();
    assertThat(keptBy(loss.follower)).isEmpty();
  }

  private static List<byte[]> keptBy(SimulatedCluster.Node node) {
    SimulatedDisk disk = node.host().disk();
    return disk.files(Path.of("/")).stream()
        .filter(each -> each.toString().contains(LogNames.TRUNCATED_DIRECTORY))
        .map(each -> disk.content(each).orElseThrow())
        .toList();
  }
}
