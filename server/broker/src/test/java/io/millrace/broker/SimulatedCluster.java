package io.millrace.broker;

import io.millrace.broker.config.BrokerConfig;
import io.millrace.broker.config.Machine;
import io.millrace.broker.config.ServerProperties;
import io.millrace.broker.metadata.MetadataLogFactory;
import io.millrace.broker.metadata.QuorumLogs;
import io.millrace.host.DiskFullException;
import io.millrace.host.Host;
import io.millrace.host.Net;
import io.millrace.metadata.Broker;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.Topic;
import io.millrace.metadata.archive.PartitionArchive;
import io.millrace.metadata.log.Quorum;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;
import io.millrace.simulator.DiskBackup;
import io.millrace.simulator.SimulatedHost;
import io.millrace.simulator.Simulation;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Brokers on simulated hosts, whose metadata log is a [SimulatedQuorum], and what can happen to
/// them. Its methods are called between the steps of the simulation.
public final class SimulatedCluster {
  private static final Logger LOG = LoggerFactory.getLogger(SimulatedCluster.class);
  private static final long BUFFER_BYTES = 64L << 20;

  /// Of each internal topic.
  static final int STATE_PARTITIONS = 2;

  private static final Path ROOT = Path.of("/");
  private static final int PORT = 9092;
  private static final int CONTROLLER_PORT = 9093;

  private final Simulation simulation;
  private final String prefix;

  /// Whether the only node keeps the metadata in its own file.
  private final boolean isAlone;

  private SimulatedQuorum quorum;

  /// The last metadata that a node which is alone has shown.
  private ClusterImage seen = ClusterImage.EMPTY;

  /// The quorum that starting nodes find; a different one while the controllers have lost their
  /// disks.
  private SimulatedQuorum found;

  private final Map<String, String> settings;
  private final List<Node> nodes = new ArrayList<>();
  private final Seams seams;

  /// The log directories of each node; the first keeps the metadata.
  private final List<Path> directories;

  /// Hooks where a test can interpose between the parts of a node.
  public interface Seams {
    Seams NONE = new Seams() {};

    /// Changes the settings that all nodes start with.
    default void adjust(Map<String, String> settings) {}

    /// Returns the host that a node sees; `image` is the metadata that all nodes will converge on.
    default Host host(Host host, Supplier<ClusterImage> image) {
      return host;
    }

    /// Returns the metadata log that a node sees.
    default MetadataLogFactory.Opened log(
        MetadataLogFactory.Opened opened, Supplier<ClusterImage> image) {
      return opened;
    }
  }

  /// A broker, whether it runs or not.
  public final class Node {
    private final int id;
    private final SimulatedHost host;
    private @Nullable BrokerServer server;
    private boolean isServing;
    private boolean isStopping;
    private int starts;
    private String lastFailure = "";

    Node(int id) {
      this.id = id;
      this.host = simulation.host(prefix + id);
      host.dieOf(
          failure -> {
            lastFailure = String.valueOf(failure.getMessage());
            LOG.error("The process ends: {}", lastFailure);
            return failure instanceof IOException && !(isServing && isOfFullDisk(failure));
          });
    }

    /// A node may refuse to start on a full disk, but must not die of one.
    private static boolean isOfFullDisk(@Nullable Throwable failure) {
      return failure instanceof DiskFullException
          || (failure != null && isOfFullDisk(failure.getCause()));
    }

    public int id() {
      return id;
    }

    public SimulatedHost host() {
      return host;
    }

    public String name() {
      return host.name();
    }

    public Net.Endpoint address() {
      return new Net.Endpoint(host.name(), PORT);
    }

    /// Whether the node serves clients. A paused or isolated node still believes that it does.
    public boolean isServing() {
      return isServing && host.isUp() && !isStopping;
    }

    public boolean isStopping() {
      return isStopping && host.isUp();
    }

    /// The message that the process has last ended with.
    public String lastFailure() {
      return lastFailure;
    }

    /// The running process; empty while it starts and after its end.
    Optional<BrokerServer> server() {
      return host.isUp() && starts > 0 ? Optional.ofNullable(server) : Optional.empty();
    }

