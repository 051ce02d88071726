package io.millrace.interop.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.bench.peer.Repository;
import io.millrace.interop.KafkaClients;
import io.millrace.interop.LineProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.ProducerRecord;

/// Idempotent producers and consumer groups, of Kafka's Java client with both protocols and of
/// librdkafka. They write and read one topic until they are closed.
final class SteadyClients implements AutoCloseable {
  static final String TOPIC = "text";
  static final List<String> GROUPS = List.of("classic", "consumer", "librdkafka");

  /// The acknowledged values, each `word` and a name of its own.
  final Queue<String> acked = new ConcurrentLinkedQueue<>();

  private final Map<String, Queue<String>> read = new ConcurrentHashMap<>();
  private final Queue<String> failures = new ConcurrentLinkedQueue<>();
  private final List<Thread> threads = new ArrayList<>();
  private final KafkaClients clients;
  private final LineProcess python;
  private volatile boolean isStopped;

  /// @param codec of the Java producer. It is also a part of all values
  SteadyClients(String bootstrap, String codec) throws IOException {
    clients = new KafkaClients(bootstrap);
    Path script = Repository.find().root().resolve("lab/interop/python/steady.py");
    python =
        LineProcess.start(
            List.of("/usr/bin/python3", script.toString(), bootstrap, TOPIC, "python" + codec),
            this::onLine,
            _ -> {});
    for (Runnable client :
        List.<Runnable>of(
            () -> produce(codec), () -> consume("classic"), () -> consume("consumer"))) {
      threads.add(
          Thread.ofPlatform()
              .daemon()
              .uncaughtExceptionHandler((_, failure) -> failures.add(failure.toString()))
              .start(client));
    }
  }

  Queue<String> readBy(String group) {
    return read.computeIfAbsent(group, _ -> new ConcurrentLinkedQueue<>());
  }

  private void onLine(String line) {
    (line.startsWith("acked ") ? acked : line.startsWith("read ") ? readBy("librdkafka") : failures)
        .add(line.substring(line.indexOf(' ') + 1));
  }

  private void produce(String codec) {
    try (var producer =
        clients.producer("compression.type", codec, "delivery.timeout.ms", 600_000)) {
      for (int i = 0; !isStopped; i++) {
        String value = "word java" + codec + i;
        var _ =
            producer.send(
                new ProducerRecord<>(TOPIC, value, value),
                (_, failure) ->
                    (failure == null ? acked : failures)
                        .add(failure == null ? value : failure.toString()));
        LockSupport.parkNanos(100_000_000);
      }
    }
  }

  private void consume(String protocol) {
    try (var consumer =
        clients.consumer(
            "group.id", protocol, "group.protocol", protocol, "auto.offset.reset", "earliest")) {
      consumer.subscribe(List.of(TOPIC));
      while (!isStopped) {
        consumer
            .poll(Duration.ofMillis(200))
            .forEach(record -> readBy(protocol).add(record.value()));
      }
    }
  }

  /// Waits until both producers have written some more values, and returns those.
  List<String> awaitWrites() throws Exception {
    int before = acked.size();
    await(
        "both producers write",
        () ->
            Stream.of("java", "python")
                .allMatch(
                    kind ->
                        acked.stream().skip(before).filter(value -> value.contains(kind)).count()
                            >= 10));
    return acked.stream().skip(before).toList();
  }

  /// Waits until all clients work.
  void awaitProgress() throws Exception {
    awaitRead(awaitWrites());
  }

  void awaitRead(Collection<String> values) throws Exception {
    for (String group : GROUPS) {
      await("group " + group + " reads", () -> new HashSet<>(readBy(group)).containsAll(values));
    }
  }

  private void await(String what, BooleanSupplier condition) throws Exception {
    KafkaClients.await(
        what,
        () -> {
          assertThat(failures).isEmpty();
          assertThat(python.isRunning()).as(python.tail()).isTrue();
          return condition.getAsBoolean();
        });
  }

  /// Lets the producers finish and the groups commit.
  void stop() throws InterruptedException {
    isStopped = true;
    assertThat(python.terminate()).as(python.tail()).isZero();
    for (Thread thread : threads) {
      thread.join();
    }
    assertThat(failures).isEmpty();
  }

  @Override
  public void close() {
    isStopped = true;
    python.close();
    threads.forEach(Thread::interrupt);
  }
}
