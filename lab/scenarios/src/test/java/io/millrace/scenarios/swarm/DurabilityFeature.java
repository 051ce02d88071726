package io.millrace.scenarios.swarm;

import io.millrace.broker.fixture.SimulatedCluster;
import io.millrace.broker.fixture.SimulatedProgram;
import io.millrace.client.Client;
import io.millrace.client.admin.NewTopic;
import io.millrace.client.error.ClientException;
import io.millrace.scenarios.oracle.DurabilityAudit;
import io.millrace.simulator.SimulatedDisk;
import io.millrace.simulator.SimulatedHost;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;

/// Changes the durability of a topic while disks fill up, and then kills all nodes. Mode
/// `replicated` may lose records in a power cut, so this happens between the shifts, with a topic
/// of its own.
final class DurabilityFeature implements Feature {
  private static final String TOPIC = DurabilityAudit.TOPIC;
  private static final String HOST = "modes-client";

  /// A record needs new blocks on the disk.
  private static final String VALUE = ".".repeat(5_000);

  private final World world;
  private final Dice dice;

  DurabilityFeature(World world, Dice dice) {
    this.world = world;
    this.dice = dice;
  }

  @Override
  public void audit() {
    SimulatedCluster cluster = world.site().cluster();
    if (world.counts().containsKey("durability audit")) {
      return;
    }
    world.count("durability audit");
    world.run("create " + TOPIC, this::create);
    DurabilityAudit audit = new DurabilityAudit(world.ledger());
    SimulatedProgram producer =
        new SimulatedProgram(
            world.simulation(), HOST, (host, stopped) -> produce(host, stopped, audit));
    producer.start();
    for (int step = dice.between(2, 5); step > 0; step--) {
      world.pass(dice.millis(100, 500));
      disturb(cluster);
    }
    world.pass(dice.millis(100, 1_500));
    producer.kill();
    world.note("kill all nodes");
    cluster.nodes().stream()
        .filter(node -> node.host().isUp())
        .forEach(SimulatedCluster.Node::kill);
    setFull(cluster, false);
    world.await(
        "the cluster is whole",
        () -> {
          // A node with a damaged file may refuse to start until the operator has mended it.
          cluster.nodes().stream()
              .filter(node -> !node.host().isUp())
              .forEach(SimulatedCluster.Node::restart);
          return cluster.isWhole();
        });
    List<Integer> read = world.ask("read " + TOPIC, DurabilityFeature::read);
    world.attend();
    audit.check(read);
    world.run("purge " + TOPIC, client -> client.admin().topics().purge(TOPIC));
  }

  private void create(Client client) {
    if (world.image().topic(TOPIC).isEmpty()) {
      client
          .admin()
          .topics()
          .create(
              new NewTopic(
                  TOPIC,
                  1,
                  world.site().shape().replicas(),
                  Map.of("cleanup.policy", "delete", "retention.ms", "-1")));
    }
  }

  private void disturb(SimulatedCluster cluster) {
    if (dice.percent(50)) {
      setFull(cluster, dice.percent(80));
      return;
    }
    String mode = dice.any("replicated", "replicated", "fsync");
    SimulatedHost host = world.simulation().host(HOST);
    host.tasks()
        .start(
            "change the mode",
            () -> {
              try (Client client = world.site().connect(host)) {
                TopicsFeature.set(world, client, TOPIC, "durability", mode);
              } catch (ClientException e) {
                world.note("refused: " + e.getMessage());
              }
            });
  }

  private void setFull(SimulatedCluster cluster, boolean isFull) {
    world.note(isFull ? "fill all disks" : "make room on all disks");
    for (SimulatedCluster.Node node : cluster.nodes()) {
      SimulatedDisk disk = node.host().disk();
      disk.setCapacity(isFull ? disk.usedBytes() : 1L << 40);
    }
  }

  private void produce(SimulatedHost host, BooleanSupplier stopped, DurabilityAudit audit)
      throws InterruptedException {
    try (Client client = world.site().connect(host)) {
      for (int number = 0; !stopped.getAsBoolean(); number++) {
        audit.onAcknowledged(
            number, client.topic(TOPIC).send(Integer.toString(number), VALUE).offset());
        host.clock().sleep(Duration.ofMillis(50));
      }
    } catch (ClientException e) {
      world.note("refused: " + e.getMessage());
    }
  }

  private static List<Integer> read(Client client) {
    List<Integer> keys = new ArrayList<>();
    try (var records = client.topic(TOPIC).read().untilEnd()) {
      records.forEach(each -> keys.add(Integer.valueOf(String.valueOf(each.key()))));
    }
    return keys;
  }
}
