package io.millrace.scenarios.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.broker.fixture.ClientWire.Tap;
import io.millrace.broker.fixture.ClusterFixture;
import io.millrace.client.Client;
import io.millrace.client.Records;
import io.millrace.client.Subscription;
import io.millrace.client.Transaction;
import io.millrace.client.Transactions;
import io.millrace.client.admin.NewTopic;
import io.millrace.client.error.ClientException;
import io.millrace.client.internal.record.FetchedHeaders;
import io.millrace.client.record.Header;
import io.millrace.client.record.NewRecord;
import io.millrace.client.record.StoredRecord;
import io.millrace.client.work.Retry;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.TxnOffsetCommitRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class TransactionDoneTest {
  private interface Body {
    void run(ClusterFixture scenario, Client client, Transactions transactions) throws Exception;
  }

  private static void run(Body body) {
    try (ClusterFixture scenario = new ClusterFixture(1)) {
      scenario.run(
          () -> {
            try (Client client = scenario.connect(true);
                Transactions transactions = client.transactions("sums")) {
              body.run(scenario, client, transactions);
            } catch (Exception e) {
              throw new AssertionError(e);
            }
          });
    }
  }

  /// Creates a topic with a record without headers and one with a header, and reads both.
  private static List<StoredRecord<String, String>> create(Client client, String topic) {
    client.admin().topics().create(NewTopic.of(topic).withPartitions(1));
    client.topic(topic).send("key", "plain");
    client.topic(topic).send(NewRecord.of("key", "").withHeaders(List.of(Header.of("a", "b"))));
    return read(client, topic);
  }

  private static List<StoredRecord<String, String>> read(Client client, String topic) {
    List<StoredRecord<String, String>> read = new ArrayList<>();
    try (Records<String, String> records = client.topic(topic).read().untilEnd()) {
      records.forEach(read::add);
    }
    return read;
  }

  private static Collection<Long> offsets(Client client, String group) {
    return client.admin().groups().offsets(group).values();
  }

  @Test
  void aRecordOfADeletedTopicFailsTheTransaction() {
    run(
        (_, client, transactions) -> {
          List<StoredRecord<String, String>> old = create(client, "news");
          client.admin().topics().create(NewTopic.of("results"));
          client.admin().topics().delete("news");
          assertThat(create(client, "news")).hasSameSizeAs(old).hasSize(2);
          // Its offset has no topic id, and must not take the id from the others.
          var built = new StoredRecord<>("results", 0, 0, -1, 0, "", "", List.of());
          for (var record : old) {
            assertThatThrownBy(
                    () ->
                        transactions.run(
                            transaction -> {
                              transaction.send(client.topic("results"), "key", "sum");
                              transaction.done("readers", built);
                              transaction.done("readers", record);
                            }))
                .isInstanceOf(ClientException.Refused.class)
                .hasMessageContaining("[news]: a topic was deleted after its records were read");
          }
          assertThat(offsets(client, "readers")).isEmpty();
          assertThat(read(client, "results")).isEmpty();
        });
  }

  @Test
  void aRecordOfTheSuccessorDoesNotHideOneOfTheDeletedTopic() {
    run(
        (_, client, transactions) -> {
          var old = create(client, "news").getFirst();
          client.admin().topics().delete("news");
          var both = List.of(old, create(client, "news").getLast());
          assertThatThrownBy(
                  () ->
                      transactions.run(
                          transaction -> both.forEach(each -> transaction.done("g", each))))
              .hasMessageContaining("a topic was deleted after its records were read");
          assertThat(offsets(client, "g")).isEmpty();
        });
  }

  @Test
  void aRecordOfAnotherClusterOrWithBorrowedHeadersIsCommittedByName() {
    List<Header> foreign =
        FetchedHeaders.marking("elsewhere", "news", new Uuid(1, 2)).apply(List.of());
    run(
        (_, client, transactions) -> {
          var other = create(client, "other").getFirst();
          assertThat(create(client, "news").getFirst().headers()).isEqualTo(List.of());
          long offset = 0;
          for (List<Header> headers : List.of(foreign, other.headers())) {
            var built = new StoredRecord<>("news", 0, offset++, -1, 0, "", "", headers);
            transactions.run(transaction -> transaction.done("g", built));
            assertThat(offsets(client, "g")).containsExactly(offset);
          }
        });
  }

  @Test
  void anExactlyOnceHandlerCommitsFurtherOffsetsUntilItReturns() {
    run(
        (scenario, client, _) -> {
          var first = create(client, "news").getFirst();
          var side = create(client, "side").getFirst();
          List<Transaction> ended = new ArrayList<>();
          try (Subscription _ =
              client
                  .topic("news")
                  .consume("own")
                  .startExactlyOnce(
                      (record, transaction) -> {
                        transaction.done(record.offset() == 0 ? "other" : "own", record);
                        if (record.offset() > 0) {
                          transaction.done("own", side);
                        }
                        ended.add(transaction);
                      })) {
            scenario.sleep(Duration.ofSeconds(20));
          }
          assertThat(offsets(client, "own")).containsExactlyInAnyOrder(2L, 1L);
          assertThat(offsets(client, "other")).containsExactly(1L);
          assertThatIllegalStateException().isThrownBy(() -> ended.getFirst().done("other", first));
        });
  }

  @Test
  void aRebalanceAtFurtherOffsetsIsNoFailureOfTheHandler() {
    AtomicInteger commits = new AtomicInteger();
    Tap staleGeneration =
        exchange -> {
          if (exchange.request() instanceof TxnOffsetCommitRequest commit
              && commits.incrementAndGet() <= 3) {
            exchange.changeRequest(commit.toBuilder().memberId("gone").build());
          }
        };
    run(
        (scenario, admin, _) -> {
          var side = create(admin, "side").getFirst();
          try (Client client = scenario.connect(staleGeneration)) {
            assertThat(deadLettersWhenMarking(side, scenario, client)).isEmpty();
          }
          assertThat(commits).hasValueGreaterThan(3);
          assertThat(offsets(admin, "own")).containsExactlyInAnyOrder(2L, 1L);
        });
  }

  @Test
  void aRefusedFurtherOffsetFailsOnlyItsRecord() {
    run(
        (scenario, client, _) -> {
          var side = create(client, "side").getFirst();
          client.admin().topics().purge("side");
          assertThat(deadLettersWhenMarking(side, scenario, client))
              .extracting(StoredRecord::value)
              .containsExactly("plain");
          assertThat(offsets(client, "own")).containsExactly(2L);
        });
  }

  @Test
  void anOlderRecordOfTheSubscriptionDoesNotSetItsGroupBack() {
    run(
        (scenario, client, _) -> {
          var order = create(client, "orders").getFirst();
          client.admin().topics().create(NewTopic.of("payments").withPartitions(1));
          try (Subscription _ =
              client
                  .consume("own", List.of(client.topic("orders"), client.topic("payments")))
                  .startExactlyOnce((_, transaction) -> transaction.done("own", order))) {
            scenario.sleep(Duration.ofSeconds(20));
            client.topic("payments").send("key", "paid");
            scenario.sleep(Duration.ofSeconds(5));
          }
          assertThat(offsets(client, "own")).containsExactlyInAnyOrder(2L, 1L);
        });
  }

  @Test
  void theMarksOfOneTransactionShareARequest() {
    AtomicInteger commits = new AtomicInteger();
    Tap counter =
        exchange -> {
          if (exchange.request() instanceof TxnOffsetCommitRequest commit
              && commit.groupId().equals("other")) {
            commits.incrementAndGet();
          }
        };
    run(
        (scenario, admin, _) -> {
          var _ = create(admin, "news");
          try (Client client = scenario.connect(counter);
              Subscription _ =
                  client
                      .topic("news")
                      .consume("own")
                      .startExactlyOnce(
                          (record, transaction) -> transaction.done("other", record))) {
            scenario.sleep(Duration.ofSeconds(20));
          }
          assertThat(offsets(admin, "other")).containsExactly(2L);
          assertThat(commits).hasValue(1);
        });
  }

  /// Handles two records with one attempt each, and marks `side` as done with the first.
  private static List<StoredRecord<String, String>> deadLettersWhenMarking(
      StoredRecord<String, String> side, ClusterFixture scenario, Client client)
      throws InterruptedException {
    var _ = create(client, "news");
    client.admin().topics().create(NewTopic.of("dead").withPartitions(1));
    try (Subscription _ =
        client
            .topic("news")
            .consume("own")
            .retry(new Retry(Duration.ofSeconds(1), Duration.ofSeconds(1), 1))
            .deadLetters("dead")
            .startExactlyOnce(
                (record, transaction) -> {
                  if (record.offset() == 0) {
                    transaction.done("own", side);
                  }
                })) {
      scenario.sleep(Duration.ofSeconds(30));
    }
    return read(client, "dead");
  }
}
