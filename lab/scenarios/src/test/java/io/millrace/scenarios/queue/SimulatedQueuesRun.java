package io.millrace.scenarios.queue;

import io.millrace.broker.fixture.ClusterAdmin;
import io.millrace.broker.fixture.ClusterHistory;
import io.millrace.broker.fixture.ProductClients;
import io.millrace.broker.fixture.ReplicaBatches;
import io.millrace.broker.fixture.SimulatedCluster;
import io.millrace.broker.fixture.SimulatedProgram;
import io.millrace.broker.fixture.SimulatedSeeds;
import io.millrace.checker.Report;
import io.millrace.checker.queue.QueueChecker;
import io.millrace.checker.queue.QueueHistory;
import io.millrace.cluster.topics.StateTopics;
import io.millrace.host.Tasks;
import io.millrace.metadata.Partition;
import io.millrace.metadata.Topic;
import io.millrace.protocol.TopicPartition;
import io.millrace.scenarios.cluster.ClusterNemesis;
import io.millrace.scenarios.queue.QueueSetup.Feature;
import io.millrace.simulator.SimulatedHost;
import io.millrace.simulator.Simulation;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/// A share group on three nodes under faults, judged by [QueueChecker].
///
/// Producers, members and an operator work while [ClusterNemesis] injects faults and leaders move.
/// Then all faults are healed, and the group must finish every record within a bounded time.
public final class SimulatedQueuesRun {
  private static final int NODES = 3;
  private static final int MEMBERS = 4;
  private static final Duration RECOVERY = Duration.ofSeconds(90);

  /// The time in which the group must finish all records, once the cluster is whole.
  private static final Duration DRAIN = Duration.ofMinutes(2);

  private static final List<String> MOVED_TOPICS =
      List.of(
          QueueSetup.TOPIC,
          QueueSetup.TOPIC,
          StateTopics.SHARE_STATE,
          QueueSetup.DEAD_LETTER_TOPIC);

  private final Simulation simulation;
  private final SplittableRandom random;
  private final QueueSetup setup;
  private final SimulatedCluster cluster;

  /// Has only the notes about faults.
  private final ClusterHistory notes;

  private final QueueWitness witness;
  private final QueueOperator operator;
  private final ClusterAdmin admin;
  private final ClusterNemesis nemesis;
  private final List<SimulatedProgram> sources = new ArrayList<>();
  private final List<SimulatedProgram> members = new ArrayList<>();
  private final List<String> clientHosts = new ArrayList<>();

  private SimulatedQueuesRun(Simulation simulation, SimulatedCluster.Seams seams) {
    this.simulation = simulation;
    this.random = new SplittableRandom(simulation.seed());
    this.setup = QueueSetup.of(simulation.seed());
    this.cluster =
        new SimulatedCluster(
            simulation, NODES, NODES, List.of(Path.of("/data")), setup.brokerSettings(), seams);
    this.notes = new ClusterHistory(simulation, List.of(QueueSetup.TOPIC), QueueSetup.PARTITIONS);
    this.witness = new QueueWitness(simulation, cluster, new QueueHistory(setup.rules()));
    this.operator = new QueueOperator(simulation.host("operator"), cluster, setup, witness);
    this.admin =
        new ClusterAdmin(simulation.host("admin"), cluster.addresses(), notes, NODES, NODES);
    addClients();
    this.nemesis = new ClusterNemesis(simulation, cluster, notes, admin, clientHosts);
  }

  /// Runs seeds, one or a range: `1 5 100-200`.
  public static void main(String[] seeds) {
    SimulatedSeeds.run(seeds, SimulatedQueuesRun::run);
  }

  /// Runs a seed and says what happened.
  public static SimulatedSeeds.Result run(long seed) {
    return SimulatedSeeds.replayable(
        SimulatedQueuesTest.class,
        seed,
        () -> {
          try (Simulation simulation = new Simulation(seed)) {
            SimulatedQueuesRun run =
                new SimulatedQueuesRun(simulation, SimulatedCluster.Seams.NONE);
            Report report = run.run();
            if (!report.isClean()) {
              throw run.failure(report.toString());
            }
            return new SimulatedSeeds.Result(simulation.traceHash(), run.summary());
          }
        });
  }

  /// Runs a seed with hooks between the parts of the nodes, and returns the checker's report.
  static Report check(long seed, SimulatedCluster.Seams seams) {
    try (Simulation simulation = new Simulation(seed)) {
      return new SimulatedQueuesRun(simulation, seams).run();
    }
  }

  private String summary() {
    return "%s, %.0f s, %d steps, %s, %s"
        .formatted(
            witness.history.summary(),
            simulation.nanos() / 1e9,
            simulation.steps(),
            setup,
            nemesis.counts());
  }

  private AssertionError failure(String what) {
    StringBuilder text = new StringBuilder(what).append('\n').append(summary());
    notes.history().events().forEach(event -> text.append("\n  ").append(event));
    return new AssertionError(text.toString());
  }

  private void addClients() {
    add(sources, "producer", (host, stopped) -> producer(host).run(stopped));
    if (setup.has(Feature.TRANSACTIONS)) {
      add(sources, "transactions", (host, stopped) -> producer(host).runTransactions(stopped));
    }
    if (setup.has(Feature.REDRIVE)) {
      add(sources, "operator", (_, stopped) -> operator.redrive(stopped));
    }
    for (int i = 1; i <= MEMBERS; i++) {
      add(
          members,
          "member" + i,
          (host, stopped) ->
              new QueueMember(host, cluster.addresses(), setup, witness).run(stopped));
    }
  }

