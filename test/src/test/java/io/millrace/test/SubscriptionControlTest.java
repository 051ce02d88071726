package io.millrace.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.millrace.client.Client;
import io.millrace.client.Subscription;
import io.millrace.client.admin.NewTopic;
import io.millrace.client.error.ClientException;
import io.millrace.client.observe.ClientEvent.Kind;
import io.millrace.client.observe.Metric;
import io.millrace.client.record.NewRecord;
import io.millrace.client.record.StoredRecord;
import io.millrace.client.work.Checkpoint;
import io.millrace.protocol.TopicPartition;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Pausing, closing, rebalance callbacks, and topics created while a subscription runs.
@MillraceTest
@Timeout(300)
final class SubscriptionControlTest {
  private static final TopicPartition FIRST = new TopicPartition("orders", 0);
  private static final TopicPartition SECOND = new TopicPartition("orders", 1);

  private final RecordedEvents events = new RecordedEvents();
  private final BlockingQueue<String> seen = new LinkedBlockingQueue<>();

  private static void send(TestBroker broker, TopicPartition partition, String value) {
    broker
        .client()
        .topic(partition.topic())
        .send(NewRecord.of("key", value).withPartition(partition.partition()));
  }

  private void note(StoredRecord<String, String> record) {
    seen.add(String.valueOf(record.value()));
  }

  private static Map<TopicPartition, Long> committed(TestBroker broker) {
    return broker.client().admin().groups().offsets("billing");
  }

  @ParameterizedTest
  @EnumSource
  void aPausedPartitionWaitsWhileOthersGoOn(HandlerKind kind, TestBroker broker) throws Exception {
    broker.client().admin().topics().create(NewTopic.of("orders").withPartitions(2));
    try (Client client = Client.connect(events.settings(broker))) {
      Subscription billing = kind.start(client.topic("orders").consume("billing"), this::note);
      billing.pause();
      billing.resume(List.of(SECOND));
      send(broker, FIRST, "paused");
      while (client.metric(Metric.LAG) == 0) {
        Thread.sleep(5);
      }
      send(broker, SECOND, "free");
      assertThat(seen.take()).isEqualTo("free");
      assertThat(billing.paused()).containsExactly(FIRST);
      assertThat(seen).isEmpty();

      billing.resume();
      assertThat(seen.take()).isEqualTo("paused");

      billing.pause();
      send(broker, FIRST, "for the next member");
    }
    assertThat(seen).isEmpty();
    assertThat(committed(broker)).containsEntry(FIRST, 1L);
  }

  @ParameterizedTest
  @EnumSource
  void joinAndASecondCloseReturnWhenClosingIsFinished(HandlerKind kind, TestBroker broker)
      throws Exception {
    send(broker, FIRST, "slow");
    CountDownLatch release = new CountDownLatch(1);
    try (Client client = Client.connect(events.settings(broker));
        ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      CompletableFuture<Subscription> self = new CompletableFuture<>();
      Subscription billing =
          kind.start(
              client.topic("orders").consume("billing"),
              record -> {
                assertThatIllegalStateException().isThrownBy(self.get()::join);
                self.get().close();
                note(record);
                release.await();
              });
      self.complete(billing);
      assertThat(seen.take()).as("close in a handler returns at once").isEqualTo("slow");
      List<Future<Map<TopicPartition, Long>>> waiting = new ArrayList<>();
      for (Runnable wait :
          List.<Runnable>of(billing::join, billing::close, client::close, client::close)) {
        waiting.add(
            threads.submit(
                () -> {
                  wait.run();
                  assertThat(broker.client().admin().groups().describe("billing").members())
                      .isEmpty();
                  return committed(broker);
                }));
      }
      // A round trip gives a non-blocking call time to return.
      assertThat(committed(broker).getOrDefault(FIRST, 0L)).isZero();
      release.countDown();
      for (Future<Map<TopicPartition, Long>> each : waiting) {
        assertThat(each.get()).containsEntry(FIRST, 1L);
      }
    }
  }

