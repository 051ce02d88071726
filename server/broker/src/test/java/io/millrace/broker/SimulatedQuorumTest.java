package io.millrace.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.host.Deadline;
import io.millrace.metadata.Broker;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.CommandFailedException;
import io.millrace.metadata.config.BrokerConfigs;
import io.millrace.metadata.controller.ControllerRuntime;
import io.millrace.metadata.controller.node.RegisterBroker;
import io.millrace.metadata.log.Quorum;
import io.millrace.protocol.Uuid;
import io.millrace.simulator.SimulatedHost;
import io.millrace.simulator.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// The model honours the port's contract, and the controller's runtime copes with it.
@Timeout(120)
class SimulatedQuorumTest {
  private static final int SEEDS = 20 * Integer.getInteger("millrace.rounds", 1);
  private static final int NODES = 4;
  private static final int VOTERS = 3;

  /// One run: nodes that register brokers as long as one of them leads, while everything fails.
  private static final class Run implements AutoCloseable {
    final Simulation simulation;
    final SplittableRandom random;
    final SimulatedQuorum quorum;
    final TreeMap<Integer, ControllerRuntime> runtimes = new TreeMap<>();
    final TreeMap<Integer, FollowerContract> contracts = new TreeMap<>();
    final TreeSet<Integer> acknowledged = new TreeSet<>();
    int nextBroker = 1;
    int unknown;

    Run(long seed) {
      simulation = new Simulation(seed);
      random = new SplittableRandom(seed);
      List<Quorum.Voter> voters = new ArrayList<>();
      for (int id = 1; id <= VOTERS; id++) {
        voters.add(new Quorum.Voter(id, Uuid.ZERO, "CONTROLLER", "n" + id, 9093));
      }
      quorum = new SimulatedQuorum(simulation, voters);
      for (int id = 1; id <= NODES; id++) {
        start(id);
      }
    }

    SimulatedHost host(int id) {
      return simulation.host("n" + id);
    }

    void start(int id) {
      SimulatedHost host = host(id);
      host.tasks()
          .start(
              "main",
              () -> {
                var log = new FollowerContract(quorum.logFor(host, id));
                contracts.put(id, log);
                var runtime =
                    new ControllerRuntime(host, log, BrokerConfigs.read(Map.<String, String>of()));
                runtime.start();
                runtimes.put(id, runtime);
                while (true) {
                  host.clock().sleep(Duration.ofMillis(host.entropy().nextInt(60)));
                  if (runtime.isLeading()) {
                    register(host, runtime);
                  }
                }
              });
    }

    private void register(SimulatedHost host, ControllerRuntime runtime)
        throws InterruptedException {
      int broker = nextBroker++;
      var command =
          new RegisterBroker(
              broker,
              new Uuid(7, broker),
              List.of(new Broker.Endpoint("PLAINTEXT", "host" + broker, 9092, (short) 0)),
              Optional.empty(),
              List.of(new Uuid(9, broker)));
      try {
        Deadline deadline = host.clock().deadlineIn(Duration.ofSeconds(5));
        if (runtime.submit(command, deadline).outcome().isDone()) {
          acknowledged.add(broker);
          assertThat(runtime.image().broker(broker)).as("applied before the answer").isPresent();
        }
      } catch (CommandFailedException e) {
        unknown++;
      }
    }

    /// Injects or heals a fault.
    void disturb() {
      int id = 1 + random.nextInt(NODES);
      SimulatedHost host = host(id);
      int other = 1 + random.nextInt(NODES);
      switch (random.nextInt(7)) {
        case 0 -> {
          if (host.isUp()) {
            host.kill();
            host.restart();
            start(id);
          }
        }
        case 1 -> {
          if (!host.isPaused()) {
            host.pause();
          }
        }
        case 2 -> {
          if (host.isPaused()) {
            host.resume();
          }
        }
        case 3 -> {
          if (id != other) {
            simulation.network().cut("n" + id, "n" + other);
          }
        }
        case 4 -> {
          if (id != other) {
            simulation.network().cutOneWay("n" + id, "n" + other);
          }
        }
        case 5 -> simulation.network().healAll();
        default -> quorum.deposeLeader();
      }
    }

