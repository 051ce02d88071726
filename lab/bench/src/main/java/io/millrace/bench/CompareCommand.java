package io.millrace.bench;

import io.millrace.bench.cloud.SlowFsync;
import io.millrace.bench.peer.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// Measures Millrace and Apache Kafka side by side: in every round each broker runs every part on a
/// fresh directory, in turn, and the table shows medians over the rounds.
@Command(
    name = "compare",
    description = "Compares Millrace with Apache Kafka on this machine.",
    mixinStandardHelpOptions = true)
final class CompareCommand implements Callable<Integer> {
  /// The parts by their names on the command line.
  enum PartName {
    PRODUCE,
    CONSUME,
    WORKLOADS,
    START,
    LATENCY,
    PARTITIONS,
    COMPACTION,
    GROUPS,
    COMMITS,
    OFFSETS,
    TRANSACTIONS,
    IDLE_GROUPS,
    QUEUE,
    SCHEDULED,
    CLIENTS,
    HANDLERS,
    QUEUE_HANDLERS,
    FAILOVER,
    FAILOVER_TUNED,
    CONTROLLER,
    REPLICATION,
    CLUSTER_PARTITIONS,
    MOVES,
    /// Stands for all parts after it, each of which runs the [Shape] of its name.
    SHAPES,
    SMALL_BATCHES,
    WIDE,
    SINGLE,
    CROWD,
    BULK,
    TINY_RECORDS,
    LZ4,
    ZSTD,
    STEADY,
    PIPELINE,
    TRICKLE,
    FAN_OUT,
    CATCH_UP,
    REPLICATED_SMALL_BATCHES;

    /// Whether the part runs without `--only`. These parts come first.
    boolean isDefault() {
      return compareTo(FAILOVER) < 0;
    }

    boolean isShape() {
      return compareTo(SHAPES) > 0;
    }

    /// The parts that this name stands for.
    List<PartName> members() {
      return this == SHAPES
          ? Arrays.stream(values()).filter(PartName::isShape).toList()
          : List.of(this);
    }

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  @Option(
      names = "--only",
      split = ",",
      description =
          "Parts to run: ${COMPLETION-CANDIDATES}. Default: those before failover."
              + " Consume includes produce. Shapes stands for all parts after it.")
  private List<PartName> only =
      Arrays.stream(PartName.values()).filter(PartName::isDefault).toList();

  @Option(
      names = "--brokers",
      split = ",",
      converter = BrokerKindConverter.class,
      description =
          "millrace-fsync, millrace-replicated, kafka, kafka-flush (flush.messages=1, for"
              + " orientation), millrace-no-journal. Default: the first three.")
  private List<BrokerKind> brokers =
      List.of(BrokerKind.MILLRACE_FSYNC, BrokerKind.MILLRACE_REPLICATED, BrokerKind.KAFKA);

  @Option(names = "--rounds", description = "Default: ${DEFAULT-VALUE}.")
  private int rounds = 3;

  @Option(
      names = "--size",
      description = "GB (10^9 bytes) to produce and consume per round. Default: ${DEFAULT-VALUE}.")
  private double size = 2;

  @Option(names = "--partitions", description = "Default: ${DEFAULT-VALUE}.")
  private int partitions = 2000;

  @Option(
      names = "--members",
      description = "Members of the group, on twice as many partitions. Default: ${DEFAULT-VALUE}.")
  private int members = 200;

  @Option(names = "--idle-groups", description = "Default: ${DEFAULT-VALUE}.")
  private int idleGroups = 10_000;

  @Option(
      names = "--offset-commits",
      description = "Number of commits in the offsets part. Default: ${DEFAULT-VALUE}.")
  private long offsetCommits = 1_000_000;

  @Option(
      names = "--latency-seconds",
      description =
          "Measured time per round of latency, commits and transactions, after half of it as"
              + " warm-up. Each workload lasts about half as long. Also the measured time of"
              + " steady, pipeline, trickle and each half of moves. Default: ${DEFAULT-VALUE}.")
  private int latencySeconds = 30;

  @Option(
      names = "--idle-seconds",
      description =
          "Wait before memory and CPU of an idle broker are read. Default: ${DEFAULT-VALUE}.")
  private int idleSeconds = 10;

