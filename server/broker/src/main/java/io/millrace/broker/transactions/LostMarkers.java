package io.millrace.broker.transactions;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.coordinator.Machine;
import io.millrace.coordinator.transaction.TransactionMarkers;
import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import io.millrace.host.Host;
import io.millrace.host.Tasks;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.replication.LedPartition;
import io.millrace.storage.producer.ActiveProducer;
import io.millrace.storage.recovery.RecoveryCase;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Aborts transactions whose end marker was lost with a part of a log. Their coordinator has
/// written the marker and does not write it again, so `read_committed` consumers would wait
/// forever.
///
/// An ongoing transaction, or one whose marker is still to come, looks the same. Both will have
/// ended after twice the maximum transaction timeout, if all coordinators were available meanwhile.
public final class LostMarkers {
  private static final Logger LOG = LoggerFactory.getLogger(LostMarkers.class);

  /// How often to check whether the coordinators are available.
  private static final Duration LOOK_INTERVAL = Duration.ofSeconds(10);

  private final Host host;
  private final TransactionMarkers markers;
  private final Supplier<Duration> longestTransaction;
  private final BooleanSupplier areCoordinatorsAtWork;
  private final ReentrantLock lock = new ReentrantLock();

  @GuardedBy("lock")
  private final List<Tasks.Task> waiting = new ArrayList<>();

  /// @param areCoordinatorsAtWork whether every transaction of the cluster could be ended now
  public LostMarkers(
      Host host,
      TransactionMarkers markers,
      Supplier<Duration> longestTransaction,
      BooleanSupplier areCoordinatorsAtWork) {
    this.host = host;
    this.markers = markers;
    this.longestTransaction = longestTransaction;
    this.areCoordinatorsAtWork = areCoordinatorsAtWork;
  }

  /// Looks for such transactions in a partition that this broker has begun to lead.
  public void onLeading(LedPartition partition) {
    if (partition.log().damage().cases().stream().noneMatch(RecoveryCase::isDamage)) {
      return;
    }
    watch(partition, open(partition));
  }

  /// Aborts these open transactions of a partition if they do not end in time.
  public void watch(LedPartition partition, List<ActiveProducer> open) {
    if (open.isEmpty() || partition.isMirrored()) {
      return;
    }
    lock.lock();
    try {
      waiting.removeIf(Tasks.Task::isDone);
      waiting.add(
          host.tasks().start("lost-markers-" + partition.name(), () -> endLater(partition, open)));
    } finally {
      lock.unlock();
    }
  }

  private static List<ActiveProducer> open(LedPartition partition) {
    return partition.log().activeProducers().stream()
        .filter(producer -> producer.transactionStartOffset() >= 0)
        .toList();
  }

  private void endLater(LedPartition partition, List<ActiveProducer> found)
      throws InterruptedException {
    awaitEnds(partition);
    for (ActiveProducer producer : open(partition)) {
      boolean wasOpen =
          found.stream()
              .anyMatch(each -> each.transactionStartOffset() == producer.transactionStartOffset());
      if (wasOpen && !partition.isClosed()) {
        abort(partition, producer);
      }
    }
  }

  /// Waits until every currently open transaction has ended, or until this broker no longer leads
  /// the partition. The timeout restarts whenever a coordinator is unavailable, because a pending
  /// commit has to wait for it.
  private void awaitEnds(LedPartition partition) throws InterruptedException {
    Clock clock = host.clock();
    Deadline end = clock.deadlineIn(patience());
    while (!clock.isPast(end) && !partition.isClosed()) {
      clock.sleep(LOOK_INTERVAL);
      if (!areCoordinatorsAtWork.getAsBoolean()) {
        end = clock.deadlineIn(patience());
      }
    }
  }

  private Duration patience() {
    return longestTransaction.get().multipliedBy(2);
  }

  private void abort(LedPartition partition, ActiveProducer producer) throws InterruptedException {
    Machine.EndMarker marker =
        new Machine.EndMarker(
            producer.producerId(),
            producer.epoch(),
            Math.max(0, producer.coordinatorEpoch()),
            false);
    ErrorCode error = markers.write(List.of(partition.name()), marker, (short) 1).getFirst();
    LOG.warn(
        "The end of a transaction in {} is lost with a part of its log: the records of producer {}"
            + " from offset {} on count as aborted ({})",
        partition.name(),
        producer.producerId(),
        producer.transactionStartOffset(),
        error);
  }

  public void close() {
    lock.lock();
    try {
      waiting.forEach(Tasks.Task::cancel);
    } finally {
      lock.unlock();
    }
  }
}
