package io.millrace.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.millrace.client.Client;
import io.millrace.client.ClientSettings;
import io.millrace.client.Records;
import io.millrace.client.Subscription;
import io.millrace.client.Topic;
import io.millrace.client.Transactions;
import io.millrace.client.admin.NewTopic;
import io.millrace.client.cluster.Cluster;
import io.millrace.client.cluster.ClusterSettings;
import io.millrace.client.cluster.TopicView;
import io.millrace.client.error.ClientException;
import io.millrace.client.fetch.Chunk;
import io.millrace.client.fetch.FetchSettings;
import io.millrace.client.fetch.Fetcher;
import io.millrace.client.fetch.PartitionFeed;
import io.millrace.client.fetch.RecordStream;
import io.millrace.client.fetch.Reset;
import io.millrace.client.fetch.Sink;
import io.millrace.client.internal.produce.ProduceSettings;
import io.millrace.client.internal.produce.Producer;
import io.millrace.client.internal.produce.SerializedRecord;
import io.millrace.client.produce.Acks;
import io.millrace.client.record.NewRecord;
import io.millrace.client.work.Retry;
import io.millrace.host.Deadline;
import io.millrace.host.Net;
import io.millrace.host.jdk.JdkHost;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.record.Compression;
import io.millrace.security.ClientSecurity;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// How Millrace's client handles cluster failures.
@MillraceTest
@Timeout(300)
@Tag("slow")
final class ClientTroubleTest {
  private static final Duration LONG = Duration.ofSeconds(30);
  private static final ProduceSettings PRODUCE =
      new ProduceSettings(Acks.ALL, Compression.NONE, 1 << 14, 1 << 20, LONG);
  private static final SerializedRecord RECORD =
      new SerializedRecord(0, null, new byte[1], List.of(), 0);

  private static List<String> values(String prefix, int count) {
    return IntStream.range(0, count).mapToObj(i -> prefix + i).toList();
  }

  /// Uses a new client, because others may have cached a deleted topic.
  private static void send(TestBroker broker, String topic, List<String> values) {
    try (Client client = Client.connect(broker.bootstrap())) {
      values.forEach(value -> client.topic(topic).send("key", value));
    }
  }

  @Test
  void aTopicThatIsMadeAnewIsReadFromItsBeginning(TestBroker broker) {
    broker.client().admin().topics().create(NewTopic.of("news"));
    send(broker, "news", values("old ", 5));
    List<String> groups = List.of("members", "choosers", "exact");
    List<String> all =
        Stream.of(values("old ", 5), values("new ", 8)).flatMap(List::stream).toList();
    List<List<String>> done =
        List.of(
            new CopyOnWriteArrayList<>(),
            new CopyOnWriteArrayList<>(),
            new CopyOnWriteArrayList<>());
    try (Client client =
        Client.connect(ClientSettings.of(broker.bootstrap()).createTopics(false))) {
      Topic<String, String> news = client.topic("news");
      var chosen = List.of(0);
      try (Subscription _ =
              news.consume("members")
                  .start(record -> done.get(0).add(String.valueOf(record.value())));
          Subscription _ =
              news.consume("choosers")
                  .partitions(chosen)
                  .start(record -> done.get(1).add(String.valueOf(record.value())));
          Subscription _ =
              news.consume("exact")
                  .partitions(chosen)
                  .startExactlyOnce(
                      (record, _) -> done.get(2).add(String.valueOf(record.value())));
          Records<String, String> followed = news.read().follow()) {
        groups.forEach(group -> broker.awaitCommitted(group, "news"));
        broker.client().admin().topics().delete("news");
        broker.client().admin().topics().create(NewTopic.of("news"));
        send(broker, "news", values("new ", 8));
        groups.forEach(group -> broker.awaitCommitted(group, "news"));
        for (String value : all) {
          assertThat(Objects.requireNonNull(followed.next(LONG)).value()).isEqualTo(value);
        }
      }
    }
    assertThat(done).allMatch(all::equals);
  }

  /// Waits until a client's metadata shows that a topic has changed.
  private static void awaitChange(Cluster cluster, String topic, Uuid id) throws Exception {
    while (cluster.metadata().view().topicId(topic).equals(id)) {
      cluster.metadata().refresh();
      cluster.host().clock().sleep(Duration.ofMillis(1));
    }
  }

  private static List<String> topics(TestBroker broker) {
    return broker.client().admin().topics().list().stream().map(TopicView::name).toList();
  }

