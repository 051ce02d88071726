package io.millrace.listeners.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.host.Disk;
import io.millrace.host.Host;
import io.millrace.host.Net;
import io.millrace.host.jdk.JdkHost;
import io.millrace.listeners.request.Reply;
import io.millrace.listeners.request.WrappedResponse;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.HeldRecords;
import io.millrace.protocol.MessageWriter;
import io.millrace.protocol.RecordData;
import io.millrace.protocol.message.FetchResponse;
import io.millrace.protocol.message.ShareFetchResponse;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Every response is closed once, whatever happens to it: the records that it carries may hold
/// files open.
@Timeout(300)
final class ResponseQueueTest {
  private static final ResponseSlot SLOT = new ResponseSlot(1, (short) 1, (short) 17);

  private static final ResponseSlot UNKNOWN_VERSION = new ResponseSlot(1, (short) 1, (short) 99);

  private final Host host = new JdkHost((_, _) -> {});
  private final Client client = new Client();
  private final ResponseQueue queue =
      new ResponseQueue(client, host, TaskKind.VIRTUAL, new SendBuffers(), client::close);

  /// Takes responses until it is gone.
  private static final class Client implements Net.Connection {
    private final AtomicInteger taken = new AtomicInteger();
    private volatile boolean isGone;

    @Override
    public Net.Endpoint remote() {
      return new Net.Endpoint("client", 0);
    }

    @Override
    public int read(ByteBuffer target) {
      return -1;
    }

    @Override
    public void write(ByteBuffer... sources) throws IOException {
      if (isGone) {
        throw new IOException("the client is gone");
      }
      taken.incrementAndGet();
    }

    @Override
    public void send(Disk.File file, long position, long count) {
      throw new UnsupportedOperationException("no records of these tests are in a file");
    }

    @Override
    public void close() {
      isGone = true;
    }
  }

  /// Records that count how often they are closed.
  private static final class Records implements RecordData {
    @Override
    public void sendTo(Sink sink) {
      throw new UnsupportedOperationException("these records have no bytes");
    }

    final AtomicInteger closed = new AtomicInteger();

    @Override
    public int sizeInBytes() {
      return 0;
    }

    @Override
    public void close() {
      closed.incrementAndGet();
    }
  }

  private static ApiMessage fetched(RecordData records) {
    return FetchResponse.builder()
        .responses(
            List.of(
                FetchResponse.FetchableTopicResponse.builder()
                    .partitions(
                        List.of(FetchResponse.PartitionData.builder().records(records).build()))
                    .build()))
        .build();
  }

  /// A response that is ready when the test says so.
  private static final class Awaited implements Reply.Answer {
    final CountDownLatch isAwaited = new CountDownLatch(1);
    final CountDownLatch isThere = new CountDownLatch(1);
    private final ApiMessage response;

    Awaited(ApiMessage response) {
      this.response = response;
    }

    @Override
    public ApiMessage await() throws InterruptedException {
      isAwaited.countDown();
      isThere.await();
      return response;
    }
  }

  @Test
  void aResponseThatWasSentIsClosed() throws Exception {
    Records records = new Records();
    assertThat(queue.send(SLOT, fetched(records))).isTrue();
    assertThat(client.taken).hasPositiveValue();
    assertThat(records.closed).hasValue(1);
  }

  @Test
  void theApiMakesNoDifference() throws Exception {
    Records records = new Records();
    queue.send(
        new ResponseSlot(1, (short) 1, ShareFetchResponse.HIGHEST_VERSION),
        ShareFetchResponse.builder()
            .responses(
                List.of(
                    ShareFetchResponse.ShareFetchableTopicResponse.builder()
                        .partitions(
                            List.of(
                                ShareFetchResponse.PartitionData.builder()
                                    .records(records)
                                    .build()))
                        .build()))
            .build());
    assertThat(records.closed).hasValue(1);
  }

  @Test
  void aResponseThatTheClientDoesNotTakeIsClosed() {
    client.close();
    Records records = new Records();
    assertThatThrownBy(() -> queue.send(SLOT, fetched(records))).isInstanceOf(IOException.class);
    assertThat(records.closed).hasValue(1);
  }

  @Test
  void aResponseThatCannotBeEncodedIsClosed() throws Exception {
    Records records = new Records();
    assertThatThrownBy(() -> queue.send(UNKNOWN_VERSION, fetched(records)))
        .isInstanceOf(UnsendableException.class);
    Records later = new Records();
    Awaited first = new Awaited(fetched(new Records()));
    queue.sendLater(SLOT, first);
    assertThatThrownBy(() -> queue.send(UNKNOWN_VERSION, fetched(later)))
        .isInstanceOf(UnsendableException.class);
    first.isThere.countDown();
    queue.drain();
    assertThat(List.of(records.closed.get(), later.closed.get())).containsExactly(1, 1);
  }

