package io.millrace.scenarios.tables;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.millrace.broker.fixture.SimulatedCluster.Node;
import io.millrace.client.admin.NewTopic;
import io.millrace.client.record.NewRecord;
import io.millrace.protocol.TopicPartition;
import io.millrace.scenarios.mirror.MirrorSite;
import io.millrace.schema.model.SchemaType;
import io.millrace.simulator.SimulatedStore.Request;
import io.millrace.simulator.Simulation;
import io.millrace.simulator.StoreFaults.Fault;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Each committed record gets one row, whatever fails.
@Tag("slow")
final class TablesTest {
  private static final String ORDER =
      "{'type':'record','name':'Order','fields':[{'name':'%s','type':'%s'}]}";

  @AutoClose private final Simulation simulation = new Simulation(1);

  private static Node leader(TableSite east, String topic) {
    return east.site.cluster.node(
        east.site.cluster.image().partition(new TopicPartition(topic, 0)).orElseThrow().leader());
  }

  @Test
  void aTableNeedsAStore() {
    MirrorSite east = new MirrorSite(simulation, "east", 1);
    assertThatThrownBy(() -> east.create("a", 1, "table.enable", "true"))
        .hasMessageContaining("remote.storage.url");
  }

  @Test
  void aTableBeginsWithTieredRecordsAndLeavesOutAbortedOnes() {
    TableSite east = new TableSite(simulation, "east", 1);
    east.site.create(
        "a",
        1,
        "remote.storage.enable",
        "true",
        "local.retention.bytes",
        "0",
        "internal.segment.bytes",
        "1024");
    east.site.write("a", IntStream.range(0, 40).mapToObj(i -> "v" + i).toArray(String[]::new));
    for (String outcome : List.of("aborted", "committed")) {
      east.site.run(
          client -> {
            var _ =
                catchThrowable(
                    () ->
                        client
                            .transactions("t", Duration.ofMinutes(1))
                            .run(
                                transaction -> {
                                  var _ = transaction.send(client.topic("a"), "k", outcome);
                                  simulation
                                      .host("operator-east")
                                      .clock()
                                      .sleep(Duration.ofSeconds(1));
                                  assertThat(outcome).isEqualTo("committed");
                                }));
          });
    }
    east.pass(20);
    east.site.set("a", "table.enable", "true");
    east.awaitRows("a", 41);
    assertThat(east.rows("a")).isEqualTo(east.records("a")).endsWith("0@42=committed");
  }

  @Test
  void nothingIsRepeatedOrLostWhileNodesDieAndTheStoreLosesAnswers() {
    TableSite east = new TableSite(simulation, "east", 3);
    east.create("a", 3);
    SplittableRandom random = new SplittableRandom(1);
    east.store.faults().set(Fault.LOST_RESPONSE, 0.05);
    east.store.faults().set(Fault.LATE_WRITE, 0.02, Request.PUT);
    east.store.faults().set(Fault.CORRUPT_RESPONSE, 0.05, Request.GET);
    int kills = 10 * Integer.getInteger("millrace.rounds", 1);
    for (int kill = 0; kill < kills; kill++) {
      east.site.run(
          client ->
              IntStream.range(0, 3)
                  .forEach(
                      each ->
                          client
                              .topic("a")
                              .send(
                                  NewRecord.of("k", "v" + random.nextInt()).withPartition(each))));
      simulation.runFor(Duration.ofMillis(random.nextInt(3_000)));
      Node node = east.site.cluster.node(1 + random.nextInt(3));
      node.crash();
      node.restart();
      simulation.runUntil(east.site.cluster::isWhole, Duration.ofMinutes(2));
    }
    assertThat(east.record("a").rows())
        .as("rows that were committed among the faults")
        .isPositive();
    east.store.faults().heal();
    east.awaitRows("a", 3L * kills);
    assertThat(east.rows("a")).isEqualTo(east.records("a"));
  }

