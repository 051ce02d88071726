package io.millrace.listeners.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.config.ListenerSecurity;
import io.millrace.connection.ConnectionPool;
import io.millrace.host.Deadline;
import io.millrace.host.Net;
import io.millrace.listeners.login.ListenerAuthenticator;
import io.millrace.listeners.request.ApiHandler;
import io.millrace.listeners.request.ApiRegistry;
import io.millrace.listeners.request.Reply;
import io.millrace.listeners.request.RequestContext;
import io.millrace.metadata.ClusterImage;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.BrokerHeartbeatRequest;
import io.millrace.protocol.message.BrokerHeartbeatResponse;
import io.millrace.protocol.message.ProduceRequest;
import io.millrace.simulator.SimulatedHost;
import io.millrace.simulator.Simulation;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

final class FullServerTest {
  private static final Net.Endpoint ADDRESS = new Net.Endpoint("server", 9092);

  private record Served(List<String> clientIds) implements ApiHandler<ProduceRequest> {
    @Override
    public ApiKey api() {
      return ApiKey.PRODUCE;
    }

    @Override
    public Reply handle(ProduceRequest request, RequestContext context) {
      clientIds.add(context.clientId());
      return new Reply.Silent();
    }
  }

  @Test
  void onlyNodesStayBeyondTheCapacity() {
    try (Simulation simulation = new Simulation(1)) {
      SimulatedHost host = simulation.host("server");
      Served served = new Served(new ArrayList<>());
      SocketServer server =
          new SocketServer(
              host, PausedClientTest.limits(), new RequestMemory(4 << 20), (_, _) -> Duration.ZERO);
      server.limitTo(
          new ConnectionCapacity(1, Long.MAX_VALUE, 100, Set.of(), Optional.of("A")), _ -> {});
      var logins =
          new ListenerAuthenticator(
              host, ListenerSecurity.NONE, () -> ClusterImage.EMPTY, Optional.empty());
      simulation.run(
          host,
          "start",
          () ->
              server.serve(
                  "A", host.net().listen(ADDRESS), logins, new ApiRegistry(List.of(served))));
      SimulatedHost client = simulation.host("client");
      for (String id : List.of("first", "second", "silent", "node-2")) {
        simulation.run(
            client,
            id,
            () -> {
              Net.Connection connection = client.net().connect(ADDRESS, Deadline.NEVER);
              if (!id.equals("silent")) {
                connection.write(PausedClientTest.request(10, id));
              }
            });
      }
      simulation.runFor(Duration.ofSeconds(5));

      assertThat(served.clientIds()).containsExactlyInAnyOrder("first", "node-2");
      assertThat(server.connectionCounts()).containsEntry("A", 2);

      simulation.run(
          client,
          "crowd",
          () -> {
            for (int i = 0; i < 100; i++) {
              var _ = client.net().connect(ADDRESS, Deadline.NEVER);
            }
            client.clock().sleep(Duration.ofMillis(500));
            client
                .net()
                .connect(ADDRESS, Deadline.NEVER)
                .write(PausedClientTest.request(10, "node-3"));
          });
      simulation.runFor(Duration.ofSeconds(5));
      assertThat(served.clientIds()).as("a node displaces a silent client").contains("node-3");
      assertThat(server.connectionCounts()).containsEntry("A", 3);
    }
  }

  private record Heartbeats(List<String> clientIds) implements ApiHandler<BrokerHeartbeatRequest> {
    @Override
    public ApiKey api() {
      return ApiKey.BROKER_HEARTBEAT;
    }

    @Override
    public Reply handle(BrokerHeartbeatRequest request, RequestContext context) {
      clientIds.add(context.clientId());
      return new Reply.Now(BrokerHeartbeatResponse.builder().build());
    }
  }

  @Test
  void otherRequestsOfNodesLeaveRoomForAHeartbeat() {
    try (Simulation simulation = new Simulation(1)) {
      SimulatedHost host = simulation.host("server");
      List<String> served = new ArrayList<>();
      SocketServer server =
          new SocketServer(
              host, PausedClientTest.limits(), new RequestMemory(4 << 20), (_, _) -> Duration.ZERO);
      server.limitConnections(
          new AdmissionLimits(1_000, new TreeMap<>(), 1_000, new TreeMap<>(), Set.of("C")));
      server.limitTo(
          new ConnectionCapacity(1, Long.MAX_VALUE, 1_000, Set.of(), Optional.empty()), _ -> {});
      var logins =
          new ListenerAuthenticator(
              host, ListenerSecurity.NONE, () -> ClusterImage.EMPTY, Optional.empty());
      var apis = new ApiRegistry(List.of(new Served(served), new Heartbeats(served)));
      simulation.run(
          host, "start", () -> server.serveNodes("C", host.net().listen(ADDRESS), logins, apis));

      SimulatedHost broker = simulation.host("broker");
      simulation.run(
          broker,
          "requests",
          () -> {
            for (int i = 0; i < 100; i++) {
              broker
                  .net()
                  .connect(ADDRESS, Deadline.NEVER)
                  .write(PausedClientTest.request(10, "node-2"));
              broker.clock().sleep(Duration.ofMillis(50));
            }
            try (ConnectionPool pool = new ConnectionPool(broker, "node-3", 1 << 20)) {
              var _ =
                  pool.call(
                      ADDRESS,
                      ApiKey.BROKER_HEARTBEAT,
                      (short) 1,
                      BrokerHeartbeatRequest.builder().build(),
                      Deadline.NEVER);
            }
          });
      assertThat(served).hasSize(49).endsWith("node-3");
    }
  }

  @Test
  void aStalledResponseGivesWayAndThoseThatAreReadDoNot() {
    try (Simulation simulation = new Simulation(1)) {
      SimulatedHost host = simulation.host("server");
      simulation.run(
          host,
          "test",
          () -> {
            try (var _ = host.net().listen(ADDRESS)) {
              LargeResponses large = new LargeResponses(20);
              List<Net.Connection> sockets = new ArrayList<>();
              for (int i = 0; i < 6; i++) {
                sockets.add(host.net().connect(ADDRESS, Deadline.NEVER));
                Progress progress = new Progress(host.clock());
                progress.begin();
                large.add(sockets.getLast(), 10, progress, host.clock().nanos());
                host.clock().sleep(Duration.ofMillis(i == 0 ? 3_000 : 1));
              }
              for (Net.Connection closed : List.of(sockets.removeFirst(), sockets.removeLast())) {
                assertThatThrownBy(() -> closed.write(ByteBuffer.allocate(1)))
                    .isInstanceOf(ClosedChannelException.class);
              }
              for (Net.Connection open : sockets) {
                open.write(ByteBuffer.allocate(1));
              }
            }
          });
    }
  }
}
