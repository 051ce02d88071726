package io.millrace.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.client.Client;
import io.millrace.client.Delivery;
import io.millrace.client.Subscription;
import io.millrace.client.Topic;
import io.millrace.client.admin.AccessRule;
import io.millrace.client.admin.NewTopic;
import io.millrace.client.admin.QueueStatus;
import io.millrace.client.admin.Queues;
import io.millrace.client.admin.SettingsOf;
import io.millrace.client.admin.Topics;
import io.millrace.client.error.ClientException;
import io.millrace.client.observe.ClientEvent.Kind;
import io.millrace.client.record.Format;
import io.millrace.client.record.NewRecord;
import io.millrace.client.record.StoredRecord;
import io.millrace.host.jdk.JdkHost;
import io.millrace.protocol.RedriveOutcome;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ErrorCode;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Queues with Millrace's client and the test broker, whose clock makes their delays pass.
@Timeout(300)
@Tag("slow")
final class QueueClientTest {
  private static final TopicPartition JOBS = new TopicPartition("jobs", 0);

  private final RecordedEvents events = new RecordedEvents();
  private final JdkHost host = new JdkHost((task, failure) -> {});
  private final TestClock clientClock = new TestClock(host.clock());

  /// The value and the delivery count of each handler call.
  private final BlockingQueue<String> calls = new LinkedBlockingQueue<>();

  private final CountDownLatch mayReturn = new CountDownLatch(1);
  private TestBroker broker;
  private Client client;
  private Topic<String, String> jobs;

  @BeforeEach
  void start() {
    use(TestBroker.start(), 1);
  }

  private void use(TestBroker started, int partitions) {
    broker = started;
    client =
        Client.on(
            host.with(clientClock), events.settings(broker).requestTimeout(Duration.ofDays(1)));
    client.admin().topics().create(NewTopic.of("jobs").withPartitions(partitions));
    jobs = client.topic("jobs");
    set("share.auto.offset.reset", "earliest");
  }

  @AfterEach
  void stop() {
    mayReturn.countDown();
    client.close();
    broker.close();
  }

  private void set(String name, String value) {
    client.admin().settings().change(SettingsOf.GROUP, "workers", Map.of(name, Optional.of(value)));
  }

  private void note(StoredRecord<String, String> record) {
    calls.add(record.value() + Delivery.attempt());
  }

  private void hold(StoredRecord<String, String> record) throws InterruptedException {
    note(record);
    mayReturn.await();
  }

  private QueueStatus status() {
    return Objects.requireNonNull(client.admin().queues().status("workers").get(JOBS));
  }

  private void awaitCounts(Predicate<QueueStatus.Counts> condition) throws InterruptedException {
    await(
        () ->
            Optional.ofNullable(client.admin().queues().status("workers").get(JOBS))
                .map(QueueStatus::counts)
                .filter(condition)
                .isPresent());
  }

  private static void await(BooleanSupplier condition) throws InterruptedException {
    while (!condition.getAsBoolean()) {
      Thread.sleep(5);
    }
  }

  @Test
  void itAcquiresWhatItCanStartAndClosesGracefully() throws Exception {
    List.of("a", "b", "c", "d").forEach(value -> jobs.send(null, value));
    Subscription work =
        client
            .queue("workers", "jobs")
            .concurrency(2)
            .start(
                record -> {
                  note(record);
                  if (calls.size() == 2) {
                    client.close();
                  }
                  mayReturn.await();
                });
    await(() -> calls.size() == 2);
    Queues queues = broker.client().admin().queues();
    assertThat(queues.status("workers").get(JOBS))
        .extracting(QueueStatus::counts)
        .extracting(QueueStatus.Counts::acquired)
        .isEqualTo(2L);
    assertThat(work.partitions()).containsExactly(JOBS);
    mayReturn.countDown();
    work.join();
    assertThat(queues.offsets("workers")).containsEntry(JOBS, 2L);
    assertThat(broker.client().admin().groups().offsets("workers")).isEmpty();
    assertThat(broker.client().admin().groups().describe("workers").members()).isEmpty();
    broker.client().queue("workers", "jobs").start(this::note);
    broker.awaitCommitted("workers", "jobs");
    assertThat(calls).containsExactlyInAnyOrder("a1", "b1", "c1", "d1");
  }