    /// Starts the process, which serves clients some time later, if nothing is in the way.
    public void start() {
      int start = ++starts;
      isServing = false;
      isStopping = false;
      BrokerServer next =
          new BrokerServer(
              seams.host(host, SimulatedCluster.this::image),
              config(id),
              isAlone
                  ? new QuorumLogs()
                  : (_, _, _, _) ->
                      seams.log(
                          new MetadataLogFactory.Opened(
                              found.logFor(host, id), MetadataLogFactory.QuorumMessages.NONE),
                          SimulatedCluster.this::image));
      server = next;
      host.tasks()
          .start(
              "main",
              () -> {
                next.start();
                isServing = starts == start;
              });
    }

    /// Shuts down cleanly, which takes a while, and ends the process.
    public void stop() {
      BrokerServer running = server;
      if (running == null || !isServing()) {
        return;
      }
      isStopping = true;
      int start = starts;
      host.tasks()
          .start(
              "stop",
              () -> {
                running.stop();
                simulation
                    .host("quorum")
                    .tasks()
                    .start(
                        "exit",
                        () -> {
                          if (host.isUp() && starts == start) {
                            kill();
                          }
                        });
              });
    }

    /// `kill -9`.
    public void kill() {
      server = null;
      isServing = false;
      host.kill();
    }

    /// The power fails.
    public void crash() {
      server = null;
      isServing = false;
      host.crash();
    }

    /// Starts a node that is down.
    public void restart() {
      host.restart();
      start();
    }
  }

  /// Brokers 1 to `count`, of which the first `voters` keep the metadata.
  public SimulatedCluster(
      Simulation simulation,
      int count,
      int voters,
      List<Path> directories,
      Map<String, String> settings,
      Seams seams) {
    this(simulation, "b", count, voters, directories, settings, seams);
  }

  /// @param prefix of the host names
  /// @param voters 0 for a single node with a real metadata log
  public SimulatedCluster(
      Simulation simulation,
      String prefix,
      int count,
      int voters,
      List<Path> directories,
      Map<String, String> settings,
      Seams seams) {
    this.prefix = prefix;
    this.isAlone = voters == 0;
    this.directories = List.copyOf(directories);
    this.simulation = simulation;
    this.settings = new TreeMap<>(settings);
    this.seams = seams;
    seams.adjust(this.settings);
    List<Quorum.Voter> all = new ArrayList<>();
    for (int id = 1; id <= voters; id++) {
      all.add(new Quorum.Voter(id, Uuid.ZERO, "CONTROLLER", prefix + id, CONTROLLER_PORT));
    }
    quorum = new SimulatedQuorum(simulation, all);
    found = quorum;
    for (int id = 1; id <= count; id++) {
      nodes.add(new Node(id));
    }
  }

  private BrokerConfig config(int id) {
    Map<String, String> all = new TreeMap<>(settings);
    String name = prefix + id;
    boolean isVoter = id <= quorum.voters().size();
    all.put("node.id", Integer.toString(id));
    all.put("process.roles", isVoter ? "broker,controller" : "broker");
    all.put(
        "listeners",
        "PLAINTEXT://%s:%d".formatted(name, PORT)
            + (isVoter ? ",CONTROLLER://%s:%d".formatted(name, CONTROLLER_PORT) : ""));
    all.put("controller.listener.names", "CONTROLLER");
    all.put(
        "controller.quorum.voters",
        String.join(
            ",",
            quorum.voters().stream()
                .map(voter -> voter.nodeId() + "@" + voter.host() + ":" + voter.port())
                .toList()));
    all.put("log.dirs", String.join(",", directories.stream().map(Path::toString).toList()));
    // An observer would have to ask the others, which may not be up yet.
    all.put("cluster.id", "c2ltdWxhdGVkY2x1c3Rlcg");
    if (isAlone) {
      all.keySet()
          .removeAll(
              List.of("process.roles", "controller.listener.names", "controller.quorum.voters"));
    }
    ServerProperties.Builder properties = ServerProperties.builder();
    all.forEach((key, value) -> properties.put(key, value, "simulation"));
    return BrokerConfig.of(properties.build(), new Machine(() -> name, _ -> false, BUFFER_BYTES));
  }

  /// Makes nodes that start from now on find an empty metadata log, under the same cluster id.
  void loseMetadata() {
    found = new SimulatedQuorum(simulation, quorum.voters());
  }

  /// Ends [#loseMetadata].
  void findMetadata() {
    found = quorum;
  }

  /// Cuts the power of all nodes, and returns a cluster with empty disks for the same hosts. It is
  /// not started yet.
  SimulatedCluster replace() {
    nodes.stream().filter(node -> node.host().isUp()).forEach(Node::crash);
    nodes.forEach(node -> node.host().restart());
    return new SimulatedCluster(
        simulation,
        nodes.size(),
        quorum.voters().size(),
        List.of(Path.of("/new")),
        settings,
        seams);
  }

