package io.millrace.listeners.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.config.ListenerSecurity;
import io.millrace.host.Deadline;
import io.millrace.host.Disk;
import io.millrace.host.Net;
import io.millrace.listeners.login.ListenerAuthenticator;
import io.millrace.listeners.request.ApiHandler;
import io.millrace.listeners.request.ApiRegistry;
import io.millrace.listeners.request.Reply;
import io.millrace.listeners.request.RequestContext;
import io.millrace.metadata.ClusterImage;
import io.millrace.protocol.RecordData;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.FetchResponse;
import io.millrace.protocol.message.ProduceRequest;
import io.millrace.simulator.SimulatedHost;
import io.millrace.simulator.Simulation;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Consumers that have fetched records, and do not read them for a while.
final class PausedReaderTest {
  private static final Net.Endpoint ADDRESS = new Net.Endpoint("server", 9092);
  private static final int READERS = 20;

  private final Simulation simulation = new Simulation(1);
  private final SimulatedHost host = simulation.host("server");
  private int pausedCount;

  @AfterEach
  void close() {
    simulation.close();
  }

  @ParameterizedTest
  @CsvSource({"false, 60, 20", "true, 20, 20", "true, 60, 16", "false, 610, 0", "true, 610, 0"})
  void withTlsOnlySomeMayPauseForLong(boolean hasTls, int seconds, int remaining) {
    var logins =
        new ListenerAuthenticator(
            host, ListenerSecurity.NONE, () -> ClusterImage.EMPTY, Optional.empty());
    simulation.run(
        host,
        "start",
        () ->
            new SocketServer(
                    host,
                    PausedClientTest.limits(),
                    new RequestMemory(4 << 20),
                    (_, _) -> Duration.ZERO)
                .serve(
                    "CLIENTS",
                    new Listener(host.net().listen(ADDRESS), hasTls),
                    logins,
                    new ApiRegistry(List.of(new SendsRecords()))));
    SimulatedHost client = simulation.host("client");
    simulation.run(
        client,
        "clients",
        () -> {
          for (int i = 0; i < READERS; i++) {
            client.net().connect(ADDRESS, Deadline.NEVER).write(PausedClientTest.request(10));
          }
        });

    simulation.runFor(Duration.ofSeconds(seconds));

    assertThat(pausedCount).isEqualTo(remaining);
  }

  /// Responds with records from a file. The clients never see that they asked for something else.
  private final class SendsRecords implements ApiHandler<ProduceRequest> {
    @Override
    public ApiKey api() {
      return ApiKey.PRODUCE;
    }

    @Override
    public Reply handle(ProduceRequest request, RequestContext context) throws IOException {
      Disk.File file = host.disk().open(Path.of("/segment"), Disk.OpenMode.CREATE_IF_MISSING);
      var partition = FetchResponse.PartitionData.builder().records(new Records(file)).build();
      var topic = FetchResponse.FetchableTopicResponse.builder().partitions(List.of(partition));
      return new Reply.Now(FetchResponse.builder().responses(List.of(topic.build())).build());
    }
  }

  private record Records(Disk.File file) implements RecordData {
    @Override
    public int sizeInBytes() {
      return 100;
    }

    @Override
    public void sendTo(Sink sink) throws IOException {
      sink.send(file, 0, sizeInBytes());
    }

    @Override
    public void close() {}
  }

  private final class Listener implements Net.Listener {
    private final Net.Listener plain;
    private final boolean hasTls;

    Listener(Net.Listener plain, boolean hasTls) {
      this.plain = plain;
      this.hasTls = hasTls;
    }

    @Override
    public Net.Endpoint endpoint() {
      return plain.endpoint();
    }

    @Override
    public Net.Connection accept() throws IOException {
      return new Paused(plain.accept(), hasTls);
    }

    @Override
    public void close() throws IOException {
      plain.close();
    }
  }

  /// Takes no records until it is closed.
  private final class Paused implements Net.Connection {
    private final Net.Connection plain;
    private final boolean hasTls;
    private final Semaphore closed = new Semaphore(0);

    Paused(Net.Connection plain, boolean hasTls) {
      this.plain = plain;
      this.hasTls = hasTls;
    }

    @Override
    public Net.Endpoint remote() {
      return plain.remote();
    }

    @Override
    public boolean copiesFiles() {
      return hasTls;
    }

    @Override
    public int read(ByteBuffer target) throws IOException {
      return plain.read(target);
    }

    @Override
    public void write(ByteBuffer... sources) throws IOException {
      plain.write(sources);
    }

    @Override
    public void send(Disk.File file, long position, long count) throws IOException {
      pausedCount++;
      closed.acquireUninterruptibly();
      pausedCount--;
      throw new ClosedChannelException();
    }

    @Override
    public void close() throws IOException {
      closed.release();
      plain.close();
    }
  }
}