  /// Not even if the client may create topics, and still reads this one.
  @Test
  void aTopicThatWasDeletedComesBackOnlyForARecord(TestBroker broker) throws Exception {
    send(broker, "gone", values("old ", 1));
    Map<TopicPartition, Long> start = Map.of(new TopicPartition("gone", 0), 0L);
    CountDownLatch isRead = new CountDownLatch(1);
    CountDownLatch isGone = new CountDownLatch(1);
    Sink reading =
        new Sink() {
          @Override
          public void take(Chunk chunk) {
            isRead.countDown();
          }

          @Override
          public void gone(PartitionFeed feed) {
            isGone.countDown();
          }

          @Override
          public void fail(ClientException reason) {}
        };
    JdkHost host = new JdkHost((_, failure) -> failure.printStackTrace());
    try (Cluster cluster = new Cluster(host, cluster(broker, true));
        Fetcher fetcher = new Fetcher(cluster, new FetchSettings(true, 1 << 20, ""), Reset.START);
        Producer producer = new Producer(cluster, PRODUCE)) {
      assertThat(fetcher.start(start, _ -> reading)).hasSize(1);
      producer.send("gone", RECORD).join();
      isRead.await();
      Uuid old = cluster.metadata().view().topicId("gone");
      broker.client().admin().topics().delete("gone");
      awaitChange(cluster, "gone", old);
      assertThat(topics(broker)).isEmpty();
      isGone.await();
      assertThat(producer.send("gone", RECORD).join().offset()).isZero();
    }
  }

  /// Otherwise the client would request it until the records time out, and readers would wait
  /// forever.
  @Test
  void whoeverUsesADeletedTopicIsTold(TestBroker broker) throws Exception {
    send(broker, "gone", values("old ", 1));
    JdkHost host = new JdkHost((_, failure) -> failure.printStackTrace());
    try (Cluster cluster = new Cluster(host, cluster(broker, false));
        Producer producer = new Producer(cluster, PRODUCE);
        Client reader = Client.connect(broker.bootstrap());
        RecordStream rest =
            reader.stream(
                Map.of(new TopicPartition("gone", 0), 0L),
                Map.of(new TopicPartition("gone", 0), 9L))) {
      producer.send("gone", RECORD).join();
      assertThat(rest.next(reader.in(LONG))).isNotNull();
      broker.client().admin().topics().delete("gone");
      assertThatExceptionOfType(CompletionException.class)
          .isThrownBy(() -> producer.send("gone", RECORD).join())
          .withMessageContaining("there is no such topic");
      while (rest.next(Deadline.NEVER) != null) {
        // Drain the prefetched records.
      }
      assertThat(rest.isAtEnd()).isTrue();
      assertThatExceptionOfType(ClientException.Refused.class)
          .isThrownBy(() -> reader.offsets().end(List.of(new TopicPartition("gone", 0))))
          .withMessageContaining("there is no such topic");
    }
  }

  /// An offset that does not exist yet must not reset to the oldest record.
  @Test
  void whoBeginsBeyondTheEndReadsWhatComes(TestBroker broker) {
    Topic<String, String> news = broker.client().topic("news");
    news.send("key", "old");
    try (Records<String, String> records = news.read().from(5).follow()) {
      news.send("key", "new");
      assertThat(Objects.requireNonNull(records.next(LONG)).value()).isEqualTo("new");
    }
  }

  /// The records arrive before the client knows the topic, and while it looks up the partitions.
  @Test
  void recordsForAMissingPartitionAreRefusedWheneverTheyCome(TestBroker broker) {
    broker.client().admin().topics().create(NewTopic.of("narrow"));
    try (Client client = Client.connect(broker.bootstrap())) {
      Topic<String, String> narrow = client.topic("narrow");
      var good = narrow.sendAsync("key", "in 0");
      var bad =
          IntStream.range(0, 1_000)
              .mapToObj(_ -> narrow.sendAsync(NewRecord.of("key", "none").withPartition(1)))
              .toList();
      client.flush();
      assertThat(good.join().offset()).isZero();
      assertThat(bad)
          .allSatisfy(
              receipt ->
                  assertThat(receipt.exceptionNow())
                      .hasMessageEndingWith("partition 1 does not exist"));
    }
  }

