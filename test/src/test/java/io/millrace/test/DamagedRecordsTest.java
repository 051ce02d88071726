package io.millrace.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.millrace.client.Client;
import io.millrace.client.Records;
import io.millrace.client.Subscription;
import io.millrace.client.Topic;
import io.millrace.client.error.ClientException;
import io.millrace.host.jdk.JdkHost;
import io.millrace.listeners.request.ApiHandler;
import io.millrace.listeners.request.HandlerDecorator;
import io.millrace.listeners.request.Reply;
import io.millrace.listeners.request.RequestContext;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.RecordData;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.message.FetchResponse;
import io.millrace.protocol.record.BatchCursor;
import io.millrace.protocol.record.RecordBatches;
import io.millrace.storage.segment.LogSlice;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.ObjIntConsumer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// How readers handle corrupt data, such as Apache Kafka's brokers send from a damaged disk.
@Timeout(300)
final class DamagedRecordsTest {
  private static final TopicPartition NEWS = new TopicPartition("news", 0);
  private static final long DAMAGED = 2;

  /// The position of a batch's length field, which the checksum does not cover.
  private static final int LENGTH = 8;

  private static final int CHECKSUM = 17;
  private static final int ATTRIBUTES = 21;
  private static final int FIRST_RECORD = 61;

  private static final Map<String, String> SETTINGS =
      Map.of(
          "offsets.topic.num.partitions",
          "1",
          "transaction.state.log.num.partitions",
          "1",
          "log.durability",
          "replicated");

  /// Corrupts the batch at a position.
  private volatile ObjIntConsumer<ByteBuffer> harm = (bytes, at) -> bytes.putInt(at + LENGTH, -1);

  private final TestNodes nodes =
      new TestNodes(
          new JdkHost((_, failure) -> failure.printStackTrace()),
          1,
          SETTINGS,
          handler -> new Damaging<>(handler, (bytes, at) -> harm.accept(bytes, at)));

  @TempDir private Path folder;

