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
import io.millrace.protocol.MessageWriter;
import io.millrace.protocol.RecordData;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ProduceRequest;
import io.millrace.protocol.message.RequestHeader;
import io.millrace.simulator.SimulatedHost;
import io.millrace.simulator.Simulation;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

final class PausedClientTest {
  private static final short VERSION = 9;
  private static final Duration PAUSE = Duration.ofSeconds(10);

  /// Lets the client pause after each request.
  private static final class Throttle implements ApiHandler<ProduceRequest> {
    int count;

    @Override
    public ApiKey api() {
      return ApiKey.PRODUCE;
    }

    @Override
    public Reply handle(ProduceRequest request, RequestContext context) {
      count++;
      context.caller().connection().pauseFor(PAUSE);
      return new Reply.Silent();
    }
  }

  /// Some clients ignore the throttle time and keep sending. Their requests wait in the network,
  /// not in the memory that all clients share.
  @Test
  void requestsThatWaitTakeNoMemory() throws Exception {
    try (Simulation simulation = new Simulation(1)) {
      SimulatedHost host = simulation.host("server");
      RequestMemory memory = new RequestMemory(4 << 20);
      Throttle throttle = new Throttle();
      simulation.run(
          host,
          "start",
          () ->
              new SocketServer(host, limits(), memory, (_, _) -> Duration.ZERO)
                  .serve(
                      "PLAINTEXT",
                      host.net().listen(new Net.Endpoint("server", 9092)),
                      new ListenerAuthenticator(
                          host, ListenerSecurity.NONE, () -> ClusterImage.EMPTY, Optional.empty()),
                      new ApiRegistry(List.of(throttle))));
      SimulatedHost client = simulation.host("client");
      client
          .tasks()
          .start(
              "client",
              () -> {
                Net.Connection connection =
                    client.net().connect(new Net.Endpoint("server", 9092), Deadline.NEVER);
                connection.write(request(), request(), request());
              });
      simulation.runFor(PAUSE.dividedBy(2));
      assertThat(throttle.count).isEqualTo(1);
      assertThat(memory.heldBytes()).isZero();
      simulation.runFor(PAUSE);
      assertThat(throttle.count).isEqualTo(2);
    }
  }

  static ConnectionLimits limits() {
    return new ConnectionLimits(
        2 << 20,
        new AdmissionLimits(100, new TreeMap<>(), 100, new TreeMap<>(), new TreeSet<>()),
        Duration.ofMinutes(10),
        Duration.ofSeconds(30));
  }

  private static ByteBuffer request() {
    return request(500_000);
  }

  static ByteBuffer request(int bytes) {
    return request(bytes, "test");
  }

  static ByteBuffer request(int bytes, String clientId) {
    MessageWriter writer = new MessageWriter();
    writer.beginFrame();
    RequestHeader.builder()
        .requestApiKey(ApiKey.PRODUCE.id())
        .requestApiVersion(VERSION)
        .correlationId(1)
        .clientId(clientId)
        .build()
        .write(writer, ApiKey.PRODUCE.requestHeaderVersion(VERSION));
    ProduceRequest.builder()
        .topicData(
            List.of(
                ProduceRequest.TopicProduceData.builder()
                    .name("t")
                    .partitionData(
                        List.of(
                            ProduceRequest.PartitionProduceData.builder()
                                .records(new RecordData.Buffer(ByteBuffer.allocate(bytes)))
                                .build()))
                    .build()))
        .build()
        .write(writer, VERSION);
    writer.endFrame();
    return writer.toByteBuffer();
  }
}