  /// Partitions can be added while a topic is in use.
  @Test
  void newPartitionsAreUsedAtOnce(TestBroker broker) {
    broker.client().admin().topics().create(NewTopic.of("growing"));
    try (Client client = Client.connect(broker.bootstrap());
        Client sender = Client.connect(broker.bootstrap())) {
      sender.topic("growing").send("key", "in 0");
      assertThat(client.topic("growing").read().untilEnd()).hasSize(1);
      broker.client().admin().topics().grow("growing", 2);
      sender.topic("growing").send(NewRecord.of("key", "in 1").withPartition(1));
      assertThatExceptionOfType(ClientException.Refused.class)
          .isThrownBy(
              () -> sender.topic("growing").send(NewRecord.of("key", "none").withPartition(2)))
          .withMessage("topic 'growing' has partitions 0 to 1; partition 2 does not exist");
      assertThat(client.topic("growing").read().partitions(List.of(1)).untilEnd())
          .extracting("value")
          .contains("in 1");
      assertThat(client.describe("growing").partitions()).hasSize(2);
    }
  }

  /// The holder of the buffered records may be waiting for that notification.
  @Test
  void aReaderWithoutRoomHearsThatItsTopicWasMadeAnew(TestBroker broker) throws Exception {
    broker.client().admin().topics().create(NewTopic.of("full"));
    send(broker, "full", values("old ", 1));
    CountDownLatch isFull = new CountDownLatch(1);
    CountDownLatch isRenewed = new CountDownLatch(1);
    Sink holding =
        new Sink() {
          @Override
          public void take(Chunk chunk) {
            isFull.countDown();
          }

          @Override
          public void renewed(PartitionFeed feed) {
            isRenewed.countDown();
          }

          @Override
          public void fail(ClientException reason) {}
        };
    Map<TopicPartition, Long> start = Map.of(new TopicPartition("full", 0), 0L);
    JdkHost host = new JdkHost((_, failure) -> failure.printStackTrace());
    try (Cluster cluster = new Cluster(host, cluster(broker));
        Fetcher fetcher = new Fetcher(cluster, new FetchSettings(true, 1, ""), Reset.START)) {
      assertThat(fetcher.start(start, _ -> holding)).hasSize(1);
      isFull.await();
      broker.client().admin().topics().delete("full");
      broker.client().admin().topics().create(NewTopic.of("full"));
      send(broker, "full", values("new ", 1));
      while (!isRenewed.await(1, TimeUnit.MILLISECONDS)) {
        cluster.metadata().refresh();
      }
    }
  }

  @Test
  void whatIsReadAheadHasALimitForAllPartitions(TestBroker broker) throws Exception {
    int partitions = 24;
    long limit = 1 << 20;
    broker.client().admin().topics().create(NewTopic.of("wide").withPartitions(partitions));
    try (Client client = Client.connect(ClientSettings.of(broker.bootstrap()).bufferBytes(limit))) {
      var wide = client.topic("wide");
      String value = "x".repeat(50_000);
      for (int i = 0; i < partitions * 6; i++) {
        var _ = wide.post(NewRecord.of("key", value).withPartition(i % partitions));
      }
      client.flush();
    }
    JdkHost host = new JdkHost((_, failure) -> failure.printStackTrace());
    Set<TopicPartition> found = ConcurrentHashMap.newKeySet();
    CountDownLatch all = new CountDownLatch(partitions);
    AtomicLong bytes = new AtomicLong();
    Sink idle =
        new Sink() {
          @Override
          public void take(Chunk chunk) {
            bytes.addAndGet(chunk.bytes().remaining());
            if (found.add(chunk.feed().partition())) {
              all.countDown();
            }
          }

          @Override
          public void fail(ClientException reason) {}
        };
    Map<TopicPartition, Long> starts = new TreeMap<>();
    IntStream.range(0, partitions).forEach(i -> starts.put(new TopicPartition("wide", i), 0L));
    try (Cluster cluster = new Cluster(host, cluster(broker));
        Fetcher fetcher = new Fetcher(cluster, new FetchSettings(true, limit, ""), Reset.START)) {
      assertThat(fetcher.start(starts, _ -> idle)).hasSize(partitions);
      all.await();
      // In addition, each partition with an empty buffer got one batch of up to two records.
      assertThat(bytes.get()).isLessThanOrEqualTo(limit + partitions * 110_000L);
    }
  }

