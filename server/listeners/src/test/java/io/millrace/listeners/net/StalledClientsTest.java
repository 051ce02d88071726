package io.millrace.listeners.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.config.ListenerSecurity;
import io.millrace.host.Deadline;
import io.millrace.host.Net;
import io.millrace.listeners.login.ListenerAuthenticator;
import io.millrace.listeners.request.ApiHandler;
import io.millrace.listeners.request.ApiRegistry;
import io.millrace.listeners.request.Reply;
import io.millrace.listeners.request.RequestContext;
import io.millrace.metadata.ClusterImage;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ProduceRequest;
import io.millrace.protocol.message.ProduceResponse;
import io.millrace.simulator.SimulatedHost;
import io.millrace.simulator.Simulation;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class StalledClientsTest {
  private static final Net.Endpoint CLIENTS = new Net.Endpoint("server", 9092);
  private static final Net.Endpoint NODES = new Net.Endpoint("server", 9093);

  private final Simulation simulation = new Simulation(1);
  private final SimulatedHost client = simulation.host("client");
  private final RequestMemory memory = new RequestMemory(4 << 20);
  private final ReentrantLock slowDisk = new ReentrantLock(true);
  private final Map<String, Integer> slowWrites = new TreeMap<>();
  private int handled;

  @BeforeEach
  void start() {
    SimulatedHost host = simulation.host("server");
    var apis =
        new ApiRegistry(
            List.of(
                new ApiHandler<ProduceRequest>() {
                  @Override
                  public ApiKey api() {
                    return ApiKey.PRODUCE;
                  }

                  @Override
                  public Reply handle(ProduceRequest request, RequestContext context)
                      throws InterruptedException {
                    if (context.clientId().startsWith("slow disk")) {
                      writeSlowly(host, context.clientId());
                      return new Reply.Silent();
                    }
                    handled++;
                    return context.clientId().equals("waits") ? never(host) : new Reply.Silent();
                  }
                }));
    var logins =
        new ListenerAuthenticator(
            host, ListenerSecurity.NONE, () -> ClusterImage.EMPTY, Optional.empty());
    simulation.run(
        host,
        "start",
        () -> {
          var server =
              new SocketServer(host, PausedClientTest.limits(), memory, (_, _) -> Duration.ZERO);
          server.serve("PLAINTEXT", host.net().listen(CLIENTS), logins, apis);
          server.serveNodes("CONTROLLER", host.net().listen(NODES), logins, apis);
        });
  }

  private void writeSlowly(SimulatedHost host, String clientId) throws InterruptedException {
    slowDisk.lock();
    try {
      host.clock().sleep(Duration.ofMillis(500));
      slowWrites.merge(clientId, 1, Integer::sum);
    } finally {
      slowDisk.unlock();
    }
  }

  private static Reply never(SimulatedHost host) {
    return new Reply.Later(
        () -> {
          host.clock().sleep(Duration.ofDays(1));
          return ProduceResponse.builder().build();
        });
  }

  @AfterEach
  void close() {
    simulation.close();
  }

  /// Sends a request of 1 MB in ten parts, or only the first of them.
  private void send(Net.Endpoint to, int parts, Duration pause) {
    client
        .tasks()
        .start(
            "client",
            () -> {
              ByteBuffer request = PausedClientTest.request(1_000_000);
              int size = request.limit();
              Net.Connection connection = client.net().connect(to, Deadline.NEVER);
              for (int part = 1; part <= parts; part++) {
                connection.write(request.limit(size * part / 10));
                client.clock().sleep(pause);
              }
            });
  }

  @Test
  void stalledClientsLoseTheirMemoryOnlyWhenAnotherNeedsIt() {
    IntStream.range(0, 4).forEach(_ -> send(CLIENTS, 6, Duration.ZERO));
    simulation.runFor(Duration.ofSeconds(5));
    send(NODES, 10, Duration.ZERO);
    simulation.runFor(Duration.ofSeconds(1));
    assertThat(handled).isEqualTo(1);
    assertThat(memory.heldBytes()).isEqualTo(4 << 20);

    send(CLIENTS, 10, Duration.ZERO);
    simulation.runFor(Duration.ofSeconds(1));
    assertThat(handled).isEqualTo(2);
    assertThat(memory.heldBytes()).isZero();
  }

  @Test
  void slowClientsLeaveAQuarterOfTheMemoryToOthers() {
    for (int i = 0; i < 4; i++) {
      client
          .tasks()
          .start("slow client", () -> trickle(client.net().connect(CLIENTS, Deadline.NEVER)));
    }
    simulation.runFor(Duration.ofSeconds(5));
    assertThat(memory.heldBytes()).isEqualTo(4 << 20);
    send(CLIENTS, 10, Duration.ZERO);
    simulation.runFor(Duration.ofSeconds(1));
    assertThat(handled).isEqualTo(1);
    simulation.runFor(Duration.ofSeconds(20));
    assertThat(handled).isEqualTo(4);
  }

  /// Sends a request of 1 MB in 20 seconds, without a stall.
  private void trickle(Net.Connection connection) throws InterruptedException {
    ByteBuffer request = PausedClientTest.request(1_000_000);
    int size = request.limit();
    try {
      for (int part = 1; part <= 100; part++) {
        connection.write(request.limit(size * part / 100));
        client.clock().sleep(Duration.ofMillis(200));
      }
    } catch (IOException closedByServer) {
      // The count of handled requests shows that.
    }
  }

  @Test
  void slowClientsAndThoseThatWaitForMemoryStay() {
    IntStream.range(0, 12).forEach(_ -> send(CLIENTS, 10, Duration.ofMillis(200)));
    simulation.runFor(Duration.ofSeconds(15));
    assertThat(handled).isEqualTo(12);
  }

  @Test
  void theProducersOfASlowDiskLeaveHalfOfTheMemoryAndTakeTurns() {
    int producers = 20;
    for (int i = 0; i < producers; i++) {
      String clientId = "slow disk " + i;
      client
          .tasks()
          .start(
              clientId,
              () -> {
                Net.Connection connection = client.net().connect(CLIENTS, Deadline.NEVER);
                while (true) {
                  connection.write(PausedClientTest.request(1_000_000, clientId));
                }
              });
    }
    simulation.runFor(Duration.ofSeconds(60));
    assertThat(memory.heldBytes()).isEqualTo(2 << 20);
    assertThat(slowWrites.values()).hasSize(producers).allMatch(count -> count >= 4);

    send(CLIENTS, 10, Duration.ZERO);
    simulation.runFor(Duration.ofMillis(400));
    assertThat(handled).isEqualTo(1);
  }

  @Test
  void aRequestHoldsNoMemoryWhileItWaitsForEarlierReplies() {
    simulation.run(
        client,
        "client",
        () -> {
          Net.Connection connection = client.net().connect(CLIENTS, Deadline.NEVER);
          for (int i = 0; i < ResponseQueue.MAX_OWED; i++) {
            connection.write(PausedClientTest.request(10, "waits"));
          }
          connection.write(PausedClientTest.request(1_000_000, "waits"));
        });
    simulation.runFor(Duration.ofSeconds(1));

    assertThat(handled).isEqualTo(ResponseQueue.MAX_OWED + 1);
    assertThat(memory.heldBytes()).isZero();
  }
}
