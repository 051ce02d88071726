package io.millrace.scenarios.cluster;

import io.millrace.broker.fixture.ClientWire.Tap;
import io.millrace.broker.fixture.ClusterAdmin;
import io.millrace.broker.fixture.ClusterHistory;
import io.millrace.broker.fixture.ProductClients;
import io.millrace.broker.fixture.ReplicaBatches;
import io.millrace.broker.fixture.SimulatedCluster;
import io.millrace.broker.fixture.SimulatedProgram;
import io.millrace.broker.fixture.SimulatedSeeds;
import io.millrace.checker.Checker;
import io.millrace.checker.Event;
import io.millrace.checker.Report;
import io.millrace.client.Client;
import io.millrace.client.record.StoredRecord;
import io.millrace.host.Tasks;
import io.millrace.metadata.Topic;
import io.millrace.protocol.TopicPartition;
import io.millrace.replication.HostedPartition;
import io.millrace.scenarios.workload.OffsetHistory;
import io.millrace.scenarios.workload.ProductOffsets;
import io.millrace.simulator.SimulatedHost;
import io.millrace.simulator.Simulation;
import io.millrace.workloads.ProductConsumers;
import io.millrace.workloads.ProductGroup;
import io.millrace.workloads.ProductPipeline;
import io.millrace.workloads.ProductProducer;
import io.millrace.workloads.ProductReader;
import io.millrace.workloads.ProductTransactions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A cluster under every kind of fault, with clients that record what they see.
///
/// In the safety phase anything may be down, isolated, slow or broken, and what clients were told
/// must stay true. In the liveness phase all faults are healed, and the cluster must recover within
/// a bounded time and keep serving. Finally everything is read again, and the checker verifies the
/// history. Invariants are checked throughout.
///
/// The clients are Millrace's own. Two of them are members of a group, and keep joining and
/// leaving. The seed selects the group's protocol, and whether it processes at least once or
/// exactly once.
public final class SimulatedClusterRun {
  private static final List<String> TOPICS = List.of("a", "b");
  private static final int PARTITIONS = 2;
  private static final int REPLICAS = 3;

  static final String GROUP = "group";

  /// The topic that the group reads.
  private static final String INPUT = "a";

  /// The topic that the group writes, if it works exactly once.
  private static final String OUTPUT = "copies";

  /// The cluster must recover within this time after the faults are healed.
  private static final Duration RECOVERY = Duration.ofSeconds(90);

  /// How often invariants are checked, in steps.
  private static final int CHECK_STEPS = 40;

  private static final long MAX_STEPS = 5_000_000;

  private final Simulation simulation;
  private final SplittableRandom random;
  private final SimulatedCluster cluster;
  private final ClusterHistory history;
  private final ClusterInvariants invariants;
  private final ClusterNemesis nemesis;
  private final ClusterAdmin admin;
  private final ProductClients product;
  private final OffsetHistory offsets;
  private final boolean isExactlyOnce;
  private final ProductGroup group;
  private final List<SimulatedProgram> clients = new ArrayList<>();
  private final List<SimulatedProgram> members = new ArrayList<>();
  private final List<String> clientHosts = new ArrayList<>();

  private final Variant variant;
  private final Optional<ClusterTiering> tiering;

  /// What a run does with an object store.
  enum Variant {
    LOCAL,
    TIERED,
    /// Tiered, and all nodes are lost at the end of the safety phase.
    DISASTER
  }

  private SimulatedClusterRun(
      Simulation simulation, SimulatedCluster.Seams seams, Variant variant) {
    this.variant = variant;
    this.simulation = simulation;
    this.random = new SplittableRandom(simulation.seed());
    int brokers = 3 + random.nextInt(3);
    int voters = brokers < 5 || random.nextBoolean() ? 3 : 5;
    this.cluster =
        new SimulatedCluster(
            simulation, brokers, voters, directories(simulation.seed()), settings(), seams);
    this.history = new ClusterHistory(simulation, TOPICS, PARTITIONS);
    this.invariants = new ClusterInvariants(cluster);
    this.tiering =
        variant == Variant.LOCAL
            ? Optional.empty()
            : Optional.of(new ClusterTiering(simulation, cluster, history));
    this.product = new ProductClients(cluster.addresses());
    this.offsets = new OffsetHistory(history, cluster);
    this.isExactlyOnce = simulation.seed() % 4 == 3;
    this.group =
        isExactlyOnce
            ? new ProductPipeline(
                GROUP,
                INPUT,
                history,
                List.of(new ProductPipeline.Output(OUTPUT, 1)),
                ProductPipeline.Flaw.NONE)
            : new ProductConsumers(GROUP, INPUT, history);
    this.admin =
        new ClusterAdmin(simulation.host("admin"), cluster.addresses(), history, brokers, REPLICAS);
    addClients();
    this.nemesis = new ClusterNemesis(simulation, cluster, history, admin, clientHosts);
  }

