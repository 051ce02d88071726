package io.millrace.broker;

import io.millrace.broker.ClientWire.Tap;
import io.millrace.client.Client;
import io.millrace.client.Transactions;
import io.millrace.client.admin.NewTopic;
import io.millrace.coordinator.Answer;
import io.millrace.coordinator.Coordinator;
import io.millrace.coordinator.CoordinatorException;
import io.millrace.coordinator.Decision;
import io.millrace.coordinator.Machine;
import io.millrace.host.Net;
import io.millrace.host.Tasks;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.replication.LedPartition;
import io.millrace.simulator.SimulatedHost;
import io.millrace.simulator.Simulation;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A broker on a simulated host, with its faults: it stops, loses power, and its coordinators move,
/// which on a single broker means that they are dropped and reloaded.
///
/// Its methods are called between simulation steps, when nothing else runs, so the states compared
/// before and after a move are from the same moment.
final class SimulatedBroker {
  static final Net.Endpoint ADDRESS = new Net.Endpoint("server", 9092);
  static final ProductClients CLIENTS = new ProductClients(List.of(ADDRESS));
  static final int STATE_PARTITIONS = 2;

  /// Anything that takes longer is stuck.
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  private final Simulation simulation;
  private final SimulatedHost server;
  private final Map<String, String> settings;
  private final SplittableRandom random;
  private @Nullable BrokerServer broker;
  private int comparedStates;

  SimulatedBroker(Simulation simulation, SplittableRandom random, String... settings) {
    this.simulation = simulation;
    this.server = simulation.host("server");
    this.random = random;
    this.settings = InProcessBroker.settings(settings);
    String partitions = Integer.toString(STATE_PARTITIONS);
    this.settings.putIfAbsent("offsets.topic.num.partitions", partitions);
    this.settings.putIfAbsent("transaction.state.log.num.partitions", partitions);
    // A full index rolls the segment, so the smallest index gives many small segments.
    this.settings.putIfAbsent("log.index.interval.bytes", "256");
    this.settings.putIfAbsent("log.index.size.max.bytes", "240");
  }

  /// A broker whose groups detect dead members quickly.
  static SimulatedBroker ofGroups(Simulation simulation, SplittableRandom random, int partitions) {
    SimulatedBroker broker =
        new SimulatedBroker(simulation, random, "num.partitions", Integer.toString(partitions));
    broker.settings.putAll(ProductGroup.brokerSettings());
    return broker;
  }

  void start() {
    simulation.run(
        server,
        "start",
        () -> {
          BrokerServer next =
              new BrokerServer(
                  server,
                  InProcessBroker.config(
                      ADDRESS.host(), ADDRESS.port(), Path.of("/data"), settings));
          next.start();
          broker = next;
        });
  }

  void stop() {
    BrokerServer running = running();
    broker = null;
    simulation.run(server, "stop", running::stop);
  }

  /// Stops the broker, cleanly or by a power loss, and restarts it after a while.
  void restart(boolean losesPower) {
    if (losesPower) {
      awaitBadMoment();
      broker = null;
      server.crash();
      server.restart();
    } else {
      stop();
    }
    pause(2_000);
    start();
  }

  /// Usually waits until some written data is not yet on stable storage.
  private void awaitBadMoment() {
    List<LedPartition> all = running().partitions().led();
    long limit = simulation.nanos() + 1_000_000_000L;
    simulation.runUntil(() -> isUnflushed(all) || simulation.nanos() >= limit, PATIENCE);
    long steps = simulation.steps() + random.nextInt(20);
    simulation.runUntil(
        () -> !isUnflushed(all) || simulation.steps() >= steps || simulation.nanos() >= limit,
        PATIENCE);
  }

  private static boolean isUnflushed(List<LedPartition> partitions) {
    for (LedPartition partition : partitions) {
      if (partition.log().flushedOffset() < partition.log().logEndOffset()) {
        return true;
      }
    }
    return false;
  }

  /// Lets up to `ms` milliseconds pass.
  void pause(int ms) {
    simulation.runFor(Duration.ofNanos(random.nextLong(1_000_000L, ms * 1_000_000L)));
  }

