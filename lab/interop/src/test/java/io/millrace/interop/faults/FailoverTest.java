package io.millrace.interop.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.bench.ClusterView;
import io.millrace.checker.Guarantee;
import io.millrace.interop.ClientRecorder;
import io.millrace.interop.GroupMember;
import io.millrace.interop.KafkaClients;
import io.millrace.interop.KcatRoundTrip;
import io.millrace.interop.KillRun;
import io.millrace.interop.NumberStream;
import io.millrace.interop.Pipeline;
import io.millrace.interop.PipelineOutput;
import io.millrace.interop.TestCluster;
import io.millrace.interop.TextHistory;
import io.millrace.interop.groups.GroupTest.Protocol;
import java.io.BufferedWriter;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Metric;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.NotEnoughReplicasAfterAppendException;
import org.apache.kafka.common.errors.NotEnoughReplicasException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/// What clients notice when nodes of a cluster die, stop and come back: a pause.
@Timeout(600)
@Tag("interop")
final class FailoverTest {
  private static final int KILLS = 3;
  private static final int PARTITIONS = 3;

  private static final int RECORDS_BETWEEN = 1_000;

  /// In every partition, including those of a node that is down.
  private static final int PROGRESS = 100;

  @RegisterExtension
  static final TestCluster CLUSTER =
      TestCluster.with(
          "replica.selector.class",
          "org.apache.kafka.common.replica.RackAwareReplicaSelector",
          "group.consumer.min.heartbeat.interval.ms",
          "100",
          "group.consumer.heartbeat.interval.ms",
          "300",
          "transaction.abort.timed.out.transaction.cleanup.interval.ms",
          "500");

  private final KafkaClients clients = CLUSTER.clients();

  @Test
  void nothingAcknowledgedIsLostOrDoubledWhenLeadersAreKilled() throws Exception {
    long seed = System.nanoTime();
    KillRun.Fault killLeader =
        (run, round) -> {
          int leader = CLUSTER.view().leader("killed", round % KillRun.PARTITIONS);
          CLUSTER.node(leader).kill();
          run.awaitMore(PROGRESS);
          return timeOf(() -> comeBack(leader, "killed"));
        };

    KillRun.Report report =
        new KillRun(clients, "killed", killLeader, seed).run(KILLS, RECORDS_BETWEEN);

    assertThat(report.violations()).as("seed %d, %s", seed, CLUSTER.outputTails()).isEmpty();
    assertThat(report.restarts()).hasSize(KILLS);
  }

  @Test
  void nothingAcknowledgedIsLostWhenTwoOfThreeAreKilledAtOnce() throws Exception {
    long seed = System.nanoTime();
    KillRun.Fault killTwo =
        (run, _) -> {
          CLUSTER.node(1).kill();
          CLUSTER.node(2).kill();
          return timeOf(
              () -> {
                CLUSTER.node(1).launch();
                CLUSTER.node(2).launch();
                CLUSTER.node(1).awaitReady();
                CLUSTER.node(2).awaitReady();
                run.awaitMore(PROGRESS);
                CLUSTER.awaitWhole("minority");
              });
        };

    KillRun.Report report = new KillRun(clients, "minority", killTwo, seed).run(1, RECORDS_BETWEEN);

    assertThat(report.violations()).as("seed %d, %s", seed, CLUSTER.outputTails()).isEmpty();
  }

  /// Nor does a group that reads meanwhile get duplicates.
  @Test
  void rollingRestartFailsNoAcknowledgement() throws Exception {
    long seed = System.nanoTime();
    KillRun.Fault roll =
        (_, round) -> {
          CLUSTER.node(round + 1).stop();
          return timeOf(() -> comeBack(round + 1, "rolled"));
        };
    var run = new KillRun(clients, "rolled", roll, seed);
    ClientRecorder recorder = run.recorder();
    try (var _ = reader("reader-1", recorder);
        var _ = reader("reader-2", recorder)) {
      KillRun.Report report = run.run(ClusterView.NODES, RECORDS_BETWEEN);

      assertThat(report.violations()).as("seed %d, %s", seed, CLUSTER.outputTails()).isEmpty();
      KafkaClients.await(
          "every record came", () -> recorder.deliveredCount() >= report.acknowledged());
    }
    assertThat(recorder.checkGroup(Guarantee.EXACTLY_ONCE)).isEmpty();
  }

