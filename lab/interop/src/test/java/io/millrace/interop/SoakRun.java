package io.millrace.interop;

import io.millrace.bench.Tool;
import io.millrace.bench.peer.Repository;
import io.millrace.checker.Report;
import io.millrace.nodes.NodeProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// Mixed work by four clients at once, Kafka's own, kcat, KafkaJS and Confluent's for Node.js,
/// against one broker or three, which are stopped or killed and started again in turn.
///
/// Usage: `lab/interop/soak MINUTES NODES [CLIENT...]`. Each client is a program that writes
/// numbered values to a topic of its own, reads them with a group, and prints a line for whatever
/// happens:
///
/// - `acked VALUE...`: the broker acknowledged these values
/// - `aborted VALUE...`: they belong to a transaction that is aborted
/// - `read GROUP PARTITION OFFSET VALUE`: a member of the group got it
/// - `did CALL`: another call succeeded
/// - `error CALL TEXT`: something reached the application as an error
///
/// In the end every acknowledged value has been read at exactly one position, and no aborted one
/// has. Errors are counted and printed: the same run with `INTEROP_BROKER=kafka` shows which of
/// them Apache Kafka gives, too.
final class SoakRun {
  private static final Duration BETWEEN_RESTARTS = Duration.ofSeconds(100);
  private static final Duration REST = Duration.ofMinutes(1);

  /// The clients first read what was written last.
  private static final Duration END_LIMIT = Duration.ofMinutes(3);

  private static final List<String> CLIENTS = List.of("java", "kcat", "kafkajs", "confluent");

  private final Path programs = Repository.find().root().resolve("lab/interop/target/soak-clients");
  private final Map<String, SoakRecorder> recorders = new LinkedHashMap<>();
  private final Map<String, LineProcess> running = new LinkedHashMap<>();

  private SoakRun() {}

  public static void main(String[] args) throws Exception {
    Duration length = Duration.ofMinutes(args.length > 0 ? Long.parseLong(args[0]) : 5);
    int nodes = args.length > 1 ? Integer.parseInt(args[1]) : 1;
    List<String> clients = args.length > 2 ? List.of(args).subList(2, args.length) : CLIENTS;
    boolean isFine = new SoakRun().run(length, nodes, clients);
    System.exit(isFine ? 0 : 1);
  }

  private boolean run(Duration length, int nodes, List<String> clients) throws Exception {
    install(clients);
    Map<String, String> settings =
        Map.of("num.partitions", "6", "group.initial.rebalance.delay.ms", "500");
    if (nodes == 1) {
      try (NodeProcess broker = BrokerProcessExtension.create("Soak-1", settings)) {
        broker.start();
        return run(length, List.of(broker), broker.bootstrap(), clients);
      }
    }
    try (TestCluster cluster =
        TestCluster.of(BrokerProcessExtension.kind())
            .settings(settings)
            .create(BrokerProcessExtension.emptyFolder("Soak-3"))) {
      cluster.start();
      return run(length, cluster.nodes(), cluster.bootstrap(), clients);
    }
  }

  private boolean run(
      Duration length, List<NodeProcess> brokers, String bootstrap, List<String> clients)
      throws Exception {
    System.out.printf(
        "%s, %d nodes, %d minutes, clients %s%n",
        BrokerProcessExtension.kind().title(), brokers.size(), length.toMinutes(), clients);
    for (String client : clients) {
      String topic = "soak-" + client;
      new KafkaClients(bootstrap).createTopic(topic, 6);
      SoakRecorder recorder = new SoakRecorder();
      recorders.put(client, recorder);
      running.put(client, start(client, bootstrap, topic, recorder));
    }
    long endNanos = System.nanoTime() + length.toNanos();
    for (int round = 0; ; round++) {
      long left = endNanos - System.nanoTime();
      if (left < BETWEEN_RESTARTS.toNanos() + REST.toNanos()) {
        Thread.sleep(Duration.ofNanos(Math.max(0, left)));
        break;
      }
      Thread.sleep(BETWEEN_RESTARTS);
      restart(brokers.get(round % brokers.size()), round);
    }
    boolean haveEnded = endClients();
    return judge() && haveEnded;
  }

  /// Returns false if a client had ended before, or does not end.
  private boolean endClients() throws InterruptedException {
    boolean isFine = true;
    for (Map.Entry<String, LineProcess> client : running.entrySet()) {
      LineProcess program = client.getValue();
      if (program.isRunning()) {
        program.askToEnd();
      } else {
        System.out.printf(
            "%s had ended with exit code %d. Its last lines:%n%s%n",
            client.getKey(), program.awaitEnd(END_LIMIT), program.tail());
        isFine = false;
      }
    }
    for (Map.Entry<String, LineProcess> client : running.entrySet()) {
      try {
        client.getValue().awaitEnd(END_LIMIT);
      } catch (AssertionError e) { // what it wrote and read is still checked
        System.out.println(client.getKey() + " " + e.getMessage());
        isFine = false;
      }
    }
    return isFine;
  }

  /// A stop, then a kill, and so on.
  private static void restart(NodeProcess broker, int round) throws Exception {
    boolean kills = round / 3 % 2 == 1;
    if (kills) {
      broker.kill();
    } else {
      broker.stop();
    }
    broker.start();
    System.out.printf("%s and started %s%n", kills ? "killed" : "stopped", broker.bootstrap());
  }

  private boolean judge() {
    boolean isFine = true;
    for (Map.Entry<String, SoakRecorder> client : recorders.entrySet()) {
      System.out.printf("%s: %s%n", client.getKey(), client.getValue().summary());
      Report report = client.getValue().check();
      if (!report.isClean()) {
        System.out.println("    VIOLATION " + report);
        isFine = false;
      }
    }
    System.out.println(isFine ? "every acknowledged value once, no aborted one" : "FAILED");
    return isFine;
  }

  private LineProcess start(String client, String bootstrap, String topic, SoakRecorder recorder)
      throws IOException {
    return switch (client) {
      case "java" -> LineProcess.java(SoakClient.class, List.of(bootstrap, topic), recorder::line);
      case "kcat" -> program(recorder, "bash", "kcat.sh", bootstrap, topic);
      default -> program(recorder, "node", "client.js", client, bootstrap, topic);
    };
  }

  private LineProcess program(
      SoakRecorder recorder, String interpreter, String file, String... arguments)
      throws IOException {
    var command = new ArrayList<String>(List.of(interpreter, programs.resolve(file).toString()));
    command.addAll(List.of(arguments));
    return LineProcess.start(command, recorder::line, _ -> {});
  }

  /// Copies the programs, and has npm install what those for Node.js need.
  private void install(List<String> clients) throws Exception {
    Files.createDirectories(programs);
    Path sources = Repository.find().root().resolve("lab/interop/soak-clients");
    try (Stream<Path> files = Files.list(sources)) {
      for (Path file : files.toList()) {
        Files.copy(
            file,
            programs.resolve(file.getFileName()),
            StandardCopyOption.REPLACE_EXISTING,
            StandardCopyOption.COPY_ATTRIBUTES);
      }
    }
    boolean isInstalled = Files.exists(programs.resolve("node_modules/kafkajs"));
    if (!isInstalled && clients.stream().anyMatch(List.of("kafkajs", "confluent")::contains)) {
      System.out.println("installing the clients for Node.js; one is compiled, in some minutes");
      Tool.run(List.of("npm", "ci", "--prefix", programs.toString(), "--no-audit", "--no-fund"))
          .orFail();
    }
  }
}
