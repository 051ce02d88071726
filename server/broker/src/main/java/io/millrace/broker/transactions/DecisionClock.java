package io.millrace.broker.transactions;

import io.millrace.coordinator.Answer;
import io.millrace.coordinator.Coordinator;
import io.millrace.coordinator.CoordinatorException;
import io.millrace.coordinator.transaction.TransactionCommand;
import io.millrace.coordinator.transaction.TransactionMachine;
import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import io.millrace.metadata.CommittedMetadata;
import io.millrace.metadata.Topic;
import io.millrace.metadata.archive.Archive;
import io.millrace.metadata.record.ArchiveWriterRecord;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The clock of the transaction coordinator. A backup keeps the transactions up to a time that
/// coordinators have declared settled, so this clock never returns such a time again, even if the
/// wall clock is set back or another broker's is ahead.
final class DecisionClock implements Clock {
  private static final Logger LOG = LoggerFactory.getLogger(DecisionClock.class);
  private static final Duration COMMIT_LIMIT = Duration.ofSeconds(5);

  private final Clock real;
  private final int brokerId;
  private final CommittedMetadata metadata;

  /// The last declaration, which the metadata may not show yet.
  private volatile long declaredMs = Long.MIN_VALUE;

  DecisionClock(Clock real, int brokerId, CommittedMetadata metadata) {
    this.real = real;
    this.brokerId = brokerId;
    this.metadata = metadata;
  }

  /// Returns a time up to which the commits of this broker's coordinator have all their markers.
  /// Empty if a part of it is still loading, or cannot commit.
  OptionalLong settle(Coordinator<TransactionMachine> coordinator) throws InterruptedException {
    long settledMs = real.wallMs();
    declaredMs = settledMs;
    List<Integer> running = coordinator.partitions();
    Optional<Topic> topic = metadata.committed().topic(coordinator.topic());
    if (topic.stream()
        .flatMap(each -> each.partitions().entrySet().stream())
        .anyMatch(
            each -> each.getValue().leader() == brokerId && !running.contains(each.getKey()))) {
      return OptionalLong.empty();
    }
    try {
      for (Answer<Long> oldest : coordinator.submitToAll(new TransactionCommand.OldestCommit())) {
        settledMs = Math.min(settledMs, oldest.await(COMMIT_LIMIT) - 1);
      }
      return OptionalLong.of(settledMs);
    } catch (CoordinatorException e) {
      LOG.debug("The transaction coordinator cannot tell its oldest commit", e);
      return OptionalLong.empty();
    }
  }

  @Override
  public long wallMs() {
    Archive archive = metadata.committed().archive();
    ArchiveWriterRecord own = archive.writers().get(brokerId);
    if (own == null) {
      return Math.max(real.wallMs(), declaredMs + 1);
    }
    long ofCluster = Math.max(archive.state().candidateMs(), archive.state().transactionsMs());
    return Math.max(real.wallMs(), Math.max(ofCluster, Math.max(own.decidedMs(), declaredMs)) + 1);
  }

  @Override
  public long nanos() {
    return real.nanos();
  }

  @Override
  public void sleep(Duration duration) throws InterruptedException {
    real.sleep(duration);
  }

  @Override
  public boolean await(Lock lock, Condition condition, Deadline deadline)
      throws InterruptedException {
    return real.await(lock, condition, deadline);
  }
}
