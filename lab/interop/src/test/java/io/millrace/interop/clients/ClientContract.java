package io.millrace.interop.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.millrace.client.Client;
import io.millrace.client.Consumption;
import io.millrace.client.Delivery;
import io.millrace.client.Records;
import io.millrace.client.Subscription;
import io.millrace.client.Topic;
import io.millrace.client.Transactions;
import io.millrace.client.error.ClientException;
import io.millrace.client.observe.Metric;
import io.millrace.client.record.NewRecord;
import io.millrace.client.record.Receipt;
import io.millrace.client.record.StoredRecord;
import io.millrace.client.work.Retry;
import io.millrace.interop.BrokerProcessExtension;
import io.millrace.interop.KafkaClients;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// What Millrace's own client does with any broker.
@Timeout(600)
abstract class ClientContract {
  private final BrokerProcessExtension broker;

  ClientContract(BrokerProcessExtension broker) {
    this.broker = broker;
  }

  @Test
  void recordsComeBackAsTheyWereSent() throws Exception {
    broker.clients().createTopic("numbers", 3);
    try (Client client = Client.connect(broker.bootstrap())) {
      Topic<String, String> numbers = client.topic("numbers");
      Receipt first = numbers.send("zero", "0");
      assertThat(first.offset()).isZero();
      List<CompletableFuture<Receipt>> receipts = new ArrayList<>();
      for (int i = 1; i < 100_000; i++) {
        receipts.add(numbers.post("key-" + i % 100, Integer.toString(i)));
      }
      client.flush();
      assertThat(receipts).allMatch(CompletableFuture::isDone);

      List<Integer> found = new ArrayList<>();
      for (StoredRecord<String, String> record : numbers.read().untilEnd()) {
        found.add(Integer.parseInt(String.valueOf(record.value())));
      }
      Collections.sort(found);
      assertThat(found).isEqualTo(IntStream.range(0, 100_000).boxed().toList());
    }
  }

  /// Members join and leave while they share the work. None is killed, so each record is handled
  /// once.
  @Test
  void aGroupSharesTheWork() throws Exception {
    shareWork("shared", broker.bootstrap());
  }

  static void shareWork(String topic, String bootstrap) throws Exception {
    int records = 60_000;
    new KafkaClients(bootstrap).createTopic(topic, 6);
    ConcurrentHashMap<String, AtomicInteger> handled = new ConcurrentHashMap<>();
    ConcurrentHashMap<String, Integer> lastOfKey = new ConcurrentHashMap<>();
    AtomicInteger outOfOrder = new AtomicInteger();
    Consumption.RecordHandler<String, String> handler =
        record -> {
          Thread.sleep(1);
          String value = String.valueOf(record.value());
          handled.computeIfAbsent(value, key -> new AtomicInteger()).incrementAndGet();
          Integer before = lastOfKey.put(String.valueOf(record.key()), Integer.valueOf(value));
          if (before != null && before > Integer.parseInt(value)) {
            outOfOrder.incrementAndGet();
          }
        };
    try (Client client = Client.connect(bootstrap)) {
      Topic<String, String> numbers = client.topic(topic);
      for (int i = 0; i < records; i++) {
        var _ = numbers.post("key-" + i % 1000, Integer.toString(i));
      }
      Subscription first = numbers.consume("workers").concurrency(50).start(handler);
      KafkaClients.await("the first works", () -> handled.size() > records / 10);
      Subscription second = numbers.consume("workers").concurrency(50).start(handler);
      KafkaClients.await("both work", () -> second.partitions().size() == 3);
      KafkaClients.await("half is done", () -> handled.size() > records / 2);
      first.close();
      KafkaClients.await("all is done", () -> handled.size() == records);
      second.close();
    }
    assertThat(outOfOrder).hasValue(0);
    assertThat(handled.values()).allMatch(times -> times.get() == 1);
  }

  @Test
  void whatFailsIsTriedAgainAndThenPutAside() throws Exception {
    broker.clients().createTopic("orders", 1);
    AtomicInteger attempts = new AtomicInteger();
    try (Client client = Client.connect(broker.bootstrap())) {
      Topic<String, String> orders = client.topic("orders");
      orders.send("a", "bad");
      orders.send("b", "good");
      List<String> done = new CopyOnWriteArrayList<>();
      Subscription work =
          orders
              .consume("billing")
              .retry(Retry.exponential(Duration.ofMillis(1), Duration.ofMillis(2)).times(3))
              .deadLetters("orders.dead")
              .start(
                  record -> {
                    if ("bad".equals(record.value())) {
                      attempts.incrementAndGet();
                      throw new IllegalStateException("not like this");
                    }
                    done.add(String.valueOf(record.value()));
                  });
      KafkaClients.await("the good one is done", () -> done.equals(List.of("good")));
      try (Records<String, String> dead = client.topic("orders.dead").read().follow()) {
        var record = Objects.requireNonNull(dead.next(Duration.ofSeconds(30)));
        assertThat(record.value()).isEqualTo("bad");
        assertThat(record.header("dead-letter-from")).isEqualTo("orders-0@0");
        assertThat(record.header("dead-letter-reason")).contains("not like this");
      }
      assertThat(attempts).hasValue(3);
      work.close();
      assertThat(new KafkaClients(broker.bootstrap()).committed("billing", "orders")).isEqualTo(2);
    }
  }

