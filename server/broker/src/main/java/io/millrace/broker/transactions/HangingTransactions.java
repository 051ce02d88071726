package io.millrace.broker.transactions;

import io.millrace.coordinator.Machine;
import io.millrace.coordinator.transaction.TransactionMarkers;
import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import io.millrace.host.Host;
import io.millrace.host.Periodic;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.replication.LedPartition;
import io.millrace.replication.Partitions;
import io.millrace.storage.log.Read;
import io.millrace.storage.producer.ActiveProducer;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Aborts the transactions that are open in a partition of this leader although no coordinator will
/// end them. Their marker was lost with a part of the log, or their coordinator has lost its state.
/// `read_committed` consumers would wait forever.
///
/// A transaction is examined once it has been idle for `transaction.max.timeout.ms`. It is aborted
/// only if all coordinators respond twice, and none has kept the same transaction of that producer
/// open from the first response to the second.
public final class HangingTransactions implements Closeable {
  private static final Logger LOG = LoggerFactory.getLogger(HangingTransactions.class);
  private static final Duration INTERVAL = Duration.ofSeconds(10);
  private static final Duration STORE_TIMEOUT = Duration.ofSeconds(5);

  private final Clock clock;
  private final Partitions partitions;
  private final OpenTransactions coordinators;
  private final TransactionMarkers markers;
  private final Supplier<Duration> maxTimeout;
  private final Periodic task;

  // Used by the task only.
  private Map<Open, Watch> watches = new LinkedHashMap<>();
  private String lastProblem = "";

  /// An open transaction. Each further batch of its producer makes it a different value.
  private record Open(TopicPartition partition, Uuid topicId, ActiveProducer producer) {}

  private static final class Watch {
    final Deadline due;
    boolean wasExamined;

    /// The start of the producer's transaction in the coordinators' last response.
    @Nullable Long startMs;

    Watch(Deadline due) {
      this.due = due;
    }
  }

  public HangingTransactions(
      Host host,
      Partitions partitions,
      OpenTransactions coordinators,
      TransactionMarkers markers,
      Supplier<Duration> maxTimeout) {
    this.clock = host.clock();
    this.partitions = partitions;
    this.coordinators = coordinators;
    this.markers = markers;
    this.maxTimeout = maxTimeout;
    this.task = new Periodic(host, "hanging transactions");
  }

  public void start() {
    task.start(INTERVAL, this::runRound);
  }

  private void runRound() throws InterruptedException {
    Map<Open, Watch> next = new LinkedHashMap<>();
    for (LedPartition partition : partitions.led()) {
      for (Open open : openIn(partition)) {
        Watch known = watches.get(open);
        next.put(open, known != null ? known : new Watch(clock.deadlineIn(maxTimeout.get())));
      }
    }
    watches = next;
    Map<Open, Watch> due = new LinkedHashMap<>(next);
    due.values().removeIf(watch -> !clock.isPast(watch.due));
    if (!due.isEmpty()) {
      examine(due);
    }
  }

  private List<Open> openIn(LedPartition partition) throws InterruptedException {
    if (partition.isMirrored()) {
      return List.of();
    }
    Map<Long, ActiveProducer> open = new LinkedHashMap<>();
    forgottenIn(partition).forEach(each -> open.put(each.producerId(), each));
    // One marker ends both, so the later transaction decides.
    if (partition.log().firstUnstableOffset() != Long.MAX_VALUE) {
      partition.log().activeProducers().stream()
          .filter(each -> each.transactionStartOffset() >= 0)
          .forEach(each -> open.put(each.producerId(), each));
    }
    return open.values().stream()
        .map(producer -> new Open(partition.name(), partition.topicId(), producer))
        .toList();
  }

  private List<ActiveProducer> forgottenIn(LedPartition partition) throws InterruptedException {
    try {
      return Read.await(clock, clock.deadlineIn(STORE_TIMEOUT), partition.log()::forgottenProducers)
          .orThrow();
    } catch (IOException e) {
      LOG.warn(
          "Cannot find out which transactions of {} only the store knows, and will try again: {}",
          partition.name(),
          e.getMessage());
      return List.of();
    }
  }

  private void examine(Map<Open, Watch> due) throws InterruptedException {
    Map<Long, Long> starts;
    try {
      starts =
          coordinators.find(
              due.keySet().stream().map(open -> open.producer.producerId()).distinct().toList());
      lastProblem = "";
    } catch (IOException e) {
      reportProblem(due.keySet().iterator().next(), String.valueOf(e.getMessage()));
      return;
    }
    for (Map.Entry<Open, Watch> each : due.entrySet()) {
      Watch watch = each.getValue();
      Long startMs = starts.get(each.getKey().producer.producerId());
      if (watch.wasExamined && (startMs == null || !startMs.equals(watch.startMs))) {
        abortIfOpen(each.getKey());
      }
      watch.wasExamined = true;
      watch.startMs = startMs;
    }
  }

  private void reportProblem(Open example, String problem) {
    if (!problem.equals(lastProblem)) {
      lastProblem = problem;
      LOG.warn(
          "The transaction of producer {} in {} has been open for longer than transaction.max.timeout.ms. Cannot ask its coordinator whether it will end, and will try again: {}",
          example.producer.producerId(),
          example.partition,
          problem);
    }
  }

  private void abortIfOpen(Open open) throws InterruptedException {
    Optional<LedPartition> led = partitions.find(open.partition);
    if (led.isEmpty() || !openIn(led.get()).contains(open)) {
      return;
    }
    ActiveProducer producer = open.producer;
    Machine.EndMarker marker =
        new Machine.EndMarker(
            producer.producerId(),
            producer.epoch(),
            Math.max(0, producer.coordinatorEpoch()),
            false);
    ErrorCode error = markers.write(List.of(open.partition), marker, (short) 1).getFirst();
    LOG.warn(
        "The end of a transaction in {} is lost, and no coordinator knows it: the records of producer {} from offset {} on count as aborted ({})",
        open.partition,
        producer.producerId(),
        producer.transactionStartOffset(),
        error);
  }

  /// Lets no further round begin. One that waits for another broker is not awaited.
  @Override
  public void close() {
    task.stop();
  }
}