  @Test
  void aClosedReaderDoesNotEndTheNextOne(TestBroker broker) throws Exception {
    broker.client().admin().topics().create(NewTopic.of("passed-on"));
    BlockingQueue<Long> found = new LinkedBlockingQueue<>();
    Sink sink =
        new Sink() {
          @Override
          public void take(Chunk chunk) {
            found.add(chunk.next());
            chunk.release();
          }

          @Override
          public void fail(ClientException reason) {}
        };
    Map<TopicPartition, Long> start = Map.of(new TopicPartition("passed-on", 0), 0L);
    JdkHost host = new JdkHost((_, failure) -> failure.printStackTrace());
    TestClock clock = new TestClock(host.clock());
    try (Client sender = Client.connect(broker.bootstrap());
        Cluster cluster = new Cluster(host.with(clock), cluster(broker));
        Fetcher fetcher = new Fetcher(cluster, new FetchSettings(true, 1 << 20, ""), Reset.START)) {
      assertThat(cluster.metadata().await("passed-on", clock.deadlineIn(LONG))).isNotNull();
      broker.fail(ApiKey.FETCH, ErrorCode.NOT_LEADER_OR_FOLLOWER, 1);
      broker.delay(ApiKey.METADATA, Duration.ZERO, 1);
      var first = fetcher.start(start, _ -> sink);
      while (broker.faultsLeft() > 0) {
        Thread.onSpinWait();
      }
      // The feed has requested its leader, and is backing off before the next fetch.
      first.forEach(fetcher::stop);
      assertThat(fetcher.start(start, _ -> sink)).hasSize(1);
      for (long i = 1; i <= 20; i++) {
        sender.topic("passed-on").send("key", "value");
        assertThat(found.poll(30, TimeUnit.SECONDS)).isEqualTo(i);
        clock.advance(Duration.ofMillis(10));
      }
    }
  }

  private static ClusterSettings cluster(TestBroker broker) {
    return cluster(broker, false);
  }

  private static ClusterSettings cluster(TestBroker broker, boolean createsTopics) {
    return new ClusterSettings(
        List.of(Net.Endpoint.parse(broker.bootstrap())),
        "reader",
        LONG,
        createsTopics,
        ClientSecurity.NONE);
  }

  /// A broker that does not know a producer accepts any of its batches, even the second after
  /// rejecting the first.
  @Test
  void noBatchOvertakesTheFirst(TestBroker broker) {
    List<String> values = values("step ", 200);
    broker.client().admin().topics().create(NewTopic.of("steps"));
    broker.fail(ApiKey.PRODUCE, ErrorCode.NOT_ENOUGH_REPLICAS, 1);
    try (Client client = Client.connect(ClientSettings.of(broker.bootstrap()).batchBytes(100))) {
      values.forEach(
          value -> {
            var _ = client.topic("steps").post("walker", value);
          });
    }
    assertThat(broker.faultsLeft()).isZero();
    assertThat(broker.records("steps", 200)).extracting("value").isEqualTo(values);
  }

  /// A new coordinator does not know a producer's previous epoch. It would mistake a repeated
  /// request for an epoch for one from another producer.
  @Test
  void aTransactionIsAbortedWithoutAskingForAnEpoch(TestBroker broker) throws Exception {
    try (Client client = Client.connect(broker.bootstrap());
        Transactions transactions = client.transactions("billing")) {
      Topic<String, String> ledger = client.topic("ledger");
      transactions.run(transaction -> transaction.send(ledger, "a", "first"));
      broker.fail(ApiKey.INIT_PRODUCER_ID, ErrorCode.PRODUCER_FENCED, 1);
      assertThatExceptionOfType(ClientException.Aborted.class)
          .isThrownBy(
              () ->
                  transactions.run(
                      transaction -> {
                        transaction.send(ledger, "a", "lost").join();
                        transaction.send(ledger, NewRecord.of("a", "wrong").withPartition(99));
                      }));
      transactions.run(transaction -> transaction.send(ledger, "a", "second"));
    }
    assertThat(broker.records("ledger", 2)).extracting("value").containsExactly("first", "second");
  }