  @Test
  void aDeposedLeaderThatGoesOnAddsNothingTwice() {
    TableSite east = new TableSite(simulation, "east", 3);
    east.create("a", 1);
    east.site.write("a", "x");
    east.awaitRows("a", 1);
    Node old = leader(east, "a");
    east.store.setLatency(Duration.ofSeconds(2));
    east.site.write("a", "y");
    east.pass(3);
    east.site.run(
        client -> client.admin().topics().lead(new TopicPartition("a", 0), old.id() % 3 + 1));
    east.site.write("a", "z");
    east.pass(40);
    east.awaitRows("a", 3);
    assertThat(east.rows("a")).containsExactly("0@0=x", "0@1=y", "0@2=z");
  }

  @Test
  void anOutageOfTheStoreIsReportedAndDelaysOnlyTheTable() {
    TableSite east = new TableSite(simulation, "east", 1);
    east.create("a", 1);
    east.site.write("a", "x");
    east.awaitRows("a", 1);
    east.store.faults().set(Fault.DOWN);
    east.site.write("a", "y", "z");
    east.await(
        "a",
        table -> !table.problem().isEmpty() && table.lagOffsets() == 2 && table.lagMs() > 10_000);
    east.store.faults().heal();
    east.awaitRows("a", 3);
    east.await("a", table -> table.problem().isEmpty() && table.lagMs() == 0);
  }

  @Test
  void recordsThatTheTopicDeletesFirstAreCounted() {
    TableSite east = new TableSite(simulation, "east", 1);
    east.create("a", 1);
    east.site.write("a", "x");
    east.awaitRows("a", 1);
    east.site.set("a", "table.enable", "false");
    east.pass(1);
    east.site.write("a", "y", "z", "w");
    east.site.run(client -> client.admin().topics().trim(Map.of(new TopicPartition("a", 0), 3L)));
    assertThat(east.status("a").state()).isEqualTo("paused");
    east.site.set("a", "table.enable", "true");
    east.awaitRows("a", 2);
    assertThat(east.rows("a")).containsExactly("0@0=x", "0@3=w");
    assertThat(east.status("a").missedOffsets()).isEqualTo(2);
  }

  @Test
  void expiredRecordsThatCompactionRemovesFirstAreCounted() {
    TableSite east = new TableSite(simulation, "east", 1);
    east.create("a", 1, "cleanup.policy", "compact,delete", "retention.ms", "-1");
    Instant old = east.now().minus(Duration.ofDays(4));
    east.write("a", List.of(old));
    east.awaitRows("a", 1);
    east.site.set("a", "table.enable", "false");
    east.pass(1);
    east.site.run(
        client -> {
          var _ = client.topic("a").send(NewRecord.of("y", "old").withTime(old));
          var _ = client.topic("a").send(NewRecord.of("z", "old").withTime(old));
          var _ = client.topic("a").send(NewRecord.of("w", "new"));
        });
    east.site.set("a", "retention.ms", "86400000", "max.compaction.lag.ms", "1000");
    east.site.await("the old records are gone", () -> east.records("a").size() == 1);
    east.site.set("a", "table.enable", "true");
    east.awaitRows("a", 2);
    assertThat(east.rows("a")).containsExactly("0@0=v", "0@3=new");
    assertThat(east.status("a").missedOffsets()).isEqualTo(2);
  }

  @Test
  void afterAnUncleanElectionReusedOffsetsGetRowsToo() {
    TableSite east = new TableSite(simulation, "east", 3, "backup.enable", "false");
    east.create("a", 1, "unclean.leader.election.enable", "true", "min.insync.replicas", "1");
    east.site.write("a", "x");
    Node old = leader(east, "a");
    List<Node> others =
        east.site.cluster.nodes().stream().filter(each -> !each.equals(old)).toList();
    others.forEach(each -> each.host().disk().faults().hang(Path.of("/data")));
    east.site.write("a", "lost");
    east.site.await("the row is there", () -> east.record("a").rows() == 2);
    east.site.cluster.nodes().stream().filter(each -> each.host().isUp()).forEach(Node::crash);
    others.forEach(each -> each.host().disk().faults().thaw());
    others.forEach(Node::restart);
    east.pass(15);
    east.site.write("a", "new");
    east.awaitRows("a", 3);
    assertThat(east.rows("a")).containsExactly("0@0=x", "0@1=lost", "0@1=new");
    assertThat(east.status("a").lostOffsets()).isEqualTo(1);
  }

