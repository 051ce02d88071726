package io.millrace.interop;

import io.millrace.checker.Action;
import io.millrace.checker.Checker;
import io.millrace.checker.Event;
import io.millrace.checker.History;
import io.millrace.checker.Mop;
import io.millrace.nodes.NodeProcess;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLongArray;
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
  private final Queue<Mop.Write> acknowledged = new ConcurrentLinkedQueue<>();
  private final Queue<String> failures = new ConcurrentLinkedQueue<>();
  private final AtomicLongArray acknowledgedCounts = new AtomicLongArray(PARTITIONS);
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

  /// Runs the load, and checks it after each fault.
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
      for (int round = 0; round < rounds && failures.isEmpty(); round++) {
        awaitMore(random.nextInt(100, recordsBetween));
        restarts.add(fault.strike(this, round));
      }
      awaitMore(300);
      stopped.set(true);
      load.join();
    }
    return new Report(acknowledged.size(), restarts, violations());
  }

  private void send(KafkaProducer<String, String> producer) {
    String filling = "x".repeat(VALUE_BYTES);
    for (long number = 0; !stopped.get() && failures.isEmpty(); number++) {
      long sent = number;
      int partition = (int) (number % PARTITIONS);

      try {
        var _ =
            producer.send(
                new ProducerRecord<>(topic, partition, Long.toString(number), filling),
                (metadata, e) -> {
                  if (e != null) {
                    failures.add("record " + sent + " on partition " + partition + ": " + e);
                  } else {
                    acknowledged.add(
                        new Mop.Write(
                            partition, sent, metadata.offset(), 0, (int) (sent / PARTITIONS)));
                    acknowledgedCounts.incrementAndGet(partition);
                  }
                });
      } catch (RuntimeException e) {
        failures.add("send of record " + number + ": " + e);
      }
    }
  }

  /// Waits until `count` more records are acknowledged in every partition; a timeout is a
  /// violation.
  public void awaitMore(int count) throws InterruptedException {
    long deadlineNs = System.nanoTime() + PROGRESS_LIMIT.toNanos();
    long[] wanted = IntStream.range(0, PARTITIONS).mapToLong(acknowledgedCounts::get).toArray();
    for (int i = 0; i < PARTITIONS; i++) {
      wanted[i] += count;
      while (acknowledgedCounts.get(i) < wanted[i] && failures.isEmpty()) {
        if (System.nanoTime() > deadlineNs) {
          failures.add(
              "%d records of partition %d acknowledged, not %d within %s"
                  .formatted(acknowledgedCounts.get(i), i, wanted[i], PROGRESS_LIMIT));
          return;
        }
        Thread.sleep(1);
      }
    }
  }

  /// Every send was acknowledged or is in `failures`, so the checker knows all writes.
  private List<String> violations() {
    if (!failures.isEmpty()) {
      return failures.stream().limit(20).toList();
    }
    History history = new History();
    // The writes count as concurrent: their sequence numbers give their order.
    List<Mop.Write> writes = List.copyOf(acknowledged);
    for (int i = 0; i < writes.size(); i++) {
      history.invoke(0, i + 1, Action.Work.send(writes.get(i)));
    }
    for (int i = 0; i < writes.size(); i++) {
      history.complete(0, i + 1, Event.Type.OK, Action.Work.send(writes.get(i)));
    }
    history.invoke(0, 0, Action.Work.poll());
    Mop.Read[] reads =
        clients.readAll(topic).stream()
            .map(
                record ->
                    new Mop.Read(record.partition(), record.offset(), Long.parseLong(record.key())))
            .toArray(Mop.Read[]::new);
    history.complete(0, 0, Event.Type.OK, Action.Work.poll(reads));
    var report = Checker.checkWithFinalReads(history);
    return report.isClean() ? List.of() : List.of(report.toString());
  }
}
