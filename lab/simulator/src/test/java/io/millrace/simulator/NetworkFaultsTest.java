package io.millrace.simulator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.millrace.host.Deadline;
import io.millrace.host.Net;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(300)
class NetworkFaultsTest {
  private static final Net.Endpoint SERVER = new Net.Endpoint("server", 9092);

  private final Simulation simulation = new Simulation(11);
  private final SimulatedHost server = simulation.host("server");
  private final SimulatedHost client = simulation.host("client");
  private final NetworkFaults faults = simulation.network();
  private final List<Integer> received = new ArrayList<>();
  private final List<String> noticed = new ArrayList<>();
  private Net.@Nullable Connection connection;

  @AfterEach
  void close() {
    simulation.close();
  }

  /// Starts a server that records each byte that it reads, and responds with the next value.
  @BeforeEach
  void serve() {
    server
        .tasks()
        .start(
            "server",
            () -> {
              Net.Listener listener = server.net().listen(SERVER);
              while (true) {
                Net.Connection accepted = listener.accept();
                server.tasks().start("reader", () -> answer(accepted));
              }
            });
    simulation.runUntilIdle();
    simulation.run(
        client, "connect", () -> connection = client.net().connect(SERVER, Deadline.NEVER));
  }

  private void answer(Net.Connection accepted) {
    ByteBuffer one = ByteBuffer.allocate(1);
    try {
      while (accepted.read(one.clear()) == 1) {
        received.add((int) one.get(0));
        accepted.write(ByteBuffer.wrap(new byte[] {(byte) (one.get(0) + 1)}));
      }
    } catch (IOException e) {
      noticed.add("server: " + e.getMessage());
    }
  }

  private Net.Connection connection() {
    return Objects.requireNonNull(connection);
  }

  /// Writes a byte and returns the response.
  private int ask(int number) throws IOException {
    connection().write(ByteBuffer.wrap(new byte[] {(byte) number}));
    ByteBuffer answer = ByteBuffer.allocate(1);
    return connection().read(answer) < 0 ? -1 : answer.get(0);
  }

  private void startAsking(int number) {
    client
        .tasks()
        .start(
            "asker",
            () -> {
              try {
                noticed.add("answer " + ask(number));
              } catch (IOException e) {
                noticed.add("client: " + e.getMessage());
              }
            });
  }

  @Test
  void aConnectionOverACutLinkStallsAndGoesOnAfterTheHeal() {
    faults.cut("client", "server");
    startAsking(7);
    simulation.runFor(Duration.ofMinutes(10));
    assertThat(received).isEmpty();
    assertThat(noticed).isEmpty();
    assertThat(faults.isCut("client", "server")).isTrue();
    faults.heal("server", "client");
    simulation.runFor(Duration.ofSeconds(2));
    assertThat(received).containsExactly(7);
    assertThat(noticed).containsExactly("answer 8");
  }

  @Test
  void oneDirectionCanBeCut() {
    faults.cutOneWay("server", "client");
    startAsking(7);
    simulation.runFor(Duration.ofSeconds(10));
    assertThat(received).as("this direction works").containsExactly(7);
    assertThat(noticed).isEmpty();
    faults.healAll();
    simulation.runFor(Duration.ofSeconds(2));
    assertThat(noticed).containsExactly("answer 8");
  }

  @Test
  @Tag("slow")
  void whatIsNotAcknowledgedStopsWhenTheWindowIsFull() {
    faults.cutOneWay("server", "client");
    long[] written = {0};
    client
        .tasks()
        .start(
            "writer",
            () -> {
              while (written[0] < 200_000) {
                connection().write(ByteBuffer.allocate(1000));
                written[0] += 1000;
              }
            });
    simulation.runFor(Duration.ofMinutes(1));
    assertThat(written[0]).isBetween(30_000L, 140_000L);
    assertThat(received.size()).isBetween(30_000, 140_000);
    faults.healAll();
    client
        .tasks()
        .start(
            "drain",
            () -> {
              while (connection().read(ByteBuffer.allocate(10_000)) >= 0) {
                assertThat(written[0]).isLessThanOrEqualTo(200_000);
              }
            });
    simulation.runFor(Duration.ofMinutes(1));
    assertThat(received).hasSize(200_000);
  }

