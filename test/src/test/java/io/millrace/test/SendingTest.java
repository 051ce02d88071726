package io.millrace.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.millrace.client.Client;
import io.millrace.client.Subscription;
import io.millrace.client.Topic;
import io.millrace.client.admin.NewTopic;
import io.millrace.client.error.ClientException;
import io.millrace.client.observe.ClientEvent;
import io.millrace.client.observe.ClientEvent.Kind;
import io.millrace.client.observe.Metric;
import io.millrace.client.observe.Tracer;
import io.millrace.client.produce.Acks;
import io.millrace.client.record.Header;
import io.millrace.client.record.NewRecord;
import io.millrace.client.record.Receipt;
import io.millrace.client.record.StoredRecord;
import io.millrace.host.Host;
import io.millrace.host.Tasks;
import io.millrace.host.jdk.JdkHost;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ErrorCode;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.assertj.core.api.Assertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Application code in the send path, and how failures reach the application.
@MillraceTest
@Timeout(300)
final class SendingTest {
  private final RecordedEvents events = new RecordedEvents();

  @Test
  void aCallbackThatWouldWaitForItsOwnThreadIsRefused(TestBroker broker) throws Exception {
    Client client = Client.connect(events.settings(broker));
    Topic<String, String> news = client.topic("news");
    List<Throwable> refusals = new CopyOnWriteArrayList<>();
    CompletableFuture<CompletableFuture<Receipt>> second = new CompletableFuture<>();
    news.sendAsync(
        "key",
        "first",
        (_, _) -> {
          CompletableFuture<Receipt> receipt = news.sendAsync("key", "second");
          List<Runnable> waits =
              List.of(
                  () -> news.send("key", "never"),
                  receipt::join,
                  client::flush,
                  () -> client.describe("news"),
                  () -> client.admin().topics().list());
          waits.forEach(wait -> refusals.add(Assertions.catchThrowable(wait::run)));
          client.close();
          second.complete(receipt);
        });
    assertThat(second.get().get().offset()).isOne();
    client.close();
    assertThat(refusals).hasSize(5).allMatch(e -> e instanceof IllegalStateException);
  }

  @Test
  void aRecordThatFailsWhileNobodyLooksIsLogged(TestBroker broker) {
    broker.fail(ApiKey.PRODUCE, ErrorCode.INVALID_RECORD, 1);
    try (Client client = Client.connect(events.settings(broker))) {
      var _ = client.topic("news").post("key", "value");
      client.flush();
      assertThat(client.metric(Metric.SEND_FAILURES)).isOne();
      assertThat(client.metric(Metric.BUFFERED_BYTES)).isZero();
    }
    assertThat(events.of(Kind.SEND_FAILED))
        .singleElement()
        .returns(Level.WARNING, ClientEvent::level);
  }

  @Test
  void aPartitionerChoosesAndItsMistakesFailOnlyTheirRecords(TestBroker broker) {
    broker.client().admin().topics().create(NewTopic.of("news").withPartitions(3));
    try (Client client = Client.connect(events.settings(broker))) {
      Topic<String, String> news =
          client
              .topic("news")
              .partitionedBy(
                  (record, count) -> count - Integer.parseInt(String.valueOf(record.key())));
      assertThatExceptionOfType(ClientException.Refused.class)
          .isThrownBy(() -> news.send("x", "v"))
          .withMessageContaining("NumberFormatException");
      assertThatExceptionOfType(ClientException.Refused.class)
          .isThrownBy(() -> news.send("0", "v"))
          .withMessageContaining("chose partition 3");
      assertThat(news.send("1", "v").partition()).isEqualTo(2);
      assertThat(news.send(NewRecord.of("1", "v").withPartition(0)).partition()).isZero();
    }
  }