  /// The partition still waits for its connection when the second transaction begins.
  @Test
  void aTransactionIsCommittedAlthoughTheOneBeforeWasNeverSent(TestBroker broker) throws Exception {
    Duration handshake = Duration.ofSeconds(20);
    broker.client().admin().topics().create(NewTopic.of("ledger"));
    try (Client client = Client.connect(broker.bootstrap());
        Transactions transactions = client.transactions("billing")) {
      Topic<String, String> ledger = client.topic("ledger");
      assertThat(client.describe("ledger").partitions()).hasSize(1);
      assertThatExceptionOfType(ArithmeticException.class)
          .isThrownBy(
              () ->
                  transactions.run(
                      transaction -> {
                        broker.delay(ApiKey.API_VERSIONS, handshake, 1);
                        transaction.send(ledger, "a", "given up");
                        while (broker.faultsLeft() > 0) {
                          Thread.sleep(1);
                        }
                        throw new ArithmeticException();
                      }));
      transactions.run(
          transaction -> {
            transaction.send(ledger, "a", "paid");
            broker.advance(handshake);
          });
    }
    assertThat(broker.records("ledger", 1)).extracting("value").containsExactly("paid");
  }

  @Test
  void transactionsWaitForAllReplicasWhateverTheClientDoesOtherwise(TestBroker broker)
      throws Exception {
    broker.fail(ApiKey.PRODUCE, ErrorCode.NOT_ENOUGH_REPLICAS, 1);
    try (Client client = Client.connect(ClientSettings.of(broker.bootstrap()).acks(Acks.NONE));
        Transactions transactions = client.transactions("billing")) {
      transactions.run(
          transaction ->
              assertThat(transaction.send(client.topic("ledger"), "a", "paid").join().offset())
                  .isZero());
    }
    assertThat(broker.records("ledger", 1)).extracting("value").containsExactly("paid");
  }

  /// The cluster expires the id after a week without transactions.
  @Test
  void aTransactionalIdThatTheClusterHasForgottenIsUsedOn(TestBroker broker) throws Exception {
    try (Client client = Client.connect(broker.bootstrap());
        Transactions transactions = client.transactions("weekly")) {
      Topic<String, String> ledger = client.topic("ledger");
      transactions.run(transaction -> transaction.send(ledger, "a", "first"));
      broker.fail(ApiKey.PRODUCE, ErrorCode.INVALID_PRODUCER_ID_MAPPING, 1);
      broker.fail(ApiKey.END_TXN, ErrorCode.INVALID_PRODUCER_ID_MAPPING, 1);
      assertThatExceptionOfType(ClientException.Aborted.class)
          .isThrownBy(
              () -> transactions.run(transaction -> transaction.send(ledger, "a", "refused")));
      assertThat(broker.faultsLeft()).isZero();
      transactions.run(transaction -> transaction.send(ledger, "a", "second"));
    }
    assertThat(broker.records("ledger", 2)).extracting("value").containsExactly("first", "second");
  }

  @Test
  void noRecordIsGivenUpBecauseTheClusterHasForgottenATransactionalId(TestBroker broker) {
    send(broker, "orders", values("order ", 1));
    broker.fail(ApiKey.PRODUCE, ErrorCode.INVALID_PRODUCER_ID_MAPPING, 1);
    broker.fail(ApiKey.END_TXN, ErrorCode.INVALID_PRODUCER_ID_MAPPING, 1);
    try (Client client = Client.connect(broker.bootstrap())) {
      Topic<String, String> ledger = client.topic("ledger");
      try (Subscription _ =
          client
              .topic("orders")
              .consume("billing")
              .retry(Retry.FOREVER.times(1))
              .leaveOut()
              .startExactlyOnce(
                  (record, transaction) ->
                      transaction.send(ledger, "a", String.valueOf(record.value())))) {
        broker.awaitCommitted("billing", "orders");
      }
      assertThat(broker.faultsLeft()).isZero();
      assertThat(broker.records("ledger", 1)).extracting("value").containsExactly("order 0");
    }
  }

  @Test
  void aTransactionThatTakesTooLongCanBeRunAgain(TestBroker broker) throws Exception {
    try (Client client = Client.connect(broker.bootstrap());
        Transactions transactions = client.transactions("billing")) {
      Topic<String, String> ledger = client.topic("ledger");
      assertThatExceptionOfType(ClientException.Aborted.class)
          .isThrownBy(
              () ->
                  transactions.run(
                      transaction -> {
                        transaction.send(ledger, "a", "late").join();
                        ledger.send("a", "after it");
                        broker.advance(Duration.ofMinutes(2));
                        // The record becomes readable once the transaction is aborted.
                        assertThat(broker.records("ledger", 1)).hasSize(1);
                      }))
          .withMessageContaining("took too long");
      transactions.run(transaction -> transaction.send(ledger, "a", "again"));
    }
    assertThat(broker.records("ledger", 2))
        .extracting("value")
        .containsExactly("after it", "again");
  }

