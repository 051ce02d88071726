package io.millrace.client.internal.work;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.client.cluster.Cluster;
import io.millrace.client.error.ClientException;
import io.millrace.client.fetch.Chunk;
import io.millrace.client.fetch.PartitionFeed;
import io.millrace.client.internal.group.Membership.Member;
import io.millrace.client.internal.observe.RetryTracker;
import io.millrace.client.internal.produce.ProduceSettings;
import io.millrace.client.internal.produce.TransactionalProducer;
import io.millrace.client.observe.Metric;
import io.millrace.client.record.StoredRecord;
import io.millrace.client.work.Retry;
import io.millrace.host.Deadline;
import io.millrace.host.Mailbox;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.message.ErrorCode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// Handles a partition's records sequentially in transactions. The records that handlers send are
/// committed atomically with the consumed offsets (KIP-447).
final class TransactionWork implements PartitionTask {
  /// How long a transaction stays open for more records.
  private static final Duration LONGEST = Duration.ofMillis(200);

  /// The group operations that the partition needs.
  interface Group {
    TopicPartition partition();

    /// Returns the identity with which to commit offsets of a group, this one or another.
    Member memberOf(String groupId);

    /// Returns the group's committed offset, or -1 if there is none.
    long committed();

    /// Commits an offset in a transaction.
    ///
    /// @throws ClientException.Aborted if the group currently rejects the offset
    void commit(TransactionalProducer transaction, long offset);

    void failed(ClientException reason);
  }

  private final Cluster cluster;
  private final ProduceSettings produce;
  private final String transactionalId;
  private final TopicPartition partition;
  private final Retry retry;
  private final RecordBudget.Share budget;
  private final HandlerCalls calls;
  private final RetryTracker trouble;
  private final TransactionHandler handler;
  private final Group group;
  private final TransactionTimeout limit;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();

  /// Closed when the partition is revoked.
  private final Mailbox<Chunk> chunks = new Mailbox<>();

  @GuardedBy("lock")
  private boolean isStopping;

  /// Whether another member may already own the partition.
  @GuardedBy("lock")
  private boolean isAbandoned;

  @GuardedBy("lock")
  private boolean hasEnded;

  @GuardedBy("lock")
  private boolean isPaused;

  private volatile long position;

  /// Whether the position must be committed even without new records.
  private volatile boolean mustRenew;

  /// The failure state of the record that failed most recently.
  private @Nullable Failure blamed;

  /// @param verdict null once it has been carried out
  private record Failure(
      long offset,
      int attempts,
      Throwable reason,
      HandlerCalls.@Nullable Verdict verdict,
      boolean isPutAside) {}

  /// The records in progress, which are kept when the producer is replaced. Accessed only by this
  /// partition's task.
  private List<StoredRecord<byte[], byte[]>> records = List.of();

  private final UnreadChunks unread;

  /// The number of those records that are done.
  private int done;

  /// The offset after the last of those records.
  private long next;

  /// The read error after the records. It is thrown once they are committed.
  private @Nullable ClientException damage;

  /// The number of transactions rejected since the last accepted offset.
  private int refusals;

  /// The group's committed offset when this task acquired the transactional id.
  private long committed = -1;

  TransactionWork(
      Cluster cluster,
      ProduceSettings produce,
      String transactionalId,
      long start,
      RecordBudget.Share budget,
      HandlerCalls calls,
      TransactionHandler handler,
      Group group) {
    this.cluster = cluster;
    this.produce = produce;
    this.transactionalId = transactionalId;
    this.partition = group.partition();
    this.calls = calls;
    this.budget = budget;
    this.unread = new UnreadChunks(start);
    this.next = start;
    this.position = start;
    this.trouble =
        cluster
            .observation()
            .retryTracker("the transactions of " + calls.subject() + ", " + partition);
    this.retry = calls.retry();
    this.handler = handler;
    this.group = group;
    this.limit = new TransactionTimeout(cluster.host().clock());
    cluster.host().tasks().start("transactions of " + partition, this::run);
  }

  @Override
  public void take(Chunk chunk) {
    chunks.put(chunk);
  }

  /// The task's loop. While the partition is assigned, it replaces a producer that lost the cluster
  /// or was fenced because a handler exceeded the transaction timeout.
  private void run() throws InterruptedException {
    int failures = 0;
    try (unread) {
      while (!isStopping()) {
        try (TransactionalProducer producer =
            new TransactionalProducer(cluster, produce, transactionalId, limit.now())) {
          producer.begin();
          committed = group.committed();

          skipCommitted();
          failures = 0;
          work(producer);
        } catch (ClientException.Fenced | ClientException.TimedOut | ClientException.Aborted e) {
          trouble.retry(e);
          if (!limit.lengthen()) {
            pause(retry.pause(++failures));
          }
        } catch (ClientException.Refused e) {
          if (e.code() != ErrorCode.INVALID_TRANSACTION_TIMEOUT || !limit.shorten()) {
            throw e;
          }
        }
      }
    } catch (ClientException e) {
      group.failed(e);
    } finally {
      budget.close();
      lock.lock();
      try {
        hasEnded = true;
        changed.signalAll();
      } finally {
        lock.unlock();
      }
    }
  }

