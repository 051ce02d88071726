package io.millrace.interop;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;

/// Mixed work by Kafka's Java client until SIGTERM, as `lab/interop/soak-clients` does it with
/// others: idempotent producers with every codec, transactions, a group whose members come and go,
/// and administration. [SoakRun] explains the lines that it prints.
///
/// Arguments: bootstrap servers and topic.
final class SoakClient {
  private static final List<String> CODECS = List.of("none", "gzip", "snappy", "lz4", "zstd");
  private static final Duration POLL = Duration.ofMillis(200);

  /// If no record arrives for this long, everything written has been read.
  private static final long LAST_READS_NANOS = TimeUnit.SECONDS.toNanos(20);

  private final KafkaClients clients;
  private final String topic;
  private final AtomicInteger nextValue = new AtomicInteger();
  private volatile boolean running = true;

  private SoakClient(String bootstrap, String topic) {
    this.clients = new KafkaClients(bootstrap);
    this.topic = topic;
  }

  public static void main(String[] args) throws Exception {
    SoakClient client = new SoakClient(args[0], args[1]);
    List<Thread> tasks =
        List.of(
            task("produce", client::produce),
            task("transaction", client::transact),
            task("consume", () -> client.consume(Long.MAX_VALUE)),
            task("consume", () -> client.consume(TimeUnit.SECONDS.toNanos(45))),
            task("administer", client::administer));
    Runtime.getRuntime().addShutdownHook(new Thread(() -> client.end(tasks)));
  }

  private static Thread task(String name, Callable<?> body) {
    return Thread.ofPlatform()
        .start(
            () -> {
              try {
                body.call();
              } catch (Exception e) {
                complain(name + " ended", e);
              }
            });
  }

  private void end(List<Thread> tasks) {
    running = false;
    try {
      for (Thread task : tasks) {
        task.join();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private static void say(String line) {
    System.out.println(line);
  }

  private static void complain(String what, Throwable e) {
    Throwable cause = e.getCause() == null ? e : e.getCause();
    say("error %s %s: %s".formatted(what, cause.getClass().getSimpleName(), cause.getMessage()));
  }

  private ProducerRecord<String, String> record(int value) {
    return new ProducerRecord<>(
        topic, Integer.toString(value % 97), value + " " + "x".repeat(value % 700));
  }

  private Void produce() throws InterruptedException {
    for (int round = 0; running; round++) {
      String codec = CODECS.get(round % CODECS.size());
      try (KafkaProducer<String, String> producer = clients.producer("compression.type", codec)) {
        for (int i = 0; i < 1_000 && running; i++) {
          int value = nextValue.getAndIncrement();
          var _ =
              producer.send(
                  record(value),
                  (_, e) -> {
                    if (e == null) {
                      say("acked " + value);
                    } else {
                      complain("produce", e);
                    }
                  });
          Thread.sleep(30);
        }
      }
    }
    return null;
  }

  private Void transact() throws InterruptedException {
    while (running) {
      try (KafkaProducer<String, String> producer =
          clients.producer("transactional.id", topic + "-java", "transaction.timeout.ms", 30_000)) {
        producer.initTransactions();
        for (int round = 1; running; round++) {
          transact(producer, round % 4 == 0);
          Thread.sleep(1_000);
        }
      } catch (KafkaException e) {
        complain("transaction", e); // and continues with a new producer, as the documentation says
      }
    }
    return null;
  }

  private void transact(KafkaProducer<String, String> producer, boolean aborts) {
    producer.beginTransaction();
    var values = new ArrayList<Integer>();
    for (int i = 0; i < 5; i++) {
      int value = nextValue.getAndIncrement();
      values.add(value);
      var _ = producer.send(record(value));
    }
    String words = values.stream().map(String::valueOf).collect(Collectors.joining(" "));
    if (aborts) {
      say("aborted " + words); // printed first: it must never be read, even if the call fails
      producer.flush();
      producer.abortTransaction();
    } else {
      producer.commitTransaction();
      say("acked " + words);
    }
  }

  private Void consume(long lifeNanos) {
    while (running) {
      long born = System.nanoTime();
      try (KafkaConsumer<String, String> consumer =
          clients.consumer(
              "group.id", topic + "-group",
              "group.protocol", "consumer",
              "isolation.level", "read_committed",
              "auto.offset.reset", "earliest")) {
        consumer.subscribe(List.of(topic));
        long lastNews = System.nanoTime();
        while (running
            ? System.nanoTime() - born < lifeNanos
            : System.nanoTime() - lastNews < LAST_READS_NANOS) {
          for (ConsumerRecord<String, String> found : consumer.poll(POLL)) {
            String value = found.value().substring(0, found.value().indexOf(' '));
            say("read group %d %d %s".formatted(found.partition(), found.offset(), value));
            lastNews = System.nanoTime();
          }
        }
      } catch (KafkaException e) {
        complain("consume", e);
      }
    }
    return null;
  }

  private Void administer() throws InterruptedException {
    String scratch = topic + "-scratch";
    var config = new ConfigResource(ConfigResource.Type.TOPIC, topic);
    var change =
        new AlterConfigOp(new ConfigEntry("retention.ms", "86400000"), AlterConfigOp.OpType.SET);
    try (Admin admin = clients.admin()) {
      while (running) {
        call("topics", () -> admin.listTopics().names().get());
        call(
            "create",
            () ->
                admin
                    .createTopics(List.of(new NewTopic(scratch, Optional.of(3), Optional.empty())))
                    .all()
                    .get());
        call("describe", () -> admin.describeTopics(List.of(topic)).allTopicNames().get());
        call(
            "ends",
            () ->
                admin
                    .listOffsets(Map.of(new TopicPartition(topic, 0), OffsetSpec.latest()))
                    .all()
                    .get());
        call(
            "configure",
            () -> admin.incrementalAlterConfigs(Map.of(config, List.of(change))).all().get());
        call("configs", () -> admin.describeConfigs(List.of(config)).all().get());
        call("groups", () -> admin.listGroups().all().get());
        call("members", () -> admin.describeConsumerGroups(List.of(topic + "-group")).all().get());
        call("committed", () -> admin.listConsumerGroupOffsets(topic + "-group").all().get());
        call("delete", () -> admin.deleteTopics(List.of(scratch)).all().get());
      }
    }
    return null;
  }

  private static void call(String name, Callable<?> body) throws InterruptedException {
    try {
      body.call();
      say("did " + name);
    } catch (Exception e) {
      complain(name, e);
    }
    Thread.sleep(1_000);
  }
}