  /// Every third seed gives each node two disks.
  private static List<Path> directories(long seed) {
    return seed % 3 == 2
        ? List.of(Path.of("/data/first"), Path.of("/data/second"))
        : List.of(Path.of("/data"));
  }

  private static Map<String, String> settings() {
    Map<String, String> settings = ProductGroup.brokerSettings();
    settings.put("default.replication.factor", "3");
    settings.put("min.insync.replicas", "2");
    settings.put("offsets.topic.replication.factor", "3");
    settings.put(
        "offsets.topic.num.partitions", Integer.toString(SimulatedCluster.STATE_PARTITIONS));
    settings.put("transaction.state.log.replication.factor", "3");
    settings.put("transaction.state.log.min.isr", "2");
    settings.put(
        "transaction.state.log.num.partitions",
        Integer.toString(SimulatedCluster.STATE_PARTITIONS));
    settings.put("replica.lag.time.max.ms", "2000");
    settings.put("auto.create.topics.enable", "false");
    settings.put("log.index.interval.bytes", "256");
    settings.put("log.index.size.max.bytes", "240");
    settings.put("log.journal.bytes", "65536");
    settings.put("log.scrub.interval.ms", "10000");
    settings.put("log.max.open.files", "16");
    settings.put("disk.stall.timeout.ms", "2000");
    settings.put("balancer.quiet.ms", "1000");
    settings.put("balancer.restore.after.ms", "5000");
    return settings;
  }

  /// Runs seeds, one or a range: `1 5 100-200`.
  public static void main(String[] seeds) {
    SimulatedSeeds.run(seeds, SimulatedClusterRun::run);
  }

  /// Runs a seed and says what happened.
  public static SimulatedSeeds.Result run(long seed) {
    return run(seed, SimulatedCluster.Seams.NONE);
  }

  /// Runs a seed with hooks between the parts of the nodes.
  public static SimulatedSeeds.Result run(long seed, SimulatedCluster.Seams seams) {
    return run(SimulatedClusterTest.class, seed, seams, Variant.LOCAL);
  }

  /// Runs one seed.
  ///
  /// @param test the class that replays the seed
  public static SimulatedSeeds.Result run(
      Class<?> test, long seed, SimulatedCluster.Seams seams, Variant variant) {
    return SimulatedSeeds.replayable(
        test,
        seed,
        () -> {
          try (Simulation simulation = new Simulation(seed).limitSteps(MAX_STEPS)) {
            SimulatedClusterRun run = new SimulatedClusterRun(simulation, seams, variant);
            try {
              return run.run();
            } catch (AssertionError e) {
              throw run.described(e);
            }
          }
        });
  }

  private AssertionError described(AssertionError failure) {
    StringBuilder text = new StringBuilder(String.valueOf(failure.getMessage()));
    text.append("\nFaults: ").append(nemesis.counts());
    List<Event> events = history.history().events();
    text.append("\nThe last events:");
    events.stream()
        .filter(event -> event.process() < 0)
        .skip(Math.max(0, events.stream().filter(event -> event.process() < 0).count() - 12))
        .forEach(event -> text.append("\n  ").append(event));
    return new AssertionError(text.toString(), failure);
  }

  private SimulatedSeeds.Result run() {
    cluster.start(RECOVERY);
    simulation.run(simulation.host("admin"), "create topics", this::createTopics);
    if (variant == Variant.DISASTER) {
      await("the backup has the topics", tiering.orElseThrow().backedUp(), RECOVERY);
    }
    clients.forEach(SimulatedProgram::start);
    members.forEach(SimulatedProgram::start);
    int turns = 8 + random.nextInt(20);
    for (int turn = 0; turn < turns; turn++) {
      pass(Duration.ofMillis(50 + random.nextInt(2_000)));
      nemesis.disturb();
      tiering.ifPresent(ClusterTiering::disturb);
      disturbMember();
    }
    if (variant == Variant.DISASTER) {
      return endInDisaster(tiering.orElseThrow());
    }
    members.forEach(SimulatedProgram::start);
    recover();
    int before = history.successes();
    pass(Duration.ofSeconds(3));
    if (history.successes() == before) {
      throw new AssertionError("nothing succeeds after the heal");
    }
    stop("the clients end", clients);
    await("all replicas are in sync", cluster::isWhole, RECOVERY);
    tiering.ifPresent(ClusterTiering::countColdRecords);
    readAll();
    checkReplicasAgree();
    tiering.ifPresent(this::checkStore);
    int operations = history.check();
    return new SimulatedSeeds.Result(
        simulation.traceHash(),
        "%d brokers, %d of %d operations succeeded, %.0f s, %d steps, %d elections, %d checks, %s"
            .formatted(
                cluster.nodes().size(),
                history.successes(),
                operations,
                simulation.nanos() / 1e9,
                simulation.steps(),
                cluster.quorum().elections(),
                invariants.checks(),
                counts()));
  }

