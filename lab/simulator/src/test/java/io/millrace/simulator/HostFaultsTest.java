package io.millrace.simulator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.millrace.host.Deadline;
import io.millrace.host.Net;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Pauses and jumps of the clock.
@Timeout(300)
class HostFaultsTest {
  private static final Net.Endpoint SERVER = new Net.Endpoint("server", 9092);

  private final Simulation simulation = new Simulation(3);
  private final SimulatedHost server = simulation.host("server");
  private final SimulatedHost client = simulation.host("client");
  private final List<String> journal = new ArrayList<>();

  @AfterEach
  void close() {
    simulation.close();
  }

  private void tick(SimulatedHost host, int count) {
    host.tasks()
        .start(
            "ticker",
            () -> {
              for (int i = 0; i < count; i++) {
                host.clock().sleep(Duration.ofSeconds(1));
                journal.add(host.name() + " at " + simulation.nanos() / 1_000_000);
              }
            });
  }

  @Test
  void aPausedHostDoesNothingAndItsTimersFireLate() {
    tick(server, 3);
    tick(client, 3);
    simulation.runFor(Duration.ofMillis(1_500));
    server.pause();
    simulation.runFor(Duration.ofSeconds(10));
    server.resume();
    simulation.runUntilIdle();
    assertThat(journal)
        .containsExactlyInAnyOrder(
            "server at 1000",
            "client at 1000",
            "client at 2000",
            "client at 3000",
            "server at 11500",
            "server at 12500");
  }

  @Test
  void theKernelOfAPausedHostTakesConnectionsAndBytes() {
    server
        .tasks()
        .start(
            "server",
            () -> {
              Net.Connection connection = server.net().listen(SERVER).accept();
              journal.add("server read " + connection.read(ByteBuffer.allocate(1)));
            });
    simulation.runUntilIdle();
    server.pause();
    simulation.run(
        client,
        "client",
        () -> client.net().connect(SERVER, Deadline.NEVER).write(ByteBuffer.allocate(1)));
    simulation.runUntilIdle();
    assertThat(journal).isEmpty();
    server.resume();
    simulation.runUntilIdle();
    assertThat(journal).containsExactly("server read 1");
  }

  @Test
  void aPausedHostCanBeKilled() {
    tick(server, 1);
    server.pause();
    simulation.runFor(Duration.ofSeconds(5));
    assertThatIllegalStateException().isThrownBy(server::pause);
    server.kill();
    assertThat(server.isPaused()).isFalse();
    server.restart();
    assertThat(server.incarnation()).isEqualTo(1);
    assertThatIllegalStateException().isThrownBy(server::resume);
    simulation.runUntilIdle();
    assertThat(journal).isEmpty();
    tick(server, 1);
    simulation.runUntilIdle();
    assertThat(journal).containsExactly("server at 6000");
  }

  @Test
  void aHostMayDieOfATaskThatFails() {
    server.dieOf(IOException.class::isInstance);
    tick(server, 3);
    server
        .tasks()
        .start(
            "writer",
            () -> {
              server.clock().sleep(Duration.ofMillis(1_500));
              throw new IOException("the disk is broken");
            });
    simulation.runUntilIdle();
    assertThat(journal).containsExactly("server at 1000");
    assertThat(server.isUp()).isFalse();
    assertThat(server.deaths()).isEqualTo(1);
  }

  @Test
  void theWallClockJumpsAndTheOtherDoesNot() {
    long wall = server.clock().wallMs();
    long other = client.clock().wallMs();
    long nanos = server.clock().nanos();
    server.jumpWallClock(Duration.ofHours(-2));
    assertThat(server.clock().wallMs() - wall).isEqualTo(-7_200_000);
    assertThat(server.clock().nanos()).isEqualTo(nanos);
    assertThat(client.clock().wallMs()).isEqualTo(other);
    server.crash();
    server.restart();
    assertThat(server.clock().wallMs() - wall).as("the machine's").isEqualTo(-7_200_000);
  }
}