  private GroupMember reader(String name, ClientRecorder recorder) {
    var consumer =
        Protocol.CONSUMER.consumer(
            clients, "rolled", "enable.auto.commit", false, "allow.auto.create.topics", false);
    return GroupMember.of(name, consumer, recorder, GroupMember.Commits.AFTER, "rolled");
  }

  /// librdkafka finds the new leader by itself, too.
  @Test
  void kcatDeliversEverythingWhenTheLeaderIsKilled() throws Exception {
    KcatRoundTrip.checkInstalled();
    CLUSTER.createTopic("kcat", List.of(List.of(2, 3, 1)), Map.of());
    var written = new ArrayList<String>();
    Process kcat =
        new ProcessBuilder(
                "kcat",
                "-P",
                "-b",
                CLUSTER.bootstrap(),
                "-t",
                "kcat",
                "-p",
                "0",
                "-X",
                "enable.idempotence=true")
            .redirectErrorStream(true)
            .start();
    try (BufferedWriter lines = kcat.outputWriter()) {
      write(lines, written);
      KafkaClients.await("kcat has begun", () -> !clients.readAll("kcat").isEmpty());
      CLUSTER.node(2).kill();
      write(lines, written);
    }
    String output = new String(kcat.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

    assertThat(kcat.waitFor()).as(output).isZero();
    comeBack(2, "kcat");
    new TextHistory(clients.readAll("kcat")).writtenInOrder(0, written).assertLogIsExact();
  }

  private static void write(BufferedWriter lines, List<String> written) throws IOException {
    for (int i = 0; i < 1_000; i++) {
      written.add("line-" + written.size());
      lines.write(written.getLast() + "\n");
    }
    lines.flush();
  }

  @Test
  void groupsAndTransactionsGoOnWhenTheirCoordinatorsDie() throws Exception {
    clients.createTopic("in", PARTITIONS);
    clients.createTopic("out", PARTITIONS);
    var output = new PipelineOutput(clients, "in", "out", PARTITIONS);
    var recorder = new ClientRecorder();
    var workers = new ArrayList<Pipeline>();
    try (var numbers = new NumberStream(clients, "in", PARTITIONS, recorder, 1)) {
      workers.add(new Pipeline(clients, Protocol.CONSUMER, "worker-1", "in", "out"));
      workers.add(new Pipeline(clients, Protocol.CONSUMER, "worker-2", "in", "out"));
      output.awaitMore(500);
      outlive(groupCoordinator("in"), output);
      outlive(transactionCoordinator("worker-1"), output);
      output.awaitMore(500);
      long written = numbers.finish();
      KafkaClients.await("all is processed", () -> output.processedCount() == written);
    } finally {
      for (Pipeline worker : workers) {
        worker.stop();
      }
    }

    assertThat(workers).allSatisfy(worker -> assertThat(worker.failure()).isNull());
    assertThat(recorder.failures()).isEmpty();
    output.assertIsImage();
  }

  /// Kills a node, and restarts it once the pipeline has made progress without it.
  private static void outlive(int node, PipelineOutput output) throws Exception {
    CLUSTER.node(node).kill();
    output.awaitMore(500);
    comeBack(node, "in", "out", "__consumer_offsets", "__transaction_state");
  }

  private static int groupCoordinator(String group) throws Exception {
    return Objects.requireNonNull(
            CLUSTER.admin().describeConsumerGroups(List.of(group)).describedGroups().get(group))
        .get()
        .coordinator()
        .id();
  }

  private static int transactionCoordinator(String transactionalId) throws Exception {
    return CLUSTER
        .admin()
        .describeTransactions(List.of(transactionalId))
        .description(transactionalId)
        .get()
        .coordinatorId();
  }

  @Test
  void minInsyncReplicasRefusesWhileTwoOfThreeAreAway() throws Exception {
    CLUSTER.createTopic("min", List.of(List.of(1, 2, 3)), Map.of("min.insync.replicas", "2"));
    send("before");

    CLUSTER.node(3).stop();
    CLUSTER.node(2).stop();
    try (KafkaProducer<String, String> once =
        clients.producer("enable.idempotence", false, "retries", 0, "acks", "all")) {
      KafkaClients.await("a refusal", () -> isRefused(once));
    }
    CLUSTER.node(2).launch();
    CLUSTER.node(3).launch();
    CLUSTER.node(2).awaitReady();
    CLUSTER.node(3).awaitReady();
    send("after");

    CLUSTER.awaitWhole("min");
    // A record that failed after it was appended may be in the log.
    assertThat(clients.readAll("min"))
        .extracting(ConsumerRecord::value)
        .startsWith("before")
        .endsWith("after")
        .containsOnlyOnce("before", "after");
  }

  private void send(String value) throws Exception {
    try (KafkaProducer<String, String> producer =
        clients.producer("reconnect.backoff.max.ms", 100)) {
      producer.send(new ProducerRecord<>("min", 0, null, value)).get();
    }
  }

  private static boolean isRefused(KafkaProducer<String, String> producer)
      throws InterruptedException {
    try {
      producer.send(new ProducerRecord<>("min", 0, null, "refused")).get();
      throw new AssertionError("acknowledged by one of three");
    } catch (ExecutionException e) {
      return e.getCause() instanceof NotEnoughReplicasException
          || e.getCause() instanceof NotEnoughReplicasAfterAppendException;
    }
  }

  @Test
  void consumerReadsFromTheReplicaInItsRack() throws Exception {
    CLUSTER.createTopic("near", List.of(List.of(1, 2, 3)), Map.of());
    var written = new ArrayList<String>();
    produce("near", 5_000, written);
    var partition = new TopicPartition("near", 0);
    try (KafkaConsumer<String, String> consumer = clients.consumer("client.rack", "rack-2")) {
      consumer.assign(List.of(partition));
      // The first fetch goes to the leader, which names the replica.
      consumer.seekToBeginning(List.of(partition));
      consumer.poll(Duration.ofSeconds(5));
      consumer.seekToBeginning(List.of(partition));

      List<ConsumerRecord<String, String>> read =
          KafkaClients.readToEnd(consumer, List.of(partition));

      assertThat(read).extracting(ConsumerRecord::value).containsExactlyElementsOf(written);
      assertThat(bytesFrom(consumer, 2)).isGreaterThan(bytesFrom(consumer, 1));
    }
  }

  private static double bytesFrom(KafkaConsumer<?, ?> consumer, int node) {
    return consumer.metrics().values().stream()
        .filter(metric -> metric.metricName().group().equals("consumer-node-metrics"))
        .filter(metric -> metric.metricName().name().equals("incoming-byte-total"))
        .filter(metric -> ("node-" + node).equals(metric.metricName().tags().get("node-id")))
        .map(Metric::metricValue)
        .mapToDouble(value -> (Double) value)
        .sum();
  }

  private void produce(String topic, int count, List<String> written) throws Exception {
    try (KafkaProducer<String, String> producer =
        clients.producer("reconnect.backoff.max.ms", 100)) {
      for (int i = 0; i < count; i++) {
        String value = "value-%06d-%s".formatted(written.size(), "x".repeat(100));
        written.add(value);
        var _ = producer.send(new ProducerRecord<>(topic, 0, null, value));
      }
      producer.flush();
    }
  }

  private static void comeBack(int node, String... topics) throws Exception {
    CLUSTER.start(node);
    CLUSTER.awaitWhole(topics);
  }

  private interface Step {
    void run() throws Exception;
  }

  private static Duration timeOf(Step step) throws Exception {
    long startNs = System.nanoTime();
    step.run();
    return Duration.ofNanos(System.nanoTime() - startNs);
  }
}