  @Option(
      names = "--kills",
      description = "Kills per round of failover and controller. Default: ${DEFAULT-VALUE}.")
  private int kills = 20;

  @Option(
      names = "--metadata-partitions",
      description =
          "Partitions in the metadata when the controller is killed. Default: ${DEFAULT-VALUE}.")
  private int metadataPartitions = 1000;

  @Option(
      names = "--cluster-partitions",
      description = "Partitions with three replicas each. Default: ${DEFAULT-VALUE}.")
  private int clusterPartitions = 2000;

  @Option(
      names = "--move-rate",
      description = "Throttle of moves in MB/s per node, 0 for none. Default: ${DEFAULT-VALUE}.")
  private int moveRate = 50;

  @Option(
      names = "--warm-seconds",
      description = "Warm-up of each shape, with the same load. Default: ${DEFAULT-VALUE}.")
  private int warmSeconds = 25;

  @Option(
      names = "--shape-seconds",
      description =
          "Measured time of each shape but steady, pipeline and trickle. Default: ${DEFAULT-VALUE}.")
  private int shapeSeconds = 8;

  @Mixin private Deployment deployment = new Deployment();
  @Mixin private ChartOptions charts = new ChartOptions();

  @Option(
      names = "--cloud",
      description = "Imitates a network volume: " + SlowFsync.EFFECT + ". Needs cc.")
  private boolean cloud;

  @Option(
      names = "--work",
      description = "Folder for the brokers' data. Default: lab/bench/target/run.")
  private Path work = Path.of("");

  @Option(
      names = "--before",
      paramLabel = "CHECKOUT",
      description =
          "Another checkout, which is measured in mode fsync too, for a column of ratios.")
  private @Nullable Path before;

  @Option(
      names = "--after",
      paramLabel = "CHECKOUT",
      description = "The checkout whose Millrace is measured. Default: this one.")
  private @Nullable Path after;

  private final Repository repository = Repository.find();
  private Map<String, String> environment = Map.of();

  @Override
  public Integer call() throws Exception {
    for (Path checkout : Arrays.asList(before, after)) {
      if (checkout != null && !Files.isExecutable(repository.at(checkout).launcher())) {
        System.err.println(checkout + " has no bin/millrace. Name the root of a checkout.");
        return 2;
      }
    }
    only = only.stream().flatMap(name -> name.members().stream()).toList();
    Optional<String> problem =
        charts
            .problemWith(
                only.stream()
                    .filter(PartName::isShape)
                    .map(name -> Shape.valueOf(name.name()))
                    .toList())
            .or(() -> deployment.problem(only.stream().allMatch(PartName::isShape)));
    if (problem.isPresent()) {
      System.err.println(problem.get());
      return 2;
    }
    if (warmSeconds < 0 || shapeSeconds < 1) {
      System.err.printf(
          "--warm-seconds is %d and --shape-seconds %d. They must be at least 0 and 1.%n",
          warmSeconds, shapeSeconds);
      return 2;
    }
    if (latencySeconds < 1 || moveRate < 0) {
      System.err.printf(
          "--latency-seconds is %d and --move-rate %d. They must be at least 1 and 0.%n",
          latencySeconds, moveRate);
      return 2;
    }
    if (before != null) {
      brokers = Stream.concat(brokers.stream(), Stream.of(BrokerKind.MILLRACE_BEFORE)).toList();
    }
    String stamp = Instant.now().toString().replaceAll("[:.]", "-");
    Path target = repository.root().resolve("lab/bench/target");
    Path folder = target.resolve(cloud ? "results/cloud" : "results");
    Path runs = work.toString().isEmpty() ? target.resolve("run") : work.toAbsolutePath();
    if (cloud) {
      try {
        environment = SlowFsync.build("cc", runs);
      } catch (IOException e) {
        System.err.println("--cloud: " + e.getMessage());
        return 2;
      }
    }
    var results = new Results(folder.resolve(stamp + ".jsonl"));
    Map<PartName, Job> parts = jobs();
    if (parts.containsKey(PartName.START) || parts.containsKey(PartName.PARTITIONS)) {
      warmClientUp(runs);
    }
    boolean complete = true;
    for (int round = 1; round <= rounds; round++) {
      for (var part : parts.entrySet()) {
        for (BrokerKind kind : rotated(round)) {
          complete &= run(round, kind, part.getKey(), part.getValue(), runs, results);
        }
      }
    }
    String report = heading() + "\n" + Table.of(results, brokers);
    Path table = folder.resolve(stamp + ".md");
    Files.writeString(table, report);
    System.out.println(
        "\n"
            + report
            + "\nTable: "
            + table
            + "\nEvery sample: "
            + folder.resolve(stamp + ".jsonl"));
    for (var chart : charts.files().entrySet()) {
      if (chart.getKey().hasData(results)) {
        chart.getKey().write(results, chart.getValue());
        System.out.println("Chart: " + chart.getValue());
      }
    }
    return complete ? 0 : 1;
  }

