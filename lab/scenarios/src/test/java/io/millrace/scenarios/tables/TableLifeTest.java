package io.millrace.scenarios.tables;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.fixture.SimulatedCluster;
import io.millrace.client.Client;
import io.millrace.client.ClientSettings;
import io.millrace.metadata.record.TableRecord;
import io.millrace.protocol.TopicPartition;
import io.millrace.scenarios.mirror.MirrorSite;
import io.millrace.simulator.Simulation;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A table beside the deletion, the restore and the mirror of its topic.
@Tag("slow")
final class TableLifeTest {
  @AutoClose private final Simulation simulation = new Simulation(1);
  private final TableSite east =
      new TableSite(simulation, "east", 1, "backup.history.ms", "3600000");

  private void fill() {
    east.create("a", 1);
    east.site.write("a", "x", "y");
    east.awaitRows("a", 2);
  }

  @Test
  void aTableOutlivesItsTopicAndContinuesAfterAnUndelete() {
    fill();
    east.site.run(client -> client.admin().topics().delete("a"));
    east.await("a", table -> table.state().equals("detached") && table.rows() == 2);
    east.site.run(client -> client.admin().topics().undelete("a", "b"));
    east.site.write("b", "z");
    east.awaitRows("b", 3);
    assertThat(east.rows("b")).isEqualTo(east.records("b"));
    assertThat(east.describe()).hasSize(1);
  }

  @Test
  void aRecreatedTopicGetsANewTableAndAPurgeErasesBoth() {
    fill();
    east.site.run(client -> client.admin().topics().delete("a"));
    east.create("a", 1);
    east.site.write("a", "z");
    east.awaitRows("a", 1);
    assertThat(east.describe())
        .map(table -> table.name().replaceAll("\\p{XDigit}{16}", "ID") + " " + table.rows())
        .containsExactly("a 1", "a__ID 2");
    east.site.run(client -> client.admin().topics().purge("a"));
    east.site.await("all is erased", () -> east.site.cluster.image().tables().byId().isEmpty());
    assertThat(east.files()).isEmpty();
  }

  @Test
  void aTableThatIsDroppedDuringACommitBeginsAgainAndLeavesNoFile() {
    fill();
    TableRecord old = east.record("a");
    east.store.setLatency(Duration.ofMillis(700));
    east.site.write("a", "z");
    east.pass(2);
    var described = east.status("a");
    east.site.run(client -> TableSite.operations(client).tables().drop(described));
    east.awaitRows("a", 3);
    east.site.await("it is forgotten", () -> east.site.cluster.image().tables().byId().size() == 1);
    assertThat(east.files())
        .noneMatch(key -> old.location().endsWith(key.replaceFirst("/(data|metadata)/.*", "")));
    assertThat(east.rows("a")).isEqualTo(east.records("a"));
  }

  @Test
  void aRestoredTableKeepsRowsThatItsTopicNoLongerHasAndLeavesTheOriginalAlone() {
    fill();
    east.site.run(client -> client.admin().topics().trim(Map.of(new TopicPartition("a", 0), 1L)));
    east.pass(5);
    east.site.cluster.node(1).crash();
    List<String> original = east.files();
    TableSite west = new TableSite(simulation, "west", 3);
    west.restoreFrom(east, -1);
    west.site.write("a", "z");
    west.awaitRows("a", 3);
    assertThat(east.files()).isEqualTo(original);
    original.forEach(east.store::remove);
    assertThat(west.rows("a")).containsExactly("0@0=x", "0@1=y", "0@1000000002=z");
    assertThat(west.status("a")).matches(table -> table.missedOffsets() + table.lostOffsets() == 0);
  }

  @Test
  void oldDisksContinueATableWhoseHintNamesASweptVersion() {
    east.create("a", 1, "table.snapshot.max", "1");
    east.site.write("a", "x");
    east.awaitRows("a", 1);
    east.pass(1);
    String hint =
        east.files().stream().filter(key -> key.endsWith("hint.text")).findAny().orElseThrow();
    byte[] old = east.store.read(hint);
    SimulatedCluster cluster = east.site.cluster;
    SimulatedCluster.Copy disks = cluster.copy();
    String metadata = east.record("a").metadata();
    east.site.write("a", "y");
    east.site.await(
        "the version is swept", () -> east.files().stream().noneMatch(metadata::endsWith));
    cluster.putBack(disks);
    east.store.write(hint, old);
    cluster.nodes().forEach(SimulatedCluster.Node::restart);
    east.site.await("the node serves", cluster::isWhole);
    east.site.write("a", "z");
    east.awaitRows("a", 2);
    assertThat(east.rows("a")).isEqualTo(east.records("a"));
  }

