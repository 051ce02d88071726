package io.millrace.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.millrace.client.Client;
import io.millrace.client.Subscription;
import io.millrace.client.Topic;
import io.millrace.client.Transactions;
import io.millrace.client.admin.NewTopic;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ErrorCode;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.platform.commons.support.AnnotationSupport;

@MillraceTest
@Timeout(300)
final class TestBrokerTest {
  private static KafkaProducer<String, String> producer(TestBroker broker) {
    return new KafkaProducer<>(
        Map.of("bootstrap.servers", broker.bootstrap(), "linger.ms", 0),
        new StringSerializer(),
        new StringSerializer());
  }

  @Test
  @Tag("slow")
  void kafkasClientMeetsTheErrorsOfTheTest(TestBroker broker) throws Exception {
    broker.fail(ApiKey.PRODUCE, ErrorCode.NOT_LEADER_OR_FOLLOWER, 2);
    broker.disconnect(ApiKey.PRODUCE, 1);
    try (var producer = producer(broker)) {
      assertThat(producer.send(new ProducerRecord<>("orders", "a", "tea")).get().offset()).isZero();
      assertThat(broker.faultsLeft()).isZero();
      assertThat(broker.records("orders", 1)).extracting("value").containsExactly("tea");
      broker.fail(ApiKey.PRODUCE, ErrorCode.TOPIC_AUTHORIZATION_FAILED, 1);
      var refused = producer.send(new ProducerRecord<>("orders", "a", "milk"));
      assertThatExceptionOfType(ExecutionException.class)
          .isThrownBy(refused::get)
          .withMessageContaining("Not authorized");
    }
  }