  @Test
  void transactionsCountWholeOrNotAtAll() throws Exception {
    countTransactions(broker);
  }

  static void countTransactions(BrokerProcessExtension broker) throws Exception {
    broker.clients().createTopic("ledger", 3);
    broker.clients().createTopic("invoices", 1);
    try (Client client = Client.connect(broker.bootstrap());
        Transactions transactions = client.transactions("billing-1")) {
      Topic<String, String> ledger = client.topic("ledger");
      Topic<String, String> invoices = client.topic("invoices");
      invoices.send("k", "first");
      StoredRecord<String, String> invoice = invoices.read().untilEnd().iterator().next();
      for (int i = 0; i < 20; i++) {
        String value = Integer.toString(i);
        boolean isGood = i % 2 == 0;
        Transactions.Work work =
            transaction -> {
              transaction.send(ledger, "a", value);
              transaction.send(ledger, "b", value);
              transaction.done("billers", invoice);
              if (!isGood) {
                throw new IllegalStateException("no");
              }
            };
        if (isGood) {
          transactions.run(work);
        } else {
          assertThatIllegalStateException().isThrownBy(() -> transactions.run(work));
        }
      }
      List<String> values = new ArrayList<>();
      ledger.read().untilEnd().forEach(record -> values.add(record.key() + record.value()));
      Collections.sort(values);
      List<String> expected = new ArrayList<>();
      for (int i = 0; i < 20; i += 2) {
        expected.addAll(List.of("a" + i, "b" + i));
      }
      Collections.sort(expected);
      assertThat(values).isEqualTo(expected);
      assertThat(broker.clients().committed("billers", "invoices")).isEqualTo(1);

      // Another producer takes over.
      try (Transactions other = client.transactions("billing-1")) {
        other.run(transaction -> transaction.send(ledger, "a", "new"));
        assertThatExceptionOfType(ClientException.Fenced.class)
            .isThrownBy(
                () -> transactions.run(transaction -> transaction.send(ledger, "a", "old")));
      }
    }
  }

  /// A handler's output records and its input offset are committed atomically, even across a
  /// failure.
  @Test
  void recordsAreHandledExactlyOnce() throws Exception {
    int records = 2_000;
    broker.clients().createTopic("cents", 2);
    broker.clients().createTopic("euros", 2);
    AtomicInteger failures = new AtomicInteger();
    try (Client client = Client.connect(broker.bootstrap())) {
      Topic<String, String> cents = client.topic("cents");
      Topic<String, String> euros = client.topic("euros");
      for (int i = 0; i < records; i++) {
        var _ = cents.post("key-" + i, Integer.toString(i));
      }
      client.flush();
      Consumption.TransactionalHandler<String, String> handler =
          (record, transaction) -> {
            transaction.send(euros, String.valueOf(record.key()), String.valueOf(record.value()));
            if (failures.incrementAndGet() % 100 == 0) {
              throw new IllegalStateException("after it was sent");
            }
          };
      Subscription first = cents.consume("changers").startExactlyOnce(handler);
      KafkaClients.await("half is done", () -> failures.get() > records / 2);
      Subscription second = cents.consume("changers").startExactlyOnce(handler);
      KafkaClients.await("both work", () -> second.partitions().size() == 1);
      first.close();
      List<Integer> found = new ArrayList<>();
      for (StoredRecord<String, String> record : euros.read().follow()) {
        found.add(Integer.parseInt(String.valueOf(record.value())));
        if (found.size() == records) {
          break;
        }
      }
      second.close();
      Collections.sort(found);
      assertThat(found).isEqualTo(IntStream.range(0, records).boxed().toList());
    }
  }

  /// At most once means that nothing is repeated, not that a clean shutdown may lose records that
  /// were never started.
  @Test
  void workIsHandedOverWholeEvenAtMostOnce() throws Exception {
    int records = 5_000;
    List<String> found = new CopyOnWriteArrayList<>();
    try (Client client = Client.connect(broker.bootstrap())) {
      Topic<String, String> once = client.topic("at-most-once");
      for (int i = 0; i < records; i++) {
        var _ = once.post("key", Integer.toString(i));
      }
      client.flush();
      var work = once.consume("careful").atMostOnce();
      try (Subscription _ =
          work.start(
              record -> {
                Thread.sleep(1);
                found.add(String.valueOf(record.value()));
              })) {
        KafkaClients.await("some are done", () -> found.size() > 100);
      }
      assertThat(found).hasSizeLessThan(records);
      try (Subscription _ = work.start(record -> found.add(String.valueOf(record.value())))) {
        KafkaClients.await("all are done", () -> found.size() >= records);
      }
    }
    assertThat(found).hasSize(records).doesNotHaveDuplicates();
  }

