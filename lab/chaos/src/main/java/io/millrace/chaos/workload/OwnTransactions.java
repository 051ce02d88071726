package io.millrace.chaos.workload;

import io.millrace.chaos.cluster.Pace;
import io.millrace.checker.Action.Work;
import io.millrace.checker.Event;
import io.millrace.checker.Mop;
import io.millrace.client.Client;
import io.millrace.client.Transaction;
import io.millrace.client.Transactions;
import io.millrace.client.error.ClientException;
import io.millrace.client.record.NewRecord;
import io.millrace.client.record.Receipt;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;

/// Like [TransactionalProducer], with Millrace's own client.
final class OwnTransactions implements Runnable {
  private static final int MAX_WRITES = 8;
  private static final double ABORTED = 0.1;
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private final Session session;
  private final String transactionalId;
  private final SplittableRandom random;

  /// Thrown to abort the transaction on purpose.
  private static final class Unwanted extends Exception {
    private static final long serialVersionUID = 1L;
  }

  private record Sent(int key, long value, int sequence, CompletableFuture<Receipt> receipt) {
    Mop.Write write(int process) {
      boolean isStored = receipt.isDone() && !receipt.isCompletedExceptionally();
      return new Mop.Write(
          key, value, isStored ? receipt.join().offset() : Mop.UNKNOWN, process, sequence);
    }
  }

  OwnTransactions(Session session, String transactionalId, SplittableRandom random) {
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
    int[] sequences = new int[session.keys().count()];
    long number = 0;
    try (Client client = session.clients().own(true);
        Transactions transactions = client.transactions(transactionalId, TIMEOUT)) {
      while (session.isRunning() && System.nanoTime() < crashNs) {
        number = transact(client, transactions, process, sequences, number);
      }
    } catch (ClientException e) {
      Pace.millis(100);
    }
  }

  /// Returns the number of the next record.
  private long transact(
      Client client, Transactions transactions, int process, int[] sequences, long first) {
    List<Sent> sent = new ArrayList<>();
    long invokedNs = System.nanoTime();
    Event.Type type;
    try {
      transactions.run(
          transaction -> {
            for (int i = random.nextInt(1, MAX_WRITES + 1); i > 0; i--) {
              int key = session.keys().of(Keys.TRANSACTIONAL, random.nextInt(Keys.PARTITIONS));
              sent.add(
                  send(
                      client,
                      transaction,
                      key,
                      Payload.value(process, first + sent.size()),
                      sequences));
              Pace.millis(random.nextInt(5));
            }
            if (random.nextDouble() < ABORTED) {
              throw new Unwanted();
            }
          });
      type = Event.Type.OK;
    } catch (Unwanted | ClientException.Aborted e) {
      type = Event.Type.FAIL;
    } catch (Exception e) {
      type = Event.Type.INFO;
    }
    List<Mop> mops = new ArrayList<>();
    sent.forEach(each -> mops.add(each.write(process)));
    session.recording().add(process, invokedNs, type, new Work(mops, true, true, List.of()));
    return first + sent.size();
  }

  private Sent send(Client client, Transaction transaction, int key, long value, int[] sequences) {
    var partition = session.keys().partition(key);
    byte[] bytes = new Payload(session.run(), key, value).encode();
    return new Sent(
        key,
        value,
        sequences[key]++,
        transaction.send(
            Clients.bytes(client, partition.topic()),
            NewRecord.<byte[], byte[]>of(null, bytes).withPartition(partition.partition())));
  }
}