  @Test
  void aTracerCarriesItsContextFromSenderToHandler(TestBroker broker) throws Exception {
    BlockingQueue<String> spans = new LinkedBlockingQueue<>();
    Tracer tracer =
        new Tracer() {
          @Override
          public Span sending(String topic, List<Header> headers) {
            headers.add(Header.of("traceparent", "00-1-2-01"));
            return failure -> {
              spans.add("sent to " + topic + ": " + failure);
              throw new IllegalStateException("the exporter is down");
            };
          }

          @Override
          public Span handling(String group, List<StoredRecord<byte[], byte[]>> records) {
            return failure ->
                spans.add(
                    group
                        + " handled "
                        + records.getFirst().header("traceparent")
                        + ": "
                        + failure);
          }
        };
    try (Client client = Client.connect(events.settings(broker).tracer(tracer))) {
      client.topic("news").send("key", "value");
      client.topic("news").consume("readers").start(_ -> {});
      assertThat(List.of(spans.take(), spans.take()))
          .containsExactly("sent to news: null", "readers handled 00-1-2-01: null");
    }
    assertThat(events.of(Kind.CALLBACK_FAILED)).hasSize(1);
  }

  @Test
  void aRecordWithoutAcknowledgementSurvivesAnIdleClose() throws Exception {
    try (TestBroker broker = TestBroker.start();
        Client client = Client.connect(events.settings(broker).acks(Acks.NONE))) {
      Topic<String, String> news = client.topic("news");
      news.send("key", "before");
      assertThat(broker.records("news", 1)).hasSize(1);
      broker.kill(1);
      broker.restart(1);
      // At least the idle time after which a connection is probed; longer does no harm.
      Thread.sleep(300);
      news.send("key", "after");
      assertThat(broker.records("news", 2)).hasSize(2);
    }
  }

  @Test
  void applicationCodeMayLeaveTheInterruptFlagSet(TestBroker broker) {
    try (Client client = Client.connect(events.settings(broker))) {
      Topic<String, String> news = client.topic("news");
      news.sendAsync("key", "first", (_, _) -> Thread.currentThread().interrupt());
      client.flush();
      assertThat(news.send("key", "second").offset()).isOne();

      // A record for a wrong partition fails on the application's thread, whose flag is its own.
      news.partitionedBy((_, _) -> 7)
          .sendAsync("key", "third", (_, _) -> Thread.currentThread().interrupt());
      assertThat(Thread.interrupted()).isTrue();
    }
    assertThat(events.of(Kind.CLIENT_FAILED)).isEmpty();
  }

  @Test
  void aTaskThatIsInterruptedFromOutsideStopsTheClient(TestBroker broker) throws Exception {
    try (Client client = Client.connect(events.settings(broker))) {
      Topic<String, String> news = client.topic("news");
      CompletableFuture<Thread> task = new CompletableFuture<>();
      news.sendAsync("key", "first", (_, _) -> task.complete(Thread.currentThread()));
      client.flush();
      task.get().interrupt();
      task.get().join();
      assertThatExceptionOfType(ClientException.Closed.class)
          .isThrownBy(() -> news.send("key", "second"))
          .withCauseInstanceOf(InterruptedException.class);
    }
  }

  @Test
  void aFailureWithoutACallbackIsLogged(TestBroker broker) {
    broker.fail(ApiKey.PRODUCE, ErrorCode.INVALID_RECORD, 1);
    try (Client client = Client.connect(events.settings(broker))) {
      client.topic("news").sendAsync("key", "value", null);
    }
    assertThat(events.of(Kind.SEND_FAILED))
        .extracting(ClientEvent::level)
        .containsExactly(Level.WARNING);
  }