  @Test
  void recordsThatASecondUncleanElectionRevivesGetRows() {
    TableSite east =
        new TableSite(simulation, "east", 3, "backup.enable", "false", "balancer.enable", "false");
    var settings = Map.of("unclean.leader.election.enable", "true", "min.insync.replicas", "1");
    east.site.run(client -> client.admin().topics().create(new NewTopic("a", 1, 2, settings)));
    east.pass(2);
    List<Integer> replicas =
        east.site
            .cluster
            .image()
            .topic("a")
            .orElseThrow()
            .partitions()
            .firstEntry()
            .getValue()
            .replicas();
    Node first = east.site.cluster.node(replicas.getFirst());
    Node second = east.site.cluster.node(replicas.getLast());
    second.crash();
    east.pass(15);
    east.site.write("a", "old", "older");
    first.crash();
    second.restart();
    east.pass(15);
    east.site.set("a", "table.enable", "true");
    east.site.write("a", "new");
    east.awaitRows("a", 1);
    second.crash();
    first.restart();
    east.pass(15);
    east.awaitRows("a", 3);
    assertThat(east.rows("a")).containsExactly("0@0=old", "0@1=older", "0@0=new");
  }

  @Test
  void brokersThatMeetDifferentSchemasAtOnceShareNoColumn() {
    TableSite east = new TableSite(simulation, "east", 3);
    east.site.create("a", 3);
    for (int partition = 0; partition < 3; partition++) {
      east.send(
          "a",
          partition,
          east.encode(
              SchemaType.AVRO,
              ORDER.formatted("f" + partition, "int"),
              "{'f%d':7}".formatted(partition)));
    }
    east.site.set("a", "table.enable", "true");
    east.awaitRows("a", 3);
    assertThat(east.read("a").rows())
        .map(row -> row.fields().toString())
        .containsExactly("{f0=7}", "{f1=7}", "{f2=7}");
  }

  @Test
  void badRecordsKeepTheirRowsAndStopNoTable() {
    TableSite east = new TableSite(simulation, "east", 1);
    east.create("a", 1);
    byte[] good = east.encode(SchemaType.AVRO, ORDER.formatted("name", "string"), "{'name':'Ann'}");
    for (byte[] value :
        List.of(
            good,
            Arrays.copyOf(good, good.length - 1),
            new byte[] {0, 0, 0, 0, 99, 1},
            new byte[] {'x'},
            good)) {
      east.send("a", 0, value);
    }
    east.awaitRows("a", 5);
    assertThat(east.read("a").rows())
        .map(row -> row.fields() + " " + row.text("error") + " " + (row.text("value") != null))
        .containsExactly(
            "{name=Ann} null false",
            "{} field name needs 3 bytes where 2 are left true",
            "{} the cluster's registry has no schema 99 true",
            "{} it does not begin with a zero and the ID of a schema true",
            "{name=Ann} null false");
    assertThat(east.status("a").badRecords()).isEqualTo(3);
  }

  @Test
  void anUnavailableRegistryMakesNoBadRecords() {
    TableSite east =
        new TableSite(simulation, "east", 3, "schema.registry.replication.factor", "1");
    east.site.create("a", 1);
    east.send("a", 0, east.encode(SchemaType.AVRO, ORDER.formatted("n", "int"), "{'n':1}"));
    Node registry = leader(east, "_schemas");
    east.site.cluster.nodes().forEach(Node::crash);
    east.site.cluster.nodes().stream()
        .filter(each -> !each.equals(registry))
        .forEach(Node::restart);
    east.pass(15);
    east.site.set("a", "table.enable", "true");
    east.await("a", table -> table.problem().contains("registry is not available"));
    registry.restart();
    east.awaitRows("a", 1);
    assertThat(east.status("a").badRecords()).isZero();
  }
}