  @Test
  void nobodyAnswersAConnectOverACutLink() {
    for (boolean there : new boolean[] {true, false}) {
      faults.cutOneWay(there ? "client" : "server", there ? "server" : "client");
      simulation.run(
          client,
          "connect",
          () -> {
            long before = client.clock().nanos();
            try {
              client.net().connect(SERVER, client.clock().deadlineIn(Duration.ofSeconds(3)));
              noticed.add("connected");
            } catch (SocketTimeoutException e) {
              assertThat(client.clock().nanos() - before).isEqualTo(3_000_000_000L);
            }
          });
      faults.healAll();
    }
    assertThat(noticed).isEmpty();
  }

  @Test
  void aConnectSucceedsOnceTheLinkIsWhole() {
    faults.cut("server", "client");
    var attempt =
        client.tasks().start("connect", () -> client.net().connect(SERVER, Deadline.NEVER));
    simulation.runFor(Duration.ofSeconds(20));
    assertThat(attempt.isDone()).isFalse();
    faults.healAll();
    simulation.runFor(Duration.ofSeconds(4));
    assertThat(attempt.isDone()).isTrue();
  }

  @Test
  void nothingOvertakesWhatWasHeld() {
    client
        .tasks()
        .start(
            "writer",
            () -> {
              for (int i = 0; i < 100; i++) {
                connection().write(ByteBuffer.wrap(new byte[] {(byte) i}));
                client.clock().sleep(Duration.ofMillis(20));
              }
            });
    for (int i = 0; i < 12; i++) {
      faults.cut("client", "server");
      simulation.runFor(Duration.ofMillis(130));
      faults.healAll();
      simulation.runFor(Duration.ofMillis(70));
    }
    simulation.runFor(Duration.ofSeconds(5));
    assertThat(received).hasSize(100).isSorted();
  }

  @Test
  void aCloggedLinkHoldsForATime() {
    faults.clog("client", "server", Duration.ofSeconds(5));
    startAsking(1);
    simulation.runFor(Duration.ofMillis(4_990));
    assertThat(received).isEmpty();
    simulation.runFor(Duration.ofMillis(100));
    assertThat(noticed).containsExactly("answer 2");
  }

  @Test
  void linksCanBeSlow() {
    faults.delay("client", "server", Duration.ofSeconds(2));
    startAsking(1);
    simulation.runFor(Duration.ofMillis(1_990));
    assertThat(received).isEmpty();
    simulation.runFor(Duration.ofMillis(100));
    assertThat(received).containsExactly(1);
    faults.healAll();
    faults.limit("client", "server", 100);
    simulation.run(client, "write", () -> connection().write(ByteBuffer.allocate(1000)));
    simulation.runFor(Duration.ofMillis(9_950));
    assertThat(received).hasSizeLessThan(1001);
    simulation.runFor(Duration.ofMillis(100));
    assertThat(received).hasSize(1001);
    assertThatIllegalArgumentException().isThrownBy(() -> faults.limit("client", "server", 0));
  }

  @Test
  void connectionsCanBeReset() {
    client.tasks().start("reader", () -> readToTheEnd());
    simulation.runFor(Duration.ofSeconds(1));
    assertThat(faults.reset("server", "client")).isEqualTo(1);
    simulation.runUntilIdle();
    assertThat(noticed)
        .containsExactlyInAnyOrder("server: Connection reset", "client: Connection reset");
  }

  private void readToTheEnd() {
    try {
      noticed.add("read " + connection().read(ByteBuffer.allocate(1)));
    } catch (IOException e) {
      noticed.add("client: " + e.getMessage());
    }
  }

  @Test
  void onlyKnownHostsCanBeCutOff() {
    assertThatIllegalArgumentException().isThrownBy(() -> faults.cut("client", "nobody"));
    assertThatIllegalArgumentException().isThrownBy(() -> faults.cut("client", "client"));
  }
}
