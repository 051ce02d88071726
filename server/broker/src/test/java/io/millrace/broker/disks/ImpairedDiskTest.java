package io.millrace.broker.disks;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.fixture.OneTopicCluster;
import io.millrace.broker.fixture.SimulatedCluster.Node;
import io.millrace.simulator.SimulatedDisk;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Brokers that are alive, and whose disks hang or are full.
final class ImpairedDiskTest {
  private static final Path DATA = OneTopicCluster.DATA;

  /// `disk.stall.timeout.ms`, and the time for the controller to act.
  private static final Duration HAND_OVER = Duration.ofSeconds(8);

  enum Trouble {
    FSYNC_HANGS,
    FROZEN,
    FULL;

    void begin(Node node) {
      SimulatedDisk disk = node.host().disk();
      switch (this) {
        case FSYNC_HANGS -> disk.faults().hang(DATA);
        case FROZEN -> disk.faults().freeze(DATA);
        case FULL -> disk.setCapacity(disk.usedBytes());
      }
    }

    static void end(Node node) {
      node.host().disk().faults().heal();
      node.host().disk().setCapacity(1L << 40);
    }
  }

  private static OneTopicCluster withReplicas(int count) {
    return new OneTopicCluster(count, List.of(DATA), Map.of("min.insync.replicas", "2"));
  }

  @ParameterizedTest
  @EnumSource
  void aLeaderHandsOverWithinSecondsAndComesBack(Trouble trouble) {
    try (OneTopicCluster test = withReplicas(3)) {
      test.write();
      Node old = test.leader();
      trouble.begin(old);
      test.write(HAND_OVER);

      assertThat(test.leader()).isNotSameAs(old);
      assertThat(test.partition().isr()).hasSize(2).doesNotContain(old.id());
      assertThat(old.server().orElseThrow().obstacle().orElseThrow())
          .startsWith("Log directory /data is ");
      test.write();

      Trouble.end(old);
      test.await(() -> test.cluster.isWhole() && old.server().orElseThrow().obstacle().isEmpty());
      assertThat(old.host().deaths()).isZero();
    }
  }

  @ParameterizedTest
  @EnumSource
  void aFollowerLeavesTheIsrLongBeforeItsLagWouldTell(Trouble trouble) {
    try (OneTopicCluster test = withReplicas(3)) {
      test.write();
      Node follower = test.followers().getFirst();
      trouble.begin(follower);
      test.write(HAND_OVER);

      assertThat(test.partition().isr()).hasSize(2).doesNotContain(follower.id());
      test.write();
    }
  }

  @ParameterizedTest
  @EnumSource
  void aSoleReplicaStaysReadable(Trouble trouble) {
    try (OneTopicCluster test = withReplicas(1)) {
      test.write();
      int records = test.read();
      Node sole = test.leader();
      trouble.begin(sole);
      test.write(HAND_OVER);

      assertThat(test.leader()).isSameAs(sole);
      assertThat(test.read()).isGreaterThanOrEqualTo(records);
    }
  }

  @Test
  void replicasThatAreAllFullStayInSync() {
    try (OneTopicCluster test = withReplicas(3)) {
      test.write();
      int records = test.read();
      for (Node node : test.cluster.nodes()) {
        SimulatedDisk disk = node.host().disk();
        // Less than the reserve, which is a tenth of so small a disk, and more than half of it.
        disk.setCapacity(disk.usedBytes() * 100 / 93);
      }
      test.simulation.runFor(HAND_OVER);

      assertThat(test.cluster.nodes())
          .allMatch(node -> node.server().orElseThrow().obstacle().isPresent());
      assertThat(test.partition().isr()).hasSize(3);
      assertThat(test.read()).isEqualTo(records);
    }
  }

  @Test
  void aSlowDiskIsNoHangingOne() {
    try (OneTopicCluster test = withReplicas(3)) {
      test.write();
      int epoch = test.partition().partitionEpoch();
      test.leader().host().disk().faults().slow(Duration.ofSeconds(2));
      assertThat(test.write(Duration.ofSeconds(60))).isPositive();
      assertThat(test.partition().partitionEpoch()).isEqualTo(epoch);
    }
  }

  @Test
  void aJournalDiskThatHangsIsNoticedAsSoon() {
    var settings = Map.of("min.insync.replicas", "2", "log.journal.dir", "/journal");
    try (OneTopicCluster test = new OneTopicCluster(3, List.of(DATA), settings)) {
      test.write();
      Node old = test.leader();
      old.host().disk().faults().hang(Path.of("/journal"));
      test.write(HAND_OVER);
      assertThat(test.leader()).isNotSameAs(old);
    }
  }
}