  /// Corrupts a batch in every response.
  private record Damaging<Q extends ApiMessage>(
      ApiHandler<Q> handler, ObjIntConsumer<ByteBuffer> harm) implements HandlerDecorator<Q> {
    @Override
    public Reply handle(Q request, RequestContext context)
        throws IOException, InterruptedException {
      return handler
          .handle(request, context)
          .map(response -> response instanceof FetchResponse fetched ? damage(fetched) : response);
    }

    private ApiMessage damage(FetchResponse response) {
      return response.toBuilder()
          .responses(
              response.responses().stream()
                  .map(
                      topic ->
                          topic.toBuilder()
                              .partitions(
                                  topic.partitions().stream()
                                      .map(data -> data.toBuilder().records(read(data)).build())
                                      .toList())
                              .build())
                  .toList())
          .build();
    }

    private @Nullable RecordData read(FetchResponse.PartitionData data) {
      if (!(data.records() instanceof LogSlice slice) || slice.sizeInBytes() == 0) {
        return data.records();
      }
      ByteBuffer bytes = ByteBuffer.allocate(slice.sizeInBytes());
      try (slice) {
        while (bytes.hasRemaining()) {
          slice.file().read(bytes, slice.position() + bytes.position());
        }
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      BatchCursor batch = RecordBatches.over(bytes.flip());
      while (batch.next()) {
        if (batch.baseOffset() == DAMAGED) {
          harm.accept(bytes, batch.position());
          break;
        }
      }
      return new RecordData.Buffer(bytes);
    }
  }

  @BeforeEach
  void start() throws Exception {
    nodes.startAll(folder);
    try (Client client = Client.connect(nodes.bootstrap())) {
      for (int i = 0; i < 5; i++) {
        client.topic("news").send("key", "value " + i);
      }
    }
  }

  @AfterEach
  void stop() throws Exception {
    nodes.stopAll();
  }

  @Test
  void aReaderIsToldAndCanGoOn() {
    try (Client client = Client.connect(nodes.bootstrap());
        Records<String, String> records = client.topic("news").read().untilEnd()) {
      Duration limit = Duration.ofSeconds(30);
      assertThat(Objects.requireNonNull(records.next(limit)).offset()).isZero();
      assertThat(Objects.requireNonNull(records.next(limit)).offset()).isEqualTo(1);
      assertThatExceptionOfType(ClientException.Unreadable.class)
          .isThrownBy(() -> records.next(limit))
          .withMessage("news-0@2 has a batch with an invalid size. Reading can resume at offset 3");
      assertThat(records).extracting("offset").containsExactly(3L, 4L);
    }
  }

  @Test
  void aGroupIsToldAndCanBeMovedOn() throws Exception {
    BlockingQueue<Long> handled = new LinkedBlockingQueue<>();
    try (Client client = Client.connect(nodes.bootstrap())) {
      Topic<String, String> news = client.topic("news");
      var readers = news.consume("readers").partitions(List.of(0));
      ClientException.Unreadable reason;
      try (Subscription first = readers.start(record -> handled.add(record.offset()))) {
        reason = catchUnreadable(first);
      }
      assertThat(reason.partition()).isEqualTo(NEWS);
      assertThat(reason.offset()).isEqualTo(DAMAGED);
      assertThat(client.admin().groups().offsets("readers")).containsEntry(NEWS, DAMAGED);
      client.admin().groups().seek("readers", Map.of(reason.partition(), reason.next()));
      try (Subscription _ = readers.start(record -> handled.add(record.offset()))) {
        for (long expected : new long[] {0, 1, 3, 4}) {
          assertThat(handled.take()).isEqualTo(expected);
        }
      }
    }
  }

  /// The checksum is valid, so the corruption shows only in the middle of a chunk.
  private static void spoilRecord(ByteBuffer bytes, int at) {
    bytes.put(at + FIRST_RECORD, (byte) 0x7e);
    int size = LENGTH + Integer.BYTES + bytes.getInt(at + LENGTH);
    CRC32C checksum = new CRC32C();
    checksum.update(bytes.slice(at + ATTRIBUTES, size - ATTRIBUTES));
    bytes.putInt(at + CHECKSUM, (int) checksum.getValue());
  }

  @Test
  void recordsBeforeTheDamageAreHandledBeforeItIsReported() {
    harm = DamagedRecordsTest::spoilRecord;
    List<Long> attempts = new CopyOnWriteArrayList<>();
    try (Client client = Client.connect(nodes.bootstrap());
        Subscription readers =
            client
                .topic("news")
                .consume("readers")
                .partitions(List.of(0))
                .start(
                    record -> {
                      attempts.add(record.offset());
                      if (attempts.size() == 1) {
                        throw new IOException("the next record stays queued until the retry");
                      }
                    })) {
      assertThat(catchUnreadable(readers).offset()).isEqualTo(DAMAGED);
      assertThat(attempts).containsExactly(0L, 0L, 1L);
    }
  }

  @Test
  void transactionsCommitTheRecordsBeforeTheDamage() {
    harm = DamagedRecordsTest::spoilRecord;
    List<Long> handled = new CopyOnWriteArrayList<>();
    try (Client client = Client.connect(nodes.bootstrap());
        Subscription readers =
            client
                .topic("news")
                .consume("readers")
                .partitions(List.of(0))
                .startExactlyOnce((record, _) -> handled.add(record.offset()))) {
      assertThat(catchUnreadable(readers).offset()).isEqualTo(DAMAGED);
      assertThat(handled).containsOnly(0L, 1L);
      // A transaction's offset becomes visible a moment after its commit.
      while (client.admin().groups().offsets("readers").getOrDefault(NEWS, 0L) < DAMAGED) {
        Thread.onSpinWait();
      }
      assertThat(client.admin().groups().offsets("readers")).containsEntry(NEWS, DAMAGED);
    }
  }

  private static ClientException.Unreadable catchUnreadable(Subscription subscription) {
    try {
      subscription.join();
      throw new AssertionError("the subscription has ended without a reason");
    } catch (ClientException.Unreadable e) {
      return e;
    }
  }
}