    void heal() {
      simulation.network().healAll();
      for (int id = 1; id <= NODES; id++) {
        if (host(id).isPaused()) {
          host(id).resume();
        }
      }
      quorum.calmDown();
    }

    void run() {
      for (int i = 0; i < 40; i++) {
        simulation.runFor(Duration.ofMillis(random.nextInt(800)));
        disturb();
      }
      heal();
      int before = acknowledged.size();
      simulation.runFor(Duration.ofSeconds(12));
      assertThat(acknowledged.size()).as("it goes on after the heal").isGreaterThan(before);
    }

    @Override
    public void close() {
      simulation.close();
    }
  }

  @Test
  void nothingAcknowledgedIsLostAndAllNodesAgree() {
    int elections = 0;
    int unknown = 0;
    for (long seed = 0; seed < SEEDS; seed++) {
      try (Run run = new Run(seed)) {
        run.run();
        ClusterImage image = run.quorum.image();
        assertThat(image.brokers().keySet()).as("seed %d", seed).containsAll(run.acknowledged);
        run.simulation.runUntil(
            () ->
                run.runtimes.values().stream()
                    .allMatch(runtime -> runtime.image().offset() >= image.offset()),
            Duration.ofSeconds(10));
        for (ControllerRuntime runtime : run.runtimes.values()) {
          assertThat(run.quorum.image().offset()).isGreaterThanOrEqualTo(runtime.image().offset());
          assertThat(runtime.image().brokers().headMap(image.brokers().lastKey()))
              .as("seed %d", seed)
              .isEqualTo(run.quorum.image().brokers().headMap(image.brokers().lastKey()));
        }
        elections += run.quorum.elections();
        unknown += run.unknown;
      }
    }
    assertThat(elections).as("leaders change").isGreaterThan(SEEDS * 5);
    assertThat(unknown).as("outcomes are not known").isGreaterThan(SEEDS);
  }

  @Test
  void theSameSeedGivesTheSameRun() {
    long[] hashes = new long[2];
    for (int i = 0; i < 2; i++) {
      try (Run run = new Run(99)) {
        run.run();
        hashes[i] = run.simulation.traceHash();
      }
    }
    assertThat(hashes[0]).isEqualTo(hashes[1]);
  }

  @Test
  void followersSeeEverythingThatAQuorumMayDo() {
    FollowerContract.Seen seen = new FollowerContract.Seen();
    for (long seed = 0; seed < 20; seed++) {
      try (Run run = new Run(seed)) {
        run.run();
        run.contracts.values().forEach(contract -> seen.add(contract.seen()));
      }
    }
    assertThat(seen.snapshots).isPositive();
    assertThat(seen.leaderships).isPositive();
    assertThat(seen.committedBeforeReturn).isPositive();
    assertThat(seen.committedAfterReturn).isPositive();
    assertThat(seen.neverCommitted).isPositive();
    assertThat(seen.committedAlthoughThrown).isPositive();
  }

  @Test
  void aMinorityNeitherLeadsNorLearns() {
    try (Run run = new Run(5)) {
      run.simulation.runFor(Duration.ofSeconds(5));
      for (int other = 2; other <= NODES; other++) {
        run.simulation.network().cut("n1", "n" + other);
      }
      run.simulation.runFor(Duration.ofSeconds(3));
      long known = Objects.requireNonNull(run.runtimes.get(1)).image().offset();
      run.simulation.runFor(Duration.ofSeconds(10));
      assertThat(run.runtimes.get(1).image().offset()).isEqualTo(known);
      assertThat(run.quorum.leaderId()).isNotEqualTo(1);
      assertThat(run.quorum.image().offset()).isGreaterThan(known);
    }
  }
}