  private String counts() {
    return nemesis.counts() + tiering.map(each -> " " + each.invariants().counts()).orElse("");
  }

  private void checkStore(ClusterTiering store) {
    store.alignClocks();
    await("the backup has caught up", store.backedUp(), RECOVERY);
    await("the orphans are swept", store::hasNoOrphans, RECOVERY);
    store.checkExtents();
  }

  private SimulatedSeeds.Result endInDisaster(ClusterTiering store) {
    pass(Duration.ofMillis(random.nextInt(2_000)));
    history.note("disaster");
    clients.forEach(SimulatedProgram::kill);
    members.forEach(SimulatedProgram::kill);
    nemesis.heal();
    store.heal();
    Report report = Checker.check(history.history());
    if (!report.isClean()) {
      throw new AssertionError(report.toString());
    }
    long restored =
        new ClusterDisaster(simulation, cluster, history, store)
            .restore(
                group instanceof ProductPipeline pipeline
                    ? Optional.of(pipeline)
                    : Optional.empty());
    store.invariants().count(StoreInvariants.Activity.RESTORED, restored);
    return new SimulatedSeeds.Result(
        simulation.traceHash(),
        "disaster after %d operations, %s".formatted(report.operations(), counts()));
  }

  private void createTopics() throws InterruptedException {
    Supplier<Map<String, String>> settings =
        () -> tiering.map(ClusterTiering::topicSettings).orElse(Map.of());
    admin.create(TOPICS, PARTITIONS, settings);
    if (isExactlyOnce) {
      admin.create(List.of(OUTPUT), 1, settings);
    }
  }

  private void addClients() {
    for (int i = 1; i <= 2; i++) {
      boolean readsCommitted = i == 1;
      String id = "t" + i;
      add(
          clients,
          "producer" + i,
          (host, stopped) ->
              new ProductProducer(product.connect(host), host, history).run(stopped));
      add(
          clients,
          "reader" + i,
          (host, stopped) ->
              new ProductReader(
                      product.connect(host, readsCommitted), host, history, readsCommitted)
                  .run(stopped));
      add(
          clients,
          "transactions" + i,
          (host, stopped) ->
              new ProductTransactions(product.connect(host), host, history, id, id).run(stopped));
      add(members, "member" + i, this::workInGroup);
    }
    add(
        clients,
        "offsets",
        (host, stopped) ->
            new ProductOffsets(connectForOffsets(host, true), host, history).run(stopped));
  }

  private void add(List<SimulatedProgram> programs, String host, SimulatedProgram.Body body) {
    clientHosts.add(host);
    programs.add(new SimulatedProgram(simulation, host, body));
  }

  private Client connectForOffsets(SimulatedHost host, boolean readsCommitted) {
    return product.connect(
        host, readsCommitted, ProductOffsets.naming(history.partitions()), offsets);
  }

  private void workInGroup(SimulatedHost host, BooleanSupplier stopped)
      throws InterruptedException {
    Tap protocol =
        simulation.seed() % 8 < 4 ? ProductClients.NEWEST : ProductClients.CLASSIC_GROUPS;
    // The history lacks the pipeline's transactions, so its offsets are checked by its output
    // alone.
    Client client =
        isExactlyOnce ? product.connect(host, protocol) : product.connect(host, protocol, offsets);
    group.run(client, host, List.of(), stopped);
  }

  private void disturbMember() {
    SimulatedProgram member = members.get(random.nextInt(members.size()));
    switch (random.nextInt(20)) {
      case 0 -> member.kill();
      case 1 -> member.stop();
      case 2 -> member.suspend();
      default -> member.start();
    }
  }

  private void stop(String what, List<SimulatedProgram> programs) {
    programs.forEach(SimulatedProgram::stop);
    await(what, () -> SimulatedProgram.haveEnded(programs), RECOVERY);
  }

  /// Lets time pass while checking the invariants.
  private void pass(Duration duration) {
    long end = simulation.nanos() + duration.toNanos();
    long[] next = {simulation.steps()};
    simulation.host("admin").tasks().start("time", () -> sleep(duration));
    simulation.runUntil(
        () -> {
          if (simulation.steps() >= next[0]) {
            next[0] = simulation.steps() + CHECK_STEPS;
            invariants.check();
            tiering.ifPresent(each -> each.invariants().checkLogs(history.partitions()));
          }
          return simulation.nanos() >= end;
        });
    tiering.ifPresent(each -> each.invariants().checkObjects());
  }

  private void sleep(Duration duration) throws InterruptedException {
    simulation.host("admin").clock().sleep(duration);
  }

