package io.millrace.cli.cluster;

import io.millrace.host.jdk.JdkHost;
import io.millrace.nodes.LocalCluster;
import io.millrace.nodes.NodeAddress;
import io.millrace.nodes.NodeOutput;
import io.millrace.nodes.NodeProcess;
import io.millrace.nodes.NodeProgram;
import io.millrace.schema.text.Printable;
import io.millrace.storage.directory.KafkaDirectory;
import io.millrace.storage.health.LogDirectoryException;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/// `millrace cluster up`: runs several nodes on this machine until it is interrupted. Each is a
/// separate process, and both broker and controller. A restart with the same directory resumes the
/// cluster.
@Command(
    name = "up",
    description = "Starts a cluster of several processes on this machine; ends with Ctrl-C.",
    mixinStandardHelpOptions = true)
final class ClusterUp implements Callable<Integer> {
  private static final int MAX_BROKERS = 50;
  private static final int MAX_PORT = 65_535;

  /// The distance from a node's client port to its controller port.
  private static final int CONTROLLER_PORTS = 100;

  /// From the port of a node to that of its metrics: 9404 for the first node, as for a server.
  private static final int WEB_PORTS = 312;

  private static final Duration STOP_LIMIT = Duration.ofSeconds(30);
  private static final Duration POLL = Duration.ofMillis(20);

  @SuppressWarnings("NullAway.Init") // set by picocli
  @Spec
  private CommandSpec spec;

  @Option(names = "--brokers", paramLabel = "N", description = "How many nodes. Default: 3.")
  private int brokers = 3;

  @Option(
      names = "--data",
      paramLabel = "DIR",
      description = "Directory of the nodes' data. Default: ./millrace-cluster.")
  private String data = "millrace-cluster";

  @Option(
      names = "--port",
      paramLabel = "PORT",
      description =
          "Port of the first node; the others follow, their controllers 100 above. Default: 9092.")
  private int port = 9092;

  @Option(
      names = "--set",
      paramLabel = "NAME=VALUE",
      description = "One setting for every node. May be repeated.")
  private List<String> settings = new ArrayList<>();

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (brokers < 1 || brokers > MAX_BROKERS) {
      throw mistake("--brokers: " + brokers + " is not from 1 to " + MAX_BROKERS);
    }
    Path directory = directory();
    // The first start fixes the cluster's ports, so they must be free now.
    checkPorts();
    String script = System.getenv("MILLRACE_SCRIPT");
    if (script == null) {
      throw mistake("A local cluster is started by bin/millrace cluster up");
    }
    try {
      checkShape();
    } catch (IOException e) {
      throw mistake("--data: the directory " + data + " cannot be used (" + e + ")");
    }
    LocalCluster cluster = cluster(Path.of(script));
    cluster.launch();
    PrintWriter out = spec.commandLine().getOut();
    while (!cluster.nodes().stream().allMatch(NodeProcess::isReady)) {
      for (NodeProcess node : cluster.nodes()) {
        if (!node.isRunning()) {
          out.printf("%s ended before it served; its lines above say why%n", node);
          out.flush();
          return ClusterCommand.FAILED;
        }
      }
      Thread.sleep(POLL);
    }
    out.printf(
        "cluster is ready: bootstrap %s, data %s%n",
        cluster.bootstrap(), directory.toAbsolutePath().normalize());
    out.flush();
    for (NodeProcess node : cluster.nodes()) {
      node.awaitEnd();
    }
    return 0;
  }

  private CommandLine.ParameterException mistake(String what) {
    return new CommandLine.ParameterException(spec.commandLine(), what);
  }

  private Path directory() {
    try {
      return Path.of(data);
    } catch (InvalidPathException e) {
      throw mistake("--data: '" + Printable.text(data) + "' is not a path");
    }
  }

  private void checkPorts() {
    if (port < 1 || port + WEB_PORTS + brokers - 1 > MAX_PORT) {
      throw mistake("--port: from " + port + " on there are not enough ports");
    }
    for (int i = 0; i < brokers; i++) {
      checkPort(port + i);
      checkPort(port + CONTROLLER_PORTS + i);
    }
  }

  private void checkPort(int number) {
    try (ServerSocket _ = new ServerSocket(number, 1, InetAddress.getLoopbackAddress())) {
      // The port is free.
    } catch (IOException e) {
      throw mistake(
          "port %d cannot be used (%s): choose others with --port (and --data, if the cluster is not new), or stop what uses it"
              .formatted(number, e.getMessage()));
    }
  }

  /// The voters and their addresses are stored in the cluster's data, so it would not start with
  /// others.
  private void checkShape() throws IOException {
    try {
      KafkaDirectory.refuse(
          new JdkHost((task, failure) -> failure.printStackTrace()).disk(), List.of(directory()));
    } catch (LogDirectoryException e) {
      throw new CommandLine.ParameterException(spec.commandLine(), e.getMessage(), e);
    }
    Path file = directory().resolve("cluster");
    String shape = "--brokers %d --port %d".formatted(brokers, port);
    Files.createDirectories(directory());
    if (!Files.exists(file)) {
      Files.writeString(file, shape);
    } else if (!Files.readString(file).equals(shape)) {
      throw mistake(
          "%s has the cluster that was started with %s. Start it like that, or use another --data"
              .formatted(data, Files.readString(file)));
    }
  }

  private LocalCluster cluster(Path script) {
    List<NodeAddress> addresses =
        IntStream.range(0, brokers)
            .mapToObj(
                i -> new NodeAddress(i + 1, "127.0.0.1", port + i, port + CONTROLLER_PORTS + i))
            .toList();
    return new LocalCluster(
        addresses.stream().map(address -> node(script, address, addresses)).toList());
  }

  private NodeProcess node(Path script, NodeAddress address, List<NodeAddress> cluster) {
    List<String> given = settings.stream().flatMap(each -> Stream.of("--set", each)).toList();
    // The id comes first: operators and scripts find a node by it in the process list.
    Map<String, String> own = new LinkedHashMap<>(address.settings(cluster));
    own.put("http.listeners", "http://127.0.0.1:" + (port + WEB_PORTS + address.id() - 1));
    NodeProgram program =
        NodeProgram.millrace(script, directory().resolve("node-" + address.id()), own).with(given);
    Path here = Path.of("").toAbsolutePath();
    return new NodeProcess(address, program, here, new Printer(address.id()), STOP_LIMIT);
  }

  /// Prints the lines of a node among those of the others.
  private final class Printer implements NodeOutput {
    private final int id;

    Printer(int id) {
      this.id = id;
    }

    @Override
    public void line(String line) {
      PrintWriter out = spec.commandLine().getOut();
      out.println("[" + id + "] " + line);
      out.flush();
    }

    @Override
    public void end() {
      line("ended");
    }
  }
}