  /// The disks of all nodes at one moment, with the metadata that they hold.
  public static final class Copy {
    private final List<DiskBackup> disks;
    private final SimulatedQuorum quorum;
    private final int entries;

    private Copy(List<DiskBackup> disks, SimulatedQuorum quorum) {
      this.disks = disks;
      this.quorum = quorum;
      this.entries = quorum.committedCount();
    }
  }

  public Copy copy() {
    return new Copy(nodes.stream().map(node -> node.host().disk().backUp(ROOT)).toList(), quorum);
  }

  /// Cuts the power of all nodes, and replaces their disks. They are left down.
  public void putBack(Copy copy) {
    for (Node node : nodes) {
      if (node.host().isUp()) {
        node.crash();
      }
      node.host().disk().setCapacity(1L << 40);
      node.host().disk().restore(ROOT, copy.disks.get(node.id() - 1));
    }
    quorum = copy.quorum.copy(copy.entries, quorum.voters());
    found = quorum;
    seen = ClusterImage.EMPTY;
  }

  public boolean isAlone() {
    return isAlone;
  }

  /// Changes a setting for the nodes that start from now on.
  public void set(String name, String value) {
    settings.put(name, value);
  }

  public List<Path> directories() {
    return directories;
  }

  SimulatedQuorum quorum() {
    return quorum;
  }

  public List<Node> nodes() {
    return nodes;
  }

  public Node node(int id) {
    return nodes.get(id - 1);
  }

  public List<Net.Endpoint> addresses() {
    return nodes.stream().map(Node::address).toList();
  }

  /// The metadata that all nodes will converge on.
  public ClusterImage image() {
    if (!isAlone) {
      return quorum.image();
    }
    // A node that starts goes through its earlier images.
    node(1)
        .server()
        .flatMap(BrokerServer::image)
        .filter(now -> now.offset() >= seen.offset() || node(1).isServing())
        .ifPresent(now -> seen = now);
    return seen;
  }

  /// Whether the broker at an address really leads a partition. A deposed leader that does not know
  /// it yet still responds as best it can.
  boolean leads(Net.Endpoint broker, TopicPartition partition) {
    Topic topic = image().topics().byName().get(partition.topic());
    io.millrace.metadata.Partition found =
        topic == null ? null : topic.partition(partition.partition());
    return found != null && found.hasLeader() && node(found.leader()).address().equals(broker);
  }

  /// Starts all and waits until they serve.
  public void start(Duration limit) {
    nodes.forEach(Node::start);
    simulation.runUntil(() -> nodes.stream().allMatch(Node::isServing), limit);
  }

  /// Describes every partition, for the message of a failure.
  public String describe() {
    StringBuilder text = new StringBuilder();
    for (Topic topic : image().topics().all()) {
      topic
          .partitions()
          .forEach(
              (index, partition) -> {
                PartitionArchive archive = image().archive().of(topic.id(), index);
                TopicPartition name = new TopicPartition(topic.name(), index);
                text.append(
                    "%n%s: leader %d, in sync %s of %s, %s %d to %d"
                        .formatted(
                            name,
                            partition.leader(),
                            partition.isr(),
                            partition.replicas(),
                            archive.isTiered() ? "tiered" : "backup",
                            archive.start(),
                            archive.end()));
                nodes.forEach(
                    node ->
                        ReplicaBatches.find(node, name)
                            .ifPresent(
                                hosted ->
                                    text.append(
                                        ", %s has %d to %d"
                                            .formatted(
                                                node.name(),
                                                hosted.log().logStartOffset(),
                                                hosted.log().logEndOffset()))));
              });
    }
    return text.toString();
  }

  /// Whether every broker serves, and every partition has a leader and all replicas in sync.
  public boolean isWhole() {
    return nodes.stream().allMatch(Node::isServing)
        && image().brokers().values().stream().allMatch(Broker::isActive)
        && image().topics().all().stream().allMatch(SimulatedCluster::isWhole);
  }

  private static boolean isWhole(Topic topic) {
    return topic.partitions().values().stream()
        .allMatch(
            partition ->
                partition.hasLeader()
                    && !partition.isReassigning()
                    && partition.isr().size() == partition.replicas().size());
  }
}
