package io.millrace.client.work;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.client.cluster.Cluster;
import io.millrace.client.error.ClientException;
import io.millrace.client.fetch.Chunk;
import io.millrace.client.fetch.ChunkReader;
import io.millrace.client.produce.ProduceSettings;
import io.millrace.client.produce.TransactionalProducer;
import io.millrace.client.record.StoredRecord;
import io.millrace.host.Deadline;
import io.millrace.host.Mailbox;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.message.ErrorCode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// Works on a partition in transactions, one record after the other. The records that handlers send
/// are committed atomically with the offsets of the handled records (KIP-447).
final class TransactionWork implements PartitionTask {
  /// How long a transaction stays open for more records.
  private static final Duration LONGEST = Duration.ofMillis(200);

  /// The operations of the group that the partition uses.
  interface Group {
    /// The next offset to be handled, as the group knows it; -1 if it knows none.
    long committed();

    /// Commits an offset with a transaction.
    ///
    /// @throws ClientException.Aborted if the group does not take it now
    void commit(TransactionalProducer transaction, long offset);

    void failed(ClientException reason);
  }

  private final Cluster cluster;
  private final ProduceSettings produce;
  private final String transactionalId;
  private final TopicPartition partition;
  private final Retry retry;
  private final TransactionHandler handler;
  private final Group group;
  private final TransactionLimit limit;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();

  /// Closed when the partition is given back.
  private final Mailbox<Chunk> chunks = new Mailbox<>();

  @GuardedBy("lock")
  private boolean isStopping;

  /// Whether others may have the partition already.
  @GuardedBy("lock")
  private boolean isAbandoned;

  @GuardedBy("lock")
  private boolean hasEnded;

  /// What is worked on, by the only task. It outlives a producer that cannot go on.
  private List<StoredRecord<byte[], byte[]>> records = List.of();

  /// How many of these are done.
  private int done;

  /// The offset after the last of them.
  private long next;

  /// The damage that follows the records. It is reported when they are committed.
  private ClientException.@Nullable Unreadable damage;

  /// How often the cluster has refused a transaction since it last took an offset.
  private int refusals;

  /// What the group had as done when the transactional id became ours.
  private long committed = -1;

  TransactionWork(
      Cluster cluster,
      ProduceSettings produce,
      String transactionalId,
      TopicPartition partition,
      Retry retry,
      TransactionHandler handler,
      Group group) {
    this.cluster = cluster;
    this.produce = produce;
    this.transactionalId = transactionalId;
    this.partition = partition;
    this.retry = retry;
    this.handler = handler;
    this.group = group;
    this.limit = new TransactionLimit(cluster.host().clock());
    cluster.host().tasks().start("transactions of " + partition, this::run);
  }

  @Override
  public void take(Chunk chunk) {
    chunks.put(chunk);
  }

