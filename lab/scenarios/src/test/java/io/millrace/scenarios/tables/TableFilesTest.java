package io.millrace.scenarios.tables;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.record.TableRecord;
import io.millrace.simulator.SimulatedStore.Request;
import io.millrace.simulator.Simulation;
import io.millrace.simulator.StoreFaults.Fault;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.apache.avro.file.DataFileStream;
import org.apache.avro.generic.GenericDatumReader;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// What a table writes to the store, and what it leaves there.
@Tag("slow")
final class TableFilesTest {
  @AutoClose private final Simulation simulation = new Simulation(1);

  @Test
  void filesThatFillTheBufferAreNotMergedAgainHoweverWellTheyCompress() {
    TableSite east = new TableSite(simulation, "east", 1, "table.buffer.bytes", "400000");
    east.create("a", 1);
    east.site.write(
        "a", IntStream.range(0, 50).mapToObj(i -> "v".repeat(10_000) + i).toArray(String[]::new));
    east.awaitRows("a", 50);
    east.pass(50);
    long sequence = east.record("a").sequence();
    east.pass(50);
    assertThat(east.record("a").sequence()).isEqualTo(sequence);
    assertThat(east.read("a").files()).hasSizeGreaterThan(2);
    assertThat(east.rows("a")).isEqualTo(east.records("a"));
  }

  /// A name has the checksum of its file.
  @Test
  void theSameSeedWritesTheSameFiles() {
    try (Simulation again = new Simulation(1)) {
      assertThat(filesOfOneRow(again))
          .anyMatch(name -> name.endsWith(".avro"))
          .isEqualTo(filesOfOneRow(simulation));
    }
  }

  private static List<String> filesOfOneRow(Simulation simulation) {
    TableSite east = new TableSite(simulation, "east", 1);
    east.create("a", 1);
    east.site.write("a", "x");
    east.awaitRows("a", 1);
    return east.files();
  }

  @Test
  void theValuesOfADroppedDayLeaveTheStatisticsToo() throws IOException {
    TableSite east = new TableSite(simulation, "east", 1);
    east.create("a", 1, "table.snapshot.retention.ms", "0", "table.retention.ms", "0");
    east.site.write("a", "secret");
    east.awaitRows("a", 1);
    assertThat(manifests(east)).contains("secret");
    east.site.cluster.node(1).host().jumpWallClock(Duration.ofDays(2));
    east.awaitRows("a", 0);
    east.pass(70);
    assertThat(manifests(east)).doesNotContain("secret");
  }

  @Test
  void aLostFileOfAnEarlierVersionDoesNotEndTheSweeps() {
    TableSite east = new TableSite(simulation, "east", 1);
    east.create("a", 1);
    east.site.write("a", "x");
    east.awaitRows("a", 1);
    east.site.await("a version is marked", () -> !east.record("a").markedMetadata().isEmpty());
    east.site.write("a", "y");
    east.awaitRows("a", 2);
    String marked = east.record("a").markedMetadata();
    assertThat(marked).isNotEqualTo(east.record("a").metadata());
    String key = east.files().stream().filter(marked::endsWith).findFirst().orElseThrow();
    east.store.remove(key);
    String orphan = key.replaceFirst("[^/]+$", "1-0000000000000000.parquet");
    east.store.write(orphan, new byte[1]);
    east.pass(70);
    assertThat(east.files()).doesNotContain(orphan);
    assertThat(east.rows("a")).isEqualTo(east.records("a"));
  }

  private static String manifests(TableSite site) throws IOException {
    StringBuilder text = new StringBuilder();
    for (String key : site.files()) {
      if (key.endsWith(".avro")) {
        try (var entries =
            new DataFileStream<>(
                new ByteArrayInputStream(site.store.read(key)), new GenericDatumReader<>())) {
          entries.forEach(text::append);
        }
      }
    }
    return text.toString();
  }

  /// Enables a table whose uploads arrive, but seem to fail.
  private static void failToCreate(TableSite east) {
    east.site.create("a", 1);
    east.site.write("a", "x");
    east.pass(5);
    east.store.faults().set(Fault.LOST_RESPONSE, 1, Request.PUT);
    east.site.set("a", "table.enable", "true", "table.commit.interval.ms", "500");
    east.site.await("some attempts have failed", () -> east.files().size() > 2);
    assertThat(east.status("a").state()).isEqualTo("starting");
  }

  @Test
  void theFilesOfFailedAttemptsToCreateATableAreSwept() {
    TableSite east = new TableSite(simulation, "east", 1);
    failToCreate(east);
    List<String> attempts = east.files();
    east.store.faults().heal();
    east.awaitRows("a", 1);
    east.pass(70);
    assertThat(east.files()).doesNotContainAnyElementsOf(attempts);
  }

