package io.millrace.scenarios.tables;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.fixture.SimulatedCluster.Node;
import io.millrace.simulator.SimulatedDisk;
import io.millrace.simulator.Simulation;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Records that a damaged disk had lost when the table read them get their rows when they return.
@Tag("slow")
final class TableGapsTest {
  @AutoClose private final Simulation simulation = new Simulation(1);
  private final TableSite east =
      new TableSite(simulation, "east", 1, "backup.history.ms", "3600000");
  private final Node node = east.site.cluster.node(1);
  private final SimulatedDisk disk = node.host().disk();

  private Path segment() {
    return disk.files(Path.of("/")).stream()
        .filter(file -> file.endsWith("a-0/00000000000000000000.log"))
        .findFirst()
        .orElseThrow();
  }

  private void stop() {
    node.stop();
    east.site.await("the node has stopped", () -> !node.host().isUp());
  }

  private void start() {
    node.restart();
    east.site.await("the node serves", east.site.cluster::isWhole);
  }

  /// Damages the batch with a value, and only then enables the table. Returns the intact segment.
  private byte[] loseBeforeItIsRead(String value) {
    stop();
    byte[] intact = disk.content(segment()).orElseThrow().clone();
    byte[] damaged = intact.clone();
    damaged[new String(intact, StandardCharsets.ISO_8859_1).indexOf(value)] ^= 1;
    disk.tamper(segment(), Optional.of(damaged));
    start();
    east.site.set("a", "table.enable", "true", "table.commit.interval.ms", "500");
    return intact;
  }

  @ParameterizedTest
  @ValueSource(strings = {"first", "second", "third"})
  void recordsThatAnOperatorPutsBackGetOneRowEach(String lost) {
    east.site.create("a", 1);
    east.site.write("a", "first", "second", "third", "fourth");
    byte[] intact = loseBeforeItIsRead(lost);
    east.awaitRows("a", 3);
    stop();
    disk.tamper(Path.of(segment() + ".restored"), Optional.of(intact));
    start();
    east.awaitRows("a", 4);
    stop();
    start();
    east.site.write("a", "fifth");
    east.awaitRows("a", 5);
    assertThat(east.rows("a"))
        .containsExactly("0@0=first", "0@1=second", "0@2=third", "0@3=fourth", "0@4=fifth");
    assertThat(east.record("a").partitions().getFirst().gaps()).isEmpty();
  }

  @Test
  void aGapThatStaysIsNoLagAndCausesNoCommits() {
    east.site.create("a", 1, "cleanup.policy", "compact");
    east.site.write("a", "first", "second", "third");
    var _ = loseBeforeItIsRead("second");
    east.awaitRows("a", 2);
    long sequence = east.record("a").sequence();
    stop();
    start();
    east.pass(60);
    east.awaitRows("a", 2);
    assertThat(east.record("a").sequence()).isEqualTo(sequence);
    assertThat(east.record("a").partitions().getFirst().gaps())
        .map(gap -> gap.firstOffset() + " to " + gap.endOffset())
        .containsExactly("1 to 2");
  }

  @Test
  void recordsThatARestoreBringsBackGetOneRowEach() {
    east.site.create("a", 1);
    east.site.write("a", "first", "second", "third");
    east.pass(5);
    var _ = loseBeforeItIsRead("second");
    east.awaitRows("a", 2);
    east.pass(5);
    node.crash();
    TableSite west = new TableSite(simulation, "west", 1);
    west.restoreFrom(east, -1);
    west.awaitRows("a", 3);
    assertThat(west.rows("a")).containsExactly("0@0=first", "0@1=second", "0@2=third");
  }
}
