package io.millrace.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.fixture.Batches;
import io.millrace.broker.fixture.BrokerClient;
import io.millrace.broker.fixture.InProcessBroker;
import io.millrace.broker.fixture.NodeFeatures;
import io.millrace.broker.fixture.Requests;
import io.millrace.broker.fixture.WireClient;
import io.millrace.host.Deadline;
import io.millrace.host.Net;
import io.millrace.host.Tasks;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.FetchRequest;
import io.millrace.simulator.SimulatedHost;
import io.millrace.simulator.Simulation;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Clients that stop in the middle of a request or response are disconnected; idle ones are not
/// until `connections.max.idle.ms`. Runs in simulated time.
@Timeout(300)
final class StalledClientTest {
  private static final Net.Endpoint ADDRESS = new Net.Endpoint("server", 9092);
  private static final Duration STALL = Duration.ofSeconds(30);
  private static final Duration MAX_IDLE = Duration.ofMinutes(3);
  private static final Duration SLACK = Duration.ofSeconds(3);

  private final Simulation simulation = new Simulation(12);
  private final SimulatedHost server = simulation.host("server");
  private final SimulatedHost host = simulation.host("client");
  private Uuid id = Uuid.ZERO;
  private boolean closed;

  @BeforeEach
  void start() {
    simulation.run(
        server,
        "start",
        () ->
            new BrokerServer(
                    server,
                    InProcessBroker.config(
                        "server",
                        9092,
                        Path.of("/data"),
                        InProcessBroker.settings(
                            "connections.max.idle.ms", Long.toString(MAX_IDLE.toMillis()))),
                    NodeFeatures.OF_MODULE)
                .start());
    simulation.run(
        host,
        "create",
        () -> {
          try (BrokerClient client = new BrokerClient(host, ADDRESS)) {
            id = client.create("stalled");
            for (int i = 0; i < 10; i++) {
              String value = "x".repeat(100_000);
              client.append("stalled", 0, Batches.at(host.clock().wallMs(), value));
            }
          }
        });
  }

  @AfterEach
  void close() {
    simulation.close();
  }

  @Test
  @Tag("slow")
  void thereMayBeNoLimitOfIdleTime() {
    SimulatedHost patient = simulation.host("patient");
    simulation.run(
        patient,
        "start",
        () ->
            new BrokerServer(
                    patient,
                    InProcessBroker.config(
                        "patient",
                        9092,
                        Path.of("/data"),
                        InProcessBroker.settings(
                            "connections.max.idle.ms", Long.toString(Long.MAX_VALUE))),
                    NodeFeatures.OF_MODULE)
                .start());
    simulation.run(
        host,
        "rest",
        () -> {
          try (BrokerClient client =
              new BrokerClient(host, new Net.Endpoint("patient", ADDRESS.port()))) {
            client.create("rest");
            // The default limit is ten minutes. Simulating a whole day takes long.
            host.clock()
                .sleep(Duration.ofHours(Integer.getInteger("millrace.rounds", 1) > 1 ? 24 : 1));
            assertThat(client.metadata("rest").topics()).hasSize(1);
          }
        });
  }

  @Test
  void aLengthAndThenSilence() {
    client(wire -> wire.sendBytes(ByteBuffer.allocate(4).putInt(1000).array()));
    closesAfter(STALL);
  }

  @Test
  void halfARequest() {
    client(wire -> wire.sendBytes(ByteBuffer.allocate(300_000).putInt(0, 500_000).array()));
    closesAfter(STALL);
  }

  @Test
  void aByteASecond() {
    client(
        wire -> {
          wire.sendBytes(ByteBuffer.allocate(4).putInt(1000).array());
          for (int i = 0; i < 1000; i++) {
            host.clock().sleep(Duration.ofSeconds(1));
            wire.sendBytes((byte) 1);
          }
        });
    closesAfter(STALL);
  }

  @Test
  void anIdleConnectionIsClosedInTheEnd() {
    client(wire -> wire.sendBytes(new byte[0]));
    closesAfter(MAX_IDLE);
  }

