package io.millrace.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.millrace.client.Client;
import io.millrace.client.Subscription;
import io.millrace.client.Topic;
import io.millrace.client.admin.NewTopic;
import io.millrace.client.record.Format;
import io.millrace.client.record.NewRecord;
import io.millrace.client.work.Checkpoint;
import io.millrace.protocol.TopicPartition;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Subscriptions with several topics, and with manual commits.
@MillraceTest
@Timeout(300)
final class SubscriptionTest {
  @Test
  void oneMemberReadsSeveralTopicsInTheirFormats(TestBroker broker) {
    Client client = broker.client();
    client.topic("news").send("key", "text");
    client.topic("sizes").send("key", "text");
    Format<String> size = Format.of(_ -> new byte[0], bytes -> bytes.length + " bytes");
    var topics = List.of(client.topic("news"), client.topic("sizes", Format.text(), size));
    List<String> handled = new CopyOnWriteArrayList<>();
    try (Subscription _ =
        client
            .consume("readers", topics)
            .start(record -> handled.add(record.topic() + ": " + record.value()))) {
      broker.awaitCommitted("readers", "news");
      broker.awaitCommitted("readers", "sizes");
      assertThat(client.admin().groups().describe("readers").members()).hasSize(1);
    }
    assertThat(handled).containsExactlyInAnyOrder("news: text", "sizes: 4 bytes");
  }

  @Test
  void topicsAreNamedOnce(TestBroker broker) {
    Client client = broker.client();
    assertThatIllegalArgumentException().isThrownBy(() -> client.consume("readers", List.of()));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> client.consume("readers", List.of(client.topic("a"), client.topic("a"))))
        .withMessageContaining("twice");
  }

  @Test
  void onlyCheckpointsAreCommitted(TestBroker broker) throws Exception {
    Topic<String, String> news = broker.client().topic("news");
    List.of("a", "b", "c").forEach(key -> news.send(key, "value"));
    BlockingQueue<Checkpoint> checkpoints = new LinkedBlockingQueue<>();
    Checkpoint third;
    try (Subscription readers =
        news.consume("readers")
            .concurrency(3)
            .startManual((_, checkpoint) -> checkpoints.add(checkpoint))) {
      Checkpoint first = checkpoints.take();
      Checkpoint second = checkpoints.take();
      third = checkpoints.take();
      readers.commit();
      assertThat(committed(broker)).isZero();
      assertThat(second.commit()).isTrue();
      assertThat(committed(broker)).isEqualTo(2);
      assertThat(first.commit()).isTrue();
      assertThat(committed(broker)).as("never backwards").isEqualTo(2);
    }
    assertThat(third.commit()).as("the partition was given back").isFalse();
    assertThat(committed(broker)).isEqualTo(2);
    assertThatIllegalStateException()
        .isThrownBy(() -> news.consume("readers").atMostOnce().startManual((_, _) -> {}));
  }

  @Test
  void theMarkerBehindTheLastCheckpointIsCommitted(TestBroker broker) throws Exception {
    Topic<String, String> news = broker.client().topic("news");
    try (var transactions = broker.client().transactions("writer")) {
      transactions.run(transaction -> transaction.send(news, "key", "value"));
    }
    try (Subscription readers =
        news.consume("readers").startManual((_, checkpoint) -> checkpoint.commit())) {
      broker.awaitCommitted("readers", "news");
      while (committed(broker) < 2) {
        readers.commit();
        Thread.sleep(10);
      }
    }
    assertThat(committed(broker)).isEqualTo(2);
  }

  @Test
  void aHandlerCommitsWhileItsPartitionIsHandedOver(TestBroker broker) throws Exception {
    Topic<String, String> news = broker.client().topic("news");
    news.send("key", "value");
    CountDownLatch hasBegun = new CountDownLatch(1);
    CountDownLatch isLeaving = new CountDownLatch(1);
    CompletableFuture<Boolean> isStored = new CompletableFuture<>();
    Subscription readers =
        news.consume("readers")
            .startManual(
                (_, checkpoint) -> {
                  hasBegun.countDown();
                  isLeaving.await();
                  isStored.complete(checkpoint.commit());
                });
    hasBegun.await();
    Thread closer = Thread.ofPlatform().daemon().start(readers::close);
    while (!readers.partitions().isEmpty()) {
      Thread.onSpinWait();
    }
    isLeaving.countDown();
    closer.join();
    assertThat(isStored).isCompletedWithValue(true);
    assertThat(committed(broker)).isEqualTo(1);
  }

  private static long committed(TestBroker broker) {
    return broker
        .client()
        .admin()
        .groups()
        .offsets("readers")
        .getOrDefault(new TopicPartition("news", 0), 0L);
  }

  /// Sends records with one key to a partition.
  private static void fill(Client client, String topic, int partition, int count) {
    for (int i = 0; i < count; i++) {
      var _ = client.topic(topic).post(NewRecord.of("key", "value").withPartition(partition));
    }
    client.flush();
  }

  /// The first partition stays busy until a record of the second has been handled.
  @Test
  void aBusyPartitionLeavesOthersTheirTurn(TestBroker broker) throws Exception {
    Client client = broker.client();
    client.admin().topics().create(NewTopic.of("news").withPartitions(2));
    fill(client, "news", 0, 100_000);
    CountDownLatch isBusy = new CountDownLatch(1);
    CountDownLatch hadTurn = new CountDownLatch(1);
    try (Subscription _ =
        client
            .topic("news")
            .consume("readers")
            .start(
                record -> {
                  (record.partition() == 0 ? isBusy : hadTurn).countDown();
                  Thread.sleep(1);
                })) {
      isBusy.await();
      fill(client, "news", 1, 1);
      hadTurn.await();
    }
    assertThat(client.admin().groups().offsets("readers").get(new TopicPartition("news", 0)))
        .isLessThan(100_000);
  }

  /// Each record arrives in its own fetch while the first one's handler is blocked.
  @Test
  void recordsThatWaitShareATransaction(TestBroker broker) throws Exception {
    Client client = broker.client();
    Topic<String, String> orders = client.topic("orders");
    Topic<String, String> bills = client.topic("bills");
    CountDownLatch isBusy = new CountDownLatch(1);
    CountDownLatch areSent = new CountDownLatch(1);
    orders.send("key", "first");
    try (Subscription _ =
        orders
            .consume("billing")
            .startExactlyOnce(
                (record, transaction) -> {
                  isBusy.countDown();
                  areSent.await();
                  transaction.send(bills, "key", record.value());
                })) {
      isBusy.await();
      for (int i = 1; i < 100; i++) {
        orders.send("key", "later");
      }
      areSent.countDown();
      broker.awaitCommitted("billing", "orders");
    }
    long markers = broker.records("bills", 100).getLast().offset() - 99;
    assertThat(markers).isLessThan(20);
  }
}
