package io.millrace.tiering.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.broker.fixture.SimulatedCluster;
import io.millrace.broker.fixture.StoreCluster;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.RestoreClusterResponse;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Two histories of one cluster, and several clusters, at one address of a store.
final class ArchiveOwnershipTest {
  @Test
  void afterDisksWerePutBackARestoreAsksAndHasEitherHistory() {
    try (StoreCluster site = new StoreCluster(3)) {
      site.create("plain", 1, 3, Map.of());
      site.write("plain", 0, 10);
      site.awaitBackup();
      SimulatedCluster.Copy night = site.cluster.copy();
      site.write("plain", 100, 110);
      site.create("wide", 50, 1, Map.of());
      site.awaitBackup();
      Uuid morning = site.archiveId();

      site.cluster.putBack(night);
      site.cluster.nodes().forEach(SimulatedCluster.Node::restart);
      site.write("plain", 10, 20);
      site.awaitBackup();
      Uuid afternoon = site.archiveId();
      site.replace(1);

      assertThatThrownBy(() -> site.restore(-1))
          .hasMessageContainingAll(
              "--archive", afternoon + " (1 topics", "from disks of " + morning);
      site.restore(afternoon, -1);
      assertThat(site.read("plain")).isEqualTo(StoreCluster.values(0, 20));
      site.replace(1);
      site.restore(morning, -1);
      assertThat(site.read("plain")).hasSize(20).endsWith(StoreCluster.values(109, 110).getFirst());
    }
  }

  /// Without a backup, the active segment stays on disk.
  private static void awaitCold(StoreCluster site, long offset) {
    site.await(() -> site.log(site.leader("cold"), "cold").logStartOffset() >= offset);
  }

  /// A copy that starts at once may even be taken for the original.
  @ParameterizedTest
  @CsvSource({"true, 0", "true, 5", "false, 0", "false, 5"})
  @Tag("slow")
  void aCopyBesideTheClusterDeletesNothingOfIt(String hasBackup, int secondsLater) {
    try (StoreCluster site =
        new StoreCluster(1, "backup.history.ms", "0", "backup.enable", hasBackup)) {
      site.create("cold", 1, 1, StoreCluster.TIERED);
      site.write("cold", 0, 100);
      awaitCold(site, 80);
      SimulatedCluster original = site.cluster;
      SimulatedCluster.Copy disks = original.copy();
      site.pass(Duration.ofSeconds(secondsLater));

      site.cluster = site.startBeside(disks);
      site.run(client -> client.admin().topics().purge("cold"));
      SimulatedCluster copy = site.cluster;
      site.cluster = original;
      site.write("cold", 100, 200);
      awaitCold(site, 180);
      site.pass(Duration.ofMinutes(2));

      assertThat(copy.image().archive().state().id()).isNotEqualTo(site.archiveId());
      site.restart();
      assertThat(site.read("cold")).isEqualTo(StoreCluster.values(0, 200));
      assertThat(site.status().problems()).isEmpty();
    }
  }

  @Test
  void anOriginalThatWasStoppedTakesItsRecordsIntoANewArchive() {
    try (StoreCluster site = new StoreCluster(1, "backup.history.ms", "0")) {
      site.create("cold", 1, 1, StoreCluster.TIERED);
      site.write("cold", 0, 100);
      site.awaitCold("cold");
      SimulatedCluster original = site.cluster;
      Uuid first = site.archiveId();
      original.node(1).crash();
      SimulatedCluster copy = site.startBeside(original.copy());
      site.pass(Duration.ofSeconds(10));

      original.node(1).restart();
      site.await(() -> !site.archiveId().equals(first));
      site.store.faults().cutOff(original.node(1).host());
      site.cluster = copy;
      site.run(client -> client.admin().topics().purge("cold"));
      site.pass(Duration.ofMinutes(1));
      site.store.faults().heal();

      site.cluster = original;
      site.await(() -> site.status().borrowedBytes() == 0);
      assertThat(site.read("cold")).isEqualTo(StoreCluster.values(0, 100));
    }
  }

  @Test
  void restartsAndFailoversKeepTheArchive() {
    try (StoreCluster site = new StoreCluster(3)) {
      site.create("plain", 1, 3, Map.of());
      site.awaitBackup();
      Uuid id = site.archiveId();
      for (int round = 0; round < 6; round++) {
        SimulatedCluster.Node node = site.cluster.node(1 + round % 3);
        node.crash();
        site.pass(Duration.ofMillis(700L * round));
        node.restart();
        site.awaitBackup();
      }
      assertThat(site.archiveId()).isEqualTo(id);
    }
  }

  @Test
  void onlyAWholeRestoreSupersedesItsSource() {
    try (StoreCluster site = new StoreCluster(1)) {
      List.of("one", "two").forEach(topic -> site.create(topic, 1, 1, Map.of()));
      site.awaitBackup();
      Uuid first = site.archiveId();
      site.replace(1);
      site.restore(-1);
      site.awaitBackup();
      Uuid second = site.archiveId();

      site.replace(1);
      RestoreClusterResponse response = site.restore(-1, "one");
      assertThat(response.archiveId()).isEqualTo(second);
      assertThat(response.notes())
          .anyMatch(note -> note.contains(first + " (2 topics") && note.contains("passed over"));
      site.awaitBackup();

      site.replace(1);
      assertThatThrownBy(() -> site.restore(-1))
          .hasMessageContainingAll("--archive", second + " (2 topics", "(1 topics");
    }
  }

  @Test
  void aLostMarkerStopsNeitherUploadsNorARestore() {
    try (StoreCluster site = new StoreCluster(1)) {
      site.create("plain", 1, 1, Map.of());
      site.write("plain", 0, 5);
      site.awaitBackup();
      String marker = "archives/" + site.archiveId();
      site.store.remove(marker);
      site.write("plain", 5, 10);
      site.awaitBackup();

      site.replace(1);
      site.store.remove(marker);
      site.restore(-1);

      assertThat(site.read("plain")).isEqualTo(StoreCluster.values(0, 10));
    }
  }
}
