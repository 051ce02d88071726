package io.millrace.chaos.workload;

import io.millrace.chaos.cluster.Pace;
import io.millrace.checker.Action.Work;
import io.millrace.checker.Event;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.KafkaException;

/// Writes transactions of a few records over several partitions. Some are aborted on purpose.
/// Others are left open, until the next producer with this id or the transaction timeout aborts
/// them.
final class TransactionalProducer implements Runnable {
  private static final int MAX_WRITES = 8;
  private static final double ABORTED = 0.1;
  private static final double ABANDONED = 0.01;

  private final Session session;
  private final String transactionalId;
  private final SplittableRandom random;

  TransactionalProducer(Session session, String transactionalId, SplittableRandom random) {
    this.session = session;
    this.transactionalId = transactionalId;
    this.random = random;
  }

  @Override
  public void run() {
    while (session.isRunning()) {
      live();
    }
  }

  private void live() {
    int process = session.recording().nextProcess();
    long crashNs = session.nextCrashNs(random);
    KafkaProducer<byte[], byte[]> producer = session.clients().transactional(transactionalId);
    try {
      producer.initTransactions();
      TransactionWrites writes = new TransactionWrites(session, producer, process);
      boolean usable = true;
      while (usable && session.isRunning() && System.nanoTime() < crashNs) {
        usable = transact(process, producer, writes);
      }
    } catch (KafkaException e) {
      Pace.millis(100);
    } finally {
      producer.close(Duration.ZERO);
    }
  }

  /// @return whether the producer can continue
  private boolean transact(
      int process, KafkaProducer<byte[], byte[]> producer, TransactionWrites writes) {
    long invokedNs = System.nanoTime();
    boolean commitTried = false;
    Event.Type type;
    boolean usable = true;
    try {
      writes.begin();
      for (int i = random.nextInt(1, MAX_WRITES + 1); i > 0; i--) {
        var _ = writes.send(session.keys().of(Keys.TRANSACTIONAL, random.nextInt(Keys.PARTITIONS)));
        Pace.millis(random.nextInt(5));
      }
      double choice = random.nextDouble();
      if (choice < ABANDONED) {
        producer.flush();
        usable = false;
        type = Event.Type.FAIL;
      } else if (choice < ABANDONED + ABORTED) {
        producer.abortTransaction();
        type = Event.Type.FAIL;
      } else {
        commitTried = true;
        producer.commitTransaction();
        type = Event.Type.OK;
      }
    } catch (KafkaException e) {
      usable = writes.abort();
      type = usable || !commitTried ? Event.Type.FAIL : Event.Type.INFO;
    }
    session
        .recording()
        .add(process, invokedNs, type, new Work(writes.mops(), true, true, List.of()));
    return usable;
  }
}
