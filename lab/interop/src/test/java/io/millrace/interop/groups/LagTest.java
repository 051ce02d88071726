package io.millrace.interop.groups;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.interop.BrokerProcessExtension;
import io.millrace.interop.KafkaClients;
import io.millrace.interop.Shell;
import io.millrace.nodes.FreePorts;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Groups of Kafka's consumers that lag, each for another cause, and groups that do not. The
/// command and the metrics have to name the cause.
@Timeout(600)
@Tag("interop")
final class LagTest {
  private static final int HTTP_PORT = FreePorts.next();

  @RegisterExtension
  static final BrokerProcessExtension BROKER =
      BrokerProcessExtension.with("http.listeners", "http://127.0.0.1:" + HTTP_PORT);

  /// Records from the last minute, so that a group lags.
  private static final int OLD_RECORDS = 3_000;

  private static final int ATTEMPTS = 10;

  @TempDir Path folder;

  private final AtomicBoolean isOver = new AtomicBoolean();
  private final List<Thread> threads = new ArrayList<>();

  @AfterEach
  void end() throws InterruptedException {
    isOver.set(true);
    for (Thread thread : threads) {
      thread.join();
    }
  }

  @FunctionalInterface
  private interface Work {
    void run() throws Exception;
  }

  /// Repeats a piece of work until the test ends.
  ///
  /// @param client closed after that
  private void repeat(AutoCloseable client, Work work) {
    threads.add(
        Thread.ofPlatform()
            .start(
                () -> {
                  try (client) {
                    while (!isOver.get()) {
                      work.run();
                    }
                  } catch (Exception e) {
                    throw new IllegalStateException(e);
                  }
                }));
  }

  private static KafkaProducer<String, String> producer(Object... settings) {
    return BROKER.clients().producer(settings);
  }

  /// Creates a topic with minute-old records, and keeps adding new ones.
  ///
  /// @param pauseMs between two records
  private void fill(String topic, int partitions, int pauseMs, String... keys) throws Exception {
    BROKER.clients().createTopic(topic, partitions);
    long then = System.currentTimeMillis() - 60_000;
    try (var producer = producer()) {
      for (int i = 0; i < OLD_RECORDS; i++) {
        var _ = producer.send(new ProducerRecord<>(topic, i % partitions, then, null, "old"));
      }
    }
    send(topic, partitions, pauseMs, keys);
  }

  /// Keeps sending records: with these keys in turn, or to all partitions in turn.
  private void send(String topic, int partitions, int pauseMs, String... keys) {
    KafkaProducer<String, String> producer = producer();
    int[] sent = {0};
    repeat(
        producer,
        () -> {
          int i = sent[0]++;
          var _ =
              producer.send(
                  keys.length == 0
                      ? new ProducerRecord<>(topic, i % partitions, null, "new")
                      : new ProducerRecord<>(topic, keys[i % keys.length], "new"));
          Thread.sleep(pauseMs);
        });
  }

  private static KafkaConsumer<String, String> member(String group, Object... settings) {
    List<Object> all = new ArrayList<>(List.of("group.id", group, "auto.offset.reset", "earliest"));
    all.addAll(List.of(settings));
    return BROKER.clients().consumer(all.toArray());
  }

  /// Starts a member that keeps up.
  private void consume(String group, String topic, Object... settings) {
    KafkaConsumer<String, String> consumer = member(group, settings);
    consumer.subscribe(List.of(topic));
    repeat(consumer, () -> consumer.poll(Duration.ofMillis(200)));
  }

  private String lag(String group) throws Exception {
    return new Shell(folder, BROKER.bootstrap()).run("millrace group lag " + group).good();
  }