  /// Runs a part with what it needs.
  private interface Job {
    void run(BrokerKind kind, Path folder, Part.Recorder recorder) throws Exception;
  }

  private Map<PartName, Job> jobs() {
    var parts = new EnumMap<PartName, Job>(PartName.class);
    for (PartName name : only) {
      // Consuming includes producing.
      if (name != PartName.PRODUCE || !only.contains(PartName.CONSUME)) {
        parts.put(name, job(name));
      }
    }
    return parts;
  }

  private Repository checkoutOf(BrokerKind kind) {
    Path other = kind == BrokerKind.MILLRACE_BEFORE ? before : after;
    return other == null || !kind.isMillrace() ? repository : repository.at(other);
  }

  private Job alone(Part part) {
    return (kind, folder, recorder) -> {
      try (var broker = kind.create(checkoutOf(kind), folder, Map.of(), environment)) {
        part.run(broker, recorder);
      }
    };
  }

  private static Job onlyMillrace(Job job) {
    return (kind, folder, recorder) -> {
      if (kind.isMillrace()) {
        job.run(kind, folder, recorder);
      }
    };
  }

  private Job clustered(ClusterPart part) {
    return (kind, folder, recorder) -> {
      try (var cluster =
          kind.createCluster(checkoutOf(kind), folder, part.settings(), environment)) {
        part.run(cluster, recorder);
      }
    };
  }

  private Job job(PartName name) {
    Duration warmUp = Duration.ofSeconds(latencySeconds / 2);
    Duration measured = Duration.ofSeconds(latencySeconds);
    Duration idle = Duration.ofSeconds(idleSeconds);
    return switch (name) {
      case PRODUCE -> alone(new ThroughputPart(repository, size, false));
      case CONSUME -> alone(new ThroughputPart(repository, size, true));
      case WORKLOADS -> alone(new WorkloadsPart(repository, warmUp));
      case START -> alone(new StartPart(idle));
      case LATENCY -> alone(new LatencyPart(repository, warmUp, measured));
      case PARTITIONS -> alone(new PartitionsPart(partitions));
      case COMPACTION -> alone(new CompactionPart(size / 2));
      case GROUPS -> alone(new GroupsPart(repository, members));
      case COMMITS -> alone(new CommitsPart(warmUp, measured));
      case QUEUE -> alone(new QueuePart());
      case SCHEDULED -> onlyMillrace(alone(new ScheduledPart()));
      case OFFSETS -> alone(new OffsetsPart(offsetCommits));
      case TRANSACTIONS -> alone(new TransactionsPart(repository, warmUp, measured));
      case CLIENTS -> alone(new ClientsPart(warmUp));
      case HANDLERS -> alone(new HandlersPart());
      case QUEUE_HANDLERS -> alone(new QueueHandlersPart());
      case IDLE_GROUPS -> alone(new IdleGroupsPart(idleGroups, idle, measured));
      case FAILOVER -> clustered(FailoverPart.withDefaults(kills));
      case FAILOVER_TUNED -> clustered(FailoverPart.tuned(kills));
      case CONTROLLER -> clustered(new ControllerPart(metadataPartitions, kills));
      case REPLICATION -> clustered(new ReplicationPart(repository, size, idle));
      case CLUSTER_PARTITIONS -> clustered(new ClusterPartitionsPart(clusterPartitions));
      case MOVES ->
          clustered(
              new MovesPart(Duration.ofSeconds(warmSeconds), measured, moveRate * 1_000_000L));
      case SMALL_BATCHES,
          WIDE,
          SINGLE,
          CROWD,
          BULK,
          TINY_RECORDS,
          LZ4,
          ZSTD,
          STEADY,
          PIPELINE,
          TRICKLE,
          FAN_OUT,
          CATCH_UP ->
          shapeJob(name, 1);
      case REPLICATED_SMALL_BATCHES -> shapeJob(name, ClusterView.NODES);
      case SHAPES -> throw new IllegalArgumentException(name + " is a group of parts");
    };
  }