  @Test
  void anOpenTransactionDoesNotMoveTheStartOfAReader(TestBroker broker) throws Exception {
    Topic<String, String> news = broker.client().topic("news");
    Instant now = Instant.now();
    List<Records<String, String>> readers = new ArrayList<>();
    try (Transactions transactions = broker.client().transactions("open")) {
      transactions.run(
          transaction -> {
            transaction
                .send(news, NewRecord.of("key", "early").withTime(now.minusSeconds(60)))
                .join();
            transaction.send(news, NewRecord.of("key", "wanted").withTime(now)).join();
            readers.add(news.read().from(1).follow());
            readers.add(news.read().from(now).follow());
          });
    }
    for (Records<String, String> reader : readers) {
      try (reader) {
        assertThat(reader.iterator().next().value()).isEqualTo("wanted");
      }
    }
  }

  /// The broker may have been lagging. No later response confirms its error.
  @Test
  void oneAnswerDoesNotProveThatATopicIsMissing(TestBroker broker) throws Exception {
    Duration silence = Duration.ofSeconds(20);
    broker.client().admin().topics().create(NewTopic.of("news"));
    try (Client client =
        Client.connect(ClientSettings.of(broker.bootstrap()).createTopics(false))) {
      assertThat(client.describe("news").partitions()).hasSize(1);
      broker.delay(ApiKey.METADATA, Duration.ZERO, 1);
      broker.delay(ApiKey.METADATA, silence, 1);
      var described = CompletableFuture.supplyAsync(() -> client.describe("late"));
      while (broker.faultsLeft() > 0) {
        Thread.sleep(1);
      }
      Thread.sleep(1_200); // longer than the client's grace period
      broker.client().admin().topics().create(NewTopic.of("late"));
      broker.advance(silence);
      assertThat(described.join().partitions()).hasSize(1);
    }
  }

  /// Both lookups have a grace period of one second, which must not limit a request.
  @Test
  void slowMetadataAreWaitedFor(TestBroker broker) {
    broker.client().admin().topics().create(NewTopic.of("growing"));
    broker.client().admin().topics().create(NewTopic.of("named"));
    Uuid named = broker.client().describe("named").id();
    JdkHost host = new JdkHost((_, failure) -> failure.printStackTrace());
    try (Client client = Client.connect(broker.bootstrap());
        Cluster cluster = new Cluster(host, cluster(broker))) {
      Topic<String, String> growing = client.topic("growing");
      growing.send("key", "in 0");
      assertThat(cluster.metadata().describe("growing", cluster.patience()).partitions())
          .hasSize(1);
      broker.client().admin().topics().grow("growing", 2);
      broker.delay(ApiKey.METADATA, Duration.ofMillis(1200), 2);
      var receipt = growing.sendAsync(NewRecord.of("key", "in 1").withPartition(1));
      assertThat(cluster.topicName(named)).isEqualTo("named");
      assertThat(receipt.join().partition()).isEqualTo(1);
    }
  }

  @Test
  void callbacksGetReceiptsInOrderAndFailures(TestBroker broker) {
    Topic<String, String> news = broker.client().topic("news");
    List<Long> offsets = new CopyOnWriteArrayList<>();
    for (int i = 0; i < 100; i++) {
      news.sendAsync(
          "key", "value", (receipt, _) -> offsets.add(Objects.requireNonNull(receipt).offset()));
    }
    CompletableFuture<ClientException> refusal = new CompletableFuture<>();
    news.sendAsync(
        NewRecord.of("key", "value").withPartition(7), (_, failure) -> refusal.complete(failure));
    broker.client().flush();
    assertThat(offsets).hasSize(100).isSorted();
    assertThat(refusal.join()).hasMessageEndingWith("partition 7 does not exist");
  }

  /// A flush that ran a callback would do so beside the later ones, and outside their guards.
  @Test
  void aFlushRunsNoCallback(TestBroker broker) {
    Topic<String, String> news = broker.client().topic("news");
    Set<Thread> threads = ConcurrentHashMap.newKeySet();
    for (int round = 0; round < 100; round++) {
      for (int i = 0; i < 500; i++) {
        news.sendAsync("key", "value", (_, _) -> threads.add(Thread.currentThread()));
      }
      broker.client().flush();
    }
    assertThat(threads).isNotEmpty().doesNotContain(Thread.currentThread());
  }
}