  @Test
  void responsesThatHadToWaitAreClosed() throws Exception {
    Records awaited = new Records();
    Records finished = new Records();
    Awaited first = new Awaited(fetched(awaited));
    queue.sendLater(SLOT, first);
    queue.send(SLOT, fetched(finished));
    assertThat(finished.closed).hasValue(0);
    first.isThere.countDown();
    queue.drain();
    assertThat(List.of(awaited.closed.get(), finished.closed.get())).containsExactly(1, 1);
  }

  @Test
  void responsesThatAClientLeavesBehindAreClosed() throws Exception {
    Records awaited = new Records();
    Records finished = new Records();
    Records late = new Records();
    CountDownLatch isClosed = new CountDownLatch(1);
    Awaited first =
        new Awaited(
            fetched(
                new RecordData() {
                  @Override
                  public void sendTo(Sink sink) {
                    throw new UnsupportedOperationException("these records have no bytes");
                  }

                  @Override
                  public int sizeInBytes() {
                    return 0;
                  }

                  @Override
                  public void close() {
                    awaited.close();
                    isClosed.countDown();
                  }
                }));
    queue.sendLater(SLOT, first);
    first.isAwaited.await();
    queue.send(SLOT, fetched(finished));
    client.close();
    queue.abandon();
    assertThat(queue.send(SLOT, fetched(late))).isFalse();
    assertThat(List.of(finished.closed.get(), late.closed.get())).containsExactly(1, 1);
    first.isThere.countDown();
    isClosed.await();
    assertThat(awaited.closed).hasValue(1);
  }

  @Test
  void aResponseThatFindsNoRoomIsClosed() throws Exception {
    Awaited first = new Awaited(fetched(new Records()));
    for (int i = 0; i < ResponseQueue.MAX_OWED; i++) {
      queue.sendLater(SLOT, first);
    }
    Records records = new Records();
    Thread.currentThread().interrupt();
    assertThatThrownBy(() -> queue.send(SLOT, fetched(records)))
        .isInstanceOf(InterruptedException.class);
    assertThat(records.closed).hasValue(1);
    queue.abandon();
    first.isThere.countDown();
  }

  /// Responds whenever the test releases a permit.
  private static final class Stream implements Reply.Answer {
    final Semaphore due = new Semaphore(0);
    final Semaphore waits = new Semaphore(0);
    volatile boolean isAbandoned;

    @Override
    public ApiMessage await() throws InterruptedException {
      waits.release();
      due.acquire();
      return fetched(new Records());
    }

    @Override
    public boolean hasMore() {
      return true;
    }

    @Override
    public void abandon() {
      isAbandoned = true;
    }
  }

  @Test
  void aStreamGoesOnUntilAnotherResponseWaitsForIt() throws Exception {
    Stream stream = new Stream();
    queue.sendLater(SLOT, stream);
    stream.due.release(3);
    stream.waits.acquire(4);
    assertThat(client.taken).hasValue(3);
    assertThat(stream.isAbandoned).isFalse();

    queue.send(SLOT, fetched(new Records()));
    stream.due.release();
    queue.drain();

    assertThat(client.taken).hasValue(5);
    assertThat(stream.isAbandoned).isTrue();
  }

  @Test
  void aNodeGetsItsResponseWhileClientsFillTheHeapForTheirs() throws Exception {
    SendBuffers ofClients = new SendBuffers(1);
    ofClients.large().add(new Client(), 2, new Progress(host.clock()), host.clock().nanos());
    Client node = new Client();
    ResponseQueue toNode = new ResponseQueue(node, host, TaskKind.VIRTUAL, ofClients, node::close);
    toNode.dedicate(new SendBuffers(1));
    var partitions = Collections.nCopies(1000, FetchResponse.PartitionData.builder().build());
    var topic = FetchResponse.FetchableTopicResponse.builder().partitions(partitions).build();

    assertThat(toNode.send(SLOT, FetchResponse.builder().responses(List.of(topic)).build()))
        .isTrue();
    assertThat(node.taken).hasPositiveValue();
  }

  @Test
  void smallerResponsesCountInACrowd() throws Exception {
    SendBuffers buffers = new SendBuffers(8 << 20);
    buffers.large().add(new Client(), 16 << 20, new Progress(host.clock()), host.clock().nanos());
    ResponseQueue one = new ResponseQueue(client, host, TaskKind.VIRTUAL, buffers, client::close);
    var partitions = Collections.nCopies(100, FetchResponse.PartitionData.builder().build());
    var topic = FetchResponse.FetchableTopicResponse.builder().partitions(partitions).build();
    FetchResponse response = FetchResponse.builder().responses(List.of(topic)).build();
    assertThat(one.send(SLOT, response)).isTrue();
    assertThat(buffers.minLargeBytes()).isEqualTo(64 << 10);

    buffers.shareAmong(2_048);
    assertThat(buffers.minLargeBytes()).isEqualTo(8 << 10);
    assertThatThrownBy(() -> one.send(SLOT, response)).hasMessage("the client is gone");
  }