  @Test
  void aHandlerClosesTheClientAndGetsNoMoreRecords(TestBroker broker) {
    send(broker, FIRST, "last");
    send(broker, FIRST, "too late");
    Client client = Client.connect(events.settings(broker));
    client
        .topic("orders")
        .consume("billing")
        .start(
            record -> {
              note(record);
              client.close();
            })
        .join();
    client.close();
    assertThat(seen).containsExactly("last");
    assertThat(committed(broker)).containsEntry(FIRST, 1L);
  }

  @Test
  void partitionsAreAnnouncedAroundTheirRecordsAndCanBeCommittedWhenRevoked(TestBroker broker)
      throws Exception {
    send(broker, FIRST, "row");
    CompletableFuture<Checkpoint> last = new CompletableFuture<>();
    try (Client client = Client.connect(events.settings(broker))) {
      client
          .topic("orders")
          .consume("billing")
          .onAssigned(partitions -> seen.add("assigned " + partitions))
          .onRevoked(partitions -> seen.add("revoked " + partitions + " " + last.get().commit()))
          .startManual(
              (record, checkpoint) -> {
                note(record);
                last.complete(checkpoint);
              });
      last.get();
    }
    assertThat(seen).containsExactly("assigned [orders-0]", "row", "revoked [orders-0] true");
    assertThat(committed(broker)).containsEntry(FIRST, 1L);
  }

  @Test
  void aNoticeThatThrowsFailsTheSubscription(TestBroker broker) {
    send(broker, FIRST, "row");
    try (Client client = Client.connect(events.settings(broker))) {
      Subscription billing =
          client
              .topic("orders")
              .consume("billing")
              .onAssigned(
                  _ -> {
                    throw new IOException("no state");
                  })
              .start(this::note);
      assertThatExceptionOfType(ClientException.class)
          .isThrownBy(billing::join)
          .withMessageContaining("onAssigned")
          .withCauseInstanceOf(IOException.class);
    }
    assertThat(seen).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"classic,consumer", "classic"})
  @Tag("slow")
  void aPatternFindsNewTopicsAndReadsThemFromTheirBeginning(String protocols) throws Exception {
    try (TestBroker broker =
            TestBroker.start(Map.of("group.coordinator.rebalance.protocols", protocols));
        Client client = Client.connect(events.settings(broker))) {
      client
          .consumeMatching("billing", Pattern.compile("orders.*"))
          .fromEnd()
          .noRetryIf(_ -> true)
          .deadLetters("orders.dead")
          .start(this::note);
      broker.client().topic("orders.dead").send(null, "dead");
      broker.client().topic("old-orders").send(null, "other");
      broker.client().topic("orders.north").send(null, "north");
      assertThat(seen.take()).isEqualTo("north");
      broker.client().topic("orders.south").send(null, "south");
      assertThat(seen.take()).isEqualTo("south");
      assertThat(seen).isEmpty();
    }
  }

  @ParameterizedTest
  @EnumSource
  @Tag("slow")
  void aGroupThatBeginsAtTheEndSkipsNothingAfterThat(HandlerKind kind, TestBroker broker)
      throws Exception {
    send(broker, FIRST, "old");
    try (Client client = Client.connect(events.settings(broker))) {
      try (Subscription _ =
          kind.start(client.topic("orders").consume("billing").fromEnd(), this::note)) {
        broker.awaitCommitted("billing", "orders");
      }
      send(broker, FIRST, "while it was down");
      kind.start(client.topic("orders").consume("billing").fromEnd(), this::note);
      assertThat(seen.take()).isEqualTo("while it was down");
    }
  }

  @Test
  void aSettingWithoutEffectSaysSo(TestBroker broker) throws Exception {
    try (Client client = Client.connect(events.settings(broker))) {
      client
          .topic("orders")
          .consume("billing")
          .sessionTimeout(Duration.ofSeconds(6))
          .start(this::note);
      assertThat(events.await(Kind.SETTING_IGNORED).message())
          .contains("sessionTimeout", "consumer.session.timeout.ms=6000");
      client.topic("orders").consume("exact").concurrency(5).startExactlyOnce((_, _) -> {});
      assertThat(events.await(Kind.SETTING_IGNORED).message()).contains("concurrency");
    }
  }
}
