package io.millrace.bench.tables;

import io.millrace.bench.BrokerKind;
import io.millrace.bench.load.Clients;
import io.millrace.bench.load.ProcessUsage;
import io.millrace.bench.peer.Repository;
import io.millrace.bench.raw.Percentile;
import io.millrace.bench.raw.Producers;
import io.millrace.bench.raw.RawLoad;
import io.millrace.client.Client;
import io.millrace.client.admin.NewTopic;
import io.millrace.client.admin.SettingsOf;
import io.millrace.client.internal.access.Machinery;
import io.millrace.formats.ClusterRegistry;
import io.millrace.nodes.NodeProcess;
import io.millrace.ops.cluster.ClusterOperations;
import io.millrace.protocol.message.DescribeTablesResponse.DescribedTable;
import io.millrace.schema.Registry;
import io.millrace.schema.model.SchemaType;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.ProducerRecord;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `millrace bench tables`: one node with a heap of 1 GB, and its store in a directory.
@Command(
    name = "tables",
    description = "Measures the CPU time of a table, what producers notice of it, and many tables.",
    mixinStandardHelpOptions = true)
public final class TablesCommand implements Callable<Integer> {
  private static final Producers STEADY = new Producers(50, 1, 1, 1_000, 5_000);
  private static final Duration WINDOW = Duration.ofSeconds(8);

  @SuppressWarnings("NullAway.Init") // has a default
  @Option(
      names = "--folder",
      defaultValue = "bench-tables",
      description = "A new folder for all data. It is deleted unless a part fails.")
  private Path folder;

  @Option(
      names = "--megabytes",
      description = "The size of the backlog. Default: ${DEFAULT-VALUE}.")
  private int megabytes = 600;

  @Option(names = "--tables", description = "The number of tables. Default: ${DEFAULT-VALUE}.")
  private int tables = 1_000;

  @Override
  public Integer call() throws Exception {
    Path home = Files.createDirectory(folder).toAbsolutePath();
    Map<String, String> settings =
        Map.of(
            "remote.storage.url", "file:" + home.resolve("store"),
            "backup.enable", "false",
            "remote.log.manager.task.interval.ms", "1000");
    try (NodeProcess node =
        BrokerKind.MILLRACE_FSYNC.create(Repository.find(), home.resolve("node"), settings)) {
      node.launch(Map.of("MILLRACE_HEAP", "1g"));
      node.awaitReady();
      try (Client client = Client.connect(node.bootstrap())) {
        ClusterRegistry.of(client)
            .register("orders-value", Registry.request(SchemaType.AVRO, Orders.SCHEMA, List.of()));
        if (megabytes > 0) {
          backlog(node, client);
        }
        if (tables > 0) {
          many(node, client);
        }
      }
    }
    try (Stream<Path> files = Files.walk(home)) {
      for (Path each : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(each);
      }
    }
    return 0;
  }

  /// The first conversion also warms the node up. The second has the node to itself.
  private void backlog(NodeProcess node, Client client) throws Exception {
    Clients.createTopic(node.bootstrap(), "orders", 6);
    Clients.createTopic(node.bootstrap(), "steady", 50);
    long records = megabytes * 5_000L;
    long bytes = produce(node, List.of("orders"), records);
    for (int round = 1; round <= 2; round++) {
      double cpu = ProcessUsage.cpuSecondsOf(node.handle());
      long start = System.nanoTime();
      setEnabled(client, true);
      DescribedTable table = awaitRows(client, records).getFirst();
      System.out.printf(
          "round %d: %.1f MB for a second of CPU, %.1f MB/s; %d files with %.0f %% of the size%n",
          round,
          bytes / 1e6 / (ProcessUsage.cpuSecondsOf(node.handle()) - cpu),
          bytes / 1e6 / secondsSince(start),
          table.files(),
          100.0 * table.bytes() / bytes);
      drop(client);
    }
    var _ = p99(node);
    for (int round = 1; round <= 3; round++) {
      double quiet = p99(node);
      setEnabled(client, true);
      double busy = p99(node);
      boolean hasBacklog = describe(client).getFirst().lagOffsets() > 0;
      drop(client);
      System.out.printf(
          "p99 of producing: quiet %.2f ms, beside a conversion %.2f ms, ratio %.2f%s%n",
          quiet, busy, busy / quiet, hasBacklog ? "" : " (the backlog was too small)");
    }
  }

  private static void setEnabled(Client client, boolean isEnabled) {
    client
        .admin()
        .settings()
        .change(SettingsOf.TOPIC, "orders", Map.of("table.enable", Optional.of("" + isEnabled)));
  }

  /// Also waits until a round that is under way has noticed.
  private static void drop(Client client) throws Exception {
    setEnabled(client, false);
    new ClusterOperations(Machinery.of(client)).tables().drop(describe(client).getFirst());
    while (!describe(client).isEmpty()) {
      Thread.sleep(200);
    }
    Thread.sleep(2_000);
  }

  private static double p99(NodeProcess node) throws IOException {
    try (RawLoad load = new RawLoad(node.bootstrap(), "steady")) {
      load.addProducers(STEADY);
      return load.run(WINDOW).toAcknowledgement().milliseconds(Percentile.P99);
    }
  }

  private void many(NodeProcess node, Client client) throws Exception {
    List<String> topics = IntStream.range(0, tables).mapToObj(i -> "topic" + i).toList();
    topics.forEach(
        each ->
            client
                .admin()
                .topics()
                .create(new NewTopic(each, 1, 1, Map.of("table.enable", "true"))));
    for (int round = 1; round <= 2; round++) {
      var _ = produce(node, topics, 100L * tables);
      long start = System.nanoTime();
      var _ = awaitRows(client, 100L * tables * round);
      System.out.printf(
          "round %d: from the last acknowledgement until %,d tables have all rows %.1f s; %,d MB resident%n",
          round,
          tables,
          secondsSince(start),
          ProcessUsage.of(node.handle()).residentBytes() / 1_000_000);
    }
  }

  /// Returns the bytes of the values.
  private static long produce(NodeProcess node, List<String> topics, long records) {
    Orders orders = new Orders();
    long bytes = 0;
    try (var producer = Clients.producer(node.bootstrap())) {
      for (long i = 0; i < records; i++) {
        byte[] value = orders.next();
        bytes += value.length;
        var _ =
            producer.send(
                new ProducerRecord<>(topics.get((int) (i * topics.size() / records)), value));
      }
    }
    return bytes;
  }

  private static List<DescribedTable> describe(Client client) throws IOException {
    return new ClusterOperations(Machinery.of(client)).tables().describe("");
  }

  private static List<DescribedTable> awaitRows(Client client, long rows) throws Exception {
    while (true) {
      List<DescribedTable> all = describe(client);
      for (DescribedTable each : all) {
        if (!each.problem().isEmpty() || each.badRecords() > 0) {
          throw new IOException("a table has failed: " + each);
        }
      }
      if (all.stream().mapToLong(DescribedTable::rows).sum() == rows) {
        return all;
      }
      Thread.sleep(250);
    }
  }

  private static double secondsSince(long startNanos) {
    return (System.nanoTime() - startNanos) / 1e9;
  }
}
