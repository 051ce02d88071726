package io.millrace.interop;

import io.millrace.nodes.NodeProcess;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;

/// Faults under load: one idempotent producer with several requests in flight writes numbers to a
/// few partitions while the broker is repeatedly killed and restarted on the same directory, or a
/// cluster suffers a fault. In the end every acknowledged record must be there exactly once, at its
/// acknowledged offset, and each partition must be in send order.
public final class KillRun {
  public static final int PARTITIONS = 3;
  private static final int VALUE_BYTES = 500;
  private static final Duration PROGRESS_LIMIT = Duration.ofMinutes(2);

  /// The result of a run; it passed if there are no violations.
  public record Report(long acknowledged, List<Duration> restarts, List<String> violations) {}

  /// What happens once per round.
  public interface Fault {
    /// Injects the fault and recovers from it, except for effects that the next round may find.
    ///
    /// @return how long the restart took
    Duration strike(KillRun run, int round) throws Exception;
  }

  private final KafkaClients clients;
  private final String topic;
  private final Fault fault;
  private final SplittableRandom random;
  private final ClientRecorder recorder = new ClientRecorder();
  private final AtomicBoolean stopped = new AtomicBoolean();

  /// @param topic does not exist yet
  /// @param seed decides when the fault strikes
  public KillRun(KafkaClients clients, String topic, Fault fault, long seed) {
    this.clients = clients;
    this.topic = topic;
    this.fault = fault;
    this.random = new SplittableRandom(seed);
  }

  /// `kill -9` of the only broker.
  ///
  /// @param broker started, on a fresh directory
  public static KillRun killing(NodeProcess broker, long seed) {
    Fault kill =
        (_, _) -> {
          broker.kill();
          long startNs = System.nanoTime();
          broker.launch();
          broker.awaitReady();
          return Duration.ofNanos(System.nanoTime() - startNs);
        };
    return new KillRun(new KafkaClients(broker.bootstrap()), "killed", kill, seed);
  }

  /// The recorder of the producer, to which a group that reads the topic may report too.
  public ClientRecorder recorder() {
    return recorder;
  }

  /// Runs the load with the faults, and has the checker judge the topic.
  ///
  /// @param rounds how often the fault strikes
  /// @param recordsBetween the maximum number of records that every partition gets before it does
  public Report run(int rounds, int recordsBetween) throws Exception {
    clients.createTopic(topic, PARTITIONS);
    var restarts = new ArrayList<Duration>();
    try (var producer =
        clients.producer(
            "enable.idempotence",
            true,
            "max.in.flight.requests.per.connection",
            5,
            "batch.size",
            4000,
            "buffer.memory",
            2_000_000L,
            "reconnect.backoff.max.ms",
            100,
            "max.block.ms",
            120_000)) {
      Thread load = Thread.ofPlatform().name("load").start(() -> send(producer));
      for (int round = 0; round < rounds && !hasFailed(); round++) {
        awaitMore(random.nextInt(100, recordsBetween));
        restarts.add(fault.strike(this, round));
      }
      awaitMore(300);
      stopped.set(true);
      load.join();
    }
    // After a failure the broker may be unable to serve a final read.
    List<String> violations =
        hasFailed() ? recorder.failures() : recorder.checkLog(clients.readAll(topic));
    return new Report(recorder.acknowledgedCount(), restarts, violations);
  }

  private void send(KafkaProducer<String, String> producer) {
    String filling = "x".repeat(VALUE_BYTES);
    for (long number = 0; !stopped.get() && !hasFailed(); number++) {
      int partition = (int) (number % PARTITIONS);

      try {
        var _ =
            producer.send(
                new ProducerRecord<>(topic, partition, Long.toString(number), filling),
                recorder.onSent(number));
      } catch (RuntimeException e) {
        recorder.failed("send of record " + number + ": " + e);
      }
    }
  }

  /// Waits until `count` more records are acknowledged in every partition; a timeout is a
  /// violation.
  public void awaitMore(int count) throws InterruptedException {
    long deadlineNs = System.nanoTime() + PROGRESS_LIMIT.toNanos();
    long[] wanted =
        IntStream.range(0, PARTITIONS)
            .mapToLong(i -> recorder.acknowledgedCount(topic, i))
            .toArray();
    for (int i = 0; i < PARTITIONS; i++) {
      wanted[i] += count;
      while (recorder.acknowledgedCount(topic, i) < wanted[i] && !hasFailed()) {
        if (System.nanoTime() > deadlineNs) {
          recorder.failed(
              "%d records of partition %d acknowledged, not %d within %s"
                  .formatted(recorder.acknowledgedCount(topic, i), i, wanted[i], PROGRESS_LIMIT));
          return;
        }
        Thread.sleep(1);
      }
    }
  }

  private boolean hasFailed() {
    return !recorder.failures().isEmpty();
  }
}
