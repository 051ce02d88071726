package io.millrace.interop.groups;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.interop.BrokerProcessExtension;
import io.millrace.interop.KafkaClients;
import io.millrace.interop.LineProcess;
import io.millrace.interop.WordCountApp;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.stream.LongStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.StreamsGroupDescription;
import org.apache.kafka.clients.admin.StreamsGroupMemberAssignment;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.serialization.LongDeserializer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// Kafka Streams with `group.protocol=streams` and `exactly_once_v2`, and Kafka's tools for its
/// group.
@Timeout(600)
@Tag("interop")
final class StreamsGroupTest {
  private static final String TOOL = "org.apache.kafka.tools.streams.StreamsGroupCommand";
  private static final String GROUP = "words";
  private static final List<String> WORDS = List.of("a", "b", "c", "d", "e", "f");

  @RegisterExtension
  static final BrokerProcessExtension BROKER =
      BrokerProcessExtension.with(
          "group.streams.initial.rebalance.delay.ms", "0",
          "group.streams.assignment.interval.ms", "0",
          "group.streams.min.heartbeat.interval.ms", "200",
          "group.streams.heartbeat.interval.ms", "200",
          "group.streams.num.standby.replicas", "1",
          "offsets.topic.num.partitions", "1",
          "transaction.state.log.num.partitions", "1");

  @TempDir Path folder;
  private final Map<String, List<Long>> counts = new TreeMap<>();
  private int rounds;

  @Test
  void twoInstancesShareTheTasksAndOneTakesOver() throws Exception {
    KafkaClients clients = BROKER.clients();
    clients.createTopic("text", 2);
    clients.createTopic("counts", 1);
    try (LineProcess first = start(1);
        LineProcess second = start(2);
        Admin admin = clients.admin();
        var reader =
            new KafkaConsumer<>(
                Map.<String, Object>of(
                    "bootstrap.servers",
                    BROKER.bootstrap(),
                    "isolation.level",
                    "read_committed",
                    "auto.offset.reset",
                    "earliest"),
                new StringDeserializer(),
                new LongDeserializer())) {
      reader.assign(KafkaClients.partitions("counts", 1));
      awaitTasks(admin, "2 active, 1 standby", "2 active, 1 standby");
      countOnceMore(reader);
      assertToolsDescribeTheGroup();

      second.terminate();
      countOnceMore(reader);
      awaitTasks(admin, "4 active, 0 standby");
      first.terminate();
      KafkaClients.await(
          "the group is empty", () -> describe(admin).groupState() == GroupState.EMPTY);
    }
    assertToolResetsAndDeletesTheGroup(clients);
  }

  private LineProcess start(int instance) throws IOException {
    return LineProcess.java(
        WordCountApp.class,
        List.of(
            BROKER.bootstrap(),
            GROUP,
            folder.resolve("state-" + instance).toString(),
            "text",
            "counts",
            "0",
            "group.protocol=streams",
            "num.stream.threads=1",
            "dsl.store.suppliers.class=org.apache.kafka.streams.state.BuiltInDslStoreSuppliers$InMemoryDslStoreSuppliers",
            "application.server=127.0.0.1:" + instance),
        _ -> {});
  }

  private static StreamsGroupDescription describe(Admin admin) throws Exception {
    return Objects.requireNonNull(
        admin.describeStreamsGroups(List.of(GROUP)).all().get().get(GROUP));
  }

  private static void awaitTasks(Admin admin, String... ofMembers) throws Exception {
    KafkaClients.await(
        "the members have " + List.of(ofMembers),
        () -> {
          Thread.sleep(100);
          try {
            StreamsGroupDescription group = describe(admin);
            return group.groupState() == GroupState.STABLE
                && group.members().stream()
                    .map(
                        member ->
                            count(member.assignment().activeTasks())
                                + " active, "
                                + count(member.assignment().standbyTasks())
                                + " standby")
                    .toList()
                    .equals(List.of(ofMembers));
          } catch (ExecutionException e) {
            assertThat(e).hasCauseInstanceOf(GroupIdNotFoundException.class);
            return false;
          }
        });
  }

  private static int count(List<StreamsGroupMemberAssignment.TaskIds> tasks) {
    return tasks.stream().mapToInt(each -> each.partitions().size()).sum();
  }

  /// Writes every word to both partitions. Each count must appear exactly once, in order.
  private void countOnceMore(KafkaConsumer<String, Long> reader) throws Exception {
    try (var producer = BROKER.clients().producer()) {
      for (int partition = 0; partition < 2; partition++) {
        producer.send(new ProducerRecord<>("text", partition, "", String.join(" ", WORDS))).get();
      }
    }
    List<Long> expected = LongStream.rangeClosed(1, 2L * ++rounds).boxed().toList();
    KafkaClients.await(
        "the words are counted",
        () -> {
          reader
              .poll(Duration.ofMillis(100))
              .forEach(
                  record ->
                      counts
                          .computeIfAbsent(record.key(), _ -> new ArrayList<>())
                          .add(record.value()));
          return counts.values().stream().mapToInt(List::size).sum()
              >= WORDS.size() * expected.size();
        });
    assertThat(counts)
        .containsOnlyKeys(WORDS)
        .allSatisfy((_, seen) -> assertThat(seen).isEqualTo(expected));
  }

  /// The output of a tool, with single spaces between its words.
  private static String run(String tool, String arguments) throws Exception {
    return BROKER.kafkaTool(tool, arguments.split(" ", -1)).replaceAll(" +", " ");
  }

  private static void assertToolsDescribeTheGroup() throws Exception {
    assertThat(run("org.apache.kafka.tools.GroupsCommand", "--list"))
        .contains("words Streams streams");
    assertThat(run(TOOL, "--list --state Stable")).contains("words Stable");
    assertThat(run(TOOL, "--describe --group words --state")).containsPattern("Stable 2");
    assertThat(run(TOOL, "--describe --group words --members --verbose"))
        .contains("ACTIVE: 0:[", "STANDBY: 1:[", "TARGET-ACTIVE");
    assertThat(run(TOOL, "--describe --group words --offsets"))
        .contains("words text 0", "words words-words-repartition 1");
  }

  private static void assertToolResetsAndDeletesTheGroup(KafkaClients clients) throws Exception {
    assertThat(clients.committed(GROUP, "text")).isEqualTo(2);
    run(TOOL, "--reset-offsets --group words --all-input-topics --to-earliest --execute");
    assertThat(clients.committed(GROUP, "text")).isZero();
    assertThat(clients.topics()).contains("words-counts-changelog", "words-words-repartition");
    assertThat(run(TOOL, "--delete --group words --delete-all-internal-topics"))
        .contains("successful");
    assertThat(run(TOOL, "--list")).isBlank();
    KafkaClients.await(() -> clients.topics().equals(Set.of("text", "counts")));
  }
}
