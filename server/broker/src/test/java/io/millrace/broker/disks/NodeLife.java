package io.millrace.broker.disks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.broker.fixture.ClusterAdmin;
import io.millrace.broker.fixture.SimulatedCluster;
import io.millrace.client.Client;
import io.millrace.client.ClientSettings;
import io.millrace.client.Transactions;
import io.millrace.host.Tasks;
import io.millrace.protocol.TopicPartition;
import io.millrace.simulator.SimulatedHost;
import io.millrace.simulator.Simulation;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import java.util.function.BooleanSupplier;

/// A single node with two disks and a real metadata log. It starts, creates topics, takes records
/// in both modes and in transactions, rolls, compacts, moves a log, stops, starts, is killed and
/// starts.
final class NodeLife implements AutoCloseable {
  private static final List<Path> DISKS = List.of(Path.of("/first"), Path.of("/second"));
  private static final Duration LIMIT = Duration.ofMinutes(5);
  private static final Duration OPERATOR_DELAY = Duration.ofSeconds(8);
  private static final TopicPartition MOVED = new TopicPartition("fsync", 0);

  /// Batches span several pages, because the last page of a failed write is written again with the
  /// next.
  private static final String PADDING = " ".repeat(9_000);

  private final Simulation simulation = new Simulation(1);
  private final SimulatedHost host = simulation.host("client");
  private final SimulatedCluster cluster =
      new SimulatedCluster(
          simulation,
          1,
          0,
          DISKS,
          Map.of(
              "log.roll.ms",
              "500",
              "log.cleaner.backoff.ms",
              "1000",
              "log.journal.bytes",
              "1048576",
              "transaction.state.log.num.partitions",
              "1"),
          SimulatedCluster.Seams.NONE);
  private final SimulatedCluster.Node node = cluster.node(1);
  private final ClusterAdmin admin =
      new ClusterAdmin(host, cluster.addresses(), () -> List.of(MOVED), 1, 1);
  private final Map<String, List<String>> acknowledged = new TreeMap<>();
  private CallFailure failure = CallFailure.DISK_ONCE;
  private int failingCall = Integer.MAX_VALUE;
  private int sent;
  private long failedNanos = -1;
  private boolean isRepaired;
  private int deaths;

  SimulatedHost machine() {
    return node.host();
  }

  void fail(CallFailure how, int call) {
    failure = how;
    failingCall = call;
    how.inject(node.host(), call);
  }

  boolean hasFailed() {
    return failure.callsOf(node.host()) >= failingCall;
  }

  void live() {
    node.start();
    run(
        () -> {
          admin.create(List.of("fsync", "transactions"), 1);
          admin.create(List.of("replicated"), 1, () -> Map.of("durability", "replicated"));
          admin.create(
              List.of("compacted"),
              1,
              () -> Map.of("cleanup.policy", "compact", "min.cleanable.dirty.ratio", "0"));
          produce(3);
          admin.moveReplica(node.address(), DISKS.getLast(), new SplittableRandom(1));
          host.clock().sleep(Duration.ofSeconds(2));
        });
    stop();
    run(() -> produce(1));
    kill();
    run(() -> produce(1));
    stop();
  }

  private Client connect() {
    return Client.on(
        host,
        ClientSettings.of(node.address().toString())
            .logEvents(false)
            .committedOnly(true)
            .createTopics(false));
  }

  private void produce(int rounds) throws InterruptedException {
    try (Client client = connect();
        Transactions transactions = client.transactions("life", Duration.ofMinutes(1))) {
      for (int round = 0; round < rounds; round++) {
        for (String topic : List.of("fsync", "fsync", "replicated", "compacted")) {
          client.topic(topic).send("key", next(topic) + PADDING);
        }
        transact(client, transactions);
        host.clock().sleep(Duration.ofMillis(300));
      }
    }
  }

  /// The client retries for longer than a repair takes, so every record gets acknowledged.
  private String next(String topic) {
    String value = Integer.toString(sent++);
    acknowledged.computeIfAbsent(topic, _ -> new ArrayList<>()).add(value);
    return value;
  }

  private void transact(Client client, Transactions transactions) {
    assertThatCode(
            () ->
                transactions.run(
                    transaction ->
                        transaction
                            .send(client.topic("transactions"), "key", next("transactions"))
                            .join()))
        .doesNotThrowAnyException();
    assertThatThrownBy(
            () ->
                transactions.run(
                    transaction -> {
                      transaction.send(client.topic("transactions"), "key", "aborted").join();
                      throw new CancellationException();
                    }))
        .isInstanceOf(CancellationException.class);
  }

  private void run(Tasks.Body program) {
    await(host.tasks().start("program", program)::isDone);
  }

  private void await(BooleanSupplier condition) {
    long endNanos = simulation.nanos() + LIMIT.toNanos();
    while (!condition.getAsBoolean()) {
      assertThat(simulation.nanos())
          .as("time; last failure: %s", node.lastFailure())
          .isLessThan(endNanos);
      supervise();
      simulation.runFor(Duration.ofMillis(100));
    }
  }

  /// Restarts a process that has ended. Some time after the failure the disk is repaired, and the
  /// node is restarted, which brings an offline directory back.
  private void supervise() {
    if (node.host().deaths() > deaths) {
      deaths = node.host().deaths();
      assertThat(node.lastFailure()).containsPattern(failure.cause);
    }
    if (failedNanos < 0 && hasFailed()) {
      failedNanos = simulation.nanos();
    }
    if (!isRepaired
        && failedNanos >= 0
        && simulation.nanos() - failedNanos > OPERATOR_DELAY.toNanos()) {
      isRepaired = true;
      CallFailure.heal(node.host());
      kill();
    }
    if (!node.host().isUp()) {
      simulation.runFor(Duration.ofSeconds(2));
      node.restart();
    }
  }

  private void kill() {
    if (node.host().isUp()) {
      node.kill();
    }
  }

  private void stop() {
    await(node::isServing);
    node.stop();
    simulation.runUntil(() -> !node.host().isUp(), LIMIT);
  }

  /// For a life without a failure.
  void checkAllStepsHappened() {
    List<String> files =
        node.host().disk().files(Path.of("/")).stream().map(Path::toString).toList();
    assertThat(files).anyMatch(name -> name.endsWith("compacted-to"));
    assertThat(files)
        .filteredOn(name -> name.matches("/second/fsync-0/.*log"))
        .hasSizeGreaterThan(1);
  }

  void check() {
    await(() -> isRepaired || !hasFailed());
    stop(); // only now are the records of mode `replicated` durable
    node.host().restart();
    node.crash();
    run(
        () -> {
          try (Client client = connect()) {
            acknowledged.forEach((topic, values) -> check(client, topic, values));
          }
        });
  }

  private static void check(Client client, String topic, List<String> values) {
    List<String> read = new ArrayList<>();
    try (var records = client.topic(topic).read().untilEnd()) {
      records.forEach(each -> read.add(String.valueOf(each.value()).strip()));
    }
    if (topic.equals("compacted")) {
      assertThat(read).doesNotHaveDuplicates().isSubsetOf(values).endsWith(values.getLast());
    } else {
      assertThat(read).as(topic).isEqualTo(values);
    }
  }

  @Override
  public void close() {
    simulation.close();
  }
}