  @Test
  void failedRecordsEndAsDeadLettersAndCanBeRedriven() throws Exception {
    client
        .admin()
        .topics()
        .create(NewTopic.of("dlq.jobs").with("errors.deadletterqueue.group.enable", "true"));
    set("errors.deadletterqueue.topic.name", "dlq.jobs");
    set("share.delivery.count.limit", "2");
    List.of("1", "2", "three").forEach(value -> jobs.send(null, value));
    Format<Integer> numbers =
        Format.of(
            number -> new byte[0],
            bytes -> Integer.valueOf(new String(bytes, StandardCharsets.UTF_8)));
    client
        .topic("jobs", Format.text(), numbers)
        .queue("workers")
        .rejectIf(e -> e instanceof ArithmeticException)
        .start(
            record -> {
              calls.add(record.value() + " in " + Delivery.attempt());
              throw record.offset() == 0
                  ? new IllegalStateException("later")
                  : new ArithmeticException("never");
            });
    assertThat(broker.records("dlq.jobs", 3))
        .map(letter -> letter.value() + " " + letter.header("millrace.dlq.reason"))
        .containsExactlyInAnyOrder("1 released", "2 rejected", "three released");
    assertThat(calls).containsExactlyInAnyOrder("1 in 1", "1 in 2", "2 in 1");
    assertThat(events.of(Kind.HANDLER_FAILED))
        .hasSize(5)
        .anyMatch(event -> event.cause() instanceof ClientException.Unreadable);
    calls.clear();
    assertThat(
            client
                .admin()
                .queues()
                .redrive("workers", client.describe("jobs"), 0, List.of(1L, 9L), false))
        .isEqualTo(Map.of(1L, RedriveOutcome.REDRIVEN, 9L, RedriveOutcome.GONE));
    assertThat(calls.take()).isEqualTo("2 in 1");
  }

  @Test
  void advancingTheClockEndsDeliveryTimesAndBackoffs() throws Exception {
    set("share.retry.backoff.ms", "600000");
    jobs.send(NewRecord.of("k", "a").withDeliveryTime(Instant.now().plus(Duration.ofHours(1))));
    jobs.queue("workers")
        .start(
            record -> {
              note(record);
              if (Delivery.attempt() == 1) {
                throw new IllegalStateException("later");
              }
            });
    awaitCounts(counts -> counts.scheduled() == 1);
    assertThat(calls).isEmpty();
    broker.advance(Duration.ofHours(1));
    assertThat(calls.take()).isEqualTo("a1");
    awaitCounts(counts -> counts.waitingForRetry() == 1);
    broker.advance(Duration.ofMinutes(13));
    assertThat(calls.take()).isEqualTo("a2");
    broker.awaitCommitted("workers", "jobs");
  }

  @Test
  void advancingTheClockWorksForKafkasConsumerToo() throws Exception {
    set("share.retry.backoff.ms", "600000");
    jobs.send(NewRecord.of("k", "a").withDeliveryTime(Instant.now().plus(Duration.ofHours(1))));
    Map<String, Object> settings =
        Map.of(
            "bootstrap.servers",
            broker.bootstrap(),
            "group.id",
            "workers",
            "share.acknowledgement.mode",
            "explicit",
            "fetch.max.wait.ms",
            "20");
    try (var consumer =
        new KafkaShareConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
      consumer.subscribe(List.of("jobs"));
      await(
          () -> {
            assertThat(consumer.poll(Duration.ofMillis(10))).isEmpty();
            return Optional.ofNullable(client.admin().queues().status("workers").get(JOBS))
                .map(QueueStatus::nextDue)
                .isPresent();
          });
      broker.advance(Duration.ofHours(1));
      ConsumerRecord<String, String> first = poll(consumer);
      broker.advance(Duration.ofSeconds(31));
      awaitCounts(counts -> counts.waitingForRetry() == 1);
      consumer.acknowledge(first);
      assertThat(consumer.commitSync().values()).allMatch(Optional::isPresent);
      broker.advance(Duration.ofMinutes(13));
      ConsumerRecord<String, String> second = poll(consumer);
      assertThat(second.deliveryCount()).contains((short) 2);
      consumer.acknowledge(second);
      consumer.commitSync();
      broker.awaitCommitted("workers", "jobs");
    }
  }

  private static ConsumerRecord<String, String> poll(KafkaShareConsumer<String, String> consumer) {
    while (true) {
      var records = consumer.poll(Duration.ofMillis(100));
      if (!records.isEmpty()) {
        return records.iterator().next();
      }
    }
  }

  private Instant lockEnd() {
    return Objects.requireNonNull(Objects.requireNonNull(status().blocker()).until());
  }

  @Test
  void locksAreRenewedWhileAHandlerRuns() throws Exception {
    set("share.record.lock.duration.ms", "60000");
    jobs.send("k", "a");
    jobs.queue("workers").start(this::hold);
    assertThat(calls.take()).isEqualTo("a1");
    for (int i = 0; i < 4; i++) {
      Instant renewed = lockEnd().plusSeconds(15);
      broker.advance(Duration.ofSeconds(20));
      await(
          () -> {
            clientClock.advance(Duration.ofSeconds(5));
            return lockEnd().isAfter(renewed);
          });
    }
    mayReturn.countDown();
    broker.awaitCommitted("workers", "jobs");
    assertThat(calls).isEmpty();
    assertThat(events.of(Kind.LOCK_LOST)).isEmpty();
  }

  @Test
  void aLostLockIsReportedAndItsRecordComesAgain() throws Exception {
    jobs.send("k", "a");
    jobs.queue("workers").start(this::hold);
    assertThat(calls.take()).isEqualTo("a1");
    broker.advance(Duration.ofSeconds(31));
    clientClock.advance(Duration.ofSeconds(10));
    assertThat(events.await(Kind.LOCK_LOST).message()).contains("jobs-0", "offset 0");
    mayReturn.countDown();
    assertThat(events.await(Kind.ACKNOWLEDGEMENT_FAILED).message())
        .contains("offset 0", "INVALID_RECORD_STATE");
    assertThat(calls.take()).isEqualTo("a2");
  }

