package io.millrace.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.millrace.client.Client;
import io.millrace.client.Consumption;
import io.millrace.client.Delivery;
import io.millrace.client.Subscription;
import io.millrace.client.admin.NewTopic;
import io.millrace.client.error.ClientException;
import io.millrace.client.observe.ClientEvent;
import io.millrace.client.observe.ClientEvent.Kind;
import io.millrace.client.observe.Metric;
import io.millrace.client.record.Format;
import io.millrace.client.record.NewRecord;
import io.millrace.client.record.StoredRecord;
import io.millrace.client.work.Retry;
import io.millrace.protocol.TopicPartition;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.text.NumberFormat;
import java.text.ParseException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Records that a handler or a format rejects, for each kind of handler.
@MillraceTest
@Timeout(300)
final class FailedRecordsTest {
  private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
  private static final Retry TWICE =
      Retry.exponential(Duration.ofMillis(1), Duration.ofMillis(1)).times(2);
  private static final Format<Integer> NUMBERS =
      Format.ofChecked(
          number -> number.toString().getBytes(StandardCharsets.UTF_8),
          bytes ->
              NumberFormat.getIntegerInstance(Locale.ROOT)
                  .parse(new String(bytes, StandardCharsets.UTF_8))
                  .intValue());

  private final RecordedEvents events = new RecordedEvents();
  private final List<String> calls = new CopyOnWriteArrayList<>();

  private static void send(TestBroker broker, String... values) {
    for (String value : values) {
      broker.client().topic("orders").send(NewRecord.of("key", value).withTime(Instant.EPOCH));
    }
  }

  private static Map<TopicPartition, Long> committed(TestBroker broker) {
    return broker.client().admin().groups().offsets("billing");
  }

  private void refuseBad(StoredRecord<String, String> record) throws IOException {
    calls.add(record.value() + Delivery.attempt());
    if ("bad".equals(record.value())) {
      throw new IOException("no\ngood");
    }
  }

  @ParameterizedTest
  @EnumSource
  @Tag("slow")
  void aFailureIsLoggedOnceAndTheRecordBecomesADeadLetterOfThatTime(
      HandlerKind kind, TestBroker broker) {
    send(broker, "a", "bad", "c");
    Instant before = Instant.now().minusSeconds(1);
    try (Client client = Client.connect(events.settings(broker))) {
      kind.start(
          client.topic("orders").consume("billing").retry(TWICE).deadLetters("dead"),
          this::refuseBad);
      broker.awaitCommitted("billing", "orders");
      assertThat(client.metric(Metric.HANDLER_FAILURES)).isEqualTo(2);
      assertThat(client.metric(Metric.DEAD_LETTERS)).isOne();
    }

    assertThat(calls).filteredOn(call -> call.startsWith("bad")).containsExactly("bad1", "bad2");
    assertThat(calls).contains("a1").endsWith("c1");
    assertThat(events.of(Kind.HANDLER_FAILED))
        .extracting(ClientEvent::level)
        .containsExactly(Level.WARNING, Level.DEBUG);
    assertThat(events.of(Kind.HANDLER_FAILED).getFirst().message())
        .contains("billing", "orders-0", "offset 1", "IOException");
    StoredRecord<String, String> letter = broker.records("dead", 1).getFirst();
    assertThat(letter.time()).isAfter(before);
    assertThat(letter.header("dead-letter-time")).isEqualTo("1970-01-01T00:00:00Z");
    assertThat(letter.header("dead-letter-attempts")).isEqualTo("2");
  }

