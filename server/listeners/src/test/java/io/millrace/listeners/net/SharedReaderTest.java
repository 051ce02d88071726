package io.millrace.listeners.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.config.ListenerSecurity;
import io.millrace.host.Deadline;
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
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Producers that a shared reader serves, and everything that takes one away from it.
final class SharedReaderTest {
  private static final short VERSION = 4;
  private static final Net.Endpoint ADDRESS = new Net.Endpoint("server", 9092);
  private static final Duration WHILE = Duration.ofSeconds(5);

  private final Simulation simulation = new Simulation(1);
  private final SimulatedHost host = simulation.host("server");
  private final SimulatedHost clients = simulation.host("clients");
  private final List<Runnable> flushListeners = new ArrayList<>();
  private Client client;
  private long flushesBefore;
  private LogDirectory directory;
  private PartitionLog log;
  private int lastCorrelationId;

  /// What the handler does with a produce request after the append. It is encoded in the request's
  /// timeout field.
  private enum Then {
    ACKNOWLEDGES,
    NEVER_ANSWERS,
    ANSWERS_AT_ONCE,
    ANSWERS_AT_LENGTH,
    LOSES_ITS_LEADERSHIP,
    BLOCKS,
    TAKES_TEN_MILLISECONDS,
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
    log.setListener(
        _ -> {
          List<Runnable> waiting = List.copyOf(flushListeners);
          flushListeners.clear();
          waiting.forEach(Runnable::run);
        });
    host.tasks().start("server", this::serve);
    // The first flush of a log does not use the journal.
    new Client().send(produce(Then.ACKNOWLEDGES));
    flushesBefore = directory.work().flushes();
    lastCorrelationId = 0;
    client = new Client();
  }

  @AfterEach
  void close() {
    simulation.close();
  }

  @Test
  void requestsThatArriveTogetherShareAFlush() {

    arrive(produce(Then.ACKNOWLEDGES), produce(Then.ANSWERS_AT_ONCE), produce(Then.ACKNOWLEDGES));
    arrive(produce(Then.ACKNOWLEDGES));
    assertThat(client.answered()).containsExactly(1, 2, 3, 4);
    assertThat(directory.work().flushes() - flushesBefore).isEqualTo(2);
  }

  @Test
  void readingGoesOnWhileTheDiskHangs() {
    host.disk().faults().hang(Path.of("/data"));
    for (int i = 0; i < 3; i++) {
      arrive(produce(Then.ACKNOWLEDGES));
    }
    assertThat(log.logEndOffset()).isEqualTo(4);
    assertThat(client.answered()).isEmpty();
    host.disk().faults().thaw();
    simulation.runFor(WHILE);
    assertThat(client.answered()).containsExactly(1, 2, 3);
  }

  @Test
  void aHandlerThatBlocksHoldsUpOnlyItsConnection() {
    List<Client> others = Stream.generate(Client::new).limit(4).toList();
    others.forEach(other -> other.send(produce(Then.ACKNOWLEDGES)));
    arrive(produce(Then.BLOCKS), produce(Then.ACKNOWLEDGES));
    others.forEach(other -> other.send(produce(Then.ACKNOWLEDGES)));
    assertThat(others).allSatisfy(other -> assertThat(other.answered()).hasSize(2));
    assertThat(client.answered()).isEmpty();
    simulation.runFor(Duration.ofMinutes(1));
    assertThat(client.answered()).containsExactly(5, 6);
  }

  @Test
  void manyHandlersThatBlockDoNotStallTheOthersOneByOne() {
    List<Client> blocked = Stream.generate(Client::new).limit(100).toList();
    blocked.forEach(each -> each.send(produce(Then.ACKNOWLEDGES)));
    long before = log.logEndOffset();
    simulation.run(
        clients,
        "send",
        () -> blocked.forEach(each -> each.outgoing.put(ByteBuffer.wrap(produce(Then.BLOCKS)))));
    simulation.runFor(Duration.ofMillis(300));
    assertThat(log.logEndOffset() - before).isEqualTo(blocked.size());
  }

  @Test
  void connectionsWithSlowRequestsStopTakingTurns() {
    List<Client> slow = Stream.generate(Client::new).limit(60).toList();
    for (int round = 0; round < 5; round++) {
      slow.forEach(each -> each.send(produce(Then.TAKES_TEN_MILLISECONDS)));
    }
    long before = log.logEndOffset();
    simulation.run(
        clients,
        "send",
        () ->
            slow.forEach(
                each -> each.outgoing.put(ByteBuffer.wrap(produce(Then.TAKES_TEN_MILLISECONDS)))));
    simulation.runFor(Duration.ofMillis(50));
    assertThat(log.logEndOffset() - before).isEqualTo(slow.size());
  }

