package io.millrace.listeners.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.config.ListenerSecurity;
import io.millrace.host.Disk;
import io.millrace.host.Mailbox;
import io.millrace.host.Net;
import io.millrace.listeners.login.ListenerAuthenticator;
import io.millrace.listeners.request.ApiHandler;
import io.millrace.listeners.request.ApiRegistry;
import io.millrace.listeners.request.Notices;
import io.millrace.listeners.request.Reply;
import io.millrace.listeners.request.RequestContext;
import io.millrace.metadata.ClusterImage;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.MessageWriter;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.HeartbeatRequest;
import io.millrace.protocol.message.HeartbeatResponse;
import io.millrace.protocol.message.ProduceRequest;
import io.millrace.protocol.message.ProduceResponse;
import io.millrace.protocol.message.RequestHeader;
import io.millrace.protocol.record.RecordBatchBuilder;
import io.millrace.simulator.SimulatedHost;
import io.millrace.simulator.Simulation;
import io.millrace.storage.directory.LogDirectory;
import io.millrace.storage.file.LogConfig;
import io.millrace.storage.log.LogDirectoryOptions;
import io.millrace.storage.log.PartitionLog;
import io.millrace.storage.producer.AppendOrigin;
import io.millrace.storage.producer.VerificationGuard;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// A connection on which the test decides what arrives with one read, and sees what is sent with
/// one write.
final class BurstTest {
  private static final short VERSION = 4;
  private static final Duration WHILE = Duration.ofSeconds(5);

  private final Simulation simulation = new Simulation(1);
  private final SimulatedHost host = simulation.host("server");
  private final Client client = new Client();
  private LogDirectory directory;
  private PartitionLog log;
  private int lastCorrelationId;

  /// What the handler does with a produce request after the append. It is encoded in the request's
  /// timeout field.
  private enum Then {
    ACKNOWLEDGES,
    NEVER_ANSWERS,
    ANSWERS_AT_ONCE,
    LOSES_ITS_LEADERSHIP,
    HANDS_OVER,
    THROWS,
    PAUSES,
    CLOSES
  }

  @BeforeEach
  void openLog() {
    List<LogDirectory> opened = new ArrayList<>();
    TopicPartition name = new TopicPartition("t", 0);
    simulation.run(
        host,
        "open",
        () -> {
          opened.add(
              LogDirectory.open(
                  host, Path.of("/data"), LogDirectoryOptions.of(0, Optional.empty())));
          opened.getFirst().openLog(name, new Uuid(1, 1), LogConfig.DEFAULTS);
        });
    directory = opened.getFirst();
    log = directory.log(name).orElseThrow();
  }

  @AfterEach
  void close() {
    simulation.close();
  }

  @Test
  void requestsThatArriveTogetherShareAFlushAndAWrite() {
    connect(TaskKind.DEDICATED);
    arrive(produce(Then.ACKNOWLEDGES), produce(Then.ANSWERS_AT_ONCE), produce(Then.ACKNOWLEDGES));
    arrive(produce(Then.ACKNOWLEDGES));
    assertThat(client.writes).containsExactly(List.of(1, 2, 3), List.of(4));
    assertThat(directory.work().flushes()).isEqualTo(2);
  }

  @Test
  void aVirtualThreadLeavesTheFlushToTheFlusher() {
    connect(TaskKind.VIRTUAL);
    arrive(produce(Then.ACKNOWLEDGES), produce(Then.ACKNOWLEDGES));
    assertThat(client.writes).containsExactly(List.of(1), List.of(2));
    assertThat(directory.work().flushes()).isOne();
  }

  @Test
  void aReplyThatHasToWaitHoldsUpOnlyThoseAfterIt() {
    connect(TaskKind.DEDICATED);
    arrive(produce(Then.ACKNOWLEDGES), produce(Then.NEVER_ANSWERS), produce(Then.ACKNOWLEDGES));
    arrive(produce(Then.ACKNOWLEDGES));
    assertThat(client.answered()).containsExactly(1);
    assertThat(log.flushedOffset()).isEqualTo(4);
  }

  @Test
  void aSlowFlushHoldsUpNoNewsOfOtherNodes() {
    connect(TaskKind.DEDICATED);
    host.disk().faults().slow(Duration.ofHours(1));
    arrive(produce(Then.LOSES_ITS_LEADERSHIP));
    simulation.runUntil(() -> !client.writes.isEmpty(), Duration.ofDays(1));
    assertThat(log.flushedOffset()).isZero();
    simulation.runUntil(() -> log.flushedOffset() == 1, Duration.ofDays(1));
  }

  @Test
  void responsesStayInOrderWhenAHandlerWakesTheFlusher() {
    connect(TaskKind.DEDICATED);
    arrive(produce(Then.ACKNOWLEDGES), produce(Then.HANDS_OVER));
    assertThat(client.answered()).containsExactly(1, 2);
  }

