package io.millrace.connection;

import io.millrace.host.Clock;
import io.millrace.host.Host;
import io.millrace.host.Net;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.MessageReader;
import io.millrace.protocol.MessageWriter;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.RequestHeader;
import io.millrace.protocol.message.ResponseHeader;
import io.millrace.simulator.SimulatedHost;
import io.millrace.simulator.Simulation;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A scripted node that responds to requests in order, in simulated time.
final class FakeNode {
  static final Net.Endpoint ADDRESS = new Net.Endpoint("node", 9092);
  static final int MAX_RESPONSE = 8 << 20;

  private final Host host;
  private final Behaviour behaviour;
  private final Net.Listener listener;
  private int connections;
  private int open;
  private Duration pausePerByte = Duration.ZERO;

  /// A request as it was received.
  record Request(ApiKey api, short version, int correlationId, ApiMessage message) {
    /// The frame of a response, which may be in another version than the request.
    ByteBuffer answer(int asCorrelationId, ApiMessage response, int inVersion) {
      MessageWriter writer = new MessageWriter();
      writer.beginFrame();
      ResponseHeader.builder()
          .correlationId(asCorrelationId)
          .build()
          .write(writer, api.responseHeaderVersion(version));
      response.write(writer, (short) inVersion);
      writer.endFrame();
      return writer.toByteBuffer();
    }

    ByteBuffer answer(ApiMessage response) {
      return answer(correlationId, response, version);
    }
  }

  @FunctionalInterface
  interface Behaviour {
    /// Returns the response bytes, or null to close the connection.
    @Nullable ByteBuffer answer(Request request, Clock clock) throws InterruptedException;
  }

  /// The client side of a test, which runs on its own host.
  @FunctionalInterface
  interface Client {
    void run(SimulatedHost host, ConnectionPool pool, FakeNode node)
        throws IOException, InterruptedException;
  }

  private FakeNode(Host host, Behaviour behaviour) throws IOException {
    this.host = host;
    this.behaviour = behaviour;
    this.listener = host.net().listen(ADDRESS);
    host.tasks().start("node", this::accept);
  }

  /// Runs a client against a node.
  static void simulate(long seed, Behaviour behaviour, Client client) {
    try (Simulation simulation = new Simulation(seed)) {
      SimulatedHost node = simulation.host(ADDRESS.host());
      SimulatedHost host = simulation.host("client");
      List<FakeNode> started = new ArrayList<>();
      simulation.run(node, "start", () -> started.add(new FakeNode(node, behaviour)));
      simulation.run(
          host,
          "client",
          () -> {
            try (ConnectionPool pool = new ConnectionPool(host, "test", MAX_RESPONSE)) {
              client.run(host, pool, started.getFirst());
            }
          });
    }
  }

  /// The number of connections opened so far.
  int connections() {
    return connections;
  }

  /// Writes responses byte by byte from now on.
  void trickle(Duration pause) {
    pausePerByte = pause;
  }

  /// The number of open connections.
  int open() {
    return open;
  }

  private void accept() throws IOException {
    while (true) {
      Net.Connection connection = listener.accept();
      connections++;
      open++;
      host.tasks()
          .start(
              "connection",
              () -> {
                serve(connection);
                open--;
              });
    }
  }

  private void serve(Net.Connection connection) throws IOException, InterruptedException {
    while (true) {
      ByteBuffer length = ByteBuffer.allocate(4);
      if (!tryReadFully(connection, length)) {
        return;
      }
      ByteBuffer frame = ByteBuffer.allocate(length.getInt(0));
      if (!tryReadFully(connection, frame)) {
        return;
      }
      ApiKey api = ApiKey.forId(frame.getShort(0)).orElseThrow();
      short version = frame.getShort(2);
      MessageReader reader = new MessageReader(frame.flip());
      RequestHeader header = RequestHeader.read(reader, api.requestHeaderVersion(version));
      ByteBuffer answer =
          behaviour.answer(
              new Request(api, version, header.correlationId(), api.readRequest(reader, version)),
              host.clock());
      if (answer == null) {
        connection.close();
        return;
      }
      while (pausePerByte.isPositive() && answer.remaining() > 1) {
        connection.write(ByteBuffer.wrap(new byte[] {answer.get()}));
        host.clock().sleep(pausePerByte);
      }
      connection.write(answer);
    }
  }

  /// Returns false if the client has closed the connection.
  private static boolean tryReadFully(Net.Connection connection, ByteBuffer target) {
    try {
      while (target.hasRemaining()) {
        if (connection.read(target) < 0) {
          return false;
        }
      }
      return true;
    } catch (IOException e) {
      return false;
    }
  }
}
