package io.millrace.interop.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.millrace.client.Client;
import io.millrace.client.ClientSettings;
import io.millrace.client.Records;
import io.millrace.client.Subscription;
import io.millrace.client.Topic;
import io.millrace.client.Transaction;
import io.millrace.client.Transactions;
import io.millrace.client.error.ClientException;
import io.millrace.client.record.NewRecord;
import io.millrace.client.work.Retry;
import io.millrace.interop.BrokerProcessExtension;
import io.millrace.interop.KafkaClients;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Common mistakes with Millrace's client: each gets a quick, clear error, and nothing stays
/// broken.
@Timeout(600)
@Tag("interop")
final class ClientMistakesTest {
  @RegisterExtension
  static final BrokerProcessExtension BROKER =
      BrokerProcessExtension.with(
          "auto.create.topics.enable", "false", "message.max.bytes", "100000");

  private static final Retry TWICE =
      Retry.exponential(Duration.ofMillis(1), Duration.ofMillis(2)).times(2);

  @Test
  void aTopicThatWasMissingCanBeUsedLater() throws Exception {
    try (Client client = Client.connect(BROKER.bootstrap())) {
      Topic<String, String> late = client.topic("late");
      assertThatExceptionOfType(ClientException.Refused.class)
          .isThrownBy(() -> late.send("a", "too early"))
          .withMessageContaining("there is no such topic");
      BROKER.clients().createTopic("late", 1);
      assertThat(late.send("a", "now").offset()).isZero();
    }
  }

  @Test
  void partitionsThatAreNotThereAreRefused() throws Exception {
    BROKER.clients().createTopic("three", 3);
    try (Client client = Client.connect(BROKER.bootstrap())) {
      Topic<String, String> three = client.topic("three");
      assertThatExceptionOfType(ClientException.Refused.class)
          .isThrownBy(() -> three.consume("readers").partitions(List.of(99)).start(record -> {}))
          .withMessage("topic 'three' has partitions 0 to 2; partition 99 does not exist");
      assertThatExceptionOfType(ClientException.Refused.class)
          .isThrownBy(() -> three.read().partitions(List.of(-1)).untilEnd())
          .withMessageContaining("partition -1 does not exist");
    }
  }

  /// Only the record that is too large fails, although it shares batches with others.
  @Test
  void aRecordThatIsTooLargeHarmsNoOthers() throws Exception {
    BROKER.clients().createTopic("sizes", 1);
    try (Client client =
        Client.connect(ClientSettings.of(BROKER.bootstrap()).batchBytes(1 << 20))) {
      Topic<String, String> sizes = client.topic("sizes");
      List<CompletableFuture<?>> good = new ArrayList<>();
      CompletableFuture<?> large = CompletableFuture.completedFuture(null);
      for (int i = 0; i < 500; i++) {
        if (i == 250) {
          large = sizes.post("key", "x".repeat(200_000));
        }
        good.add(sizes.post("key", "y".repeat(1_000)));
      }
      client.flush();
      assertThat(large).isCompletedExceptionally();
      assertThat(good).allMatch(receipt -> !receipt.isCompletedExceptionally());
      AtomicInteger found = new AtomicInteger();
      sizes.read().untilEnd().forEach(record -> found.incrementAndGet());
      assertThat(found).hasValue(500);
    }
  }

  @Test
  void aTransactionWithoutOneOfItsRecordsIsAborted() throws Exception {
    BROKER.clients().createTopic("parts", 1);
    try (Client client = Client.connect(BROKER.bootstrap());
        Transactions transactions = client.transactions("partial")) {
      Topic<String, String> parts = client.topic("parts");
      assertThatExceptionOfType(ClientException.class)
          .isThrownBy(
              () ->
                  transactions.run(
                      transaction -> {
                        transaction.send(parts, "a", "half");
                        transaction.send(parts, NewRecord.of("a", "lost").withPartition(99));
                      }));
      transactions.run(transaction -> transaction.send(parts, "a", "whole"));
    }
    // Readers may get the records of a transaction a moment after its end is acknowledged.
    KafkaClients.await("a committed record can be read", () -> !committed("parts").isEmpty());
    assertThat(committed("parts")).containsExactly("whole");
  }

  private static List<String> committed(String topic) {
    return BROKER.clients().readAll(topic, "isolation.level", "read_committed").stream()
        .map(ConsumerRecord::value)
        .toList();
  }

