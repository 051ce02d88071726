package io.millrace.scenarios.swarm;

import io.millrace.broker.fixture.ClientWire;
import io.millrace.broker.fixture.ClientWire.Tap;
import io.millrace.broker.fixture.ProductClients;
import io.millrace.broker.fixture.ReplicaBatches;
import io.millrace.broker.fixture.SimulatedCluster;
import io.millrace.client.Client;
import io.millrace.config.Listener;
import io.millrace.host.Deadline;
import io.millrace.host.Host;
import io.millrace.host.Net;
import io.millrace.host.Net.Endpoint;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.ConfigResource;
import io.millrace.metadata.SharedSettings;
import io.millrace.metadata.config.BrokerConfigs;
import io.millrace.metadata.config.Config;
import io.millrace.metadata.config.TopicConfigs;
import io.millrace.protocol.TopicPartition;
import io.millrace.replication.HostedPartition;
import io.millrace.scenarios.oracle.Metadata;
import io.millrace.scenarios.oracle.Span;
import io.millrace.simulator.SimulatedHost;
import io.millrace.simulator.Simulation;
import io.millrace.storage.log.PartitionLog;
import java.io.IOException;
import java.net.NoRouteToHostException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// A cluster on machines of its own, with its faults and clocks.
final class Site implements Metadata {
  private static final List<Path> ONE_DISK = List.of(Path.of("/data"));
  private static final List<Path> TWO_DISKS =
      List.of(Path.of("/data/first"), Path.of("/data/second"));

  private final Simulation simulation;
  private final SimulatedCluster cluster;
  private final ProductClients clients;
  private final Shape shape;
  private final SortedMap<String, String> settings;

  /// Each version of `server.properties` that a node may be running with.
  private final List<Config> files = new ArrayList<>();

  /// The files with the dynamic settings, cached because the ledger asks at every step.
  private List<Config> brokerConfigs = List.of();

  private List<?> brokerConfigsSource = List.of();
  private long aheadMs;
  private long behindMs;

  /// The machines of a cluster.
  record Shape(int nodes, boolean hasTwoDisks) {
    static Shape of(Dice dice) {
      return new Shape(dice.pick(List.of(1, 1, 1, 1, 3, 3, 4)), dice.percent(20));
    }

    int replicas() {
      return Math.min(nodes, 3);
    }
  }

  /// @param name the prefix of its host names
  /// @param bugs change what its nodes tell each other
  Site(
      Simulation simulation,
      String name,
      Shape shape,
      Map<String, String> settings,
      List<Tap> bugs) {
    this.simulation = simulation;
    this.shape = shape;
    this.settings = new TreeMap<>(settings);
    this.cluster =
        new SimulatedCluster(
            simulation,
            name,
            shape.nodes,
            shape.nodes == 1 ? 0 : 3,
            shape.hasTwoDisks ? TWO_DISKS : ONE_DISK,
            settings,
            new SimulatedCluster.Seams() {
              @Override
              public Host host(Host host, Supplier<ClusterImage> image) {
                return host.with(
                    new OwnNetwork(
                        bugs.isEmpty() ? host.net() : new ClientWire(host, bugs),
                        host.net(),
                        name));
              }
            });
    this.clients = new ProductClients(cluster.addresses());
    files.add(BrokerConfigs.read(settings));
  }

  /// The metadata of a copied cluster have the addresses of the original.
  private record OwnNetwork(Net outgoing, Net net, String prefix) implements Net {
    @Override
    public Listener listen(Endpoint endpoint) throws IOException {
      return net.listen(endpoint);
    }

    @Override
    public Connection connect(Endpoint endpoint, Deadline deadline) throws IOException {
      if (!endpoint.host().startsWith(prefix)) {
        throw new NoRouteToHostException(endpoint + " is in another network");
      }
      return outgoing.connect(endpoint, deadline);
    }
  }

  SimulatedCluster cluster() {
    return cluster;
  }

  Shape shape() {
    return shape;
  }

  @Override
  public ClusterImage image() {
    return cluster.image();
  }

  SortedMap<String, String> settings() {
    return settings;
  }

  Client connect(SimulatedHost host, Tap... taps) {
    return clients.connectToExisting(host, taps);
  }

  /// Changes `server.properties`. Each node reads that at its next start.
  void editFiles(String name, String value) {
    settings.put(name, value);
    cluster.set(name, value);
    files.add(BrokerConfigs.read(settings));
  }

  /// Notes that all nodes have restarted.
  void forgetOldFiles() {
    files.subList(0, files.size() - 1).clear();
  }

  @Override
  public List<Config> configs(ClusterImage image, String topic) {
    var versions = List.of(List.copyOf(files), image.config(ConfigResource.ALL_BROKERS));
    if (!versions.equals(brokerConfigsSource)) {
      brokerConfigsSource = versions;
      brokerConfigs = files.stream().map(file -> SharedSettings.ofAllBrokers(file, image)).toList();
    }
    return brokerConfigs.stream()
        .map(each -> TopicConfigs.effective(each, image.config(ConfigResource.topic(topic))))
        .toList();
  }

  /// The offsets that the next record of a topic with one partition may get.
  Span nextOffsets(String topic) {
    return Span.open(
        simulation.nanos(),
        logs(topic).mapToLong(log -> log.view().committedOffset()).max().orElse(0));
  }

  /// An offset after all acknowledged records of a topic with one partition.
  long logEnd(String topic) {
    return logs(topic).mapToLong(PartitionLog::logEndOffset).max().orElse(Long.MAX_VALUE);
  }

  /// The highest start offset of the replicas of a topic with one partition.
  long logStart(String topic) {
    return logs(topic).mapToLong(PartitionLog::logStartOffset).max().orElse(0);
  }

  /// The highest base offset of the segments of a topic with one partition.
  long activeSegment(String topic) {
    return logs(topic)
        .mapToLong(log -> log.view().segments().toList().getLast().baseOffset())
        .max()
        .orElse(0);
  }

  private Stream<PartitionLog> logs(String topic) {
    return cluster.nodes().stream()
        .flatMap(node -> ReplicaBatches.find(node, new TopicPartition(topic, 0)).stream())
        .map(HostedPartition::log);
  }

  /// Cuts the power of all nodes.
  void destroy() {
    cluster.nodes().stream()
        .filter(node -> node.host().isUp())
        .forEach(SimulatedCluster.Node::crash);
  }

  /// How far any node's clock has been ahead of those of the clients.
  long aheadMs() {
    watchClocks();
    return aheadMs;
  }

  long behindMs() {
    watchClocks();
    return behindMs;
  }

  /// Takes over what is known of the clocks of the cluster that this one replaces.
  void keepClocksOf(Site old) {
    aheadMs = old.aheadMs();
    behindMs = old.behindMs();
    alignClocks();
  }

  void watchClocks() {
    for (SimulatedCluster.Node node : cluster.nodes()) {
      aheadMs = Math.max(aheadMs, skewMs(node));
      behindMs = Math.max(behindMs, -skewMs(node));
    }
  }

  /// Advances all nodes to the latest time that any has seen. A run is too short to wait for it.
  void alignClocks() {
    long wanted = aheadMs();
    for (SimulatedCluster.Node node : cluster.nodes()) {
      if (skewMs(node) != wanted) {
        node.host().jumpWallClock(Duration.ofMillis(wanted - skewMs(node)));
      }
    }
  }

  private long skewMs(SimulatedCluster.Node node) {
    return node.host().clock().wallMs() - simulation.host(World.AUDITOR).clock().wallMs();
  }
}
