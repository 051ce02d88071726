package io.millrace.metadata.controller;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.host.Deadline;
import io.millrace.metadata.Broker;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.CommandFailedException;
import io.millrace.metadata.DirectoryStatus;
import io.millrace.metadata.Impairment;
import io.millrace.metadata.Partition;
import io.millrace.metadata.Topic;
import io.millrace.metadata.controller.decision.Decision;
import io.millrace.metadata.controller.decision.Outcome;
import io.millrace.metadata.controller.node.RegisterBroker;
import io.millrace.metadata.controller.node.ReportDirectories;
import io.millrace.metadata.controller.node.UnregisterBroker;
import io.millrace.metadata.controller.partition.AlterPartition;
import io.millrace.metadata.controller.partition.PartitionChanges;
import io.millrace.metadata.controller.partition.SetBrokerMode;
import io.millrace.metadata.controller.topic.CreateTopics.ManualAssignment;
import io.millrace.metadata.controller.topic.CreateTopics.NewTopic;
import io.millrace.metadata.log.LocalMetadataLog;
import io.millrace.metadata.log.MetadataLog;
import io.millrace.protocol.BrokerMode;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.simulator.SimulatedHost;
import io.millrace.simulator.Simulation;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Brokers that send heartbeats, pause and die, on simulated time. Node 1 is the controller.
class BrokerSessionsTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(2);
  private static final Duration INTERVAL = Duration.ofMillis(400);

  private final Simulation simulation = new Simulation(1);
  private final SimulatedHost host = simulation.host("controller");
  private final TreeSet<Integer> gone = new TreeSet<>();
  private int probeCount;
  private boolean hasLease = true;
  private boolean isLogStuck;

  @AfterEach
  void close() {
    simulation.close();
  }

  private @Nullable Runnable successor;

  /// What a test does with the sessions of a controller.
  private interface Body {
    void run(ControllerRuntime runtime, BrokerSessions sessions) throws Exception;
  }

  private void run(Body body) {
    simulation.run(
        host,
        "test",
        () -> {
          MetadataLog log =
              new LeasedLog(
                  new LocalMetadataLog(1, host, Path.of("/data"), 1 << 20),
                  () -> hasLease,
                  this::awaitLog,
                  successor);
          try (ControllerRuntime runtime = new ControllerRuntime(host, log, Clusters.DEFAULTS)) {
            BrokerSessions sessions =
                new BrokerSessions(
                    host,
                    runtime,
                    new BrokerSessions.Settings(
                        1, TIMEOUT, INTERVAL, Duration.ofSeconds(20), Duration.ofSeconds(10)),
                    broker -> {
                      probeCount++;
                      return gone.contains(broker.id());
                    });
            runtime.addLeadershipListener(sessions);
            runtime.start();
            body.run(runtime, sessions);
            sessions.close();
          } catch (CommandFailedException e) {
            throw new AssertionError(e);
          } catch (RuntimeException | java.io.IOException | InterruptedException e) {
            throw e;
          } catch (Exception e) {
            throw new AssertionError(e);
          }
        });
  }

  private void awaitLog() {
    try {
      while (isLogStuck) {
        host.clock().sleep(Duration.ofMillis(10));
      }
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  private static long register(BrokerSessions sessions, int id) throws Exception {
    RegisterBroker.Registration answer = sessions.register(Clusters.broker(id, ""), Deadline.NEVER);
    assertThat(answer.outcome()).isEqualTo(Outcome.DONE);
    return answer.brokerEpoch();
  }

  private static boolean isFenced(ControllerRuntime runtime, int id) {
    return runtime.image().broker(id).orElseThrow().fenced();
  }

  private static BrokerSessions.Heartbeat beat(
      ControllerRuntime runtime, BrokerSessions sessions, int id) throws InterruptedException {
    Broker broker = runtime.image().broker(id).orElseThrow();
    return sessions.heartbeat(id, broker.epoch(), runtime.image().offset(), false, false);
  }

  /// Sends heartbeats from the given brokers for the given time.
  private void beat(
      ControllerRuntime runtime, BrokerSessions sessions, Duration howLong, int... ids)
      throws InterruptedException {
    Deadline end = host.clock().deadlineIn(howLong);
    while (!host.clock().isPast(end)) {
      for (int id : ids) {
        beat(runtime, sessions, id);
      }
      host.clock().sleep(INTERVAL);
    }
  }

  @Test
  void aBrokerIsInServiceOnceItCaughtUp() {
    run(
        (runtime, sessions) -> {
          long epoch = register(sessions, 2);
          assertThat(isFenced(runtime, 2)).isTrue();
          assertThat(sessions.heartbeat(2, epoch, -1, false, false))
              .isEqualTo(new BrokerSessions.Heartbeat(ErrorCode.NONE, false, true, false));
          assertThat(sessions.heartbeat(2, epoch, runtime.image().offset(), true, false).fenced())
              .isTrue();
          assertThat(sessions.heartbeat(2, epoch, runtime.image().offset(), false, false))
              .isEqualTo(new BrokerSessions.Heartbeat(ErrorCode.NONE, true, false, false));
          assertThat(isFenced(runtime, 2)).isFalse();
          assertThat(sessions.heartbeat(2, epoch + 9, 0, false, false).error())
              .isEqualTo(ErrorCode.STALE_BROKER_EPOCH);
          assertThat(sessions.heartbeat(7, epoch, 0, false, false).error())
              .isEqualTo(ErrorCode.STALE_BROKER_EPOCH);
        });
  }

  @ParameterizedTest
  @EnumSource(names = {"NONE", "NO_PRODUCERS"})
  void aReportDoesNotWaitForALongDecision(Impairment impairment) {
    run(
        (runtime, sessions) -> {
          long epoch = register(sessions, 2);
          beat(runtime, sessions, Duration.ofSeconds(1), 2);
          var status = new DirectoryStatus(new Uuid(9, 2), 1, impairment);
          var report = new ReportDirectories.Report(2, epoch, List.of(status));
          isLogStuck = true;
          host.tasks().start("client", () -> decideSlowly(runtime));
          host.tasks()
              .start(
                  "end of the decision",
                  () -> {
                    host.clock().sleep(TIMEOUT.multipliedBy(2));
                    isLogStuck = false;
                  });

          for (int i = 0; i < 15; i++) {
            host.clock().sleep(INTERVAL);
            long before = host.clock().nanos();
            sessions.report(report);
            assertThat(host.clock().nanos() - before).isLessThan(INTERVAL.toNanos());
            assertThat(beat(runtime, sessions, 2).fenced()).isFalse();
          }

          assertThat(runtime.image().nodes().storageOf(2).directories()).containsExactly(status);
        });
  }

  @Test
  void clientsThatFillTheQueueLeaveRoomForNodes() {
    run(
        (runtime, sessions) -> {
          register(sessions, 2);
          beat(runtime, sessions, Duration.ofSeconds(1), 2);
          isLogStuck = true;
          try {
            var _ = runtime.propose(Clusters.create(Clusters.topic("t", 1, 1)));
            for (int i = 1; i < 10_000; i++) {
              var _ = runtime.propose(_ -> Decision.unchanged(true));
            }
            assertThatThrownBy(() -> runtime.submit(_ -> Decision.unchanged(true), Deadline.NEVER))
                .hasMessage("10000 changes are already queued");

            var _ = runtime.propose(Clusters.fence(runtime.image(), 2));
          } finally {
            isLogStuck = false;
          }
          host.clock().sleep(INTERVAL);
          assertThat(isFenced(runtime, 2)).isTrue();
        });
  }

  private void decideSlowly(ControllerRuntime runtime) {
    try {
      var _ =
          runtime.propose(
              _ -> {
                awaitLog();
                return Decision.unchanged(true);
              });
    } catch (CommandFailedException e) {
      throw new AssertionError(e);
    }
  }

  @Test
  void morePartitionsThanOneDecisionHoldsGetTheirLeaderBack() {
    run(
        (runtime, sessions) -> {
          register(sessions, 2);
          beat(runtime, sessions, 2);
          int topics = PartitionChanges.MAX_IN_ONE_DECISION / 5_000 + 1;
          for (int i = 0; i < topics; i++) {
            runtime.submit(Clusters.create(Clusters.topic("t" + i, 5_000, 1)), Deadline.NEVER);
          }
          runtime.submit(Clusters.fence(runtime.image(), 2), Deadline.NEVER);
          assertThat(Clusters.partition(runtime.image(), "t9", 0).hasLeader()).isFalse();

          beat(runtime, sessions, Duration.ofSeconds(1), 2);

          assertThat(runtime.image().topics().all())
              .hasSize(topics)
              .allMatch(
                  topic -> topic.partitions().values().stream().allMatch(Partition::hasLeader));
        });
  }

  @Test
  void aControllerThatNobodyReachesLetsAnotherTryBeforeItFences() {
    AtomicInteger resignations = new AtomicInteger();
    successor = resignations::incrementAndGet;
    run(
        (runtime, sessions) -> {
          for (int id : List.of(2, 3, 4)) {
            register(sessions, id);
          }
          beat(runtime, sessions, TIMEOUT, 2, 3, 4);
          beat(runtime, sessions, TIMEOUT.multipliedBy(2), 2, 3);
          assertThat(isFenced(runtime, 4)).isTrue();
          assertThat(resignations).hasValue(0);

          host.clock().sleep(TIMEOUT);
          assertThat(resignations).hasValue(1);
          assertThat(isFenced(runtime, 2) || isFenced(runtime, 3)).isFalse();

          host.clock().sleep(TIMEOUT);
          assertThat(resignations).hasValue(1);
          assertThat(isFenced(runtime, 2) && isFenced(runtime, 3)).isTrue();
        });
  }

  @Test
  void aControllerThatNoBrokerHasEverReachedResignsToo() {
    AtomicInteger resignations = new AtomicInteger();
    successor = resignations::incrementAndGet;
    run(
        (runtime, sessions) -> {
          register(sessions, 2);
          register(sessions, 3);
          beat(runtime, sessions, TIMEOUT, 2, 3);

          sessions.onLeading(1);
          host.clock().sleep(TIMEOUT.plusMillis(100));

          assertThat(resignations).hasValue(1);
          assertThat(isFenced(runtime, 2) || isFenced(runtime, 3)).isFalse();
        });
  }

  @Test
  void aControllerThatAFencedBrokerReachesDoesNotResign() {
    AtomicInteger resignations = new AtomicInteger();
    successor = resignations::incrementAndGet;
    run(
        (runtime, sessions) -> {
          register(sessions, 3);
          register(sessions, 4);
          beat(runtime, sessions, TIMEOUT, 3, 4);

          sessions.onLeading(1);
          register(sessions, 2);
          beat(runtime, sessions, TIMEOUT.plus(INTERVAL.multipliedBy(2)), 2);

          assertThat(resignations).hasValue(0);
          assertThat(isFenced(runtime, 2)).isFalse();
        });
  }

  @Test
  void aBrokerThatPausesIsFencedWhenItsSessionEndsAndComesBack() {
    run(
        (runtime, sessions) -> {
          register(sessions, 2);
          register(sessions, 3);
          beat(runtime, sessions, Duration.ofSeconds(10), 2, 3);
          assertThat(isFenced(runtime, 2)).isFalse();
          assertThat(probeCount).as("each address is tried once").isEqualTo(2);
          beat(runtime, sessions, Duration.ofMillis(1500), 3);
          assertThat(isFenced(runtime, 2)).isFalse();
          assertThat(probeCount).isGreaterThan(2);
          beat(runtime, sessions, Duration.ofMillis(1500), 3);
          assertThat(isFenced(runtime, 2)).isTrue();
          assertThat(isFenced(runtime, 3)).isFalse();
          beat(runtime, sessions, 2);
          assertThat(isFenced(runtime, 2)).isFalse();
        });
  }

  /// In a copy of a cluster, a silent broker's address leads to the original.
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aNewControllerUnfencesNoBrokerWhileAnotherIsSilent(boolean responds) {
    run(
        (runtime, sessions) -> {
          register(sessions, 3);
          beat(runtime, sessions, 3);
          sessions.onLeading(9);
          register(sessions, 2);

          beat(runtime, sessions, TIMEOUT.dividedBy(2), 2);
          assertThat(isFenced(runtime, 2)).isTrue();

          if (responds) {
            beat(runtime, sessions, 3);
          } else {
            beat(runtime, sessions, TIMEOUT.dividedBy(2), 2);
          }
          assertThat(beat(runtime, sessions, 2).fenced()).isFalse();
          assertThat(isFenced(runtime, 3)).isEqualTo(!responds);
        });
  }

  @Test
  void aBrokerWhoseProcessIsGoneIsFencedAtOnce() {
    run(
        (runtime, sessions) -> {
          register(sessions, 2);
          register(sessions, 3);
          beat(runtime, sessions, Duration.ofSeconds(1), 2, 3);
          gone.add(2);
          sessions.onDisconnected(2);
          sessions.onDisconnected(3);
          host.clock().sleep(Duration.ofMillis(100));
          assertThat(isFenced(runtime, 2)).isTrue();
          assertThat(isFenced(runtime, 3)).isFalse();
          gone.add(3);
          host.clock().sleep(Duration.ofMillis(500));
          assertThat(isFenced(runtime, 3)).isTrue();
        });
  }

  @Test
  void anAddressThatHasAlwaysRefusedProvesNothing() {
    run(
        (runtime, sessions) -> {
          gone.add(2);
          register(sessions, 2);
          beat(runtime, sessions, Duration.ofSeconds(10), 2);

          sessions.onDisconnected(2);
          host.clock().sleep(Duration.ofMillis(100));
          assertThat(isFenced(runtime, 2)).isFalse();

          host.clock().sleep(TIMEOUT);
          assertThat(isFenced(runtime, 2)).isTrue();
        });
  }

  @Test
  void aBrokerThatDiesBeforeItsAddressWasTriedIsFencedAtOnce() {
    run(
        (runtime, sessions) -> {
          register(sessions, 2);
          beat(runtime, sessions, 2);
          assertThat(isFenced(runtime, 2)).isFalse();

          gone.add(2);
          sessions.onDisconnected(2);
          host.clock().sleep(Duration.ofMillis(100));
          assertThat(isFenced(runtime, 2)).isTrue();
        });
  }

  @Test
  void aNewControllerProbesAllButItsOwnBroker() {
    run(
        (runtime, sessions) -> {
          for (int id = 1; id <= 3; id++) {
            register(sessions, id);
            beat(runtime, sessions, id);
          }
          sessions.onNotLeading();
          assertThat(beat(runtime, sessions, 2).error()).isEqualTo(ErrorCode.NOT_CONTROLLER);
          host.clock().sleep(Duration.ofSeconds(60));
          assertThat(isFenced(runtime, 2)).isFalse();
          gone.add(1);
          gone.add(2);
          sessions.onLeading(9);
          host.clock().sleep(Duration.ofMillis(100));
          assertThat(isFenced(runtime, 1)).isFalse();
          assertThat(isFenced(runtime, 2)).isTrue();
          assertThat(isFenced(runtime, 3)).isFalse();
          host.clock().sleep(TIMEOUT);
          assertThat(isFenced(runtime, 1)).isTrue();
          assertThat(isFenced(runtime, 3)).isTrue();
        });
  }

  /// Another controller may lead by then, and fence this broker before the broker considers its
  /// session expired.
  @Test
  void aControllerThatMayHaveBeenReplacedTellsNoBrokerThatItIsInService() {
    run(
        (runtime, sessions) -> {
          register(sessions, 2);
          assertThat(beat(runtime, sessions, 2).error()).isEqualTo(ErrorCode.NONE);
          hasLease = false;
          assertThat(beat(runtime, sessions, 2).error()).isEqualTo(ErrorCode.NOT_CONTROLLER);
          hasLease = true;
          assertThat(beat(runtime, sessions, 2).error()).isEqualTo(ErrorCode.NONE);
        });
  }

  /// The broker would rely on that for a whole session, while others may take over its partitions
  /// at any moment.
  @Test
  void aBrokerThatIsBeingFencedIsNotToldThatItIsInService() {
    run(
        (runtime, sessions) -> {
          register(sessions, 2);
          register(sessions, 3);
          beat(runtime, sessions, Duration.ofSeconds(1), 2, 3);
          isLogStuck = true;
          beat(runtime, sessions, Duration.ofSeconds(3), 3);
          assertThat(isFenced(runtime, 2)).as("nothing is committed").isFalse();
          assertThat(beat(runtime, sessions, 2).fenced()).isTrue();
          assertThat(beat(runtime, sessions, 3).fenced()).isFalse();
          isLogStuck = false;
          host.clock().sleep(Duration.ofMillis(100));
          assertThat(isFenced(runtime, 2)).isTrue();
          assertThat(beat(runtime, sessions, 2).fenced()).isFalse();
        });
  }

  @Test
  void twoBrokersOfOneIdAreNotToldApartByLuck() {
    run(
        (runtime, sessions) -> {
          register(sessions, 2);
          beat(runtime, sessions, 2);
          RegisterBroker first = Clusters.broker(2, "");
          RegisterBroker other =
              new RegisterBroker(
                  2, new Uuid(5, 5), first.endpoints(), first.rack(), first.logDirs());
          assertThat(sessions.register(other, Deadline.NEVER).outcome().error())
              .isEqualTo(ErrorCode.DUPLICATE_BROKER_REGISTRATION);
          assertThat(sessions.register(first, Deadline.NEVER).outcome()).isEqualTo(Outcome.DONE);
          sessions.onDisconnected(2);
          assertThat(sessions.register(other, Deadline.NEVER).outcome()).isEqualTo(Outcome.DONE);
          assertThat(beat(runtime, sessions, 2).fenced()).isFalse();
        });
  }

  private static RegisterBroker onMachine(int number) {
    Uuid id = new Uuid(9, number);
    RegisterBroker usual = Clusters.broker(2, "");
    return new RegisterBroker(
        2, id, number == 1 ? usual.endpoints() : List.of(), usual.rack(), List.of(id));
  }

  private static ErrorCode tryRegister(BrokerSessions sessions, int machine) throws Exception {
    return sessions.register(onMachine(machine), Deadline.NEVER).outcome().error();
  }

  @Test
  void anotherMachineTakesAnIdOnlyFromAFencedBroker() {
    run(
        (runtime, sessions) -> {
          assertThat(tryRegister(sessions, 1)).isEqualTo(ErrorCode.NONE);
          beat(runtime, sessions, 2);
          sessions.onDisconnected(2);
          assertThat(tryRegister(sessions, 2)).isEqualTo(ErrorCode.DUPLICATE_BROKER_REGISTRATION);

          host.clock().sleep(TIMEOUT.multipliedBy(2));
          assertThat(tryRegister(sessions, 2)).isEqualTo(ErrorCode.NONE);
        });
  }

  @Test
  void aRemovedMachineStaysOutWhenItsIdIsUsedAgain() {
    run(
        (runtime, sessions) -> {
          register(sessions, 3);
          beat(runtime, sessions, 3);
          assertThat(tryRegister(sessions, 1)).isEqualTo(ErrorCode.NONE);
          runtime.submit(new SetBrokerMode(2, BrokerMode.DRAINING), Deadline.NEVER);
          runtime.submit(new SetBrokerMode(2, BrokerMode.REMOVED), Deadline.NEVER);
          runtime.submit(new UnregisterBroker(2), Deadline.NEVER);
          assertThat(tryRegister(sessions, 2)).isEqualTo(ErrorCode.NONE);
          beat(runtime, sessions, 2);

          assertThat(tryRegister(sessions, 1)).isEqualTo(ErrorCode.BROKER_ID_NOT_REGISTERED);
          ClusterImage image = runtime.image();
          assertThat(ClusterImage.of(image.offset(), image.epoch(), image.toRecords()).nodes())
              .isEqualTo(image.nodes());
        });
  }

  @Test
  void aBoundedNumberOfRemovedMachinesStaysOut() {
    run(
        (runtime, sessions) -> {
          register(sessions, 3);
          for (int machine = 1; machine <= 66; machine++) {
            beat(runtime, sessions, 3);
            assertThat(tryRegister(sessions, machine)).isEqualTo(ErrorCode.NONE);
            runtime.submit(new SetBrokerMode(2, BrokerMode.DRAINING), Deadline.NEVER);
            runtime.submit(new SetBrokerMode(2, BrokerMode.REMOVED), Deadline.NEVER);
            runtime.submit(new UnregisterBroker(2), Deadline.NEVER);
          }

          ClusterImage image = runtime.image();
          assertThat(ClusterImage.of(image.offset(), image.epoch(), image.toRecords()).nodes())
              .isEqualTo(image.nodes());
          assertThat(tryRegister(sessions, 66)).isEqualTo(ErrorCode.BROKER_ID_NOT_REGISTERED);
          assertThat(tryRegister(sessions, 2)).isEqualTo(ErrorCode.BROKER_ID_NOT_REGISTERED);
          assertThat(tryRegister(sessions, 1)).isEqualTo(ErrorCode.NONE);
        });
  }

  @Test
  void aBrokerHandsOverBeforeItStops() {
    run(
        (runtime, sessions) -> {
          register(sessions, 2);
          register(sessions, 3);
          beat(runtime, sessions, 2);
          beat(runtime, sessions, 3);
          runtime.submit(Clusters.create(Clusters.topic("t", 4, 2)), Deadline.NEVER);
          beat(runtime, sessions, 3);
          long epoch = runtime.image().broker(2).orElseThrow().epoch();
          long offset = runtime.image().offset();
          assertThat(sessions.heartbeat(2, epoch, offset, false, true).shouldShutDown()).isFalse();
          Topic topic = runtime.image().topic("t").orElseThrow();
          topic.partitions().values().forEach(p -> assertThat(p.leader()).isEqualTo(3));
          assertThat(sessions.heartbeat(2, epoch, offset, false, true).shouldShutDown())
              .as("broker 3 does not know yet")
              .isFalse();
          beat(runtime, sessions, 3);
          assertThat(sessions.heartbeat(2, epoch, offset, false, true))
              .isEqualTo(new BrokerSessions.Heartbeat(ErrorCode.NONE, true, true, true));
          assertThat(isFenced(runtime, 2)).isTrue();
        });
  }

  /// Broker 3 takes over only when it has caught up.
  @Test
  void aBrokerStopsWhenOthersKnowOfTheLastPartitionThatItHandedOver() {
    run(
        (runtime, sessions) -> {
          register(sessions, 2);
          register(sessions, 3);
          beat(runtime, sessions, 2);
          beat(runtime, sessions, 3);
          List<ManualAssignment> assignments = List.of(new ManualAssignment(0, List.of(2, 3)));
          runtime.submit(
              Clusters.create(new NewTopic("t", -1, -1, assignments, List.of())), Deadline.NEVER);
          runtime.submit(propose(runtime, List.of(2)), Deadline.NEVER);
          long epoch = runtime.image().broker(2).orElseThrow().epoch();
          assertThat(sessions.heartbeat(2, epoch, 0, false, true).shouldShutDown()).isFalse();
          beat(runtime, sessions, 3);
          assertThat(sessions.heartbeat(2, epoch, 0, false, true).shouldShutDown()).isFalse();
          runtime.submit(propose(runtime, List.of(2, 3)), Deadline.NEVER);
          assertThat(partition(runtime).leader()).isEqualTo(3);
          assertThat(sessions.heartbeat(2, epoch, 0, false, true).shouldShutDown())
              .as("broker 3 does not know yet")
              .isFalse();
          beat(runtime, sessions, 3);
          assertThat(sessions.heartbeat(2, epoch, 0, false, true).shouldShutDown()).isTrue();
        });
  }

  @Test
  void partitionsGoBackToTheirPreferredLeaders() {
    run(
        (runtime, sessions) -> {
          register(sessions, 2);
          register(sessions, 3);
          beat(runtime, sessions, 2);
          beat(runtime, sessions, 3);
          runtime.submit(Clusters.create(Clusters.topic("t", 2, 2)), Deadline.NEVER);
          int preferred = partition(runtime).replicas().getFirst();
          int other = 5 - preferred;
          runtime.submit(Clusters.fence(runtime.image(), preferred), Deadline.NEVER);
          assertThat(partition(runtime).leader()).isEqualTo(other);
          beat(runtime, sessions, preferred);
          runtime.submit(propose(runtime, partition(runtime).replicas()), Deadline.NEVER);
          assertThat(partition(runtime).leader()).isEqualTo(other);
          beat(runtime, sessions, Duration.ofSeconds(25), 2, 3);
          assertThat(partition(runtime).leader()).isEqualTo(preferred);
        });
  }

  private static Partition partition(ControllerRuntime runtime) {
    return Clusters.partition(runtime.image(), "t", 0);
  }

  private static AlterPartition propose(ControllerRuntime runtime, List<Integer> isr) {
    Topic topic = runtime.image().topic("t").orElseThrow();
    Partition partition = partition(runtime);
    return new AlterPartition(
        partition.leader(),
        runtime.image().broker(partition.leader()).orElseThrow().epoch(),
        List.of(
            new AlterPartition.IsrProposal(
                topic.id(),
                0,
                partition.leaderEpoch(),
                partition.partitionEpoch(),
                isr.stream().map(id -> new AlterPartition.IsrMember(id, -1)).toList(),
                false)));
  }
}