  private void recover() {
    history.note("heal");
    tiering.ifPresent(ClusterTiering::heal);
    long limit = simulation.nanos() + RECOVERY.toNanos();
    while (true) {
      nemesis.heal();
      pass(Duration.ofSeconds(1));
      if (cluster.isWhole()) {
        return;
      }
      if (simulation.nanos() > limit) {
        throw notIn(RECOVERY, "the cluster becomes whole");
      }
    }
  }

  private void await(String what, BooleanSupplier done, Duration limit) {
    long end = simulation.nanos() + limit.toNanos();
    while (!done.getAsBoolean()) {
      if (simulation.nanos() > end) {
        throw notIn(limit, what);
      }
      pass(Duration.ofMillis(200));
    }
  }

  private AssertionError notIn(Duration limit, String what) {
    StringBuilder state = new StringBuilder();
    cluster
        .nodes()
        .forEach(
            node ->
                state.append(
                    "\n  %s up %s serving %s stopping %s"
                        .formatted(
                            node.name(), node.host().isUp(), node.isServing(), node.isStopping())));
    cluster
        .image()
        .brokers()
        .values()
        .forEach(b -> state.append("\n  ").append(b.id()).append(b.state()));
    for (Topic topic : cluster.image().topics().all()) {
      topic
          .partitions()
          .forEach(
              (index, partition) ->
                  state.append("\n  %s-%d %s".formatted(topic.name(), index, partition)));
    }
    return new AssertionError(
        "liveness: it takes more than %s until %s; leader of the metadata is %d%s\n%s"
            .formatted(
                limit, what, cluster.quorum().leaderId(), state, simulation.describeTasks()));
  }

  private void readAll() {
    SimulatedHost host = simulation.host("auditor");
    List<StoredRecord<byte[], byte[]>> input = new ArrayList<>();
    audit(
        "everything is read",
        () -> {
          try (Client committed = connectForOffsets(host, true);
              Client uncommitted = connectForOffsets(host, false)) {
            input.addAll(new ProductReader(committed, host, history, true).readAll());
            new ProductReader(uncommitted, host, history, false).readAll();
            new ProductOffsets(committed, host, history).fetchAll();
          }
        });
    input.removeIf(record -> !record.topic().equals(INPUT));
    audit(
        "the group has committed everything",
        () -> {
          try (Client client = product.connect(host)) {
            group.awaitCommitted(client, host, input);
          }
        });
    stop("the members leave", members);
    audit(
        "the group's results are read",
        () -> {
          try (Client client = product.connect(host)) {
            group.check(client, host, input);
          }
        });
  }

  private void audit(String what, Tasks.Body step) {
    await(what, simulation.host("auditor").tasks().start("audit", step)::isDone, RECOVERY);
  }

  /// Replicas are identical again once corruption has been found and repaired.
  private void checkReplicasAgree() {
    for (int attempt = 1; nemesis.hasDamaged() && attempt < 10; attempt++) {
      try {
        compareReplicas();
        return;
      } catch (AssertionError e) {
        pass(Duration.ofSeconds(20));
      }
    }
    compareReplicas();
  }

  /// All replicas of a partition end at the same offset, and are the same batch by batch.
  private void compareReplicas() {
    await("all replicas have everything", this::isLevel, RECOVERY);
    for (Topic topic : cluster.image().topics().all()) {
      topic
          .partitions()
          .forEach(
              (index, partition) -> {
                TopicPartition name = new TopicPartition(topic.name(), index);
                @Nullable List<String> first = null;
                for (int id : partition.replicas()) {
                  List<String> batches =
                      ReplicaBatches.of(
                          simulation,
                          cluster.node(id),
                          name,
                          log -> tiering.map(each -> each.coldBatches(log)).orElse(List.of()));
                  if (first != null && !first.equals(batches)) {
                    throw new AssertionError(
                        "%s: the replicas %s differ:\n  %s"
                            .formatted(
                                name,
                                partition.replicas(),
                                String.join("\n  ", ReplicaBatches.differences(first, batches))));
                  }
                  first = batches;
                }
              });
    }
  }

  private boolean isLevel() {
    for (Topic topic : cluster.image().topics().all()) {
      for (Map.Entry<Integer, io.millrace.metadata.Partition> entry :
          topic.partitions().entrySet()) {
        TopicPartition name = new TopicPartition(topic.name(), entry.getKey());
        long end = -1;
        for (int id : entry.getValue().replicas()) {
          Optional<HostedPartition> hosted = ReplicaBatches.find(cluster.node(id), name);
          if (hosted.isEmpty()) {
            return false;
          }
          long own = hosted.get().log().logEndOffset();
          if ((end >= 0 && own != end) || hosted.get().replica().highWatermark() != own) {
            return false;
          }
          end = own;
        }
      }
    }
    return true;
  }
}