  /// The tickets that a node replays at its start prove nothing about the store as it is now.
  @Test
  void oldDisksThatDropATableLeaveTheFilesOfTheLaterHistory() {
    TableSite west = new TableSite(simulation, "west", 3);
    west.create("a", 1);
    west.site.write("a", "x");
    west.awaitRows("a", 1);
    west.pass(5);
    SimulatedCluster cluster = west.site.cluster;
    SimulatedCluster.Copy disks = cluster.copy();
    west.site.write("a", "y");
    west.awaitRows("a", 2);
    west.pass(5);

    cluster.putBack(disks);
    List<String> files = west.files();
    west.store.setLatency(Duration.ofSeconds(1));
    cluster.nodes().forEach(SimulatedCluster.Node::restart);
    west.site.await("the nodes serve", cluster::isWhole);
    west.site.run(client -> client.admin().topics().purge("a"));
    west.site.await("it is forgotten", () -> cluster.image().tables().byId().isEmpty());
    assertThat(west.files()).containsAll(files);
  }

  /// Meanwhile the original has merged the rows of both times, and swept its earlier versions.
  @Test
  void aRestoreToATimeTakesTheLaterRowsOut() {
    east.create("a", 1, "table.snapshot.max", "1");
    east.site.write("a", "x", "y");
    east.pass(5);
    long untilMs = east.now().toEpochMilli();
    for (int i = 0; i < 12; i++) {
      east.pass(6);
      east.site.write("a", "later");
    }
    TableSite west = new TableSite(simulation, "west", 1);
    west.restoreFrom(east, untilMs);
    west.site.write("a", "z");
    west.awaitRows("a", 3);
    assertThat(west.rows("a")).isEqualTo(west.records("a"));
    east.awaitRows("a", 14);
  }

  @ParameterizedTest
  @ValueSource(strings = {"true", "false"})
  void aRestoreNamesTheRowsThatATableHasToReadAgain(String isEnabled) {
    east.create("a", 1, "remote.storage.enable", "true");
    east.site.write("a", "x");
    var host = simulation.host("transactions");
    host.tasks()
        .start(
            "transaction",
            () -> {
              try (var client = Client.on(host, ClientSettings.of("east1:9092").logEvents(false))) {
                client
                    .transactions("t", Duration.ofMinutes(1))
                    .run(
                        transaction -> {
                          var _ = transaction.send(client.topic("a"), "k", "open");
                          host.clock().sleep(Duration.ofSeconds(20));
                        });
              } catch (Exception e) {
                throw new AssertionError(e);
              }
            });
    east.pass(2);
    east.site.write("a", "y");
    east.pass(10);
    east.site.set("a", "remote.log.copy.disable", "true");
    east.pass(10);
    east.awaitRows("a", 3);
    east.site.set("a", "table.enable", isEnabled);
    east.pass(10);

    TableSite west = new TableSite(simulation, "west", 1);
    assertThat(west.restoreWithNotes(east, -1))
        .anyMatch(note -> note.contains("lacks the rows of partition 0, offsets 1 to 2,"));
    west.site.set("a", "table.enable", "true");
    west.awaitRows("a", 2);
    assertThat(west.rows("a")).containsExactly("0@0=x", "0@2=y");
  }

  @Test
  void theTableOfAMirrorHasWhatItsFailoverKeeps() {
    east.site.create("a", 1);
    TableSite west = new TableSite(simulation, "west", 1);
    west.site.order(MirrorSite.command("add", east.site));
    west.site.awaitCopied();
    west.site.set("a", "table.enable", "true", "table.commit.interval.ms", "100");
    var host = simulation.host("transactions");
    host.tasks()
        .start(
            "transactions",
            () -> {
              try (var client = Client.on(host, ClientSettings.of("east1:9092").logEvents(false))) {
                var transactions = client.transactions("t", Duration.ofMinutes(1));
                for (int i = 0; i < 200; i++) {
                  String value = "v" + i;
                  transactions.run(transaction -> transaction.send(client.topic("a"), "k", value));
                  host.clock().sleep(Duration.ofMillis(50));
                }
              } catch (Exception e) {
                throw new AssertionError(e);
              }
            });
    east.pass(6);
    west.site.cutFrom(east.site);
    east.pass(2);
    int copied = west.records("a").size();
    west.site.order(MirrorSite.command("failover").truncates(true));
    assertThat(west.records("a"))
        .as("the failover has cut something")
        .hasSizeBetween(1, copied - 1);
    west.site.write("a", "z");
    west.awaitRows("a", west.records("a").size());
    assertThat(west.rows("a")).isEqualTo(west.records("a"));
  }
}