  /// Sleeps for `wait`, and then while the partition is paused. Returns false as soon as it is
  /// revoked.
  @CanIgnoreReturnValue
  private boolean pause(Duration wait) {
    Deadline end = cluster.host().clock().deadlineIn(wait);
    lock.lock();
    try {
      while (!isStopping && (isPaused || !cluster.host().clock().isPast(end))) {
        cluster.host().clock().await(lock, changed, isPaused ? Deadline.NEVER : end);
      }
      return !isStopping;
    } catch (InterruptedException e) {
      throw new ClientException.Interrupted("working on " + partition);
    } finally {
      lock.unlock();
    }
  }

  /// Skips records that are already committed. The previous producer's commit response may have
  /// been lost, or the previous owner may have committed after this task fetched its start offset.
  private void skipCommitted() {
    while (done < records.size() && records.get(done).offset() < committed) {
      done++;
    }
  }

  private void work(TransactionalProducer producer) throws InterruptedException {
    workOnRecords(producer);
    reportDamage();
    commitIdle(producer, false);
    // Records that arrive during a commit share the next transaction.
    while (awaitChunks()) {
      boolean hasGap = unread.hasGap();
      read();
      skipCommitted();
      workOnRecords(producer);
      reportDamage();
      commitIdle(producer, records.isEmpty() && hasGap);
    }
  }

  /// Drops the finished records and waits for more. Returns false if the partition is revoked.
  private boolean awaitChunks() throws InterruptedException {
    records.forEach(record -> budget.release(RecordBudget.size(record)));
    records = new ArrayList<>();
    done = 0;
    if (unread.isEmpty()) {
      chunks.takeAll().forEach(unread::add);
    }
    return !isStopping();
  }

  /// Commits the position in a transaction without records.
  ///
  /// @param followsGap whether records were deleted; they count as lag until this commit
  private void commitIdle(TransactionalProducer producer, boolean followsGap) {
    boolean isDue = (mustRenew && next >= committed) || (followsGap && next > committed);
    if (isDue && done == records.size() && !isStopping()) {
      producer.begin();
      mustRenew = !commit(producer, done, new DoneOffsets(producer)) && mustRenew;
    }
  }

  @Override
  public void renewCommit(PartitionFeed feed) {
    mustRenew = true;
    chunks.put(Chunk.gap(feed, 0, 0));
  }

  /// Decodes records while there is memory for them, up to the first unreadable one.
  private void read() {
    try {
      while (budget.hasRoom()) {
        StoredRecord<byte[], byte[]> record = unread.next();
        if (record == null) {
          break;
        }
        records.add(record);
        budget.add(RecordBudget.size(record));
      }
    } catch (ClientException e) {
      damage = e;
    }
    next = damage instanceof ClientException.Unreadable e ? e.offset() : unread.position();
  }

  private void reportDamage() {
    if (damage != null && done == records.size()) {
      throw damage;
    }
  }

  private boolean isStopping() {
    lock.lock();
    try {
      return isStopping;
    } finally {
      lock.unlock();
    }
  }

  private void workOnRecords(TransactionalProducer producer) {
    // Lowered after a failure, so that the other records are not repeated with the failing one.
    int most = records.size();
    while (done < records.size() && pause(Duration.ZERO)) {
      if (awaitsVerdict(done)) {
        most = carryOutVerdict(producer) ? records.size() : done + 1;
        continue;
      }
      producer.begin();
      int[] handled = {done};
      DoneOffsets further = new DoneOffsets(producer);
      Throwable failure = handle(producer, handled, most, further);
      boolean isOfHandler = failure != null;
      int count = handled[0] - done;
      if (failure != null) {
        producer.abort();
      } else {
        try {
          if (commit(producer, handled[0], further)) {
            done = handled[0];
            most = records.size();
          }
          continue;
        } catch (ClientException.Aborted e) {
          // A sent record or an offset was refused. Bisect to find the input record that caused it.
          failure = e;
          count /= 2;
        }
      }
      if (limit.isTooShort()) {
        // No record caused this.
        throw new ClientException.Aborted("the transaction took too long", failure);
      }
      if (producer.wasForgotten()) {
        // The transactional id expired while idle. No record caused this.
        trouble.retry(failure);
        pause(cluster.pause(refusals++));
        continue;
      }
      most = done + Math.max(1, count);
      if (isOfHandler || count == 0) {
        blame(records.get(done + count), failure);
      }
    }
  }

  private int attempt(StoredRecord<byte[], byte[]> record) {
    return blamed != null && blamed.offset == record.offset() ? blamed.attempts + 1 : 1;
  }