  private Job shapeJob(PartName name, int minNodes) {
    Shape shape = Shape.valueOf(name.name());
    int seconds = shape.isForLatency() ? latencySeconds : shapeSeconds;
    var part = new ShapePart(shape, Duration.ofSeconds(warmSeconds), Duration.ofSeconds(seconds));
    return (kind, folder, recorder) ->
        deployment.run(part, minNodes, kind, checkoutOf(kind), folder, environment, recorder);
  }

  /// The brokers, rotated so that each round starts with a different one.
  private List<BrokerKind> rotated(int round) {
    var order = new ArrayList<>(brokers);
    Collections.rotate(order, round - 1);
    return order;
  }

  /// Starts a broker once without recording anything, so that the JIT compiles the client in this
  /// JVM first.
  private void warmClientUp(Path runs) throws Exception {
    for (int i = 0; i < 2; i++) {
      for (BrokerKind kind : brokers) {
        Path folder = runs.resolve("warm-up-" + kind.id());
        deleteRecursively(folder);
        try (var broker = kind.create(checkoutOf(kind), folder, Map.of())) {
          new StartPart(Duration.ZERO).run(broker, (_, _) -> {});
        }
        deleteRecursively(folder);
      }
    }
  }

  /// Returns whether the part succeeded. A failure is printed, and does not end the comparison.
  private boolean run(
      int round, BrokerKind kind, PartName name, Job job, Path runs, Results results)
      throws IOException {
    Path folder = runs.resolve(kind.id());
    deleteRecursively(folder);
    try {
      job.run(
          kind,
          folder,
          (measure, value) -> {
            System.out.printf(
                "round %d  %-20s %s: %s%n",
                round, kind.id(), measure.title(), measure.format(value));
            results.add(new Results.Sample(round, kind, measure, value));
          });
    } catch (Exception e) {
      System.err.printf("round %d  %s: %s failed: %s%n", round, kind.id(), name, e);
      e.printStackTrace();
      return false;
    }
    deleteRecursively(folder);
    return true;
  }

  private String heading() throws IOException {
    String cpu =
        Files.readAllLines(Path.of("/proc/cpuinfo")).stream()
            .filter(line -> line.startsWith("model name"))
            .findFirst()
            .map(line -> line.replaceFirst(".*: ", ""))
            .orElse("unknown CPU");
    String load =
        only.stream().allMatch(name -> name.isShape() || name == PartName.MOVES)
            ? "each shape for %d s (%d s for latency) after a warm-up of %d s"
                .formatted(shapeSeconds, latencySeconds, warmSeconds)
            : "records of 1 KB, batches of 64 KB, " + size + " GB";
    return """
        ## Millrace beside Apache Kafka %s

        `acks=all`, %s; durability mode in the heading of each column.
        %d rounds, brokers in turn, fresh directories; client on the same machine.
        %d × %s, JDK %s, %s
        """
        .formatted(
            repository.kafkaVersion(),
            load + deployment.describe() + (cloud ? "; " + SlowFsync.EFFECT : ""),
            rounds,
            Runtime.getRuntime().availableProcessors(),
            cpu,
            Runtime.version(),
            Instant.now());
  }

  private static void deleteRecursively(Path folder) throws IOException {
    if (!Files.exists(folder)) {
      return;
    }
    try (Stream<Path> paths = Files.walk(folder)) {
      for (Path path : paths.toList().reversed()) {
        Files.delete(path);
      }
    }
  }

  static final class BrokerKindConverter implements picocli.CommandLine.ITypeConverter<BrokerKind> {
    @Override
    public BrokerKind convert(String value) {
      for (BrokerKind kind : BrokerKind.values()) {
        if (kind != BrokerKind.MILLRACE_BEFORE && kind.id().equals(value)) {
          return kind;
        }
      }
      throw new picocli.CommandLine.TypeConversionException("no broker of this name: " + value);
    }
  }
}
