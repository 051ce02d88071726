package io.millrace.cluster.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.connection.ConnectionPool;
import io.millrace.host.Net;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.MessageWriter;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ApiVersionsRequest;
import io.millrace.protocol.message.ApiVersionsResponse;
import io.millrace.protocol.message.ListGroupsRequest;
import io.millrace.protocol.message.ListGroupsResponse;
import io.millrace.simulator.SimulatedHost;
import io.millrace.simulator.Simulation;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class PeerCallsTest {
  private static final Net.Endpoint PEER = new Net.Endpoint("peer", 9093);
  private static final Duration SECOND = Duration.ofSeconds(1);

  private final Simulation simulation = new Simulation(1);
  private final SimulatedHost peer = simulation.host("peer");
  private final SimulatedHost host = simulation.host("broker");
  private final PeerCalls calls =
      new PeerCalls(
          host,
          new ConnectionPool(host, "test", 1 << 20),
          new ConnectionPool(host, "urgent", 1 << 20),
          Set.of(ApiKey.API_VERSIONS));
  private int connections;
  private int silentConnections;
  private int resetConnections;
  private int maxConnections = Integer.MAX_VALUE;

  @AfterEach
  void close() {
    simulation.close();
  }

  /// The peer takes a second for ListGroups, and `handshake` for a new connection.
  private void startPeer(Duration handshake) {
    peer.tasks()
        .start(
            "acceptor",
            () -> {
              try (Net.Listener listener = peer.net().listen(PEER)) {
                while (true) {
                  Net.Connection socket = listener.accept();
                  int number = ++connections;
                  peer.tasks().start("connection", () -> serve(socket, number, handshake));
                }
              } catch (IOException e) {
                throw new UncheckedIOException(e);
              }
            });
    simulation.runFor(SECOND);
  }

  private void serve(Net.Connection socket, int number, Duration handshake)
      throws InterruptedException {
    peer.clock().sleep(handshake);
    try (socket) {
      while (number <= maxConnections) {
        ByteBuffer request = read(socket, read(socket, Integer.BYTES).getInt(0));
        if (number <= resetConnections) {
          return;
        } else if (number <= silentConnections) {
          continue;
        }
        boolean isSlow = request.getShort(0) == ApiKey.LIST_GROUPS.id();
        peer.clock().sleep(isSlow ? SECOND : Duration.ZERO);
        MessageWriter body = new MessageWriter();
        (isSlow ? ListGroupsResponse.builder().build() : ApiVersionsResponse.builder().build())
            .write(body, request.getShort(2));
        ByteBuffer bytes = body.toByteBuffer();
        socket.write(
            ByteBuffer.allocate(8).putInt(4 + bytes.remaining()).putInt(request.getInt(4)).flip(),
            bytes);
      }
    } catch (IOException e) {
      // The broker has given up.
    }
  }

  private static ByteBuffer read(Net.Connection socket, int count) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(count);
    while (bytes.hasRemaining()) {
      if (socket.read(bytes) < 0) {
        throw new EOFException();
      }
    }
    return bytes;
  }

  private boolean tryCall(ApiKey api, Duration timeout) throws InterruptedException {
    ApiMessage request =
        api == ApiKey.LIST_GROUPS
            ? ListGroupsRequest.builder().build()
            : ApiVersionsRequest.builder().build();
    try {
      var _ = calls.call(PEER, api, (short) 0, request, host.clock().deadlineIn(timeout));
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  private List<Boolean> startCrowd(int count, Duration timeout) {
    List<Boolean> outcomes = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      host.tasks().start("client", () -> outcomes.add(tryCall(ApiKey.LIST_GROUPS, timeout)));
    }
    return outcomes;
  }

  @Test
  void aCrowdSharesFewConnectionsAndOtherApisPassIt() {
    startPeer(Duration.ZERO);
    List<Boolean> outcomes = startCrowd(100, Duration.ofMinutes(1));
    simulation.runFor(Duration.ofMillis(100));
    simulation.run(
        host,
        "heartbeat",
        () -> assertThat(tryCall(ApiKey.API_VERSIONS, Duration.ofMillis(500))).isTrue());
    simulation.runFor(Duration.ofSeconds(10));

    assertThat(outcomes).hasSize(100).containsOnly(true);
    assertThat(connections).isEqualTo(PeerCalls.MAX_IN_FLIGHT + 1);
  }

  @Test
  void aRestartOfThePeerFailsOneCallHoweverManyConnectionsWereIdle() {
    startPeer(Duration.ZERO);
    var _ = startCrowd(10, Duration.ofMinutes(1));
    simulation.runFor(Duration.ofSeconds(5));
    resetConnections = connections;

    simulation.run(
        host,
        "caller",
        () -> {
          assertThat(tryCall(ApiKey.LIST_GROUPS, Duration.ofSeconds(5))).isFalse();
          assertThat(tryCall(ApiKey.LIST_GROUPS, Duration.ofSeconds(5))).isTrue();
        });
  }

  private void requireHeartbeat() {
    simulation.run(
        host, "heartbeat", () -> assertThat(tryCall(ApiKey.API_VERSIONS, SECOND)).isTrue());
  }

  @Test
  void aCrowdLeavesHeartbeatsTheirConnectionToAFullNode() {
    maxConnections = 3;
    startPeer(Duration.ZERO);
    requireHeartbeat();
    var _ = startCrowd(10, Duration.ofMinutes(1));
    simulation.runFor(Duration.ofMillis(100));
    requireHeartbeat();
  }

  @Test
  void callsThatTimeOutWhileTheyWaitLeaveNoPlaceTaken() {
    startPeer(Duration.ZERO);
    for (int round = 0; round < 3; round++) {
      List<Boolean> outcomes = startCrowd(100, Duration.ofMillis(1_500));
      simulation.runFor(Duration.ofSeconds(5));

      assertThat(outcomes).hasSize(100).filteredOn(each -> each).hasSize(PeerCalls.MAX_IN_FLIGHT);
    }
  }

  @Test
  void shortAttemptsGetAConnectionThatTakesLongerToOpen() {
    startPeer(Duration.ofMillis(1_200));
    List<Boolean> outcomes = new ArrayList<>();
    simulation.run(
        host,
        "heartbeats",
        () -> {
          for (int i = 0; i < 8; i++) {
            outcomes.add(tryCall(ApiKey.API_VERSIONS, Duration.ofMillis(500)));
          }
        });

    assertThat(outcomes).startsWith(false).endsWith(true, true, true);
  }

  @Test
  void oneTimeoutEndsAllIdleConnectionsThatHaveGoneSilent() {
    startPeer(Duration.ZERO);
    var _ = startCrowd(10, Duration.ofMinutes(1));
    simulation.runFor(Duration.ofSeconds(5));
    requireHeartbeat();
    silentConnections = connections;

    simulation.run(
        host,
        "heartbeats",
        () -> {
          assertThat(tryCall(ApiKey.API_VERSIONS, Duration.ofMillis(500))).isFalse();
          assertThat(tryCall(ApiKey.LIST_GROUPS, Duration.ofSeconds(2))).isTrue();
          assertThat(tryCall(ApiKey.API_VERSIONS, Duration.ofMillis(500))).isTrue();
        });
  }
}
