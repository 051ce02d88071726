package io.millrace.scenarios.tables;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.client.record.NewRecord;
import io.millrace.iceberg.metadata.Head;
import io.millrace.simulator.SimulatedHost;
import io.millrace.simulator.SimulatedStore;
import io.millrace.simulator.SimulatedStore.Request;
import io.millrace.simulator.Simulation;
import io.millrace.simulator.StoreFaults;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Files and metadata stay few, and what is dropped leaves the store.
@Tag("slow")
final class UpkeepTest {
  @AutoClose private final Simulation simulation = new Simulation(1).limitSteps(500_000_000);

  private static List<Instant> daysAgo(TableSite east, int from, int to) {
    return IntStream.range(from, to)
        .mapToObj(days -> east.now().minus(Duration.ofDays(days)))
        .toList();
  }

  @Test
  void smallFilesAreMergedAndTheOthersDeleted() {
    TableSite east = new TableSite(simulation, "east", 1);
    east.create("a", 1, "table.snapshot.retention.ms", "0");
    for (int i = 0; i < 32; i++) {
      east.site.write("a", "v" + i);
      east.awaitRows("a", i + 1);
    }
    String orphan = east.files().getFirst().replaceFirst("[^/]+$", "1-0000000000000000.parquet");
    east.store.write(orphan, new byte[1]);
    east.pass(70);
    StoredTable table = east.read("a");
    assertThat(east.rows("a")).isEqualTo(east.records("a"));
    assertThat(table.files()).hasSizeLessThanOrEqualTo(4);
    assertThat(table.manifests()).hasSize(1);
    // Its data files, its manifest, their list, the metadata and the hint.
    assertThat(east.files()).hasSize(table.files().size() + 4).doesNotContain(orphan);
  }

  @Test
  void aStoreThatTakesNoWritesIsSweptExceptForTheHintedVersion() {
    TableSite east = new TableSite(simulation, "east", 1);
    east.create("a", 1, "table.snapshot.max", "1");
    east.site.write("a", "x");
    east.awaitRows("a", 1);
    east.pass(70);
    String hint =
        east.files().stream().filter(key -> key.endsWith("hint.text")).findAny().orElseThrow();
    String current = east.record("a").metadata().replaceFirst(".*/tables/", "tables/");
    String hinted = current.replaceFirst("/\\d+-", "/0-");
    east.store.write(hinted, east.store.read(current));
    byte[] old = hinted.replaceAll(".*/|\\.metadata\\.json", "").getBytes(StandardCharsets.UTF_8);
    east.store.faults().set(StoreFaults.Fault.DOWN, SimulatedStore.Request.PUT);
    east.store.write(hint, old);
    String orphan = east.files().getFirst().replaceFirst("[^/]+$", "1-0000000000000000.parquet");
    east.store.write(orphan, new byte[1]);
    east.pass(70);
    assertThat(east.files()).doesNotContain(orphan).contains(hinted);
  }

  @Test
  void oldDaysLeaveTheStoreEvenAfterTheTopicIsDeleted() {
    TableSite east = new TableSite(simulation, "east", 1);
    east.create("a", 1, "retention.ms", "-1", "table.snapshot.retention.ms", "0");
    east.write("a", daysAgo(east, 0, 20));
    east.awaitRows("a", 20);
    StoredTable before = east.read("a");
    assertThat(before.files()).filteredOn(file -> file.specId() == Head.MIXED.specId()).hasSize(1);
    assertThat(before.files())
        .filteredOn(file -> file.specId() == Head.BY_DAY.specId())
        .map(file -> file.partition().get(0, Integer.class))
        .containsExactlyInAnyOrderElementsOf(
            daysAgo(east, 0, 8).stream()
                .map(time -> (int) (time.getEpochSecond() / 86_400))
                .toList());
    east.site.set("a", "table.retention.ms", "" + Duration.ofDays(10).toMillis());
    east.awaitRows("a", 11);
    east.site.run(client -> client.admin().topics().delete("a"));
    east.site.cluster.node(1).host().jumpWallClock(Duration.ofDays(6));
    east.awaitRows("a", 5);
    east.site.cluster.node(1).host().jumpWallClock(Duration.ofDays(2));
    east.pass(70);
    assertThat(east.files()).filteredOn(key -> key.endsWith(".parquet")).hasSize(3);
  }

