package io.millrace.chaos;

import io.millrace.chaos.cluster.ChaosSettings;
import io.millrace.chaos.cluster.Cluster;
import io.millrace.chaos.workload.Clients;
import io.millrace.nodes.NodeProcess;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.apache.kafka.clients.admin.Admin;

/// Repeatedly cuts the power while the metadata changes. Afterwards every node must start, and all
/// acknowledged changes must be present.
final class PowerLosses {
  private static final Duration READY = Duration.ofMinutes(2);
  private static final int FIRST_CHANGE_MS = 30_000;
  private static final int MAX_MS_OF_WORK = 1_500;

  private final ChaosSettings settings;
  private final boolean hasQuorum;
  private final Consumer<String> out;

  /// @param hasQuorum whether a single node is the only voter of a quorum
  PowerLosses(ChaosSettings settings, boolean hasQuorum, Consumer<String> out) {
    this.settings = settings;
    this.hasQuorum = hasQuorum;
    this.out = out;
  }

  /// Returns all violations that were found.
  List<String> run(int rounds) throws Exception {
    SplittableRandom random = new SplittableRandom(settings.seed());
    MetadataChanges changes = new MetadataChanges(random.split(), settings.replicationFactor());
    List<String> wrong = new ArrayList<>();
    try (Cluster cluster = new Cluster(settings, hasQuorum, false)) {
      if (!cluster.hasFaultyDisks()) {
        throw new IOException(
            "power losses need root and loop devices, for file systems in images");
      }
      cluster.launch();
      Clients clients = new Clients(cluster.bootstrap());
      for (int round = 0; round <= rounds && wrong.isEmpty(); round++) {
        cluster.awaitReady(READY);
        try (Admin admin = clients.admin()) {
          wrong.addAll(changes.check(admin));
        }
        if (round < rounds && wrong.isEmpty()) {
          List<Integer> ids = lose(cluster, clients, changes, random);
          out.accept(
              "power loss %d of nodes %s after %d acknowledged changes"
                  .formatted(round + 1, ids, changes.acknowledged()));
        }
      }
    }
    return wrong;
  }

  /// Cuts the power of some nodes, or of all. Returns their ids.
  private List<Integer> lose(
      Cluster cluster, Clients clients, MetadataChanges changes, SplittableRandom random)
      throws Exception {
    List<NodeProcess> nodes = new ArrayList<>(cluster.nodes());
    int spared = random.nextBoolean() ? 0 : random.nextInt(nodes.size());
    for (int i = 0; i < spared; i++) {
      nodes.remove(random.nextInt(nodes.size()));
    }
    long before = changes.acknowledged();
    try (Admin admin = clients.admin()) {
      Thread worker =
          Thread.ofPlatform()
              .name("metadata-changes")
              .start(
                  () -> {
                    try {
                      changes.run(admin);
                    } catch (InterruptedException e) {
                      Thread.currentThread().interrupt();
                    }
                  });
      // On a busy machine the first change takes a while, and a cut before it would test nothing.
      for (int i = 0; i < FIRST_CHANGE_MS && changes.acknowledged() == before; i++) {
        Thread.sleep(1);
      }
      Thread.sleep(random.nextInt(MAX_MS_OF_WORK));
      for (NodeProcess node : nodes) {
        node.pause();
      }
      for (NodeProcess node : nodes) {
        cluster.disk(node.id()).cutPower();
        node.killIfRunning();
      }
      // The current change must not be retried against the restarted nodes.
      changes.stop();
      admin.close(Duration.ZERO);
      worker.join();
    }
    for (NodeProcess node : nodes) {
      cluster.disk(node.id()).mountAgain();
      node.launch();
    }
    return nodes.stream().map(NodeProcess::id).toList();
  }
}