  @Test
  void transactionsDoNotRunIntoEachOther() throws Exception {
    BROKER.clients().createTopic("ledger", 1);
    try (Client client = Client.connect(BROKER.bootstrap());
        Transactions transactions = client.transactions("mistaken")) {
      Topic<String, String> ledger = client.topic("ledger");
      List<Transaction> kept = new CopyOnWriteArrayList<>();
      assertThatExceptionOfType(AssertionError.class)
          .isThrownBy(
              () ->
                  transactions.run(
                      transaction -> {
                        kept.add(transaction);
                        transaction.send(ledger, "a", "lost");
                        throw new AssertionError("not an Exception");
                      }));
      assertThatExceptionOfType(ClientException.Aborted.class)
          .isThrownBy(
              () ->
                  transactions.run(
                      transaction -> {
                        transaction.send(ledger, "a", "lost, too");
                        transaction.send(ledger, "a", "x".repeat(200_000));
                        KafkaClients.await(
                            "it has failed",
                            () -> {
                              transaction.send(ledger, "a", "after the failure");
                              return true;
                            });
                      }));
      transactions.run(
          transaction -> {
            transaction.send(ledger, "a", "good");
            assertThatIllegalStateException().isThrownBy(() -> transactions.run(inner -> {}));
            assertThatIllegalStateException()
                .isThrownBy(() -> kept.getFirst().send(ledger, "a", "of an old transaction"));
          });
      try (Records<String, String> entries = ledger.read().follow()) {
        assertThat(entries.next(Duration.ofSeconds(30))).extracting("value").isEqualTo("good");
      }
      List<String> all = new ArrayList<>();
      ledger.read().untilEnd().forEach(record -> all.add(String.valueOf(record.value())));
      assertThat(all).containsExactly("good");
    }
  }

  /// A record that cannot be stored counts as a failure of the input record whose handler sent it.
  @Test
  void whatAHandlerCannotSendIsPutAside() throws Exception {
    BROKER.clients().createTopic("requests", 1);
    BROKER.clients().createTopic("answers", 1);
    BROKER.clients().createTopic("unanswered", 1);
    try (Client client = Client.connect(BROKER.bootstrap())) {
      Topic<String, String> requests = client.topic("requests");
      Topic<String, String> answers = client.topic("answers");
      for (int i = 0; i < 20; i++) {
        requests.send("key", i == 7 ? "200000" : Integer.toString(i));
      }
      try (Subscription _ =
              requests
                  .consume("answering")
                  .retry(TWICE)
                  .deadLetters("unanswered")
                  .startExactlyOnce(
                      (record, transaction) ->
                          transaction.send(
                              answers,
                              record.value(),
                              "x".repeat(Integer.parseInt(String.valueOf(record.value())))));
          Records<String, String> dead = client.topic("unanswered").read().follow()) {
        assertThat(dead.next(Duration.ofSeconds(60))).extracting("value").isEqualTo("200000");
        List<String> found = new ArrayList<>();
        for (var record : answers.read().follow()) {
          found.add(String.valueOf(record.key()));
          if (found.size() == 19) {
            break;
          }
        }
        assertThat(found).doesNotHaveDuplicates().startsWith("0", "1").endsWith("18", "19");
      }
    }
  }

  /// The program's own errors and interrupts count as failures, and stop nothing.
  @Test
  void handlersMayFailInAnyWay() throws Exception {
    BROKER.clients().createTopic("traps", 1);
    try (Client client = Client.connect(BROKER.bootstrap())) {
      Topic<String, String> traps = client.topic("traps");
      for (int i = 0; i < 6; i++) {
        traps.send("key", Integer.toString(i));
      }
      List<String> done = new CopyOnWriteArrayList<>();
      AtomicInteger failures = new AtomicInteger();
      try (Subscription _ =
          traps
              .consume("trapped")
              .retry(TWICE)
              .leaveOut()
              .start(
                  record -> {
                    switch (failures.getAndIncrement()) {
                      case 0 -> throw new NoClassDefFoundError("no such class");
                      case 2 -> throw new InterruptedException("by itself");
                      case 4 -> {
                        Thread.currentThread().interrupt();
                        throw new IllegalStateException("interrupted");
                      }
                      default -> done.add(String.valueOf(record.value()));
                    }
                  })) {
        KafkaClients.await("all are done", () -> done.size() == 6);
      }
      assertThat(done).containsExactly("0", "1", "2", "3", "4", "5");
      assertThat(BROKER.clients().committed("trapped", "traps")).isEqualTo(6);
    }
  }
}