  /// The last records may be deleted before they are read.
  @Test
  void readingEndsAlthoughTheRestIsGone() throws Exception {
    broker.clients().createTopic("trimmed-while-read", 1);
    int records = 20_000;
    try (Client client = Client.connect(broker.bootstrap());
        Admin admin = broker.clients().admin()) {
      Topic<String, String> trimmed = client.topic("trimmed-while-read");
      for (int i = 0; i < records; i++) {
        var _ = trimmed.post("key", "x".repeat(1_000));
      }
      client.flush();
      int count = 0;
      for (var _ : trimmed.read().untilEnd()) {
        if (count++ == 0) {
          var partition = new TopicPartition("trimmed-while-read", 0);
          admin.deleteRecords(Map.of(partition, RecordsToDelete.beforeOffset(records))).all().get();
        }
      }
      assertThat(count).isBetween(1, records);
    }
  }

  /// Otherwise it would keep partitions that it no longer reads.
  @Test
  void anInterruptedProgramLeavesItsGroup() throws Exception {
    broker.clients().createTopic("left", 2);
    try (Client client = Client.connect(broker.bootstrap())) {
      Topic<String, String> left = client.topic("left");
      left.send("key", "value");
      CountDownLatch working = new CountDownLatch(1);
      Subscription first =
          left.consume("leavers")
              .start(
                  record -> {
                    working.countDown();
                    Thread.sleep(200);
                  });
      working.await();
      Thread.currentThread().interrupt();
      first.close();
      assertThat(Thread.interrupted()).isTrue();
      try (Admin admin = broker.clients().admin()) {
        var groups = admin.describeConsumerGroups(List.of("leavers")).all().get();
        assertThat(groups.values()).allMatch(group -> group.members().isEmpty()).hasSize(1);
      }
    }
  }

  @Test
  void aProgramCanChooseItsPartitions() throws Exception {
    broker.clients().createTopic("chosen", 3);
    try (Client client = Client.connect(broker.bootstrap())) {
      Topic<String, String> chosen = client.topic("chosen");
      for (int i = 0; i < 3; i++) {
        chosen.send(NewRecord.of("key", "in " + i).withPartition(i));
      }
      List<String> found = new CopyOnWriteArrayList<>();
      try (Subscription work =
          chosen
              .consume("choosers")
              .partitions(List.of(0, 2))
              .start(record -> found.add(String.valueOf(record.value())))) {
        KafkaClients.await("both are read", () -> found.size() == 2);
        assertThat(work.partitions()).hasSize(2);
      }
      assertThat(found).containsExactlyInAnyOrder("in 0", "in 2");
      assertThat(broker.clients().committed("choosers", "chosen")).isEqualTo(1);
    }
  }

  /// The log has transaction markers, and batches with more records than a member acquires.
  @Test
  void aQueueSharesOnePartition() throws Exception {
    int records = 600;
    broker.clients().createTopic("queued", 1);
    Map<String, Integer> handled = new ConcurrentHashMap<>();
    Consumption.RecordHandler<String, String> handler =
        record -> {
          if (Delivery.attempt() == 1 && record.offset() % 100 == 7) {
            throw new IllegalStateException("once more");
          }
          handled.merge(String.valueOf(record.value()), 1, Integer::sum);
        };
    try (Client client = Client.connect(broker.bootstrap());
        Transactions transactions = client.transactions("queueing")) {
      Topic<String, String> queued = client.topic("queued");
      for (int round = 0; round < 3; round++) {
        List<Integer> values =
            IntStream.range(round * records / 3, (round + 1) * records / 3).boxed().toList();
        transactions.run(
            transaction ->
                values.forEach(value -> transaction.send(queued, "key", value.toString())));
      }
      var partition = new io.millrace.protocol.TopicPartition("queued", 0);
      client.admin().queues().seek("queuers", Map.of(partition, 0L));
      try (Subscription _ = queued.queue("queuers").concurrency(3).limit(50).start(handler)) {
        KafkaClients.await(
            "the first has had its share",
            () ->
                client.metric(Metric.RECORDS_HANDLED) + client.metric(Metric.HANDLER_FAILURES)
                    == 50);
      }
      try (Subscription second = queued.queue("queuers").concurrency(7).start(handler)) {
        KafkaClients.await(
            "all is finished",
            () ->
                Objects.requireNonNull(client.admin().queues().status("queuers").get(partition))
                        .lag()
                    == 0);
        assertThat(second.failure()).isNull();
      }
      assertThat(client.admin().groups().describe("queuers").members()).isEmpty();
    }
    assertThat(handled).hasSize(records);
    assertThat(handled.values()).containsOnly(1);
  }

  /// Settings that let a share group of Apache Kafka start at once.
  static Map<String, String> quickQueues() {
    return Map.of(
        "share.coordinator.state.topic.num.partitions", "1",
        "group.share.assignment.interval.ms", "0",
        "group.share.min.heartbeat.interval.ms", "100",
        "group.share.heartbeat.interval.ms", "100");
  }
}
