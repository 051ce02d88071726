package io.millrace.scenarios.broker;

import io.millrace.broker.BrokerServer;
import io.millrace.broker.fixture.InProcessBroker;
import io.millrace.broker.fixture.NodeFeatures;
import io.millrace.broker.fixture.SimulatedBroker;
import io.millrace.client.Client;
import io.millrace.client.Records;
import io.millrace.client.admin.NewTopic;
import io.millrace.client.record.NewRecord;
import io.millrace.client.record.StoredRecord;
import io.millrace.host.Tasks;
import io.millrace.simulator.SimulatedHost;
import io.millrace.simulator.Simulation;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A whole broker on a simulated host, with producers and a consumer on hosts of their own: it is
/// filled, stops or loses its power, starts again on the same disk, and is read once more.
///
/// Prints its trace hash, so that it can be run in a JVM of its own.
final class SimulatedRun {
  private static final String TOPIC = "simulated";
  private static final int PARTITIONS = 2;
  private static final int PRODUCERS = 3;
  private static final int RECORDS = 12;

  private final Simulation simulation;
  private final SimulatedHost server;
  private final SimulatedHost consumer;
  private final LateRequests late;
  private final boolean crashes;
  private @Nullable BrokerServer broker;

  private SimulatedRun(Simulation simulation) {
    this.simulation = simulation;
    this.server = simulation.host("server");
    this.consumer = simulation.host("consumer");
    this.late = new LateRequests(simulation.host("limbo"), 4, 400);
    this.crashes = simulation.seed() % 2 == 1;
  }

  public static void main(String[] seeds) {
    for (String seed : seeds) {
      System.out.println(seed + " " + hash(Long.parseLong(seed)));
    }
  }

  /// The trace hash of a run. Every other seed loses power instead of stopping cleanly.
  static long hash(long seed) {
    try (Simulation simulation = new Simulation(seed)) {
      new SimulatedRun(simulation).run();
      return simulation.traceHash();
    }
  }

  private void run() {
    startBroker();
    simulation.run(consumer, "create", this::createTopic);
    List<Tasks.Task> tasks = new ArrayList<>();
    for (int i = 0; i < PRODUCERS; i++) {
      SimulatedHost producer = simulation.host("producer-" + i);
      String name = "p" + i;
      tasks.add(producer.tasks().start("produce", () -> produce(producer, name)));
    }
    List<String> consumed = new ArrayList<>();
    tasks.add(consumer.tasks().start("consume", () -> consumed.addAll(consume())));
    simulation.runUntil(() -> tasks.stream().allMatch(Tasks.Task::isDone));
    restart();
    List<String> again = new ArrayList<>();
    simulation.run(consumer, "read again", () -> again.addAll(readAgain()));
    if (!again.equals(consumed)) {
      throw new AssertionError("consumed " + consumed + ", but after the restart " + again);
    }
    stopBroker();
    simulation.runUntilIdle();
  }

  private void startBroker() {
    simulation.run(
        server,
        "start",
        () -> {
          Map<String, String> settings =
              InProcessBroker.settings("num.partitions", Integer.toString(PARTITIONS));
          broker =
              new BrokerServer(
                  server,
                  InProcessBroker.config(
                      "server", SimulatedBroker.ADDRESS.port(), Path.of("/data"), settings),
                  NodeFeatures.OF_MODULE);
          broker.start();
        });
  }

  private void stopBroker() {
    simulation.run(server, "stop", () -> running().stop());
  }

  private BrokerServer running() {
    BrokerServer current = broker;
    if (current == null) {
      throw new IllegalStateException("no broker runs");
    }
    return current;
  }

  private void restart() {
    if (crashes) {
      server.crash();
      server.restart();
    } else {
      stopBroker();
    }
    simulation.runFor(Duration.ofSeconds(3));
    startBroker();
  }

  private void createTopic() {
    try (Client client = SimulatedBroker.CLIENTS.connect(consumer)) {
      client.admin().topics().create(NewTopic.of(TOPIC));
    }
  }

  /// Sends records to the partitions in turn. Some requests arrive twice.
  private void produce(SimulatedHost host, String name) throws InterruptedException {
    try (Client client = SimulatedBroker.CLIENTS.connect(host, new ProduceAudit(), late.tap())) {
      for (int i = 0; i < RECORDS; i++) {
        host.clock().sleep(Duration.ofMillis(host.entropy().nextInt(400)));
        client.topic(TOPIC).send(NewRecord.of(name, name + "-" + i).withPartition(i % PARTITIONS));
      }
    }
  }

  /// Follows the topic until it has all records.
  private List<String> consume() {
    try (Client client = SimulatedBroker.CLIENTS.connect(consumer);
        Records<String, String> records = client.topic(TOPIC).read().follow()) {
      return take(records, PRODUCERS * RECORDS);
    }
  }

  private List<String> readAgain() {
    try (Client client = SimulatedBroker.CLIENTS.connect(consumer)) {
      return take(client.topic(TOPIC).read().untilEnd(), Integer.MAX_VALUE);
    }
  }

  /// The positions and values of up to `most` records, sorted.
  private static List<String> take(Records<String, String> records, int most) {
    List<String> taken = new ArrayList<>();
    long[] offsets = new long[PARTITIONS];
    for (var each = records.iterator(); taken.size() < most && each.hasNext(); ) {
      StoredRecord<String, String> record = each.next();
      if (record.offset() != offsets[record.partition()]++) {
        throw new AssertionError(record.place() + " came out of its order");
      }
      taken.add(record.place() + " " + record.value());
    }
    Collections.sort(taken);
    return taken;
  }
}