  /// The body of the task. A producer that was fenced, because a handler took longer than a
  /// transaction may, or that has lost the cluster, makes room for another as long as the partition
  /// is ours.
  private void run() throws InterruptedException {
    int failures = 0;
    try {
      while (!isStopping()) {
        try (TransactionalProducer producer =
            new TransactionalProducer(cluster, produce, transactionalId, limit.now())) {
          producer.begin();
          committed = group.committed();
          skipCommitted();
          failures = 0;
          work(producer);
        } catch (ClientException.Fenced | ClientException.TimedOut | ClientException.Aborted e) {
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
      lock.lock();
      try {
        hasEnded = true;
        changed.signalAll();
      } finally {
        lock.unlock();
      }
    }
  }

  /// Waits before something is tried again, unless the partition is given back.
  private void pause(Duration wait) throws InterruptedException {
    Deadline end = cluster.host().clock().deadlineIn(wait);
    lock.lock();
    try {
      while (!isStopping && !cluster.host().clock().isPast(end)) {
        cluster.host().clock().await(lock, changed, end);
      }
    } finally {
      lock.unlock();
    }
  }

  /// The last producer may have committed without hearing of it, and the last owner of the
  /// partition after this one had asked where to begin.
  private void skipCommitted() {
    while (done < records.size() && records.get(done).offset() < committed) {
      done++;
    }
  }

  private void work(TransactionalProducer producer) throws InterruptedException {
    workOnRecords(producer);
    reportDamage();
    // What has come during a commit shares the next one.
    for (var all = chunks.takeAll(); !all.isEmpty() && !isStopping(); all = chunks.takeAll()) {
      records = new ArrayList<>();
      done = 0;
      all.forEach(this::read);
      skipCommitted();
      workOnRecords(producer);
      reportDamage();
      if (records.isEmpty() && all.stream().anyMatch(Chunk::isGap) && next > committed) {
        // The group counts what is gone as waiting until it hears of it.
        producer.begin();
        boolean unused = commit(producer, 0);
      }
    }
  }

  /// Adds the records of a chunk, up to the first damage.
  private void read(Chunk chunk) {
    if (damage == null) {
      next = chunk.next();
      try (ChunkReader reader = chunk.records()) {
        for (var record = reader.next(); record != null; record = reader.next()) {
          records.add(record);
        }
      } catch (ClientException.Unreadable e) {
        damage = e;
        next = e.offset();
      }
    }
    // The records are copies.
    chunk.release();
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

  private void workOnRecords(TransactionalProducer producer) throws InterruptedException {
    int failures = 0;
    // Less than all after a failure, so that the others do not have to be repeated with it.
    int most = records.size();
    while (done < records.size() && !isStopping()) {
      producer.begin();
      int[] handled = {done};
      Throwable failure = null;
      try {
        handle(producer, handled, most);
      } catch (Throwable e) {
        // The client interrupts no handler, so an interrupt is a failure like others.
        Thread.interrupted();
        failure = e;
        producer.abort();
      }
      int count = handled[0] - done;
      if (failure == null) {
        try {
          if (commit(producer, handled[0])) {
            done = handled[0];
            most = records.size();
            failures = 0;
          }
          continue;
        } catch (ClientException.Aborted e) {
          // A record that was sent could not be stored. Looks for whose it is.
          failure = e;
          count /= 2;
        }
      }
      if (limit.isTooShort()) {
        // No record is to blame for that.
        throw new ClientException.Aborted("the transaction took too long", failure);
      }
      if (producer.wasForgotten()) {
        // After a long silence. No record is to blame for that.
        pause(cluster.pause(refusals++));
        continue;
      }
      if (count > 0) {
        most = done + count;
        continue;
      }
      failures++;
      most = done + 1;
      if (retry.isOver(failures) && isGivenUp(producer, failure)) {
        done++;
        most = records.size();
        failures = 0;
      } else {
        pause(retry.pause(failures));
      }
    }
  }

  /// Handles records up to the one with number `most`.
  ///
  /// @param handled counts up with every record
  private void handle(TransactionalProducer producer, int[] handled, int most) throws Exception {
    Deadline enough = cluster.host().clock().deadlineIn(LONGEST);
    limit.begin();
    try {
      do {
        handler.handle(records.get(handled[0]), producer);
        handled[0]++;
      } while (handled[0] < most && !cluster.host().clock().isPast(enough) && !isStopping());
    } finally {
      limit.end();
    }
  }

  /// Commits with what is done of the records. Returns false if the group does not take it now.
  private boolean commit(TransactionalProducer producer, int count) throws InterruptedException {
    if (isAbandoned()) {
      producer.abort();
      return false;
    }
    long offset = count == records.size() ? next : records.get(count).offset();
    try {
      group.commit(producer, offset);
      refusals = 0;
    } catch (ClientException.Aborted e) {
      // The group has moved on, perhaps without this member.
      producer.abort();
      pause(cluster.pause(refusals++));
      return false;
    }
    producer.commit();
    return true;
  }

  private boolean isAbandoned() {
    lock.lock();
    try {
      return isAbandoned;
    } finally {
      lock.unlock();
    }
  }

  private boolean isGivenUp(TransactionalProducer producer, Throwable reason)
      throws InterruptedException {
    try {
      handler.giveUp(records.get(done), reason);
    } catch (Throwable e) {
      Thread.interrupted();
      reason.addSuppressed(e);
      return false;
    }
    producer.begin();
    return commit(producer, done + 1);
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
  public long finish(Deadline deadline) {
    lock.lock();
    try {
      while (!hasEnded && !cluster.host().clock().isPast(deadline)) {
        cluster.host().clock().await(lock, changed, deadline);
      }
      return -1;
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