  @Test
  void errorsReachClientsThatExpectOneForEachTopicOrGroup(TestBroker broker) {
    broker.client().topic("orders").send("a", "tea");
    var first = Map.of(new TopicPartition("orders", 0), RecordsToDelete.beforeOffset(1));
    var other = new org.apache.kafka.clients.admin.NewTopic("other", 1, (short) 1);
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", broker.bootstrap()))) {
      assertRefused(broker, ApiKey.CREATE_TOPICS, () -> admin.createTopics(List.of(other)).all());
      assertRefused(
          broker,
          ApiKey.CREATE_PARTITIONS,
          () -> admin.createPartitions(Map.of("orders", NewPartitions.increaseTo(2))).all());
      assertRefused(broker, ApiKey.DELETE_RECORDS, () -> admin.deleteRecords(first).all());
      assertRefused(
          broker, ApiKey.DELETE_TOPICS, () -> admin.deleteTopics(List.of("orders")).all());
      for (ApiKey api : List.of(ApiKey.FIND_COORDINATOR, ApiKey.OFFSET_FETCH)) {
        assertRefused(broker, api, () -> admin.listConsumerGroupOffsets("readers").all());
      }
    }
  }

  private static void assertRefused(TestBroker broker, ApiKey api, Supplier<Future<?>> call) {
    broker.fail(api, ErrorCode.POLICY_VIOLATION, 1);
    assertThatExceptionOfType(ExecutionException.class)
        .as(api.toString())
        .isThrownBy(() -> call.get().get())
        .withCauseInstanceOf(PolicyViolationException.class);
  }

  @Test
  void everyTestBeginsWithNothing(TestBroker broker) {
    for (int i = 0; i < 3; i++) {
      assertThat(broker.client().admin().topics().list()).isEmpty();
      broker.client().topic("left").send("a", "b");
      String before = broker.bootstrap();
      broker.reset();
      assertThat(broker.bootstrap()).isEqualTo(before);
    }
  }

  @Test
  void aRebalanceIsForced(TestBroker broker) {
    for (String protocol : List.of("classic", "consumer")) {
      Map<String, Object> settings = new TreeMap<>();
      settings.put("bootstrap.servers", broker.bootstrap());
      settings.put("group.id", "group-" + protocol);
      settings.put("group.protocol", protocol);
      settings.put("auto.offset.reset", "earliest");
      if (protocol.equals("classic")) {
        // In the consumer protocol, the broker sets this interval.
        settings.put("heartbeat.interval.ms", 100);
      }
      broker.client().topic("moves").send("a", "b");
      List<TopicPartition> given = new ArrayList<>();
      try (var consumer =
          new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
        consumer.subscribe(
            List.of("moves"),
            new ConsumerRebalanceListener() {
              @Override
              public void onPartitionsRevoked(Collection<TopicPartition> partitions) {}

              @Override
              public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
                given.addAll(partitions);
              }
            });
        while (given.size() < 1) {
          consumer.poll(Duration.ofMillis(20));
        }
        broker.rebalance();
        while (given.size() < 2) {
          consumer.poll(Duration.ofMillis(20));
        }
      }
    }
  }

  /// An abandoned transaction would block readers for a minute, and retention takes a week.
  @Test
  void timePassesWhenTheTestSaysSo(TestBroker broker) throws Exception {
    try (var forgotten =
        new KafkaProducer<>(
            Map.of("bootstrap.servers", broker.bootstrap(), "transactional.id", "forgotten"),
            new StringSerializer(),
            new StringSerializer())) {
      forgotten.initTransactions();
      forgotten.beginTransaction();
      forgotten.send(new ProducerRecord<>("news", 0, "a", "of nobody")).get();
      broker.client().topic("news").send("a", "good");
      broker.advance(Duration.ofMinutes(2));
      assertThat(broker.records("news", 1)).extracting("value").containsExactly("good");
    }
  }

  @Test
  void itWaitsForCommits(TestBroker broker) {
    List<String> done = new CopyOnWriteArrayList<>();
    try (Client client = Client.connect(broker.bootstrap())) {
      Topic<String, String> work = client.topic("work");
      for (int i = 0; i < 100; i++) {
        work.post("key", Integer.toString(i)).join();
      }
      try (Subscription _ =
          work.consume("workers").start(record -> done.add(String.valueOf(record.value())))) {
        broker.awaitCommitted("workers", "work");
      }
    }
    assertThat(done).hasSize(100);
  }

  /// Like Spring, commits the offset after the last record, not after its transaction marker.
  @Test
  void marksOfTransactionsNeedNoCommit(TestBroker broker) throws Exception {
    Client client = broker.client();
    try (Transactions transactions = client.transactions("sender")) {
      transactions.run(transaction -> transaction.send(client.topic("paid"), "a", "b"));
    }
    var partition = new io.millrace.protocol.TopicPartition("paid", 0);
    client.admin().groups().seek("readers", Map.of(partition, 1L));
    broker.awaitCommitted("readers", "paid");
  }

  @Test
  void aTopicIsLeftToTheProgramToMake(TestBroker broker) throws Exception {
    assertThat(broker.client().admin().topics().list()).isEmpty();
    var records = waiting(() -> broker.records("wide", 1));
    broker.client().admin().topics().create(NewTopic.of("wide").withPartitions(3));
    broker.client().topic("wide").send("a", "b");
    assertThat(records.get()).hasSize(1);
    assertThat(broker.client().describe("wide").partitions()).hasSize(3);

    var committed = waiting(() -> awaitCommitted(broker, "late"));
    broker.client().admin().topics().create(NewTopic.of("late").withPartitions(3));
    assertThat(committed.get()).isEqualTo("late");
    assertThat(broker.client().describe("late").partitions()).hasSize(3);
  }

  private static String awaitCommitted(TestBroker broker, String topic) {
    broker.awaitCommitted("readers", topic);
    return topic;
  }

  /// Starts a wait, and returns once the broker has checked its condition without success.
  private static <T> Future<T> waiting(Callable<T> wait) {
    FutureTask<T> task = new FutureTask<>(wait);
    Thread thread = Thread.ofPlatform().daemon().start(task);
    while (!task.isDone()
        && Stream.of(thread.getStackTrace())
            .noneMatch(frame -> frame.getMethodName().equals("pause"))) {
      Thread.onSpinWait();
    }
    assertThat(task.isDone()).as("there was nothing to wait for").isFalse();
    return task;
  }

  /// Otherwise the faults would be used up before the code under test runs.
  @Test
  void whoWaitsForAProgramLeavesItTheFaults(TestBroker broker) throws Exception {
    var partition = new io.millrace.protocol.TopicPartition("work", 0);
    broker.client().topic("work").send("a", "b");
    List<ApiKey> apis = List.of(ApiKey.LIST_OFFSETS, ApiKey.OFFSET_FETCH, ApiKey.FETCH);
    apis.forEach(api -> broker.fail(api, ErrorCode.TOPIC_AUTHORIZATION_FAILED, 1));
    var committed = waiting(() -> awaitCommitted(broker, "work"));
    broker.client().admin().groups().seek("readers", Map.of(partition, 1L));
    assertThat(committed.get()).isEqualTo("work");
    assertThat(broker.faultsLeft()).isEqualTo(apis.size());
  }

  /// If the code under test interrupts the thread, the broker must still release its port for later
  /// tests.
  @Test
  void aThreadThatWasInterruptedLosesNoBroker() {
    try (TestBroker broker = TestBroker.start()) {
      Path before = Objects.requireNonNull(broker.directory());
      Thread.currentThread().interrupt();
      broker.reset();
      assertThat(Thread.interrupted()).isTrue();
      assertThat(before).doesNotExist();
      broker.client().topic("after").send("a", "b");
      Thread.currentThread().interrupt();
      broker.kill(1);
      broker.restart(1);
      assertThat(Thread.interrupted()).isTrue();
      assertThat(broker.records("after", 1)).hasSize(1);
    }
  }

  /// Otherwise it would block the tests after a failed one.
  @Test
  void aRequestThatIsDelayedEndsWithTheBroker() {
    try (TestBroker broker = TestBroker.start();
        Client client = Client.connect(broker.bootstrap())) {
      broker.delay(ApiKey.LIST_GROUPS, Duration.ofHours(1), 1);
      Thread.ofPlatform().daemon().start(() -> client.admin().groups().list());
      while (broker.faultsLeft() > 0) {
        Thread.onSpinWait();
      }
      broker.reset();
      assertThat(client.admin().groups().list()).isEmpty();
    }
  }

  @Test
  void aResetTakesTheTimeBack(TestBroker broker) {
    broker.advance(Duration.ofDays(10));
    broker.reset();
    broker
        .client()
        .admin()
        .topics()
        .create(new NewTopic("stamped", 1, 1, Map.of("message.timestamp.type", "LogAppendTime")));
    broker.client().topic("stamped").send("a", "b");
    assertThat(broker.records("stamped", 1).getFirst().time())
        .isBefore(Instant.now().plus(Duration.ofHours(1)));
  }

  @Test
  void classesThatRunInParallelWaitForEachOther() {
    for (Class<?> each : List.of(TestBrokerTest.class, TestClusterTest.class)) {
      assertThat(AnnotationSupport.findRepeatableAnnotations(each, ResourceLock.class)).hasSize(1);
    }
  }

  /// Otherwise its data would stay in memory until the next reboot.
  @Test
  void whatNobodyClosesEndsWithTheJvm() throws Exception {
    TestBroker forgotten = TestBroker.start();
    Path directory = Objects.requireNonNull(forgotten.directory());
    assertThat(directory).exists();
    assertThat(Runtime.getRuntime().removeShutdownHook(forgotten.shutdownHook)).isTrue();
    forgotten.shutdownHook.start();
    forgotten.shutdownHook.join();
    assertThat(directory).doesNotExist();
    forgotten.close();
  }
}