  @Test
  void aResponseCountsUnderAQuotaToo() {
    SendBuffers buffers = new SendBuffers(8 << 20);
    buffers.large().add(new Client(), 16 << 20, new Progress(host.clock()), host.clock().nanos());
    ResponseQueue one = new ResponseQueue(client, host, TaskKind.VIRTUAL, buffers, client::close);
    var partitions = Collections.nCopies(1_000, FetchResponse.PartitionData.builder().build());
    var topic = FetchResponse.FetchableTopicResponse.builder().partitions(partitions).build();
    ApiMessage metered = new Wrapped(FetchResponse.builder().responses(List.of(topic)).build());

    assertThatThrownBy(() -> one.send(SLOT, metered)).hasMessage("the client is gone");
  }

  private record Wrapped(ApiMessage wrapped) implements WrappedResponse {
    @Override
    public short apiKey() {
      return wrapped.apiKey();
    }

    @Override
    public void write(MessageWriter writer, short version) {
      wrapped.write(writer, version);
    }
  }

  @ParameterizedTest
  @CsvSource({"1, 100", "100, 4"})
  void aClientThatStallsLosesTheRecordsThatItKeepsFromOthers(long heapShare, long budget)
      throws Exception {
    SendBuffers buffers = new SendBuffers(heapShare << 20);
    buffers.limitHeldBy(budget << 20);
    ResponseQueue one = new ResponseQueue(client, host, TaskKind.VIRTUAL, buffers, client::close);
    long later = host.clock().nanos() + TimeUnit.HOURS.toNanos(1);
    Runnable inspection = () -> buffers.held().closeSlow(later);

    assertThat(one.send(SLOT, fetched(new Held(1 << 20, inspection)))).isTrue();
    assertThatThrownBy(() -> one.send(SLOT, fetched(new Held(2 << 20, inspection))))
        .hasMessage("the client is gone");
  }

  private record Held(int heldBytes, Runnable whileSent) implements HeldRecords {
    @Override
    public int sizeInBytes() {
      return 1;
    }

    @Override
    public void sendTo(Sink sink) throws IOException {
      whileSent.run();
      sink.send(ByteBuffer.allocate(1));
    }

    @Override
    public void close() {}
  }

  @Test
  void waitingRepliesCountTheRequestsThatTheyKeep() throws Exception {
    SendBuffers buffers = new SendBuffers(1 << 20);
    ResponseQueue one = new ResponseQueue(client, host, TaskKind.VIRTUAL, buffers, client::close);
    CountDownLatch due = new CountDownLatch(1);
    Reply.Answer waiting =
        () -> {
          due.await();
          return fetched(new Records());
        };
    assertThat(one.sendLater(SLOT, waiting, 5 << 20)).isTrue();
    assertThat(one.hasRoomFor(1 << 20)).isFalse();
    assertThat(one.hasRoomFor(1_000)).isTrue();

    due.countDown();
    one.drain();
    assertThat(one.hasRoomFor(1 << 20)).isTrue();
  }

  @Test
  void manyConnectionsShareTheHeapOfWaitingReplies() {
    SendBuffers buffers = new SendBuffers(8 << 20);
    ResponseQueue one = new ResponseQueue(client, host, TaskKind.VIRTUAL, buffers, client::close);
    buffers.shareAmong(10);
    assertThat(one.isFull(100, 500_000)).isFalse();

    buffers.shareAmong(4_000);
    assertThat(one.isFull(1, 5_000)).isTrue();
    assertThat(one.isFull(0, 0)).isFalse();
  }

  @Test
  void aConnectionThatFillsTheHeapOfWaitingRepliesEndsPipeliningUntilItIsGone() throws Exception {
    SendBuffers buffers = new SendBuffers(100);
    ResponseQueue one = new ResponseQueue(client, host, TaskKind.VIRTUAL, buffers, client::close);
    CountDownLatch gone = new CountDownLatch(1);
    assertThat(
            one.sendLater(
                SLOT,
                () -> {
                  gone.await();
                  return fetched(new Records());
                }))
        .isTrue();
    assertThat(buffers.exceedsShare(1)).isTrue();
    assertThat(buffers.exceedsShare(0)).isFalse();

    one.abandon();
    gone.countDown();
    assertThat(buffers.exceedsShare(1)).isFalse();
  }
}