  @Test
  void scatteredTimesMakeABoundedNumberOfFiles() {
    TableSite east = new TableSite(simulation, "east", 1);
    east.create(
        "a", 1, "retention.ms", "-1", "message.timestamp.after.max.ms", "" + Long.MAX_VALUE);
    SplittableRandom random = new SplittableRandom(1);
    for (int round = 1; round <= 50; round++) {
      east.write("a", random.longs(20, 0, 1L << 48).mapToObj(Instant::ofEpochMilli).toList());
      east.awaitRows("a", 20L * round);
      assertThat(east.record("a").files()).isLessThan(350);
    }
    assertThat(east.rows("a")).isEqualTo(east.records("a"));
  }

  @Test
  void aDamagedFileIsNamedAndNeverMerged() {
    TableSite east = new TableSite(simulation, "east", 1);
    east.create("a", 1);
    east.site.write("a", "x");
    east.awaitRows("a", 1);
    String key =
        east.files().stream().filter(each -> each.endsWith(".parquet")).findFirst().orElseThrow();
    byte[] content = east.store.read(key).clone();
    east.store.flipByte(key, 10);
    for (int i = 0; i < 9; i++) {
      east.site.write("a", "v" + i);
      east.awaitRows("a", i + 2);
    }
    east.await("a", table -> table.problem().contains(key + " is damaged"));
    east.store.write(key, content);
    east.await("a", table -> table.problem().isEmpty());
    assertThat(east.rows("a")).isEqualTo(east.records("a"));
  }

  @Test
  void corruptTransfersAreNotTakenForADamagedFile() {
    TableSite east = new TableSite(simulation, "east", 1, "table.sweep.interval.ms", "3600000");
    east.create("a", 1);
    east.site.write("a", "x");
    east.awaitRows("a", 1);
    east.store.faults().set(StoreFaults.Fault.CORRUPT_RESPONSE, 1, Request.GET);
    east.site.write("a", "y");
    east.await("a", table -> !table.problem().isEmpty());
    assertThat(east.status("a").problem()).contains("not with the same bytes");

    east.store.faults().set(StoreFaults.Fault.CORRUPT_RESPONSE, 0, Request.GET);
    east.await("a", table -> table.rows() == 2 && table.problem().isEmpty());
  }

  /// Only the wall clock runs through the days. `-Ddays=7` makes it a week.
  @Test
  @Tag("long")
  void aRecordASecondLeavesFewFilesAndLittleMetadata() {
    TableSite east =
        new TableSite(
            simulation, "east", 1, "table.sweep.interval.ms", "3600000", "backup.enable", "false");
    east.store.setLatency(Duration.ZERO);
    east.create("a", 1, "table.commit.interval.ms", "100");
    east.awaitRows("a", 0);
    int days = Integer.getInteger("days", 1);
    long records = Duration.ofDays(days).toSeconds();
    SimulatedHost broker = east.site.cluster.node(1).host();
    SimulatedHost producer = simulation.host("operator-east");
    for (long hour = 0; hour < records / 3_600; hour++) {
      long end = (hour + 1) * 3_600;
      east.site.run(
          client -> {
            for (long sent = end - 3_600 + 30; sent <= end; sent += 30) {
              broker.jumpWallClock(Duration.ofSeconds(30));
              Instant now = Instant.ofEpochMilli(broker.clock().wallMs());
              for (int i = 0; i < 30; i++) {
                var _ =
                    client.topic("a").sendAsync(NewRecord.of("k", "v" + (sent + i)).withTime(now));
              }
              client.flush();
              while (east.record("a").rows() < sent) {
                producer.clock().sleep(Duration.ofMillis(50));
              }
            }
          });
    }
    StoredTable table = east.read("a");
    System.out.printf(
        "%d days: %d files, %d bytes of metadata in all snapshots%n",
        days, table.files().size(), table.metadataBytes());
    assertThat(table.rows()).hasSize((int) records);
    assertThat(table.files()).hasSizeLessThan(20 + days);
    assertThat(table.metadataBytes()).isLessThan(1_000_000);
    assertThat(east.files()).as("with those that wait for the sweep").hasSizeLessThan(1_500);
  }
}