  @Test
  void whoWaitsForAnAnswerIsNotIdle() {
    FetchRequest fetch =
        Requests.fetch(Requests.topic("", id, Requests.partition(0, 10)))
            .minBytes(1)
            .maxWaitMs((int) MAX_IDLE.multipliedBy(2).toMillis())
            .build();
    Tasks.Task task =
        host.tasks()
            .start(
                "wait",
                () -> {
                  try (BrokerClient client = new BrokerClient(host, ADDRESS)) {
                    assertThat(client.fetch(18, fetch).responses()).hasSize(1);
                    // The idle time starts with the response.
                    host.clock().sleep(MAX_IDLE.minus(SLACK));
                    assertThat(client.metadata("stalled").topics()).hasSize(1);
                  }
                });
    simulation.runFor(MAX_IDLE.multipliedBy(2).minus(SLACK));
    assertThat(task.isDone()).isFalse();
    simulation.runUntil(task::isDone, MAX_IDLE.plus(SLACK));
  }

  @Test
  void whoTakesNoResponsesIsDisconnected() {
    closesWhoNeverReads(ApiKey.METADATA, 13, Requests.metadata("stalled"), STALL);
  }

  /// KafkaConsumer with assigned partitions asks for more records before it returns from poll, and
  /// reads the response when it is called again.
  @Test
  void whoWorksOnRecordsMayTakeTheNextOnesLater() {
    FetchRequest fetch = Requests.fetch(Requests.topic("", id, Requests.partition(0, 0))).build();
    closesWhoNeverReads(ApiKey.FETCH, 18, fetch, MAX_IDLE);
  }

  private void closesWhoNeverReads(ApiKey api, int version, ApiMessage request, Duration expected) {
    simulation.run(
        host,
        "greedy",
        () -> {
          WireClient wire = new WireClient(host, ADDRESS);
          long start = host.clock().nanos();
          try {
            // Only the broker's limits stop a client that keeps sending without reading.
            for (int i = 0; i < 100_000; i++) {
              wire.send(api, version, request);
            }
            throw new AssertionError("the broker took all that was sent");
          } catch (IOException e) {
            closed = true;
          }
          assertThat(Duration.ofNanos(host.clock().nanos() - start))
              .isBetween(expected.minus(SLACK), expected.plus(SLACK));
        });
    assertThat(closed).isTrue();
  }

  /// A megabyte at 10 KB a second takes three times as long as a client may stall.
  @Test
  void whoTakesAResponseSlowlyGetsAllOfIt() {
    FetchRequest fetch = Requests.fetch(Requests.topic("", id, Requests.partition(0, 0))).build();
    simulation.run(
        host,
        "slow link",
        () -> {
          try (WireClient wire = new WireClient(host, ADDRESS);
              Net.Connection slow = host.net().connect(ADDRESS, Deadline.NEVER)) {
            slow.write(wire.frame(ApiKey.FETCH, 18, fetch));
            long start = host.clock().nanos();
            ByteBuffer piece = ByteBuffer.allocate(50_000);
            slow.read(piece.limit(Integer.BYTES));
            long size = piece.getInt(0);
            assertThat(size).isGreaterThan(900_000);
            for (long got = 0; got < size; ) {
              int count = slow.read(piece.clear());
              assertThat(count).as("after %d of %d bytes", got, size).isPositive();
              got += count;
              host.clock().sleep(Duration.ofMillis(count / 10));
            }
            assertThat(Duration.ofNanos(host.clock().nanos() - start)).isGreaterThan(STALL);
          }
        });
  }

  @FunctionalInterface
  private interface Behaviour {
    void with(WireClient wire) throws IOException, InterruptedException;
  }

  /// Runs the behaviour, then stays idle until the broker closes the connection.
  private void client(Behaviour behaviour) {
    host.tasks()
        .start(
            "client",
            () -> {
              try (WireClient wire = new WireClient(host, ADDRESS)) {
                host.tasks().start("sender", () -> sendQuietly(behaviour, wire));
                closed = wire.isClosedByBroker();
              }
            });
  }

  private static void sendQuietly(Behaviour behaviour, WireClient wire)
      throws InterruptedException {
    try {
      behaviour.with(wire);
    } catch (IOException e) {
      assertThat(e).isNotNull(); // the broker has closed the connection, as it should
    }
  }

  private void closesAfter(Duration expected) {
    simulation.runFor(expected.minus(SLACK));
    assertThat(closed).as("too early").isFalse();
    simulation.runFor(SLACK.multipliedBy(2));
    assertThat(closed).as("too late").isTrue();
  }
}