  @Test
  void aRequestOfAnotherApiMayWaitForTheFlush() {
    connect(TaskKind.DEDICATED);
    arrive(produce(Then.ACKNOWLEDGES), heartbeat(), produce(Then.ACKNOWLEDGES));
    assertThat(client.answered()).containsExactly(1, 2, 3);
  }

  @Test
  void aRequestThatHasBegunToArriveHoldsUpNoEarlierOne() {
    connect(TaskKind.DEDICATED);
    byte[] first = produce(Then.ACKNOWLEDGES);
    byte[] second = produce(Then.ACKNOWLEDGES);
    arrive(first, Arrays.copyOf(second, second.length - 1));
    assertThat(client.answered()).containsExactly(1);
    arrive(new byte[] {second[second.length - 1]});
    assertThat(client.answered()).containsExactly(1, 2);
  }

  @Test
  void aPauseHoldsUpNoEarlierRequest() {
    connect(TaskKind.DEDICATED);
    arrive(produce(Then.ACKNOWLEDGES), produce(Then.PAUSES), produce(Then.ACKNOWLEDGES));
    assertThat(client.answered()).containsExactly(1, 2);
    simulation.runFor(WHILE.multipliedBy(2));
    assertThat(client.answered()).containsExactly(1, 2, 3);
  }

  @Test
  void theRequestsBeforeTheEndOfAConnectionAreAnswered() {
    connect(TaskKind.DEDICATED);
    arrive(produce(Then.ACKNOWLEDGES), produce(Then.CLOSES), produce(Then.ACKNOWLEDGES));
    assertThat(client.answered()).containsExactly(1);
    assertThat(client.isClosed).isTrue();
    assertThat(log.flushedOffset()).isEqualTo(log.logEndOffset()).isEqualTo(2);
  }

  @Test
  void recordsAreFlushedAlthoughTheirHandlerFails() {
    connect(TaskKind.DEDICATED);
    arrive(produce(Then.THROWS));
    assertThat(log.flushedOffset()).isOne();
  }

  @Test
  void recordsAreFlushedAlthoughTheNextHeaderEndsTheConnection() {
    connect(TaskKind.DEDICATED);
    byte[] noClientId =
        ByteBuffer.allocate(12).putInt(8).putShort(ApiKey.PRODUCE.id()).putShort(VERSION).array();
    arrive(produce(Then.ACKNOWLEDGES), noClientId);
    assertThat(client.isClosed).isTrue();
    assertThat(log.flushedOffset()).isOne();
  }

  @Test
  void aBurstHasNoMoreRequestsThanMayBeOutstanding() {
    connect(TaskKind.DEDICATED);
    int count = 2 * ResponseQueue.MAX_OWED + 1;
    // The first request is large enough for the read buffer to grow.
    arrive(
        frame(
            ApiKey.PRODUCE, ProduceRequest.builder().transactionalId("x".repeat(10_000)).build()));
    arrive(
        IntStream.range(0, count).mapToObj(_ -> produce(Then.ACKNOWLEDGES)).toArray(byte[][]::new));
    assertThat(client.answered()).isEqualTo(IntStream.rangeClosed(1, count + 1).boxed().toList());
    assertThat(directory.work().flushes()).isBetween(3L, 4L);
  }

  private void connect(TaskKind kind) {
    var shared =
        new ClientConnection.Shared(
            new RequestMemory(1 << 20),
            new ReadBuffers(),
            new SendBuffers(),
            new LargeRequests(host.clock(), 1 << 30),
            new RequestFailures(),
            new Notices(host.clock()));
    var logins =
        new ListenerAuthenticator(
            host, ListenerSecurity.NONE, () -> ClusterImage.EMPTY, Optional.empty());
    var apis = new ApiRegistry(List.of(new Appending(), new AwaitingFlush()));
    kind.start(
        host.tasks(),
        "connection",
        () ->
            new ClientConnection(
                    client, host, kind, "PLAINTEXT", apis, logins.open(), shared, 1 << 20)
                .run());
  }

  private void arrive(byte[]... frames) {
    ByteArrayOutputStream together = new ByteArrayOutputStream();
    for (byte[] frame : frames) {
      together.writeBytes(frame);
    }
    simulation.run(
        host, "arrive", () -> client.arrivals.put(ByteBuffer.wrap(together.toByteArray())));
    simulation.runFor(WHILE);
  }

  private byte[] produce(Then then) {
    return frame(
        ApiKey.PRODUCE,
        ProduceRequest.builder().timeoutMs(List.of(Then.values()).indexOf(then)).build());
  }

  private byte[] heartbeat() {
    return frame(ApiKey.HEARTBEAT, HeartbeatRequest.builder().build());
  }