  @Test
  void callbacksStayInOrderWhenTheLeaderMoves() throws Exception {
    try (TestBroker broker = TestBroker.start(2, Map.of());
        Client client = Client.connect(events.settings(broker))) {
      client.admin().topics().create(new NewTopic("news", 1, 2, Map.of()));
      Topic<String, String> news = client.topic("news");
      List<String> ended = new CopyOnWriteArrayList<>();
      CompletableFuture<Boolean> hasBegun = new CompletableFuture<>();
      CompletableFuture<Boolean> mayEnd = new CompletableFuture<>();
      news.sendAsync(
          "key",
          "first",
          (_, _) -> {
            hasBegun.complete(true);
            mayEnd.join();
            ended.add("first");
          });
      hasBegun.get();
      int leader = broker.moveLeader("news", 0);
      while (client.describe("news").partitions().getFirst().leader() != leader) {
        Thread.sleep(5);
      }

      news.sendAsync("key", "second", (_, _) -> ended.add("second"));
      // The new leader's other partitions do not wait. These round trips also give a wrong order
      // the time to show.
      client.admin().topics().create(new NewTopic("other", 1, 2, Map.of()));
      if (client.describe("other").partitions().getFirst().leader() != leader) {
        assertThat(broker.moveLeader("other", 0)).isEqualTo(leader);
      }
      while (client.describe("other").partitions().getFirst().leader() != leader) {
        Thread.sleep(5);
      }
      assertThat(client.topic("other").send("key", "value").offset()).isZero();
      mayEnd.complete(true);
      client.flush();
      assertThat(ended).containsExactly("first", "second");
    }
  }

  @Test
  void aTaskThatDiesFailsEverythingThatWaits(TestBroker broker) {
    Host host = new JdkHost((_, _) -> {});
    Tasks failing =
        new Tasks() {
          @Override
          public Task start(String name, Body body) {
            if (name.equals("handler")) {
              throw new OutOfMemoryError("no thread for " + name);
            }
            return host.tasks().start(name, body);
          }

          @Override
          public Task startDedicated(String name, Body body) {
            return start(name, body);
          }
        };
    broker.client().topic("news").send("key", "value");
    try (Client client = Client.on(host.with(failing), events.settings(broker))) {
      Subscription readers =
          client.topic("news").consume("readers").handOver(Duration.ZERO).start(_ -> {});
      assertThatExceptionOfType(ClientException.Closed.class)
          .isThrownBy(readers::join)
          .withCauseInstanceOf(OutOfMemoryError.class);
      assertThatExceptionOfType(ClientException.Closed.class)
          .isThrownBy(() -> client.topic("news").send("key", "value"))
          .withMessageContaining("work on news-0");
    }
    assertThat(events.of(Kind.CLIENT_FAILED)).hasSize(1);
  }

  @Test
  void aRecordWhoseFutureTheProgramGivesUpCountsAsWhatBecomesOfIt(TestBroker broker)
      throws Exception {
    try (Client client = Client.connect(events.settings(broker))) {
      broker.delay(ApiKey.PRODUCE, Duration.ofHours(1), 1);
      client.topic("news").sendAsync("key", "first").completeExceptionally(new TimeoutException());
      while (broker.faultsLeft() > 0) {
        Thread.sleep(5);
      }
      while (client.metric(Metric.RECORDS_SENT) == 0) {
        broker.advance(Duration.ofMinutes(30));
        Thread.sleep(5);
      }
      assertThat(client.metric(Metric.SEND_FAILURES)).isZero();
    }
    assertThat(events.of(Kind.SEND_FAILED)).isEmpty();
  }

  @Test
  void aWaitForAReceiptEndsWithItsLimitOrWithTheReceipt(TestBroker broker) throws Exception {
    broker.kill(1);
    try (Client client = Client.connect(events.settings(broker))) {
      CompletableFuture<Receipt> receipt = client.topic("news").sendAsync("key", "value");
      assertThatExceptionOfType(TimeoutException.class)
          .isThrownBy(() -> receipt.get(1, TimeUnit.MILLISECONDS));
      broker.restart(1);
      assertThat(receipt.get(Long.MAX_VALUE, TimeUnit.DAYS).offset()).isZero();
    }
  }
}
