package io.millrace.interop.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.bench.peer.Repository;
import io.millrace.interop.BrokerProcessExtension;
import io.millrace.interop.KafkaClients;
import io.millrace.interop.KafkaTools;
import io.millrace.nodes.NodeProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeReplicaLogDirsResult.ReplicaLogDirInfo;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionReplica;
import org.apache.kafka.common.errors.LogDirNotFoundException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A broker with two log directories, as Kafka's clients and tools see and use them (KIP-113).
@Timeout(600)
@Tag("interop")
final class LogDirsTest {
  private static final String REASSIGN =
      "org.apache.kafka.tools.reassign.ReassignPartitionsCommand";

  private static final int MOVES = 6;

  @TempDir static Path folder;

  private static Path first;
  private static Path second;
  private static NodeProcess broker;
  private static KafkaClients clients;
  private static Admin admin;
  private static int brokerId;

  @BeforeAll
  static void start() throws Exception {
    Path work = Repository.find().root().resolve("lab/interop/target/brokers/LogDirsTest");
    first = work.resolve("data");
    second = work.resolve("data-2");
    broker = BrokerProcessExtension.create("LogDirsTest", Map.of("log.dirs", first + "," + second));
    broker.start();
    clients = new KafkaClients(broker.bootstrap());
    admin = clients.admin();
    brokerId = admin.describeCluster().nodes().get().iterator().next().id();
  }

  @AfterAll
  static void stop() throws Exception {
    admin.close();
    broker.close();
  }

  private static TopicPartitionReplica replica(String topic, int partition) {
    return new TopicPartitionReplica(topic, partition, brokerId);
  }

  private static ReplicaLogDirInfo describe(String topic, int partition) throws Exception {
    TopicPartitionReplica replica = replica(topic, partition);
    return Objects.requireNonNull(
        admin.describeReplicaLogDirs(List.of(replica)).all().get().get(replica));
  }

  private static void awaitIn(Path directory, String topic, int partition) throws Exception {
    KafkaClients.await(
        topic + "-" + partition + " is in " + directory,
        () -> {
          ReplicaLogDirInfo info = describe(topic, partition);
          return directory.toString().equals(info.getCurrentReplicaLogDir())
              && info.getFutureReplicaLogDir() == null
              && !Files.exists(other(directory).resolve(topic + "-" + partition));
        });
    assertThat(directory.resolve(topic + "-" + partition)).isDirectory();
  }

  private static Path other(Path directory) {
    return directory.equals(first) ? second : first;
  }

  private static Path directoryOf(String topic, int partition) throws Exception {
    return Path.of(describe(topic, partition).getCurrentReplicaLogDir());
  }

  @Test
  void partitionsAreSpread() throws Exception {
    clients.createTopic("spread", 4);
    var directories = admin.describeLogDirs(List.of(brokerId)).allDescriptions().get();
    assertThat(directories.get(brokerId)).containsOnlyKeys(first.toString(), second.toString());
    var found = new ArrayList<Path>();
    for (int partition = 0; partition < 4; partition++) {
      found.add(directoryOf("spread", partition));
    }
    assertThat(found).contains(first, second);
  }

  @Test
  void aReplicaMovesUnderLoadAndNothingIsLostOrDoubled() throws Exception {
    clients.createTopic("moving", 1, "segment.bytes", "1048576");
    var isOver = new AtomicBoolean();
    CompletableFuture<Integer> writer = CompletableFuture.supplyAsync(() -> write(isOver));
    CompletableFuture<List<String>> reader = CompletableFuture.supplyAsync(() -> read(writer));

    Path directory = directoryOf("moving", 0);
    try {
      for (int i = 0; i < MOVES; i++) {
        directory = other(directory);
        admin.alterReplicaLogDirs(Map.of(replica("moving", 0), directory.toString())).all().get();
        awaitIn(directory, "moving", 0);
      }
    } finally {
      isOver.set(true);
    }

    int count = writer.get();
    List<String> expected = numbers(count);
    assertThat(reader.get()).isEqualTo(expected);
    broker.stop();
    broker.start();
    awaitIn(directory, "moving", 0);
    assertThat(clients.readAll("moving").stream().map(ConsumerRecord::value).toList())
        .isEqualTo(expected);
  }

  private static List<String> numbers(int count) {
    var numbers = new ArrayList<String>(count);
    for (int i = 0; i < count; i++) {
      numbers.add(value(i));
    }
    return numbers;
  }

  private static String value(int number) {
    return number + "x".repeat(500);
  }

  /// An idempotent producer, as by default; every record has to be acknowledged.
  private static int write(AtomicBoolean isOver) {
    int count = 0;
    try (var producer = clients.producer("linger.ms", 1)) {
      var failures = new ArrayList<Exception>();
      while (!isOver.get()) {
        for (int i = 0; i < 50; i++) {
          var _ =
              producer.send(
                  new ProducerRecord<>("moving", 0, null, value(count++)),
                  (_, failure) -> {
                    if (failure != null) {
                      failures.add(failure);
                    }
                  });
        }
        producer.flush();
      }
      assertThat(failures).isEmpty();
    }
    return count;
  }

  private static List<String> read(CompletableFuture<Integer> writer) {
    var values = new ArrayList<String>();
    var partition = new TopicPartition("moving", 0);
    try (var consumer = clients.consumer("auto.offset.reset", "none")) {
      consumer.assign(List.of(partition));
      consumer.seek(partition, 0);
      while (!writer.isDone() || values.size() < writer.join()) {
        consumer.poll(Duration.ofMillis(100)).forEach(each -> values.add(each.value()));
      }
    }
    return values;
  }

  @Test
  void kafkasToolMovesReplicasBetweenDirectories() throws Exception {
    clients.createTopic("assigned", 1);
    Path target = other(directoryOf("assigned", 0));
    Path plan = folder.resolve("plan.json");
    Files.writeString(
        plan,
        """
        {"version": 1, "partitions": [
          {"topic": "assigned", "partition": 0, "replicas": [%d], "log_dirs": ["%s"]}]}
        """
            .formatted(brokerId, target));
    assertThat(tool("--execute", plan, "--replica-alter-log-dirs-throttle", "50000000"))
        .contains("Successfully started moving log directory to");
    awaitIn(target, "assigned", 0);
    assertThat(tool("--verify", plan))
        .contains("Reassignment of replica assigned-0-" + brokerId + " completed successfully");
  }

  private static String tool(String action, Path plan, String... more) throws Exception {
    var arguments =
        new ArrayList<>(
            List.of(
                "--bootstrap-server",
                broker.bootstrap(),
                action,
                "--reassignment-json-file",
                plan.toString()));
    arguments.addAll(List.of(more));
    return KafkaTools.run(REASSIGN, arguments).orFail().output();
  }

  @Test
  void anUnknownDirectoryIsRefused() throws Exception {
    clients.createTopic("staying", 1);
    var answer = admin.alterReplicaLogDirs(Map.of(replica("staying", 0), "/nowhere")).all();
    try {
      answer.get();
      throw new AssertionError("accepted");
    } catch (ExecutionException e) {
      assertThat(e.getCause()).isInstanceOf(LogDirNotFoundException.class);
    }
  }
}