  @Test
  void aClientThatDoesNotReadHoldsUpOnlyItself() {
    client.isDeaf = true;
    arrive(
        Stream.generate(() -> produce(Then.ANSWERS_AT_LENGTH)).limit(200).toArray(byte[][]::new));
    Client other = new Client();
    other.send(produce(Then.ACKNOWLEDGES));
    assertThat(other.answered()).containsExactly(201);
    client.isDeaf = false;
    simulation.runFor(WHILE);
    assertThat(client.answered()).isEqualTo(IntStream.rangeClosed(1, 200).boxed().toList());
  }

  @Test
  void aReplyThatHasToWaitHoldsUpOnlyThoseAfterIt() {

    arrive(produce(Then.ACKNOWLEDGES), produce(Then.NEVER_ANSWERS), produce(Then.ACKNOWLEDGES));
    arrive(produce(Then.ACKNOWLEDGES));
    assertThat(client.answered()).containsExactly(1);
    assertThat(log.flushedOffset()).isEqualTo(5);
  }

  @Test
  void aSlowFlushHoldsUpNoNewsOfOtherNodes() {

    host.disk().faults().slow(Duration.ofHours(1));
    arrive(produce(Then.LOSES_ITS_LEADERSHIP));
    simulation.runUntil(() -> !client.answered().isEmpty(), Duration.ofDays(1));
    assertThat(log.flushedOffset()).isOne();
    simulation.runUntil(() -> log.flushedOffset() == 2, Duration.ofDays(1));
  }

  @Test
  void aRequestOfAnotherApiMayWaitForTheFlush() {

    arrive(produce(Then.ACKNOWLEDGES), heartbeat(), produce(Then.ACKNOWLEDGES));
    assertThat(client.answered()).containsExactly(1, 2, 3);
  }

  @Test
  void aRequestThatHasBegunToArriveHoldsUpNoEarlierOne() {

    byte[] first = produce(Then.ACKNOWLEDGES);
    byte[] second = produce(Then.ACKNOWLEDGES);
    arrive(first, Arrays.copyOf(second, second.length - 1));
    assertThat(client.answered()).containsExactly(1);
    arrive(new byte[] {second[second.length - 1]});
    assertThat(client.answered()).containsExactly(1, 2);
  }

  @Test
  void aPauseHoldsUpNoEarlierRequest() {

    arrive(produce(Then.ACKNOWLEDGES), produce(Then.PAUSES), produce(Then.ACKNOWLEDGES));
    assertThat(client.answered()).containsExactly(1, 2);
    simulation.runFor(WHILE.multipliedBy(2));
    assertThat(client.answered()).containsExactly(1, 2, 3);
  }

  @Test
  void theRequestsBeforeTheEndOfAConnectionAreAnswered() {

    arrive(produce(Then.ACKNOWLEDGES), produce(Then.CLOSES), produce(Then.ACKNOWLEDGES));
    assertThat(client.answered()).containsExactly(1);
    assertThat(client.isClosed).isTrue();
    assertThat(log.flushedOffset()).isEqualTo(log.logEndOffset()).isEqualTo(3);
  }

  @Test
  void recordsAreFlushedAlthoughTheirHandlerFails() {

    arrive(produce(Then.THROWS));
    assertThat(log.flushedOffset()).isEqualTo(2);
  }

  @Test
  void recordsAreFlushedAlthoughTheNextHeaderEndsTheConnection() {

    byte[] noClientId =
        ByteBuffer.allocate(12).putInt(8).putShort(ApiKey.PRODUCE.id()).putShort(VERSION).array();
    arrive(produce(Then.ACKNOWLEDGES), noClientId);
    assertThat(client.isClosed).isTrue();
    assertThat(log.flushedOffset()).isEqualTo(2);
  }

  @Test
  void noMoreRequestsAreReadThanMayBeOutstanding() {
    int count = 3 * ResponseQueue.MAX_OWED;
    host.disk().faults().hang(Path.of("/data"));
    arrive(Stream.generate(() -> produce(Then.ACKNOWLEDGES)).limit(count).toArray(byte[][]::new));
    assertThat(log.logEndOffset()).isLessThanOrEqualTo(ResponseQueue.MAX_OWED + 3);
    host.disk().faults().thaw();
    simulation.runFor(WHILE);
    assertThat(client.answered()).isEqualTo(IntStream.rangeClosed(1, count).boxed().toList());
  }