  @Test
  void aHandlerThatOutlastsTheHandOverLosesItsRecord() throws Exception {
    jobs.send("k", "a");
    Subscription work = jobs.queue("workers").handOver(Duration.ZERO).start(this::hold);
    assertThat(calls.take()).isEqualTo("a1");
    work.close();
    assertThat(events.of(Kind.HANDLER_ABANDONED)).hasSize(1);
    jobs.queue("workers").start(this::note);
    assertThat(calls.take()).isEqualTo("a2");
  }

  @Test
  void aPausedMemberStartsNothing() throws Exception {
    Subscription work = jobs.queue("workers").start(this::note);
    jobs.send("k", "a");
    assertThat(calls.take()).isEqualTo("a1");
    work.pause();
    jobs.send("k", "b");
    await(() -> status().lag() == 1);
    assertThat(work.paused()).containsExactly(JOBS);
    assertThat(calls).isEmpty();
    work.resume();
    assertThat(calls.take()).isEqualTo("b1");
  }

  @Test
  void itSurvivesLostSessionsAndARecreatedTopic() throws Exception {
    Subscription work = jobs.queue("workers").start(this::note);
    List<Runnable> faults =
        List.of(
            () -> broker.fail(ApiKey.SHARE_FETCH, ErrorCode.SHARE_SESSION_NOT_FOUND, 1),
            () -> broker.fail(ApiKey.SHARE_FETCH, ErrorCode.INVALID_SHARE_SESSION_EPOCH, 2),
            () -> broker.disconnect(ApiKey.SHARE_FETCH, 1),
            () -> broker.loseAnswers(ApiKey.SHARE_FETCH, 1),
            () -> broker.fail(ApiKey.SHARE_GROUP_HEARTBEAT, ErrorCode.NOT_COORDINATOR, 1),
            broker::rebalance);
    for (Runnable fault : faults) {
      fault.run();
      await(() -> broker.faultsLeft() == 0);
      jobs.send("k", "a");
      assertThat(calls.take()).startsWith("a");
      broker.awaitCommitted("workers", "jobs");
      calls.clear();
    }
    Topics topics = broker.client().admin().topics();
    topics.delete("jobs");
    topics.create(NewTopic.of("jobs"));
    broker.client().topic("jobs").send("k", "new");
    assertThat(calls.take()).isEqualTo("new1");
    assertThat(work.failure()).isNull();
  }

  @Test
  void noRecordIsLostWhenLeadersAndCoordinatorsFail() throws Exception {
    client.close();
    broker.close();
    use(TestBroker.start(3, Map.of()), 3);
    set("share.order", "key");
    Set<String> handled = ConcurrentHashMap.newKeySet();
    Subscription work =
        jobs.queue("workers")
            .concurrency(2)
            .start(record -> handled.add(String.valueOf(record.value())));
    List<Runnable> faults =
        List.of(
            () -> broker.moveLeader("jobs", 0),
            () -> broker.kill(broker.leader("__consumer_offsets", 0)),
            () -> {});
    int sent = 0;
    for (Runnable fault : faults) {
      for (int i = 0; i < 300; i++) {
        var _ = jobs.post("key " + i % 20, Integer.toString(sent++));
      }
      client.flush();
      int most = sent - 250;
      await(() -> handled.size() > most);
      fault.run();
    }
    broker.awaitCommitted("workers", "jobs");
    assertThat(handled).hasSize(sent);
    assertThat(work.failure()).isNull();
  }

  @Test
  void refusalsEndItWithTheReason() {
    client.admin().groups().seek("readers", Map.of(JOBS, 0L));
    assertThatThrownBy(jobs.queue("readers").start(this::note)::join)
        .hasMessageContaining("readers is not a share group");
    broker.fail(ApiKey.SHARE_FETCH, ErrorCode.GROUP_AUTHORIZATION_FAILED, 1);
    assertThatThrownBy(jobs.queue("workers").start(this::note)::join)
        .hasMessageContainingAll("group 'workers'", "GROUP_AUTHORIZATION_FAILED");
  }

  @Test
  void aTopicThatMayNotBeReadEndsIt() {
    client.close();
    broker.close();
    use(
        TestBroker.start(
            Map.of(
                "authorizer.class.name",
                "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                "allow.everyone.if.no.acl.found",
                "true")),
        1);
    client
        .admin()
        .accessRules()
        .add(
            List.of(
                new AccessRule(
                    "User:ANONYMOUS",
                    AccessRule.Operation.DESCRIBE,
                    AccessRule.Resource.TOPIC,
                    "jobs",
                    false,
                    "*",
                    true)));
    assertThatThrownBy(jobs.queue("workers").start(this::note)::join)
        .hasMessageContainingAll("jobs-0", "TOPIC_AUTHORIZATION_FAILED");
  }
}
