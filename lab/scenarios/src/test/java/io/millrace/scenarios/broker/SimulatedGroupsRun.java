package io.millrace.scenarios.broker;

import io.millrace.broker.fixture.ClientWire.Tap;
import io.millrace.broker.fixture.ClusterHistory;
import io.millrace.broker.fixture.ProductClients;
import io.millrace.broker.fixture.SimulatedBroker;
import io.millrace.broker.fixture.SimulatedProgram;
import io.millrace.broker.fixture.SimulatedSeeds;
import io.millrace.client.Client;
import io.millrace.client.record.StoredRecord;
import io.millrace.scenarios.workload.ProductOffsets;
import io.millrace.simulator.SimulatedHost;
import io.millrace.simulator.Simulation;
import io.millrace.workloads.ProductConsumers;
import io.millrace.workloads.ProductGroup;
import io.millrace.workloads.ProductProducer;
import io.millrace.workloads.ProductReader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;

/// Two groups, of the classic and of the consumer protocol, read one topic while members join,
/// leave and die, coordinators move, and the broker stops and loses power.
///
/// Checks the guarantees: the order of idempotent producers, committed offsets, and states that
/// equal their logs. Also, every record is delivered, and no partition has two owners at once.
public final class SimulatedGroupsRun {
  private static final String TOPIC = "events";
  private static final int PARTITIONS = 4;
  private static final int PRODUCERS = 2;
  private static final int MAX_MEMBERS = 4;
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  /// Ends a run that makes no progress.
  private static final long MAX_STEPS = 3_000_000;

  private final Simulation simulation;
  private final SplittableRandom random;
  private final SimulatedBroker broker;
  private final SimulatedHost auditor;
  private final LateRequests late;
  private final ClusterHistory history;
  private final List<SimulatedProgram> producers = new ArrayList<>();
  private final List<SimulatedProgram> members = new ArrayList<>();
  private final List<Group> groups = new ArrayList<>();

  /// A group, with the taps that check it.
  private record Group(
      ProductGroup work, boolean isClassic, CommitLedger ledger, PartitionOwners owners) {}

  private SimulatedGroupsRun(Simulation simulation) {
    this.simulation = simulation;
    this.random = new SplittableRandom(simulation.seed());
    this.auditor = simulation.host("auditor");
    this.broker = SimulatedBroker.ofGroups(simulation, random.split(), PARTITIONS);
    this.late = new LateRequests(simulation.host("limbo"), 15, 3_000);
    this.history = new ClusterHistory(simulation, List.of(TOPIC), PARTITIONS);
  }

  /// Runs seeds, one or a range: `1 5 100-200`.
  public static void main(String[] seeds) {
    SimulatedSeeds.run(seeds, SimulatedGroupsRun::run);
  }

  /// Runs a seed and says what happened.
  public static SimulatedSeeds.Result run(long seed) {
    return SimulatedSeeds.replayable(
        SimulatedGroupsTest.class,
        seed,
        () -> {
          try (Simulation simulation = new Simulation(seed).limitSteps(MAX_STEPS)) {
            return new SimulatedGroupsRun(simulation).run();
          }
        });
  }

  private SimulatedSeeds.Result run() {
    broker.start();
    broker.create(auditor, "classic", TOPIC);
    addGroup(
        "classic",
        true,
        random.nextBoolean() ? ProductClients.CLASSIC_GROUPS : ProductClients.EAGER_GROUPS);
    addGroup(
        "consumer",
        false,
        random.nextBoolean() ? ProductClients.RANGE_ASSIGNOR : ProductClients.NEWEST);
    for (int i = 0; i < PRODUCERS; i++) {
      producers.add(new SimulatedProgram(simulation, "producer-" + i, this::produce));
    }
    producers.forEach(SimulatedProgram::start);
    for (SimulatedProgram member : members) {
      if (random.nextInt(3) > 0) {
        member.start();
      }
    }
    int turns = 12 + random.nextInt(12);
    for (int turn = 0; turn < turns; turn++) {
      broker.pause(1_500);
      disturb();
    }
    finish();
    int operations = history.check();
    broker.moveAllCoordinators();
    long commits = groups.stream().mapToLong(group -> group.ledger.acknowledgedCommits()).sum();
    broker.stop();
    return new SimulatedSeeds.Result(
        simulation.traceHash(),
        "%d operations, %d commits, %d states compared, %d late requests"
            .formatted(operations, commits, broker.comparedStates(), late.delivered()));
  }

  private void addGroup(String name, boolean isClassic, Tap protocol) {
    Group group =
        new Group(
            new ProductConsumers(name, TOPIC, history),
            isClassic,
            new CommitLedger(name),
            new PartitionOwners(simulation));
    groups.add(group);
    SimulatedProgram.Body member =
        (host, stopped) -> {
          Client client =
              SimulatedBroker.CLIENTS.connect(host, group.ledger, group.owners.tap(host), protocol);
          group.work.run(client, host, List.of(), stopped);
        };
    for (int i = 0; i < MAX_MEMBERS; i++) {
      members.add(new SimulatedProgram(simulation, name + "-" + i, member));
    }
  }

  private void produce(SimulatedHost host, BooleanSupplier stopped) throws InterruptedException {
    Client client = SimulatedBroker.CLIENTS.connect(host, new ProduceAudit(), late.tap());
    new ProductProducer(client, host, history).run(stopped, 500);
  }

  private void disturb() {
    SimulatedProgram member = members.get(random.nextInt(members.size()));
    switch (random.nextInt(10)) {
      case 0, 1, 2 -> {
        broker.moveCoordinator();
        fetchCommitted();
      }
      case 3, 4 -> member.kill();
      case 5 -> member.stop();
      case 6, 7 -> member.start();
      case 8 -> broker.restart(random.nextBoolean());
      default -> member.suspend();
    }
  }

  /// Lets the ledgers check the committed offsets.
  private void fetchCommitted() {
    for (Group group : groups) {
      broker.audit(
          auditor,
          group.work::committed,
          ProductOffsets.naming(history.partitions()),
          group.ledger);
    }
  }

  /// The faults are over: every record has to be handled and committed.
  private void finish() {
    stop(producers);
    // Each group needs a member.
    members.getFirst().start();
    members.getLast().start();
    List<StoredRecord<byte[], byte[]>> input = new ArrayList<>();
    broker.audit(
        auditor,
        client -> input.addAll(new ProductReader(client, auditor, history, true).readAll()));
    for (Group group : groups) {
      broker.audit(
          auditor,
          client -> {
            group.work.awaitCommitted(client, auditor, input);
            group.work.check(client, auditor, input);
          },
          group.ledger);
      group.owners.requireProtocol(group.isClassic);
    }
    stop(members);
    fetchCommitted();
    simulation.run(auditor, "audit", () -> LogAudit.check(auditor, TOPIC, PARTITIONS));
  }

  private void stop(List<SimulatedProgram> programs) {
    programs.forEach(SimulatedProgram::stop);
    simulation.runUntil(() -> SimulatedProgram.haveEnded(programs), PATIENCE);
  }
}