  /// The partition of a topic, which must be there.
  LedPartition partition(String topic, int index) {
    return find(topic, index).orElseThrow();
  }

  private Optional<LedPartition> find(String topic, int index) {
    return running().partitions().find(new TopicPartition(topic, index));
  }

  /// How often a reloaded state was compared with the dropped one.
  int comparedStates() {
    return comparedStates;
  }

  /// Moves the coordinator of one partition of one internal topic.
  void moveCoordinator() {
    int index = random.nextInt(STATE_PARTITIONS);
    if (random.nextBoolean()) {
      move(running().coordinators().groups(), index, machine -> machine.hardState());
    } else {
      move(
          running().coordinators().transactions().coordinator(),
          index,
          machine -> machine.hardState());
    }
  }

  /// Moves all of them.
  void moveAllCoordinators() {
    CoordinatorsPart all = running().coordinators();
    for (int index = 0; index < STATE_PARTITIONS; index++) {
      move(all.groups(), index, machine -> machine.hardState());
      move(all.transactions().coordinator(), index, machine -> machine.hardState());
    }
  }

  /// Compares the state with what its log says, if all of it is committed at this moment.
  private <M extends Machine> void move(
      Coordinator<M> coordinator, int index, Function<M, Object> hardState) {
    Optional<LedPartition> found = find(coordinator.topic(), index);
    if (found.isEmpty()) {
      return;
    }
    LedPartition partition = found.get();
    Object before = stateOf(coordinator, index, hardState);
    running().coordinators().onResigning(partition.name());
    pause(random.nextInt(4) == 0 ? 3_000 : 100);
    running().coordinators().onLeading(partition);
    if (before == null) {
      // An uncommitted decision may or may not be lost.
      return;
    }
    Object[] after = new Object[1];
    simulation.runUntil(
        () -> (after[0] = stateOf(coordinator, index, hardState)) != null, PATIENCE);
    if (!before.equals(after[0])) {
      throw new AssertionError(
          "the state of "
              + partition.name()
              + " was\n"
              + before
              + "\nbut its log says\n"
              + after[0]);
    }
    comparedStates++;
  }

  /// The hard state of a machine; null if it is not loaded, or has uncommitted changes.
  private static <M extends Machine> @Nullable Object stateOf(
      Coordinator<M> coordinator, int index, Function<M, Object> hardState) {
    try {
      Answer<Object> answer =
          coordinator.submitTo(index, (machine, _) -> Decision.reply(hardState.apply(machine)));
      return answer.isReady() ? answer.await(Duration.ZERO) : null;
    } catch (CoordinatorException e) {
      if (e.error() == ErrorCode.COORDINATOR_NOT_AVAILABLE) {
        throw new AssertionError("a coordinator has failed", e);
      }
      return null;
    } catch (InterruptedException e) {
      throw new AssertionError("what is between two steps cannot be interrupted", e);
    }
  }

  /// Creates topics, and makes the broker create its internal ones.
  void create(SimulatedHost host, String groupId, String... topics) {
    simulation.run(
        host,
        "create",
        () -> {
          try (Client client = CLIENTS.connect(host);
              Transactions transactions = client.transactions(groupId)) {
            for (String topic : topics) {
              client.admin().topics().create(NewTopic.of(topic));
            }
            client.admin().groups().offsets(groupId);
            transactions.run(_ -> {});
          } catch (Exception e) {
            throw new AssertionError("the topics were not created", e);
          }
        });
  }

  /// A step of an audit.
  interface Audit {
    void run(Client client) throws IOException, InterruptedException;
  }

  /// Runs a step with a new client, and fails if the step is stuck.
  void audit(SimulatedHost host, Audit step, Tap... taps) {
    Tasks.Task task =
        host.tasks()
            .start(
                "audit",
                () -> {
                  try (Client client = CLIENTS.connect(host, taps)) {
                    step.run(client);
                  }
                });
    simulation.runUntil(task::isDone, PATIENCE.multipliedBy(2));
  }

  private BrokerServer running() {
    BrokerServer current = broker;
    if (current == null) {
      throw new IllegalStateException("no broker runs");
    }
    return current;
  }
}