  private QueueProducer producer(SimulatedHost host) {
    return new QueueProducer(
        new ProductClients(cluster.addresses()).connect(host), host, setup, witness);
  }

  private void add(List<SimulatedProgram> programs, String host, SimulatedProgram.Body body) {
    clientHosts.add(host);
    programs.add(new SimulatedProgram(simulation, host, body));
  }

  private Report run() {
    cluster.start(RECOVERY);
    await("the cluster is whole", RECOVERY, cluster::isWhole);
    operate("the queue is created", operator::create);
    sources.forEach(SimulatedProgram::start);
    members.forEach(SimulatedProgram::start);
    pass(random.nextInt(2_000));
    // A node without a log is like a new one. It would join controllers that have lost their disks,
    // and be refused once they have them back.
    await(
        "every node has a log",
        RECOVERY,
        () ->
            cluster.nodes().stream()
                .allMatch(
                    node ->
                        ReplicaBatches.find(
                                node, new TopicPartition(QueueSetup.DEAD_LETTER_TOPIC, 0))
                            .isPresent()));

    long firstFaultMs = witness.wallMs();
    for (int turn = 8 + random.nextInt(10); turn > 0; turn--) {
      if (setup.has(Feature.FAULTS)) {
        disturbCluster();
      }
      disturbMember();
      pass(50 + random.nextInt(1_500));
    }
    if (setup.has(Feature.FAULTS)) {
      witness.history.faultsBegin(firstFaultMs + witness.lowestSkewMs());
    }

    notes.note("heal");
    witness.alignClocks();
    sources.forEach(SimulatedProgram::stop);
    members.forEach(SimulatedProgram::start);
    await(
        "the cluster is whole",
        RECOVERY,
        () -> {
          nemesis.heal();
          pass(800);
          return cluster.isWhole();
        });
    await("the producers end", RECOVERY, () -> SimulatedProgram.haveEnded(sources));
    operate("the lag is known", () -> operator.awaitFinished(DRAIN));
    members.forEach(SimulatedProgram::kill);
    operate("everything is read", operator::readAll);
    return QueueChecker.check(witness.history);
  }

  private void disturbCluster() {
    if (random.nextInt(3) > 0) {
      nemesis.disturb();
      witness.readClocks();
    }
    switch (random.nextInt(10)) {
      case 0, 1, 2 -> moveLeader();
      case 3 -> deposeLeader();
      default -> {}
    }
  }

  private TopicPartition somePartition() {
    return new TopicPartition(
        MOVED_TOPICS.get(random.nextInt(MOVED_TOPICS.size())),
        random.nextInt(QueueSetup.PARTITIONS));
  }

  /// Cuts a leader off from the other nodes until after it is replaced. Clients still reach it.
  private void deposeLeader() {
    int leader =
        cluster
            .image()
            .partition(somePartition())
            .map(Partition::leader)
            .orElse(Partition.NO_LEADER);
    if (leader == Partition.NO_LEADER) {
      return;
    }
    String name = cluster.node(leader).name();
    Duration duration = Duration.ofMillis(2_500 + random.nextInt(3_000));
    notes.note("DEPOSE " + name + " for " + duration);
    List<String> others =
        cluster.nodes().stream()
            .map(SimulatedCluster.Node::name)
            .filter(other -> !other.equals(name))
            .toList();
    others.forEach(other -> simulation.network().cut(name, other));
    SimulatedHost timer = simulation.host("timer");
    timer
        .tasks()
        .start(
            "heal",
            () -> {
              timer.clock().sleep(duration);
              others.forEach(other -> simulation.network().heal(name, other));
            });
  }

  /// Makes another replica the preferred leader of a partition, and elects it.
  private void moveLeader() {
    TopicPartition partition = somePartition();
    List<Integer> replicas = new ArrayList<>(IntStream.rangeClosed(1, NODES).boxed().toList());
    Collections.shuffle(replicas, random);
    notes.note("MOVE " + partition + " " + replicas);
    admin.reassign(partition, replicas);
    pass(50);
    admin.electLeaders();
  }

  private void disturbMember() {
    SimulatedProgram member = members.get(random.nextInt(members.size()));
    switch (random.nextInt(16)) {
      case 0 -> member.kill();
      case 1 -> member.stop();
      case 2 -> member.suspend();
      default -> member.start();
    }
  }

  private void pass(int millis) {
    simulation.runFor(Duration.ofMillis(millis));
  }

  private void operate(String what, Tasks.Body step) {
    await(
        what,
        RECOVERY.plus(DRAIN),
        simulation.host("operator").tasks().start("operate", step)::isDone);
  }

  private void await(String what, Duration limit, BooleanSupplier done) {
    long endNanos = simulation.nanos() + limit.toNanos();
    while (!done.getAsBoolean()) {
      if (simulation.nanos() > endNanos) {
        throw failure(
            "liveness: it takes more than %s until %s%s\n%s"
                .formatted(limit, what, partitions(), simulation.describeTasks()));
      }
      pass(100);
    }
  }

  private String partitions() {
    StringBuilder text = new StringBuilder();
    for (Topic topic : cluster.image().topics().all()) {
      topic
          .partitions()
          .forEach(
              (index, partition) ->
                  text.append("\n  %s-%d %s".formatted(topic.name(), index, partition)));
    }
    return text.toString();
  }
}
