package io.millrace.interop.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.bench.BrokerKind;
import io.millrace.bench.peer.Repository;
import io.millrace.checker.Guarantee;
import io.millrace.interop.KafkaClients;
import io.millrace.interop.LineProcess;
import io.millrace.interop.Shell;
import io.millrace.interop.TestCluster;
import io.millrace.interop.TextHistory;
import io.millrace.interop.WordCountApp;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.serialization.LongDeserializer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The steps of docs/moving-in.md, from three Kafka brokers to three nodes, with `kill -9` on both
/// sides.
@Tag("integrations")
final class MoveFromKafkaTest {
  private static final Map<String, String> SETTINGS =
      Map.of(
          "default.replication.factor",
          "3",
          "offsets.topic.num.partitions",
          "3",
          "transaction.state.log.num.partitions",
          "3",
          "group.initial.rebalance.delay.ms",
          "0",
          "auto.create.topics.enable",
          "false");

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Timeout(1200)
  void nothingIsLostOrRepeated(
      boolean isOldKafka, @TempDir(cleanup = CleanupMode.ON_SUCCESS) Path folder) throws Exception {
    Repository repository = Repository.find();
    Map<String, String> ofKafka = new TreeMap<>(SETTINGS);
    ofKafka.put("group.coordinator.rebalance.protocols", "classic,consumer");
    try (TestCluster kafka =
            TestCluster.of(BrokerKind.KAFKA)
                .repository(isOldKafka ? repository.withOldKafka() : repository)
                .settings(ofKafka)
                .create(folder.resolve("kafka"));
        TestCluster ours =
            TestCluster.of(BrokerKind.MILLRACE_FSYNC)
                .settings(SETTINGS)
                .create(folder.resolve("millrace"))) {
      kafka.start();
      ours.start();
      for (String topic : List.of(SteadyClients.TOPIC, "counts")) {
        new KafkaClients(kafka.bootstrap()).createTopic(topic, 3);
      }
      move(kafka, ours, new Shell(folder, ours.bootstrap()));
    }
  }

  private static void move(TestCluster kafka, TestCluster ours, Shell shell) throws Exception {
    try (var before = new SteadyClients(kafka.bootstrap(), "zstd");
        LineProcess streams = streams(kafka, shell.folder().resolve("state1"))) {
      before.awaitProgress();
      KafkaClients.await("Streams counts", () -> !counts(kafka).isEmpty());
      assertThat(shell.run("millrace mirror check --from " + kafka.bootstrap()).out())
          .contains("4 topics with 12 partitions", "restart here after it: counter");
      assertThat(shell.run("millrace mirror add old --from " + kafka.bootstrap()).good())
          .contains("Mirroring 4 topics");
      try (var after = new SteadyClients(ours.bootstrap(), "gzip")) {
        before.awaitRead(after.awaitWrites());
        before.stop();
        after.awaitProgress();
        kafka.node(2).kill();
        ours.node(1).kill();
        after.awaitProgress();
        ours.node(1).start();
        var _ = streams.terminate();
        KafkaClients.await("the promotion", () -> promotes(shell));
        assertThat(shell.run("millrace mirror verify old").good())
            .containsPattern("text: [1-9].* batches");
        kafka.close();
        assertThat(shell.run("millrace mirror remove old").good()).contains("removed");
        after.awaitProgress();
        check(ours, before, after, shell.folder());
      }
    }
  }

  /// The session of the Streams application may not have expired yet.
  private static boolean promotes(Shell shell) throws Exception {
    Shell.Result result = shell.run("millrace mirror promote old --quiet-time 2");
    System.out.println(result);
    return result.exitCode() == 0;
  }

  private static void check(
      TestCluster ours, SteadyClients before, SteadyClients after, Path folder) throws Exception {
    List<String> due = Stream.concat(before.acked.stream(), after.acked.stream()).toList();
    for (String group : SteadyClients.GROUPS) {
      KafkaClients.await(
          group + " has read all",
          () ->
              Stream.concat(before.readBy(group).stream(), after.readBy(group).stream())
                  .collect(Collectors.toSet())
                  .containsAll(due));
    }
    after.stop();
    List<String> acked = Stream.concat(before.acked.stream(), after.acked.stream()).toList();
    TextHistory history =
        new TextHistory(new KafkaClients(ours.bootstrap()).readAll(SteadyClients.TOPIC))
            .written(acked);
    history.assertLogIsExact();
    for (String group : SteadyClients.GROUPS) {
      // A kill may repeat records for a member, but the move from one member to the other must not.
      List<String> read =
          Stream.of(before, after).flatMap(side -> side.readBy(group).stream().distinct()).toList();
      history.assertDelivered(group, read, Guarantee.AT_MOST_ONCE);
    }
    try (LineProcess _ = streams(ours, folder.resolve("state2"))) {
      KafkaClients.await("Streams has counted all", () -> counts(ours).size() >= 2 * acked.size());
      Map<String, Long> seen = new HashMap<>();
      for (ConsumerRecord<String, Long> count : counts(ours)) {
        assertThat(count.value()).as(count.key()).isEqualTo(seen.merge(count.key(), 1L, Long::sum));
      }
      assertThat(seen).hasSize(acked.size() + 1).containsEntry("word", (long) acked.size());
    }
  }

  private static LineProcess streams(TestCluster cluster, Path state) throws IOException {
    return LineProcess.java(
        WordCountApp.class,
        List.of(
            cluster.bootstrap(),
            "counter",
            state.toString(),
            SteadyClients.TOPIC,
            "counts",
            "0",
            "num.stream.threads=1",
            "commit.interval.ms=500"),
        _ -> {});
  }

  private static List<ConsumerRecord<String, Long>> counts(TestCluster cluster)
      throws InterruptedException {
    Thread.sleep(500);
    try (var consumer =
        new KafkaConsumer<>(
            Map.<String, Object>of(
                "bootstrap.servers",
                cluster.bootstrap(),
                "isolation.level",
                "read_committed",
                "auto.offset.reset",
                "earliest"),
            new StringDeserializer(),
            new LongDeserializer())) {
      consumer.assign(KafkaClients.partitions("counts", 3));
      return KafkaClients.readToEnd(consumer, consumer.assignment());
    }
  }
}
