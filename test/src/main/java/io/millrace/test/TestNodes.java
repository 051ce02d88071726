package io.millrace.test;

import io.millrace.broker.BrokerServer;
import io.millrace.cluster.metadata.MetadataLogFactory;
import io.millrace.cluster.metadata.QuorumLogs;
import io.millrace.config.BrokerConfig;
import io.millrace.config.Machine;
import io.millrace.config.ServerProperties;
import io.millrace.connection.ConnectionPool;
import io.millrace.host.Host;
import io.millrace.host.Net;
import io.millrace.listeners.request.ApiHandler;
import io.millrace.main.AllFeatures;
import io.millrace.metadata.log.LocalMetadataLog;
import io.millrace.metadata.log.Quorum;
import io.millrace.protocol.Uuid;
import io.millrace.storage.directory.LogDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Runs the nodes of a [TestBroker]: a standalone broker, or several brokers with a controller that
/// clients do not see. Broker ids start at 1. A restarted node keeps its address.
final class TestNodes {
  private static final String HOST = "127.0.0.1";
  private static final int CONTROLLER = 1_000;
  private static final long BUFFER_BYTES = 64L << 20;

  private final Host host;
  private final int count;
  private final Map<String, String> settings;
  private final UnaryOperator<ApiHandler<?>> gate;
  private final Map<Integer, Integer> ports = new TreeMap<>();
  private final Map<Integer, BrokerServer> running = new TreeMap<>();

  /// @param gate wraps each handler to intercept client requests
  TestNodes(Host host, int count, Map<String, String> settings, UnaryOperator<ApiHandler<?>> gate) {
    if (count < 1 || count >= CONTROLLER) {
      throw new IllegalArgumentException("a cluster of " + count + " brokers");
    }
    this.host = host;
    this.count = count;
    this.settings = settings;
    this.gate = gate;
  }

  void startAll(Path data) throws IOException, InterruptedException {
    if (count > 1) {
      if (!ports.containsKey(CONTROLLER)) {
        ports.put(CONTROLLER, freePort());
      }
      start(CONTROLLER, data);
    }
    for (int id = 1; id <= count; id++) {
      start(id, data);
    }
  }

  /// Finds a free port, for a node whose address must be known before it starts.
  private int freePort() throws IOException {
    try (Net.Listener listener = host.net().listen(new Net.Endpoint(HOST, 0))) {
      return listener.endpoint().port();
    }
  }

  /// Returns a node's port, or 0 if it has not been started yet.
  private int port(int id) {
    return ports.getOrDefault(id, 0);
  }

  /// Starts a node from its directory under `data`.
  void start(int id, Path data) throws IOException, InterruptedException {
    check(id);
    if (running.containsKey(id)) {
      return;
    }
    ServerProperties.Builder properties = ServerProperties.builder();
    for (Map.Entry<String, String> each : own(id, data).entrySet()) {
      properties.put(each.getKey(), each.getValue(), "the test broker");
    }
    for (Map.Entry<String, String> each : settings.entrySet()) {
      properties.put(each.getKey(), each.getValue(), "the test");
    }
    BrokerConfig config =
        BrokerConfig.of(properties.build(), new Machine(() -> HOST, name -> true, BUFFER_BYTES));
    boolean isController = id == CONTROLLER;
    MetadataLogFactory logs = isController ? this::openKeptLog : new QuorumLogs();
    BrokerServer server =
        new BrokerServer(
            host, config, AllFeatures.LIST, logs, isController ? UnaryOperator.identity() : gate);
    server.start();
    running.put(id, server);
    if (!isController) {
      ports.put(id, server.endpoints().getFirst().port());
    }
  }

  /// Opens the controller's metadata log. Without the consensus engine no other controller can
  /// replicate it, but brokers can follow it.
  private MetadataLogFactory.Opened openKeptLog(
      Host owner, BrokerConfig config, LogDirectory directory, ConnectionPool network) {
    Quorum.Voter self =
        new Quorum.Voter(CONTROLLER, Uuid.ZERO, "CONTROLLER", HOST, port(CONTROLLER));
    return new MetadataLogFactory.Opened(
        new LocalMetadataLog(
            self, owner, directory.path(), config.storage().metadataSnapshotBytes()),
        MetadataLogFactory.QuorumMessages.NONE);
  }

  private void check(int id) {
    if (id != CONTROLLER && (id < 1 || id > count)) {
      throw new IllegalArgumentException("there is no broker " + id + ", only 1 to " + count);
    }
  }

  private Map<String, String> own(int id, Path data) {
    Map<String, String> own = new TreeMap<>();
    String address = HOST + ":" + port(id);
    own.put("listeners", "PLAINTEXT://" + address);
    own.put("log.dirs", data.resolve("node-" + id).toString());
    if (count == 1) {
      return own;
    }
    String replicas = Integer.toString(Math.min(3, count));
    own.put("node.id", Integer.toString(id));
    own.put("controller.listener.names", "CONTROLLER");
    own.put("default.replication.factor", replicas);
    own.put("offsets.topic.replication.factor", replicas);
    own.put("transaction.state.log.replication.factor", replicas);
    own.put("transaction.state.log.min.isr", "1");
    own.put("share.coordinator.state.topic.replication.factor", replicas);
    own.put("share.coordinator.state.topic.min.isr", "1");
    // Advancing the clock must not expire broker sessions. A dead broker is detected by its closed
    // connections.
    own.put("broker.session.timeout.ms", "1000000000");
    if (id == CONTROLLER) {
      own.put("process.roles", "controller");
      own.put("listeners", "CONTROLLER://" + address);
      own.put("controller.quorum.voters", id + "@" + address);
    } else {
      own.put("process.roles", "broker");
      own.put("controller.quorum.bootstrap.servers", HOST + ":" + port(CONTROLLER));
    }
    return own;
  }

  void stop(int id) throws IOException, InterruptedException {
    check(id);
    BrokerServer server = running.remove(id);
    if (server != null) {
      server.stop();
    }
  }

  /// Stops the controller last, because the brokers send it requests until they have stopped.
  void stopAll() throws IOException, InterruptedException {
    for (int id = 1; id <= count; id++) {
      stop(id);
    }
    stop(CONTROLLER);
  }

  String bootstrap() {
    return IntStream.rangeClosed(1, count)
        .mapToObj(id -> HOST + ":" + port(id))
        .collect(Collectors.joining(","));
  }
}
