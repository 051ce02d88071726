package io.millrace.bench.peer;

import io.millrace.nodes.NodeAddress;
import io.millrace.nodes.NodeLog;
import io.millrace.nodes.NodeProcess;
import io.millrace.nodes.NodeProgram;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// Apache Kafka's broker as a node: broker and controller in one process. It has the values of the
/// `config/server.properties` that Kafka ships, and the JVM flags of its start scripts.
public final class KafkaPeer {
  private static final List<String> PERFORMANCE_FLAGS =
      List.of(
          "-server",
          "-XX:+UseG1GC",
          "-XX:MaxGCPauseMillis=20",
          "-XX:InitiatingHeapOccupancyPercent=35",
          "-XX:+ExplicitGCInvokesConcurrent",
          "-Djava.awt.headless=true");

  private static final String CLUSTER_ID = "bWlsbHJhY2UtYmVuY2gtMQ";

  private KafkaPeer() {}

  /// A standalone node.
  ///
  /// @param folder the folder for data and configuration
  /// @param settings names from `server.properties` with values, which override Kafka's
  public static NodeProgram alone(
      Repository repository, NodeAddress address, Path folder, Map<String, String> settings)
      throws IOException {
    return program(repository, address, folder, settings, List.of("--standalone"));
  }

  /// A node of a cluster in which all nodes are voters.
  public static NodeProgram member(
      Repository repository,
      NodeAddress address,
      List<NodeAddress> cluster,
      Path folder,
      Map<String, String> settings)
      throws IOException {
    var all = new TreeMap<>(address.settings(cluster));
    // Voters are set when the data directory is formatted.
    all.remove("controller.quorum.voters");
    all.put("controller.quorum.bootstrap.servers", NodeAddress.controllers(cluster));
    all.putAll(settings);
    return program(
        repository,
        address,
        folder,
        all,
        List.of("--initial-controllers", initialControllers(cluster)));
  }

  /// MirrorMaker 2, not started yet. It copies all topics under their names, with the JVM flags of
  /// its start script, and has no listener.
  public static NodeProcess mirrorMaker(Repository repository, String from, String to, Path folder)
      throws IOException {
    var properties =
        new ArrayList<>(
            List.of(
                "clusters=from,to",
                "from.bootstrap.servers=" + from,
                "to.bootstrap.servers=" + to,
                "from->to.enabled=true",
                "to->from.emit.heartbeats.enabled=false",
                "replication.policy.class=org.apache.kafka.connect.mirror.IdentityReplicationPolicy",
                "offset-syncs.topic.location=target",
                "replication.factor=1"));
    for (String topic :
        List.of(
            "checkpoints.topic",
            "heartbeats.topic",
            "offset-syncs.topic",
            "offset.storage",
            "status.storage",
            "config.storage")) {
      properties.add(topic + ".replication.factor=1");
    }
    Path config = Files.write(folder.resolve("mirror-maker.properties"), properties);
    var flags = new ArrayList<>(List.of("-Xms256M", "-Xmx2G"));
    flags.addAll(PERFORMANCE_FLAGS);
    var command =
        new ArrayList<>(
            Repository.javaCommand(
                repository.kafkaClassPath(), flags, "org.apache.kafka.connect.mirror.MirrorMaker"));
    command.add(config.toString());
    return new NodeProcess(
        NodeAddress.free(1).getFirst(),
        new NodeProgram(
            folder, List.of(), command, Map.of(), line -> line.contains("MirrorMaker started")),
        folder,
        new NodeLog(folder.resolve("mirror-maker.log")));
  }

  private static NodeProgram program(
      Repository repository,
      NodeAddress address,
      Path folder,
      Map<String, String> settings,
      List<String> voters)
      throws IOException {
    Path data = folder.resolve("data");
    Path config = folder.resolve("server.properties");
    Files.write(config, properties(address, data, settings));
    return new NodeProgram(
        data,
        formatCommand(repository, config, voters),
        serverCommand(repository, config),
        Map.of(),
        line -> line.contains("Kafka Server started"));
  }

  private static String initialControllers(List<NodeAddress> nodes) {
    return nodes.stream()
        .map(node -> node.id() + "@" + node.controller() + ":" + directoryId(node))
        .collect(Collectors.joining(","));
  }

  /// The directory id of a voter, which belongs to its identity: 16 bytes in base64.
  private static String directoryId(NodeAddress node) {
    byte[] id = "millrace-node%03d".formatted(node.id()).getBytes(StandardCharsets.US_ASCII);
    return Base64.getUrlEncoder().withoutPadding().encodeToString(id);
  }

  private static List<String> properties(
      NodeAddress address, Path dataDirectory, Map<String, String> settings) {
    var properties = new TreeMap<String, String>();
    properties.put("process.roles", "broker,controller");
    properties.put("node.id", "1");
    properties.put("controller.quorum.bootstrap.servers", address.controller());
    properties.put("listeners", address.listeners());
    properties.put("inter.broker.listener.name", "PLAINTEXT");
    properties.put("controller.listener.names", "CONTROLLER");
    properties.put("listener.security.protocol.map", "CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT");
    properties.put("num.network.threads", "3");
    properties.put("num.io.threads", "8");
    properties.put("socket.send.buffer.bytes", "102400");
    properties.put("socket.receive.buffer.bytes", "102400");
    properties.put("socket.request.max.bytes", "104857600");
    properties.put("log.dirs", dataDirectory.toString());
    properties.put("num.partitions", "1");
    properties.put("num.recovery.threads.per.data.dir", "2");
    properties.put("offsets.topic.replication.factor", "1");
    properties.put("share.coordinator.state.topic.replication.factor", "1");
    properties.put("share.coordinator.state.topic.min.isr", "1");
    properties.put("transaction.state.log.replication.factor", "1");
    properties.put("transaction.state.log.min.isr", "1");
    properties.put("log.retention.hours", "168");
    properties.put("log.segment.bytes", "1073741824");
    properties.put("log.retention.check.interval.ms", "300000");
    properties.putAll(settings);
    return properties.entrySet().stream()
        .map(entry -> entry.getKey() + "=" + entry.getValue())
        .toList();
  }

  /// @param voters the options of the format tool that name the first voters
  private static List<String> formatCommand(
      Repository repository, Path config, List<String> voters) {
    var command =
        new ArrayList<>(
            Repository.javaCommand(
                repository.kafkaClassPath(),
                List.of("-Xmx256M", "-XX:TieredStopAtLevel=1"),
                "kafka.tools.StorageTool"));
    command.addAll(List.of("format", "-t", CLUSTER_ID));
    command.addAll(voters);
    command.addAll(List.of("-c", config.toString()));
    return command;
  }

  private static List<String> serverCommand(Repository repository, Path config) {
    var flags = new ArrayList<>(List.of("-Xmx1G", "-Xms1G"));
    String given = System.getenv("KAFKA_JVM_PERFORMANCE_OPTS");
    flags.addAll(given == null ? PERFORMANCE_FLAGS : List.of(given.strip().split(" +")));
    var command =
        new ArrayList<>(Repository.javaCommand(repository.kafkaClassPath(), flags, "kafka.Kafka"));
    command.add(config.toString());
    return command;
  }
}
