package io.millrace.listeners.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.host.Disk;
import io.millrace.host.Net;
import io.millrace.protocol.RecordData;
import io.millrace.protocol.message.FetchResponse;
import io.millrace.simulator.SimulatedHost;
import io.millrace.simulator.Simulation;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Consumers that have fetched records, and do not read them for a while.
final class PausedReaderTest {
  private static final ResponseSlot SLOT = new ResponseSlot(1, (short) 1, (short) 17);
  private static final Duration STALL = Duration.ofSeconds(30);
  private static final Duration MAX_IDLE = Duration.ofMinutes(10);

  private record Reader(boolean copiesFiles) implements Net.Connection {
    @Override
    public Net.Endpoint remote() {
      return new Net.Endpoint("client", 0);
    }

    @Override
    public int read(ByteBuffer target) {
      return -1;
    }

    @Override
    public void write(ByteBuffer... sources) {}

    @Override
    public void send(Disk.File file, long position, long count) {
      new Semaphore(0).acquireUninterruptibly();
    }

    @Override
    public void close() {}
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

  @ParameterizedTest
  @CsvSource({
    "false, 17, 60, false",
    "true, 16, 60, false",
    "true, 17, 20, false",
    "true, 17, 60, true",
    "true, 1, 601, true"
  })
  void withTlsTheyMayWaitWhileOthersHaveEnoughBuffers(
      boolean hasTls, int readers, int seconds, boolean areStalled) {
    try (Simulation simulation = new Simulation(1)) {
      SimulatedHost host = simulation.host("server");
      SendBuffers buffers = new SendBuffers();
      List<ResponseWriter> writers = new ArrayList<>();
      for (int i = 0; i < readers; i++) {
        ResponseWriter writer = new ResponseWriter(new Reader(hasTls), host.clock(), buffers);
        writers.add(writer);
        host.tasks().start("writer", () -> writer.write(SLOT, response(host.disk())));
      }
      simulation.runFor(Duration.ofSeconds(seconds));

      assertThat(writers)
          .extracting(
              each -> each.isStalled(host.clock().nanos(), STALL.toNanos(), MAX_IDLE.toNanos()))
          .containsOnly(areStalled);
    }
  }

  private static FetchResponse response(Disk disk) throws IOException {
    Records records = new Records(disk.open(Path.of("/segment"), Disk.OpenMode.CREATE_IF_MISSING));
    var partition = FetchResponse.PartitionData.builder().records(records).build();
    var topic = FetchResponse.FetchableTopicResponse.builder().partitions(List.of(partition));
    return FetchResponse.builder().responses(List.of(topic.build())).build();
  }
}
