package io.millrace.scenarios.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.client.internal.access.Machinery;
import io.millrace.host.Disk;
import io.millrace.host.StoreAddress;
import io.millrace.metadata.record.TableRecord;
import io.millrace.ops.cluster.BackupOperations;
import io.millrace.ops.cluster.ClusterOperations;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.message.RestoreClusterRequest;
import io.millrace.scenarios.mirror.MirrorSite;
import io.millrace.scenarios.tables.Libraries;
import io.millrace.scenarios.tables.StoredTable;
import io.millrace.simulator.SimulatedHost;
import io.millrace.simulator.Simulation;
import io.millrace.tables.state.TableNames;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Opens the sample of data format 4. Its table and its mirror have fixed addresses, which only the
/// simulator can offer.
@Tag("slow")
final class Format4Test {
  static {
    Libraries.prepare();
  }

  private static final StoreAddress STORE = StoreAddress.parse("file:/tmp/millrace-store");
  private static final long KILLED_MS = 1_798_543_722_517L;

  @AutoClose private final Simulation simulation = new Simulation(1);

  @BeforeEach
  void fillTheStore() throws IOException {
    unpack("backup").forEach(simulation.store(STORE)::write);
  }

  @Test
  void aKilledNodeOpensWholeAndGoesOn() throws IOException {
    Map<String, byte[]> files = unpack("killed");
    assertThat(files.get("journal-0/00000000000000000000.log"))
        .as("a segment with 1 of its 10 batches: the rest is in the journal only")
        .hasSize(70);
    SimulatedHost node = simulation.host("west1");
    simulation.run(
        node,
        "unpack",
        () -> {
          for (var each : files.entrySet()) {
            Path path = Path.of("/data", each.getKey());
            node.disk().createDirectories(Objects.requireNonNull(path.getParent()));
            try (Disk.File file = node.disk().open(path, Disk.OpenMode.CREATE_IF_MISSING)) {
              file.write(ByteBuffer.wrap(each.getValue()), 0);
            }
          }
        });
    MirrorSite site = start("5lOLo-IKQ6WCZtUn16uo7A");
    assertThat(values(site, "journal")).isEqualTo(Format3Sample.values("j", 10));
    assertHasWhatIsBackedUp(site);

    site.order(MirrorSite.command("failover").name("east").truncates(true));
    site.write("mirrored", "m3");
    assertThat(values(site, "mirrored")).isEqualTo(Format3Sample.values("m", 4));
  }

  @Test
  void itsBackupIsRestored() {
    MirrorSite site = start("westAAAAAAAAAAAAAAAAAA");
    site.run(
        client -> {
          BackupOperations backup = new ClusterOperations(Machinery.of(client)).backup();
          var restored =
              backup.restore(
                  RestoreClusterRequest.builder().url(STORE.toString()).untilMs(-1).build());
          assertThat(backup.commit(restored.offsets())).isEqualTo(Map.of("readers", ""));
        });
    assertThat(values(site, "journal")).containsExactly("j0");
    assertHasWhatIsBackedUp(site);
  }

  private MirrorSite start(String clusterId) {
    for (String name : List.of("west1", "operator-west")) {
      SimulatedHost host = simulation.host(name);
      host.jumpWallClock(Duration.ofMillis(KILLED_MS - host.clock().wallMs()));
    }
    return new MirrorSite(
        simulation, "west", 1, "cluster.id", clusterId, "remote.storage.url", STORE.toString());
  }

  private void assertHasWhatIsBackedUp(MirrorSite site) {
    assertThat(values(site, "mirrored")).isEqualTo(Format3Sample.values("m", 3));
    Map<TopicPartition, Long> offsets =
        site.ask(client -> client.admin().groups().offsets("readers"));
    assertThat(offsets).isEqualTo(Map.of(new TopicPartition("mirrored", 0), 2L));
    assertThat(site.cluster.image().memberships().of("alice")).containsExactly("billing");

    // With the records gone from the topic, the table can have their rows only from the sample.
    site.run(client -> client.admin().topics().trim(Map.of(new TopicPartition("rows", 0), 3L)));
    site.write("rows", "r3");
    site.await("the table continues", () -> table(site).rows() == 4);
    assertThat(StoredTable.read(simulation, STORE, table(site)).rows())
        .map(row -> row.text("value"))
        .isEqualTo(Format3Sample.values("r", 4));
  }

  private static TableRecord table(MirrorSite site) {
    return Objects.requireNonNull(TableNames.of(site.cluster.image()).get("rows"));
  }

  private static List<String> values(MirrorSite site, String topic) {
    return site.records(topic).stream().map(each -> String.valueOf(each.value())).toList();
  }

  private static Map<String, byte[]> unpack(String name) throws IOException {
    Map<String, byte[]> files = new TreeMap<>();
    Path archive = Path.of("src/test/resources/earlier/format-4", name + ".zip");
    try (ZipInputStream zip = new ZipInputStream(Files.newInputStream(archive))) {
      for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        if (!entry.isDirectory()) {
          files.put(entry.getName(), zip.readAllBytes());
        }
      }
    }
    return files;
  }
}