  /// The cause that the metrics give for the lag of a group; empty if it has none.
  private static String cause(String group) throws Exception {
    try (HttpClient client = HttpClient.newHttpClient()) {
      String page =
          client
              .send(
                  HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + HTTP_PORT + "/metrics"))
                      .build(),
                  HttpResponse.BodyHandlers.ofString())
              .body();
      String start = "millrace_group_lag_cause{consumergroup=\"" + group + "\",cause=\"";
      return page.lines()
          .filter(line -> line.startsWith(start))
          .map(line -> line.substring(start.length(), line.indexOf('"', start.length())))
          .findFirst()
          .orElse("");
    }
  }

  /// Polls until this cause is reported: groups need time to form, and rates to be measured.
  private void assertLag(String group, String cause, String... said) throws Exception {
    KafkaClients.await(group + " for " + cause, () -> cause(group).equals(cause));
    List<String> answers = new ArrayList<>();
    while (answers.size() < ATTEMPTS && !isSaid(answers, said)) {
      answers.add(lag(group));
    }
    assertThat(answers).last().asString().contains(said);
  }

  private static boolean isSaid(List<String> answers, String... said) {
    return !answers.isEmpty() && List.of(said).stream().allMatch(answers.getLast()::contains);
  }

  /// Starts a member that stays in its group and processes nothing. Its lag then grows however fast
  /// the machine is. LagCauseTest has handlers that are merely slow.
  private void stall(String group, Object... settings) {
    KafkaConsumer<String, String> consumer = member(group, settings);
    consumer.subscribe(
        List.of(group),
        new ConsumerRebalanceListener() {
          @Override
          public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
            consumer.pause(partitions);
          }

          @Override
          public void onPartitionsRevoked(Collection<TopicPartition> partitions) {}
        });
    repeat(consumer, () -> consumer.poll(Duration.ofMillis(200)));
  }

  @Test
  void oneMemberOfThreePartitionsIsTooFew() throws Exception {
    fill("few", 3, 5);
    stall("few");
    assertLag("few", "too_few_members", "1 member is too few", "up to 3");
  }

  @Test
  void twoMembersOfOnePartitionAreTooMany() throws Exception {
    fill("narrow", 1, 5);
    stall("narrow");
    stall("narrow");
    assertLag("narrow", "too_few_partitions", "1 of 2 members has no partition");
  }

  @Test
  void aMemberForEachPartitionCanBeTooSlow() throws Exception {
    fill("slow", 1, 5);
    stall("slow", "group.protocol", "consumer");
    assertLag("slow", "slow_handlers", "handlers are too slow");
  }

  @Test
  void oneKeyHasMostRecords() throws Exception {
    BROKER.clients().createTopic("skewed", 3);
    long then = System.currentTimeMillis() - 60_000;
    try (var producer = producer()) {
      for (int i = 0; i < OLD_RECORDS; i++) {
        String key = i % 10 == 0 ? "k" + i : "hot";
        var _ = producer.send(new ProducerRecord<>("skewed", null, then, key, "old"));
      }
    }
    stall("skewed");
    assertLag("skewed", "one_partition", "the keys are skewed: 'hot' (9");
  }

  /// A consumer that is too slow for `max.poll.interval.ms` leaves and comes back. Those of the
  /// classic protocol say why they leave, the others do not.
  @ParameterizedTest
  @ValueSource(strings = {"classic", "consumer"})
  void membersDropOutAgainAndAgain(String protocol) throws Exception {
    String group = "evicted-" + protocol;
    fill(group, 1, 50);
    BROKER.clients().commit(group, group, 0);
    KafkaConsumer<String, String> consumer =
        member(
            group,
            "group.protocol",
            protocol,
            "client.id",
            "tired",
            "max.poll.interval.ms",
            "1500",
            "max.poll.records",
            "1",
            "enable.auto.commit",
            "false");
    consumer.subscribe(List.of(group));
    Admin admin = BROKER.clients().admin();
    repeat(
        () -> {
          admin.close();
          consumer.close();
        },
        () -> {
          // A handler that only sleeps may return before the consumer has noticed that it is late.
          if (!consumer.poll(Duration.ofMillis(200)).isEmpty()) {
            KafkaClients.await(
                group + " to be empty",
                () ->
                    isOver.get()
                        || admin
                            .describeConsumerGroups(List.of(group))
                            .all()
                            .get()
                            .values()
                            .stream()
                            .allMatch(each -> each.members().isEmpty()));
          }
        });
    assertLag(group, "members_drop_out", "members drop out", "tired/127.0.0.1", "max.poll.records");
  }

  @Test
  void anOpenTransactionHoldsReadersBack() throws Exception {
    BROKER.clients().createTopic("held", 1);
    long then = System.currentTimeMillis() - 60_000;
    try (var producer = producer("transactional.id", "forgotten")) {
      producer.initTransactions();
      producer.beginTransaction();
      producer.send(new ProducerRecord<>("held", 0, then, null, "open")).get();
      BROKER.clients().commit("held", "held", 0);
      consume("held", "held", "isolation.level", "read_committed");
      assertLag("held", "open_transaction", "an open transaction holds readers of held-0 back");
      producer.abortTransaction();
    }
  }

  /// Ten healthy ways to consume.
  @Test
  void groupsThatKeepUpHaveNoCause() throws Exception {
    BROKER.clients().createTopic("calm", 3);
    send("calm", 3, 10);
    consume("automatic", "calm");
    consume("new-protocol", "calm", "group.protocol", "consumer");
    consume("static", "calm", "group.instance.id", "i");
    consume(
        "cooperative",
        "calm",
        "partition.assignment.strategy",
        "org.apache.kafka.clients.consumer.CooperativeStickyAssignor");
    consume("two", "calm");
    consume("two", "calm");
    KafkaConsumer<String, String> careful = member("careful", "enable.auto.commit", "false");
    careful.subscribe(List.of("calm"));
    repeat(
        careful,
        () -> {
          careful.poll(Duration.ofMillis(200));
          careful.commitSync();
        });
    KafkaConsumer<String, String> outside = member("outside");
    outside.assign(KafkaClients.partitions("calm", 3));
    repeat(outside, () -> outside.poll(Duration.ofMillis(200)));

    BROKER.clients().createTopic("transactions", 1);
    KafkaProducer<String, String> transactional = producer("transactional.id", "busy");
    transactional.initTransactions();
    repeat(
        transactional,
        () -> {
          transactional.beginTransaction();
          var _ = transactional.send(new ProducerRecord<>("transactions", "v"));
          Thread.sleep(300);
          transactional.commitTransaction();
        });
    consume("committed", "transactions", "isolation.level", "read_committed");

    BROKER.clients().createTopic("bursts", 1);
    KafkaProducer<String, String> bursting = producer("compression.type", "lz4");
    repeat(
        bursting,
        () -> {
          for (int i = 0; i < 5_000; i++) {
            var _ = bursting.send(new ProducerRecord<>("bursts", "v"));
          }
          Thread.sleep(2_000);
        });
    consume("bursts", "bursts");

    BROKER.clients().createTopic("done", 1);
    try (var producer = producer()) {
      producer.send(new ProducerRecord<>("done", "v")).get();
    }
    BROKER.clients().commit("finished", "done", 1);

    List<String> groups =
        List.of(
            "automatic",
            "new-protocol",
            "static",
            "cooperative",
            "two",
            "careful",
            "outside",
            "committed",
            "bursts",
            "finished");
    for (String group : groups) {
      KafkaClients.await(group + " has offsets", () -> BROKER.clients().hasCommitted(group));
    }
    // Most causes need rates, which take two scrapes some time apart. Once a group that began later
    // has such a cause, the broker has the rates of the others too.
    fill("control", 1, 50);
    stall("control", "group.protocol", "consumer");
    KafkaClients.await(
        "rates are measured",
        () -> {
          boolean hasRates = cause("control").equals("slow_handlers");
          // On a busy machine a group can lag for a moment.
          for (String group : groups) {
            KafkaClients.await(group + " to keep up", () -> cause(group).isEmpty());
          }
          return hasRates;
        });
    KafkaClients.await(
        "groups that keep up", () -> keepingUp(lag(String.join(" ", groups))) == groups.size());
  }

  private static long keepingUp(String said) {
    return said.lines()
        .filter(line -> line.contains(" has a lag of "))
        .filter(line -> line.endsWith("it has caught up") || line.contains("it keeps up"))
        .count();
  }
}
