package io.millrace.chaos.cluster;

import io.millrace.bench.crowd.Crowd;
import io.millrace.bench.crowd.SystemFaults;
import io.millrace.nodes.LocalCluster;
import io.millrace.nodes.NodeAddress;
import io.millrace.nodes.NodeLog;
import io.millrace.nodes.NodeProcess;
import io.millrace.nodes.NodeProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// The nodes with their disks and the network between them.
public final class Cluster implements AutoCloseable {
  private static final String HEAP = "256m";

  private final ChaosSettings settings;
  private final boolean hasQuorum;
  private final Map<String, String> moreSettings;
  private final Map<String, String> environment;
  private final Network network;
  private final Clocks clocks;
  private final List<Disk> disks = new ArrayList<>();
  private final LocalCluster processes;
  private final Watchdog watchdog;

  /// Creates the network and the disks, without starting any node.
  ///
  /// @param hasQuorum false only for a single node that keeps the metadata without a quorum
  /// @param hasCrowd whether to prepare the nodes for a [Crowd]
  public Cluster(ChaosSettings settings, boolean hasQuorum, boolean hasCrowd)
      throws IOException, InterruptedException {
    this.settings = settings;
    this.hasQuorum = hasQuorum;
    Files.createDirectories(settings.directory());
    this.moreSettings = hasCrowd ? Crowd.nodeSettings() : Map.of();
    this.environment =
        hasCrowd
            ? new SystemFaults(settings.directory()).install(HEAP, "")
            : Map.of("MILLRACE_HEAP", HEAP);
    boolean faultyDisks =
        settings.scenarios().stream().anyMatch(Scenario::needsDisks)
            && Disk.imagesArePossible(settings.directory());
    boolean faultyClocks = settings.scenarios().stream().anyMatch(Scenario::needsClocks);
    this.clocks = faultyClocks ? Clocks.find(settings.directory()) : Clocks.none();
    this.network =
        NamespaceNetwork.probeSupport()
            ? NamespaceNetwork.create(settings.brokers())
            : new LoopbackNetwork(settings.brokers());
    this.watchdog =
        new Watchdog(
            faultyDisks
                ? network.nodes().stream()
                    .map(node -> Disk.folder(settings.directory(), node.id()))
                    .toList()
                : List.of());
    List<NodeProcess> nodes = new ArrayList<>();
    for (NodeAddress address : network.nodes()) {
      int id = address.id();
      Disk disk =
          faultyDisks ? Disk.image(settings.directory(), id) : Disk.plain(settings.directory(), id);
      disks.add(disk);
      nodes.add(
          new NodeProcess(
              address,
              program(address, disk),
              settings.directory(),
              new NodeLog(settings.directory().resolve("node-" + id + ".log"))));
    }
    this.processes = new LocalCluster(nodes);
  }

  private NodeProgram program(NodeAddress address, Disk disk) {
    Map<String, String> node = address.settings(network.nodes());
    if (!hasQuorum) {
      node.remove("controller.quorum.voters");
      node.put("listeners", "PLAINTEXT://" + address.bootstrap());
    }
    node.putAll(settings.storage().nodeSettings(settings.store()));
    node.putAll(moreSettings);
    // Lets share groups notice a dead consumer in seconds.
    node.put("group.share.min.heartbeat.interval.ms", "1000");
    node.put("group.share.min.session.timeout.ms", "1000");
    node.put("group.share.min.record.lock.duration.ms", "1000");
    node.put("share.coordinator.state.topic.num.partitions", "3");
    node.put("share.coordinator.state.topic.prune.interval.ms", "5000");
    return NodeProgram.millrace(settings.repository().launcher(), disk.data(), node)
        .within(network.prefix(address.id()), watchdog.mark(environment));
  }

  public ChaosSettings settings() {
    return settings;
  }

  public Network network() {
    return network;
  }

  public Clocks clocks() {
    return clocks;
  }

  public boolean hasFaultyDisks() {
    return disks.getFirst().hasFaults();
  }

  public Disk disk(int node) {
    return disks.get(node - 1);
  }

  public NodeProcess node(int id) {
    return processes.node(id);
  }

  public List<NodeProcess> nodes() {
    return processes.nodes();
  }

  public String bootstrap() {
    return processes.bootstrap();
  }

  /// Starts all nodes that are not running.
  public void launch() throws IOException {
    processes.launch();
  }

  /// Waits until every node is ready.
  public void awaitReady(Duration limit) throws IOException, InterruptedException {
    for (NodeProcess node : nodes()) {
      node.awaitReady(limit);
    }
  }

  /// Heals all faults, and starts all nodes that are not running.
  public void healAll() throws IOException, InterruptedException {
    for (NodeProcess node : nodes()) {
      network.heal(node.id());
      disk(node.id()).free();
      node.resume();
      node.launch();
    }
  }

  @Override
  public void close() throws IOException {
    // A process that waits for a frozen disk cannot even be killed.
    try {
      for (Disk disk : disks) {
        disk.thaw();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    processes.close();
    network.close();
    for (Disk disk : disks) {
      disk.close();
    }
    watchdog.close();
  }
}
