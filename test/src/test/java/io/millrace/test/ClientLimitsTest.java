package io.millrace.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.millrace.client.Client;
import io.millrace.client.ClientSettings;
import io.millrace.client.Consumption;
import io.millrace.client.Subscription;
import io.millrace.client.Topic;
import io.millrace.client.admin.AccessRules;
import io.millrace.client.admin.NewTopic;
import io.millrace.client.observe.ClientEvent.Kind;
import io.millrace.client.record.NewRecord;
import io.millrace.client.record.Receipt;
import io.millrace.client.work.Retry;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Small buffers, extreme arguments, and topics that change.
@MillraceTest
@Timeout(300)
final class ClientLimitsTest {
  private static final Duration FOREVER = ChronoUnit.FOREVER.getDuration();
  private static final int BUFFER_BYTES = 200_000;

  private final RecordedEvents events = new RecordedEvents();

  /// Writes records of 10 KB with distinct keys.
  private static void fill(TestBroker broker, int partitions, int each) {
    broker.client().admin().topics().create(NewTopic.of("large").withPartitions(partitions));
    Topic<String, String> topic = broker.client().topic("large");
    for (int i = 0; i < partitions * each; i++) {
      var _ = topic.post(NewRecord.of("k" + i, "x".repeat(10_000)).withPartition(i % partitions));
    }
    broker.client().flush();
  }

  @Test
  void batchesAreHandedOutEarlyWhenMemoryIsShort(TestBroker broker) throws Exception {
    fill(broker, 4, 100);
    BlockingQueue<Integer> sizes = new LinkedBlockingQueue<>();
    try (Client client = Client.connect(events.settings(broker).bufferBytes(BUFFER_BYTES))) {
      client.topic("large").consume("g").startBatches(500, FOREVER, all -> sizes.add(all.size()));
      // The last records fit into the buffer, and wait for more.
      for (int handled = 0; handled < 400 - BUFFER_BYTES / 10_000; ) {
        int size = sizes.take();
        assertThat(size).isBetween(1, BUFFER_BYTES / 10_000);
        handled += size;
      }
    }
  }

  @Test
  void failingRecordsStayWithinTheBufferAndStarveNoPartition(TestBroker broker) throws Exception {
    fill(broker, 2, 100);
    Set<Long> failing = ConcurrentHashMap.newKeySet();
    CountDownLatch others = new CountDownLatch(100);
    CountDownLatch attempts = new CountDownLatch(300);
    try (Client client = Client.connect(events.settings(broker).bufferBytes(BUFFER_BYTES))) {
      client
          .topic("large")
          .consume("g")
          .retry(Retry.exponential(Duration.ofMillis(1), Duration.ofMillis(1)))
          .start(
              record -> {
                if (record.partition() == 0) {
                  failing.add(record.offset());
                  attempts.countDown();
                  throw new IllegalStateException("the database is down");
                }
                others.countDown();
              });
      others.await();
      attempts.await();
    }
    assertThat(failing).hasSizeBetween(1, BUFFER_BYTES / 10_000);
  }

  @ParameterizedTest
  @EnumSource
  void everyRecordPassesASmallBufferWithEndlessTimeouts(HandlerKind kind, TestBroker broker)
      throws Exception {
    fill(broker, 2, 30);
    ClientSettings settings =
        events
            .settings(broker)
            .bufferBytes(BUFFER_BYTES)
            .requestTimeout(FOREVER)
            .deliveryTimeout(FOREVER)
            .discoveryInterval(FOREVER);
    try (Client client = Client.connect(settings)) {
      client.topic("other").send("key", "value");
      Consumption<String, String> consumption =
          client
              .topic("large")
              .consume("g")
              .handOver(FOREVER)
              .sessionTimeout(FOREVER)
              .from(Instant.MIN);
      CountDownLatch handled = new CountDownLatch(60);
      kind.start(consumption, _ -> handled.countDown());
      handled.await();
    }
    assertThat(broker.client().admin().groups().offsets("g").values()).containsExactly(30L, 30L);
    assertThat(events.of(Kind.CLIENT_FAILED)).isEmpty();
  }

  @Test
  void extremeRetriesAndEmptyListsAreAccepted(TestBroker broker) {
    assertThat(Retry.exponential(FOREVER, FOREVER).pause(99).toMillis()).isPositive();
    assertThat(Retry.FOREVER.times(-1).isOver(Integer.MAX_VALUE)).isFalse();
    AccessRules rules = broker.client().admin().accessRules();
    rules.add(List.of());
    rules.remove(List.of());
  }

  private static final class BrokenMessage extends RuntimeException {
    private static final long serialVersionUID = 1;

    @Override
    public String getMessage() {
      throw new IllegalStateException("no message");
    }
  }

  @ParameterizedTest
  @EnumSource
  void anExceptionWhoseMessageThrowsIsDeadLettered(HandlerKind kind, TestBroker broker) {
    Topic<String, String> mails = broker.client().topic("mails");
    mails.send("key", "value");
    try (Subscription _ =
        kind.start(
            mails.consume("g").noRetryIf(_ -> true).deadLetters("dead"),
            _ -> {
              throw new BrokenMessage();
            })) {
      assertThat(broker.records("dead", 1).getFirst().header("dead-letter-reason"))
          .contains("BrokenMessage");
    }
  }

  @Test
  void deadLettersMustNotGoToATopicThatIsRead(TestBroker broker) {
    Client client = broker.client();
    assertThatIllegalArgumentException()
        .isThrownBy(
            () ->
                client.consume("g", List.of(client.topic("a"), client.topic("b"))).deadLetters("b"))
        .withMessageContaining("reads topic 'b'");
  }

  @Test
  void fromEndReadsAddedPartitionsAndReportsSkippedTopics(TestBroker broker) throws Exception {
    Pattern shops = Pattern.compile("shop\\..*");
    broker.client().admin().topics().create(NewTopic.of("shop.a").withPartitions(1));
    broker.client().topic("shop.a").send("key", "old");
    try (Client client = Client.connect(events.settings(broker))) {
      try (Subscription _ = client.consumeMatching("g", shops).fromEnd().start(_ -> {})) {
        broker.awaitCommitted("g", "shop.a");
      }
      assertThat(events.of(Kind.RECORDS_SKIPPED)).isEmpty();
      client.admin().topics().grow("shop.a", 2);
      client.topic("shop.a").send(NewRecord.of("key", "added").withPartition(1));
      client.topic("shop.b").send("key", "skipped");
      BlockingQueue<String> seen = new LinkedBlockingQueue<>();
      client.consumeMatching("g", shops).fromEnd().start(record -> seen.add("" + record.value()));
      assertThat(seen.take()).isEqualTo("added");
      assertThat(events.await(Kind.RECORDS_SKIPPED).message()).contains("shop.b", "offsets 0 to 0");
    }
  }

  @Test
  void recordsSentAfterRecreatingATopicAreStored(TestBroker broker) {
    Client client = broker.client();
    Topic<String, String> topic = client.topic("again");
    topic.send("key", "old");
    for (int round = 0; round < 4; round++) {
      client.admin().topics().delete("again");
      // In the other rounds, sending creates the topic.
      if (round % 2 == 0) {
        client.admin().topics().create(NewTopic.of("again"));
      }
      List<CompletableFuture<Receipt>> receipts = new ArrayList<>();
      for (int i = 0; i < 100; i++) {
        receipts.add(topic.post("key", "new"));
      }
      assertThat(receipts.getFirst().join().offset()).isZero();
      assertThat(receipts.getLast().join().offset()).isEqualTo(99);
    }
  }
}
