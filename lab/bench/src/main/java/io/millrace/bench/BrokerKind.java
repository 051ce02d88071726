package io.millrace.bench;

import io.millrace.bench.peer.KafkaPeer;
import io.millrace.bench.peer.Repository;
import io.millrace.nodes.LocalCluster;
import io.millrace.nodes.NodeAddress;
import io.millrace.nodes.NodeLog;
import io.millrace.nodes.NodeProcess;
import io.millrace.nodes.NodeProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;

/// The brokers that are compared, each with its durability mode.
public enum BrokerKind {
  MILLRACE_FSYNC("Millrace `fsync`", true),
  MILLRACE_REPLICATED("Millrace `replicated`", true),
  /// Mode `fsync` with each segment fsynced separately, to show what the journal gains.
  MILLRACE_NO_JOURNAL("Millrace without journal", true),
  /// An earlier version in mode `fsync`, from another checkout.
  MILLRACE_BEFORE("Before", true),
  /// Page cache only, as Kafka is shipped. Compares with Millrace's `replicated`.
  KAFKA("Kafka as shipped (page cache)", false),
  /// An fsync for each append, which is the closest that Kafka has to Millrace's `fsync`.
  KAFKA_FLUSH("Kafka `flush.messages=1`", false);

  /// Gives the internal topics of groups, transactions and share groups three replicas, like all
  /// others.
  public static final Map<String, String> REPLICATED_STATE =
      Map.of(
          "offsets.topic.replication.factor",
          "3",
          "transaction.state.log.replication.factor",
          "3",
          "transaction.state.log.min.isr",
          "2",
          "share.coordinator.state.topic.replication.factor",
          "3",
          "share.coordinator.state.topic.min.isr",
          "2");

  private final String title;
  private final boolean millrace;

  BrokerKind(String title, boolean millrace) {
    this.title = title;
    this.millrace = millrace;
  }

  /// The heading of its column.
  public String title() {
    return title;
  }

  public boolean isMillrace() {
    return millrace;
  }

  /// The settings of this kind.
  public Map<String, String> settings() {
    return switch (this) {
      case MILLRACE_FSYNC, MILLRACE_BEFORE -> Map.of("log.durability", "fsync");
      case MILLRACE_REPLICATED -> Map.of("log.durability", "replicated");
      case MILLRACE_NO_JOURNAL -> Map.of("log.durability", "fsync", "log.journal.bytes", "0");
      case KAFKA -> Map.of();
      case KAFKA_FLUSH -> Map.of("log.flush.interval.messages", "1");
    };
  }

  /// The id on the command line and in the raw results.
  public String id() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /// Creates a standalone node on a free port, without starting it.
  ///
  /// @param folder the folder for data, configuration and output, created if need be
  /// @param settings names from `server.properties` with values, which override those of the kind
  public NodeProcess create(Repository repository, Path folder, Map<String, String> settings)
      throws IOException {
    return create(repository, folder, settings, Map.of());
  }

  /// The same with additional environment variables.
  NodeProcess create(
      Repository repository,
      Path folder,
      Map<String, String> settings,
      Map<String, String> environment)
      throws IOException {
    return create(repository, NodeAddress.free(1).getFirst(), folder, settings, environment);
  }

  /// The same at a given address.
  public NodeProcess create(
      Repository repository,
      NodeAddress address,
      Path folder,
      Map<String, String> settings,
      Map<String, String> environment)
      throws IOException {
    var all = new TreeMap<>(settings());
    all.putAll(settings);
    Files.createDirectories(folder);
    if (!millrace) {
      return process(
          address, KafkaPeer.alone(repository, address, folder, all), folder, environment);
    }
    all.putIfAbsent("listeners", "PLAINTEXT://" + address.bootstrap());
    return process(address, program(repository, folder, all), folder, environment);
  }

  /// Creates three nodes on free ports, without starting them. Each is broker and controller.
  ///
  /// @param folder the folder for data, configuration and output, with subfolders `node-1` and so
  ///   on
  /// @param settings the settings of every node; `{id}` in a value stands for the id of the node
  public LocalCluster createCluster(
      Repository repository, Path folder, Map<String, String> settings) throws IOException {
    return createCluster(repository, folder, settings, Map.of());
  }

  /// The same with additional environment variables.
  LocalCluster createCluster(
      Repository repository,
      Path folder,
      Map<String, String> settings,
      Map<String, String> environment)
      throws IOException {
    var all = new TreeMap<>(REPLICATED_STATE);
    all.putAll(settings);
    return createCluster(
        repository, NodeAddress.free(ClusterView.NODES), folder, _ -> all, environment);
  }

  /// The same with a node at each address, settings for each node, and no [#REPLICATED_STATE].
  public LocalCluster createCluster(
      Repository repository,
      List<NodeAddress> cluster,
      Path folder,
      Function<NodeAddress, Map<String, String>> settings,
      Map<String, String> environment)
      throws IOException {
    List<NodeProcess> nodes = new ArrayList<>();
    for (NodeAddress address : cluster) {
      var all = new TreeMap<>(settings());
      settings
          .apply(address)
          .forEach((name, value) -> all.put(name, value.replace("{id}", address.id() + "")));
      Path own = Files.createDirectories(folder.resolve("node-" + address.id()));
      nodes.add(process(address, member(repository, address, cluster, own, all), own, environment));
    }
    return new LocalCluster(nodes);
  }

  private NodeProgram member(
      Repository repository,
      NodeAddress address,
      List<NodeAddress> cluster,
      Path folder,
      Map<String, String> settings)
      throws IOException {
    if (!millrace) {
      return KafkaPeer.member(repository, address, cluster, folder, settings);
    }
    var all = new TreeMap<>(address.settings(cluster));
    all.putAll(settings);
    return program(repository, folder, all);
  }

  /// An earlier version may reject newer settings, so it gets only the part's settings.
  private NodeProgram program(Repository repository, Path folder, Map<String, String> settings) {
    Path data = folder.resolve("data");
    return this == MILLRACE_BEFORE
        ? NodeProgram.millraceWithDefaults(repository.launcher(), data, settings)
        : NodeProgram.millrace(repository.launcher(), data, settings);
  }

  private static NodeProcess process(
      NodeAddress address, NodeProgram program, Path folder, Map<String, String> environment) {
    return new NodeProcess(
        address,
        program.within(List.of(), environment),
        folder,
        new NodeLog(folder.resolve("server.log")));
  }
}