  /// Records a failure. Its verdict is carried out once the earlier records are committed.
  private void blame(StoredRecord<byte[], byte[]> record, Throwable reason) {
    int attempt = attempt(record);
    blamed =
        new Failure(
            record.offset(), attempt, reason, calls.judge(List.of(record), attempt, reason), false);
  }

  private boolean awaitsVerdict(int index) {
    return blamed != null && blamed.verdict != null && blamed.offset == records.get(index).offset();
  }

  /// Returns whether the record is done.
  private boolean carryOutVerdict(TransactionalProducer producer) {
    Failure failure = Objects.requireNonNull(blamed);
    if (failure.verdict == HandlerCalls.Verdict.STOP) {
      throw (ClientException.Unreadable) failure.reason;
    }
    if (failure.verdict == HandlerCalls.Verdict.RETRY) {
      blamed = new Failure(failure.offset, failure.attempts, failure.reason, null, false);
      pause(retry.pause(failure.attempts));
      return false;
    }
    StoredRecord<byte[], byte[]> record = records.get(done);
    if (!failure.isPutAside
        && !calls.giveUp(
            record, failure.attempts, () -> handler.giveUp(record, failure.reason), this::pause)) {
      return false;
    }
    blamed = new Failure(failure.offset, failure.attempts, failure.reason, failure.verdict, true);
    producer.begin();
    if (!commit(producer, done + 1, new DoneOffsets(producer))) {
      return false;
    }
    done++;
    return true;
  }

  /// Handles the records below index `most`. Returns a handler's exception, or null on success.
  ///
  /// @param handled incremented for every handled record
  /// @param further collects the offsets that the handler marks as done
  private @Nullable Throwable handle(
      TransactionalProducer producer, int[] handled, int most, DoneOffsets further) {
    Deadline enough = cluster.host().clock().deadlineIn(LONGEST);
    limit.begin();
    try {
      do {
        StoredRecord<byte[], byte[]> record = records.get(handled[0]);
        Throwable failure =
            calls
                .monitor()
                .call(
                    List.of(record),
                    attempt(record),
                    () -> handler.handle(record, producer, further));
        if (failure != null) {
          return failure;
        }
        handled[0]++;
      } while (handled[0] < most
          && !awaitsVerdict(handled[0])
          && !cluster.host().clock().isPast(enough)
          && isRunning());
      return null;
    } finally {
      limit.end();
    }
  }

  private boolean isRunning() {
    lock.lock();
    try {
      return !isStopping && !isPaused;
    } finally {
      lock.unlock();
    }
  }

  /// Commits the transaction with the offset after the first `count` records. Returns false if the
  /// group currently rejects it.
  private boolean commit(TransactionalProducer producer, int count, DoneOffsets further) {
    if (isAbandoned()) {
      producer.abort();
      return false;
    }
    long offset = count == records.size() ? next : records.get(count).offset();
    ClientException.Refused refusal;
    try {
      refusal = commitFurther(further);
      if (refusal == null) {
        group.commit(producer, offset);
      }
      refusals = 0;
    } catch (ClientException.Aborted e) {
      // The group has rebalanced, possibly without this member.
      producer.abort();
      trouble.retry(e);
      pause(cluster.pause(refusals++));
      return false;
    }
    if (refusal != null) {
      producer.abort();
      throw new ClientException.Aborted(
          "the transaction was aborted: " + refusal.getMessage(), refusal);
    }
    producer.commit();
    position = offset;
    trouble.end();
    cluster.observation().metrics().add(Metric.COMMITS, 1);
    return true;
  }

  /// Returns the refusal of an offset, which is a failure of the record that it was marked for.
  private ClientException.@Nullable Refused commitFurther(DoneOffsets further) {
    try {
      further.commit(group::memberOf);
      return null;
    } catch (ClientException.Refused e) {
      return e;
    }
  }

  private boolean isAbandoned() {
    lock.lock();
    try {
      return isAbandoned;
    } finally {
      lock.unlock();
    }
  }

  @Override
  public long position() {
    return position;
  }

  @Override
  public void setPaused(boolean value) {
    lock.lock();
    try {
      isPaused = value;
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }

  @Override
  public long doneTo() {
    return -1;
  }

  @Override
  public void stop() {
    lock.lock();
    try {
      isStopping = true;
      chunks.close();
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }

  @Override
  public boolean finish(Deadline deadline) {
    lock.lock();
    try {
      while (!hasEnded && !cluster.host().clock().isPast(deadline)) {
        cluster.host().clock().await(lock, changed, deadline);
      }
      return hasEnded;
    } catch (InterruptedException e) {
      throw new ClientException.Interrupted("finishing the work on " + partition);
    } finally {
      lock.unlock();
    }
  }

  @Override
  public void abandon() {
    lock.lock();
    try {
      isAbandoned = true;
      isStopping = true;
      chunks.close();
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }
}