  @Test
  void wideRequestsWaitWhileTheirRepliesFillTheHeap() {
    List<Client> crowd = Stream.generate(Client::new).limit(5).toList();
    var topic =
        ProduceRequest.TopicProduceData.builder()
            .name("t")
            .partitionData(
                Collections.nCopies(750, ProduceRequest.PartitionProduceData.builder().build()))
            .build();
    byte[] wide = frame(ApiKey.PRODUCE, ProduceRequest.builder().topicData(List.of(topic)).build());
    long before = log.logEndOffset();
    host.disk().faults().hang(Path.of("/data"));

    simulation.run(
        clients, "send", () -> crowd.forEach(each -> each.outgoing.put(ByteBuffer.wrap(wide))));
    simulation.runFor(Duration.ofSeconds(1));
    assertThat(log.logEndOffset() - before).as("requests of 150 KB within 400 KB").isEqualTo(3);
    arrive(produce(Then.ANSWERS_AT_ONCE));
    assertThat(client.answered()).as("a small request passes").hasSize(1);

    host.disk().faults().thaw();
    simulation.runFor(WHILE);
    assertThat(crowd).allSatisfy(each -> assertThat(each.answered()).hasSize(1));
  }

  private void serve() throws IOException {
    var shared =
        new ClientConnection.Shared(
            new SharedReaders(host),
            new RequestMemory(1 << 20),
            FrameReader.newPool(),
            new SendBuffers(100_000),
            new LargeRequests(host.clock(), 1 << 30),
            new RequestFailures(),
            new Notices(host.clock()),
            new NodeConnections(host));
    var logins =
        new ListenerAuthenticator(
            host, ListenerSecurity.NONE, () -> ClusterImage.EMPTY, Optional.empty());
    var apis = new ApiRegistry(List.of(new Appending(), new AwaitingFlush()));
    Net.Listener listener = host.net().listen(ADDRESS);
    while (true) {
      var connection =
          new ClientConnection(
              listener.accept(),
              host,
              TaskKind.DEDICATED,
              "PLAINTEXT",
              apis,
              logins.open(),
              shared,
              1 << 20);
      host.tasks().start("connection", connection::run);
    }
  }

  private void arrive(byte[]... frames) {
    client.send(frames);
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
    public Reply handle(ProduceRequest request, RequestContext context)
        throws IOException, InterruptedException {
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
        case ANSWERS_AT_LENGTH ->
            new Reply.Now(
                ProduceResponse.builder()
                    .responses(
                        List.of(
                            ProduceResponse.TopicProduceResponse.builder()
                                .name("x".repeat(30_000))
                                .build()))
                    .build());
        case TAKES_TEN_MILLISECONDS -> {
          host.clock().sleep(Duration.ofMillis(10));
          yield new Reply.Now(ProduceResponse.builder().build());
        }
        case BLOCKS -> {
          host.clock().sleep(Duration.ofMinutes(1));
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
            public boolean needsTask() {
              return false;
            }

            @Override
            public boolean isReadyOrNotifies(Runnable listener) {
              flushListeners.add(listener);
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

  private final class Client {
    private final Mailbox<ByteBuffer> outgoing = new Mailbox<>();
    private final List<Integer> answered = new ArrayList<>();
    boolean isDeaf;
    boolean isClosed;

    Client() {
      simulation.runFor(WHILE);
      clients.tasks().start("client", this::write);
    }

    /// The correlation ids of the responses.
    List<Integer> answered() {
      return answered;
    }

    void send(byte[]... frames) {
      ByteArrayOutputStream together = new ByteArrayOutputStream();
      Stream.of(frames).forEach(together::writeBytes);
      simulation.run(clients, "send", () -> outgoing.put(ByteBuffer.wrap(together.toByteArray())));
      simulation.runFor(WHILE);
    }

    private void write() throws IOException, InterruptedException {
      Net.Connection socket = clients.net().connect(ADDRESS, Deadline.NEVER);
      clients.tasks().start("responses", () -> read(socket));
      for (ByteBuffer next = outgoing.take(); next != null; next = outgoing.take()) {
        socket.write(next);
      }
    }

    private void read(Net.Connection socket) throws InterruptedException {
      try {
        while (true) {
          int size = read(socket, Integer.BYTES).getInt(0);
          while (isDeaf) {
            clients.clock().sleep(Duration.ofSeconds(1));
          }
          answered.add(read(socket, size).getInt(0));
        }
      } catch (IOException e) {
        isClosed = true;
      }
    }

    private static ByteBuffer read(Net.Connection socket, int size) throws IOException {
      ByteBuffer bytes = ByteBuffer.allocate(size);
      while (bytes.hasRemaining()) {
        if (socket.read(bytes) < 0) {
          throw new EOFException();
        }
      }
      return bytes;
    }
  }
}
