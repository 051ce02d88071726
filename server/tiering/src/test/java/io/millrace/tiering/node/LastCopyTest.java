package io.millrace.tiering.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.fixture.ClusterAdmin;
import io.millrace.broker.fixture.SimulatedCluster;
import io.millrace.broker.fixture.StoreCluster;
import io.millrace.client.Client;
import io.millrace.client.produce.Acks;
import io.millrace.protocol.TopicPartition;
import io.millrace.simulator.SimulatedStore;
import io.millrace.simulator.StoreFaults;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The store has lost everything, so the disks have the last copy of a tiered topic.
@Tag("slow")
final class LastCopyTest {
  private static void fillAndEmptyTheStore(StoreCluster site, int replicas, String localMs) {
    site.create(
        "cold",
        1,
        replicas,
        Map.of(
            "remote.storage.enable",
            "true",
            "local.retention.ms",
            localMs,
            "internal.segment.bytes",
            "1500"));
    // A new replica would fail to download the state of an idempotent producer, and copy anyway.
    site.run(
        () -> {
          try (Client client = site.connect(site.settings().acks(Acks.LEADER))) {
            StoreCluster.values(0, 10).forEach(value -> client.topic("cold").send(null, value));
          }
        });
    site.awaitBackup();
    site.store.keys().forEach(site.store::remove);
    site.pass(Duration.ofMinutes(1));
  }

  private static void repairAndRead(StoreCluster site) {
    site.store.write("archives/" + site.archiveId(), new byte[1]);
    site.pass(Duration.ofMinutes(2));
    assertThat(site.read("cold")).isEqualTo(StoreCluster.values(0, 10));
  }

  @Test
  void aMoveTakesTheRecordsAlong() {
    try (StoreCluster site = new StoreCluster(3)) {
      fillAndEmptyTheStore(site, 1, "-2");
      int target = site.leader("cold").id() % 3 + 1;

      site.run(
          () ->
              new ClusterAdmin(site.host, site.cluster.addresses(), List::of, 3, 1)
                  .reassign(new TopicPartition("cold", 0), List.of(target)));
      site.pass(Duration.ofSeconds(30));

      assertThat(site.log(site.cluster.node(target), "cold").logStartOffset()).isZero();
      repairAndRead(site);
    }
  }

  @Test
  void localRetentionWaitsWhileTheListingFails() {
    try (StoreCluster site = new StoreCluster(3)) {
      fillAndEmptyTheStore(site, 3, "20000");

      site.cluster.nodes().forEach(SimulatedCluster.Node::crash);
      site.store.write("archives/" + site.archiveId(), new byte[1]);
      site.store.faults().set(StoreFaults.Fault.DENY, 0.8, SimulatedStore.Request.LIST);
      site.cluster.nodes().forEach(SimulatedCluster.Node::restart);
      site.pass(Duration.ofMinutes(2));
      site.store.faults().heal();

      repairAndRead(site);
    }
  }

  @Test
  void localRetentionWaitsAfterARestart() {
    try (StoreCluster site = new StoreCluster(3)) {
      fillAndEmptyTheStore(site, 3, "20000");

      site.cluster.nodes().forEach(SimulatedCluster.Node::crash);
      site.store.write("archives/" + site.archiveId(), new byte[1]);
      site.cluster.nodes().forEach(SimulatedCluster.Node::restart);

      repairAndRead(site);
    }
  }
}