  @Test
  void aTableThatIsRestoredBeforeItsFirstFileBeginsInTheNewCluster() {
    TableSite east = new TableSite(simulation, "east", 1);
    failToCreate(east);
    long created = east.record("a").createdMs();
    east.pass(30);
    east.site.cluster.node(1).crash();
    east.store.faults().heal();
    TableSite west = new TableSite(simulation, "west", 1);
    west.restoreFrom(east, -1);
    assertThat(west.record("a").createdMs()).isEqualTo(created);
    west.awaitRows("a", 1);
    assertThat(west.rows("a")).containsExactly("0@0=x");
  }

  @Test
  void failedAttemptsToContinueARestoredTableLeaveNothingThatADropMisses() {
    TableSite east = new TableSite(simulation, "east", 1);
    Runnable repair = stopAndHideAManifest(east);
    TableSite west = new TableSite(simulation, "west", 1);
    west.restoreFrom(east, -1);
    leaveFilesOfAttempts(west);
    repair.run();
    west.awaitRows("a", 2);
    west.site.run(client -> client.admin().topics().purge("a"));
    west.site.await("all is erased", () -> west.site.cluster.image().tables().byId().isEmpty());
    assertThat(west.files()).isEmpty();
  }

  @Test
  void attemptsToContinueARestoredTableDeleteTheirFilesWhenTheyFail() {
    TableSite east = new TableSite(simulation, "east", 1);
    Runnable repair = stopAndHideAManifest(east);
    TableSite west = new TableSite(simulation, "west", 1);
    west.restoreFrom(east, -1);
    west.await("a", table -> table.problem().contains("is missing"));
    for (int i = 0; i < 10; i++) {
      west.pass(11);
      assertThat(west.files()).as("at most the file of a running attempt").hasSizeLessThan(2);
    }
    repair.run();
    west.awaitRows("a", 2);
    assertThat(west.rows("a")).isEqualTo(west.records("a"));
  }

  private static void leaveFilesOfAttempts(TableSite west) {
    west.store.faults().set(Fault.DENY, 1, Request.DELETE);
    west.site.await("some attempts have failed", () -> west.files().size() > 2);
    west.store.faults().heal();
  }

  /// Gives a cluster a table that no restore can continue, and returns what repairs it.
  private static Runnable stopAndHideAManifest(TableSite east) {
    east.create("a", 1);
    for (int rows = 1; rows <= 2; rows++) {
      east.site.write("a", "x");
      east.awaitRows("a", rows);
    }
    east.pass(5);
    east.site.cluster.node(1).crash();
    String last =
        Collections.max(east.files().stream().filter(key -> key.endsWith("loose.avro")).toList());
    byte[] content = east.store.read(last);
    east.store.remove(last);
    return () -> east.store.write(last, content);
  }

  @Test
  void droppingARestoredTableThatCouldNotContinueDeletesTheAttempts() {
    TableSite east = new TableSite(simulation, "east", 1);
    var _ = stopAndHideAManifest(east);
    List<String> original = east.files();
    TableSite west = new TableSite(simulation, "west", 1);
    west.restoreFrom(east, -1);
    leaveFilesOfAttempts(west);
    west.site.run(client -> client.admin().topics().purge("a"));
    west.site.await("all is erased", () -> west.site.cluster.image().tables().byId().isEmpty());
    assertThat(west.files()).isEmpty();
    assertThat(east.files()).isEqualTo(original);
  }

  @Test
  void aTableThatIsRestoredBackIntoItsFirstClusterGetsItsOwnFolder() {
    TableSite east = new TableSite(simulation, "east", 1, "deleted.topic.retention.ms", "0");
    Runnable repair = stopAndHideAManifest(east);
    TableSite west = new TableSite(simulation, "west", 1);
    west.restoreFrom(east, -1);
    west.pass(30);
    west.site.cluster.node(1).crash();
    repair.run();
    east.site.cluster.node(1).restart();
    east.pass(30);
    String detached = east.record("a").location();
    // Only the second restore gives the topic a new id, and so a second table.
    for (int i = 0; i < 2; i++) {
      east.site.run(client -> client.admin().topics().delete("a"));
      east.restoreFrom(west, -1);
    }
    east.site.write("a", "z");
    east.awaitRows("a", 3);
    assertThat(east.record("a").location()).isNotEqualTo(detached);
  }

  /// A restore to a time relies on that. Other brokers' rounds go on while the keeper sweeps.
  @Test
  void aVersionThatASweepLeavesHasItsFiles() {
    TableSite east = new TableSite(simulation, "east", 2);
    east.create("a", 2, "table.snapshot.max", "1");
    east.awaitRows("a", 0);
    east.store.setLatency(Duration.ofMillis(200));
    Map<String, TableRecord> versions = new TreeMap<>();
    for (int i = 0; i < 90; i++) {
      east.send("a", 0, new byte[] {1});
      east.send("a", 1, new byte[] {1});
      east.pass(1);
      TableRecord table = east.record("a");
      versions.put(table.metadata().substring(table.metadata().indexOf("tables/")), table);
      if (i % 10 == 9) {
        versions.keySet().retainAll(east.files());
        for (TableRecord each : versions.values()) {
          assertThat(StoredTable.read(simulation, east.store.address(), each).rows())
              .hasSize((int) each.rows());
        }
      }
    }
  }
}