  private byte[] frame(ApiKey api, ApiMessage request) {
    MessageWriter writer = new MessageWriter();
    writer.beginFrame();
    RequestHeader.builder()
        .requestApiKey(api.id())
        .requestApiVersion(VERSION)
        .correlationId(++lastCorrelationId)
        .build()
        .write(writer, api.requestHeaderVersion(VERSION));
    request.write(writer, VERSION);
    writer.endFrame();
    ByteBuffer frame = writer.toByteBuffer();
    byte[] bytes = new byte[frame.remaining()];
    frame.get(bytes);
    return bytes;
  }

  private void awaitFlushed(long offset) throws InterruptedException {
    while (log.flushedOffset() < offset) {
      host.clock().sleep(Duration.ofMillis(1));
    }
  }

  private final class Appending implements ApiHandler<ProduceRequest> {
    @Override
    public ApiKey api() {
      return ApiKey.PRODUCE;
    }

    @Override
    public Reply handle(ProduceRequest request, RequestContext context) throws IOException {
      RecordBatchBuilder batch = new RecordBatchBuilder();
      batch.append(host.clock().wallMs(), null, new byte[10]);
      var connection = context.caller().connection();
      log.append(
          batch.build(),
          0,
          AppendOrigin.CLIENT,
          VerificationGuard.NONE,
          connection.flushes().deferred());
      return switch (List.of(Then.values()).get(request.timeoutMs())) {
        case ACKNOWLEDGES -> whenFlushed(log.logEndOffset());
        case NEVER_ANSWERS -> whenFlushed(Long.MAX_VALUE);
        case ANSWERS_AT_ONCE -> new Reply.Now(ProduceResponse.builder().build());
        case LOSES_ITS_LEADERSHIP -> new Reply.Later(new FromOtherNodes());
        case HANDS_OVER -> {
          connection.flushes().handOver();
          yield new Reply.Now(ProduceResponse.builder().build());
        }
        case THROWS -> throw new IllegalStateException("planted");
        case PAUSES -> {
          connection.pauseFor(WHILE.multipliedBy(2));
          yield whenFlushed(log.logEndOffset());
        }
        case CLOSES -> new Reply.Close("planted");
      };
    }

    private Reply whenFlushed(long offset) {
      return new Reply.Later(
          new Reply.Answer() {
            @Override
            public boolean awaitBriefly() {
              return log.flushedOffset() >= offset;
            }

            @Override
            public ApiMessage await() throws InterruptedException {
              awaitFlushed(offset);
              return ProduceResponse.builder().build();
            }
          });
    }
  }

  private static final class FromOtherNodes implements Reply.Answer {
    @Override
    public boolean awaitsOtherNodes() {
      return true;
    }

    @Override
    public ApiMessage await() {
      return ProduceResponse.builder().build();
    }
  }

  /// Waits, on the reading task, until the whole log is flushed.
  private final class AwaitingFlush implements ApiHandler<HeartbeatRequest> {
    @Override
    public ApiKey api() {
      return ApiKey.HEARTBEAT;
    }

    @Override
    public Reply handle(HeartbeatRequest request, RequestContext context)
        throws InterruptedException {
      awaitFlushed(log.logEndOffset());
      return new Reply.Now(HeartbeatResponse.builder().build());
    }
  }

  private static final class Client implements Net.Connection {
    final Mailbox<ByteBuffer> arrivals = new Mailbox<>();

    /// The correlation ids of the responses in each write.
    final List<List<Integer>> writes = new ArrayList<>();

    boolean isClosed;
    private ByteBuffer arrived = ByteBuffer.allocate(0);

    List<Integer> answered() {
      return writes.stream().flatMap(List::stream).toList();
    }

    @Override
    public Net.Endpoint remote() {
      return new Net.Endpoint("client", 0);
    }

    @Override
    public int read(ByteBuffer target) throws IOException {
      if (!arrived.hasRemaining()) {
        try {
          ByteBuffer next = arrivals.take();
          if (next == null) {
            return -1;
          }
          arrived = next;
        } catch (InterruptedException e) {
          throw new InterruptedIOException();
        }
      }
      int count = Math.min(target.remaining(), arrived.remaining());
      target.put(arrived.slice(arrived.position(), count));
      arrived.position(arrived.position() + count);
      return count;
    }

    /// No small response is split across buffers.
    @Override
    public void write(ByteBuffer... sources) {
      List<Integer> ids = new ArrayList<>();
      for (ByteBuffer frames : sources) {
        for (int at = frames.position(); at < frames.limit(); at += 4 + frames.getInt(at)) {
          ids.add(frames.getInt(at + 4));
        }
      }
      writes.add(ids);
    }

    @Override
    public void send(Disk.File file, long position, long count) {
      throw new UnsupportedOperationException("no response of these tests has records");
    }

    @Override
    public void close() {
      isClosed = true;
    }
  }
}