  @ParameterizedTest
  @EnumSource
  void onlyTheDeadLetterIsRetriedWhileItsTopicRefusesIt(HandlerKind kind, TestBroker broker)
      throws Exception {
    send(broker, "bad");
    broker.client().admin().topics().create(NewTopic.of("dead").with("max.message.bytes", "70"));
    try (Client client = Client.connect(events.settings(broker))) {
      kind.start(
          client.topic("orders").consume("billing").retry(TWICE).deadLetters("dead"),
          this::refuseBad);
      events.await(Kind.DEAD_LETTER_FAILED);
      assertThat(events.await(Kind.DEAD_LETTER_FAILED).message())
          .contains("dead-0", "MESSAGE_TOO_LARGE");
    }
    assertThat(calls).containsExactly("bad1", "bad2");
    assertThat(committed(broker).getOrDefault(ORDERS, 0L)).isZero();
  }

  @ParameterizedTest
  @EnumSource
  @Tag("slow")
  void aFailureThatIsNotRetriedIsGivenUpAtOnce(HandlerKind kind, TestBroker broker) {
    send(broker, "bad", "b");
    try (Client client = Client.connect(events.settings(broker))) {
      Consumption<String, String> billing =
          client.topic("orders").consume("billing").noRetryIf(e -> e instanceof IOException);
      assertThatIllegalStateException()
          .isThrownBy(() -> kind.start(billing, this::refuseBad))
          .withMessageContaining("deadLetters");
      kind.start(billing.leaveOut(), this::refuseBad);
      broker.awaitCommitted("billing", "orders");
    }
    assertThat(calls).containsExactly("bad1", "b1");
    assertThat(events.of(Kind.RECORDS_SKIPPED)).hasSize(1);
  }

  @ParameterizedTest
  @EnumSource
  void aValueThatItsFormatRefusesFailsTheSubscriptionAfterTheRecordsBeforeIt(
      HandlerKind kind, TestBroker broker) {
    send(broker, "1", "2", "oops", "4");
    try (Client client = Client.connect(events.settings(broker));
        Subscription billing =
            kind.start(
                client.topic("orders", Format.text(), NUMBERS).consume("billing"),
                record -> calls.add("" + record.value()))) {
      assertThatExceptionOfType(ClientException.Unreadable.class)
          .isThrownBy(billing::join)
          .withMessageContaining("orders-0@2")
          .withRootCauseInstanceOf(ParseException.class);
    }
    assertThat(calls).containsOnly("1", "2");
    assertThat(committed(broker)).containsEntry(ORDERS, 2L);
    assertThat(events.of(Kind.SUBSCRIPTION_FAILED)).hasSize(1);
  }

  @ParameterizedTest
  @EnumSource
  @Tag("slow")
  void suchAValueGoesToTheDeadLettersIfThereAreAny(HandlerKind kind, TestBroker broker) {
    send(broker, "oops", "2");
    try (Client client = Client.connect(events.settings(broker))) {
      kind.start(
          client.topic("orders", Format.text(), NUMBERS).consume("billing").deadLetters("dead"),
          record -> calls.add("" + record.value()));
      broker.awaitCommitted("billing", "orders");
    }
    assertThat(calls).containsExactly("2");
    assertThat(broker.records("dead", 1)).extracting(StoredRecord::value).containsExactly("oops");
  }

  @Test
  void aBatchThatHasHadItsAttemptsIsHandledRecordByRecord(TestBroker broker) {
    send(broker, "a", "bad", "c", "d", "e", "f");
    try (Client client = Client.connect(events.settings(broker))) {
      client
          .topic("orders")
          .consume("billing")
          .retry(TWICE)
          .deadLetters("dead")
          .startBatches(
              3,
              Duration.ofHours(1),
              batch -> {
                List<String> values =
                    batch.stream().map(record -> String.valueOf(record.value())).toList();
                calls.add(String.join("+", values));
                if (values.contains("bad")) {
                  throw new IOException("no good");
                }
              });
      broker.awaitCommitted("billing", "orders");
    }
    assertThat(calls).containsExactly("a+bad+c", "a+bad+c", "a", "bad", "bad", "c", "d+e+f");
    assertThat(broker.records("dead", 1)).extracting(StoredRecord::value).containsExactly("bad");
  }
}
