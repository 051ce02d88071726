package io.millrace.workloads;

import io.millrace.checker.Action.Work;
import io.millrace.checker.Event;
import io.millrace.checker.Mop;
import io.millrace.client.Client;
import io.millrace.client.Topic;
import io.millrace.client.Transaction;
import io.millrace.client.Transactions;
import io.millrace.client.error.ClientException;
import io.millrace.client.record.Format;
import io.millrace.client.record.NewRecord;
import io.millrace.client.record.Receipt;
import io.millrace.client.record.StoredRecord;
import io.millrace.host.Host;
import io.millrace.protocol.TopicPartition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/// The transactions of Millrace's own client. Some are aborted on purpose, and some take so long
/// that the coordinator aborts them.
public final class ProductTransactions {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private final Client client;
  private final Host host;
  private final Recorder history;
  private final String transactionalId;
  private final String group;
  private List<Integer> keys;
  private int maxPauseMs = 200;
  private int process;

  /// A transaction that is aborted on purpose.
  private static final class GivenUp extends Exception {
    private static final long serialVersionUID = 1L;
  }

  public ProductTransactions(
      Client client, Host host, Recorder history, String transactionalId, String group) {
    this.client = client;
    this.host = host;
    this.history = history;
    this.transactionalId = transactionalId;
    this.group = group;
    this.process = history.newProcess();
    this.keys = IntStream.range(0, history.keyCount()).boxed().toList();
  }

  /// Writes only to these keys, and almost without pauses.
  public ProductTransactions busyWith(List<Integer> some) {
    keys = some;
    maxPauseMs = 5;
    return this;
  }

  private int anyKey() {
    return keys.get(host.entropy().nextInt(keys.size()));
  }

  public void run(BooleanSupplier stopped) throws InterruptedException {
    while (!stopped.getAsBoolean()) {
      try (Transactions transactions = client.transactions(transactionalId, TIMEOUT)) {
        while (!stopped.getAsBoolean() && transact(transactions)) {
          host.clock().sleep(Duration.ofMillis(host.entropy().nextInt(maxPauseMs)));
        }
      } catch (ClientException e) {
        // No node responds now.
      }
      host.clock().sleep(Duration.ofMillis(host.entropy().nextInt(200)));
    }
    client.close();
  }

  /// Returns false if another producer must take over.
  private boolean transact(Transactions transactions) throws InterruptedException {
    List<Mop> wanted = new ArrayList<>();
    for (int i = 1 + host.entropy().nextInt(5); i > 0; i--) {
      wanted.add(Mop.Write.of(anyKey(), history.newValue(), Mop.UNKNOWN));
    }
    if (host.entropy().nextInt(3) == 0) {
      long offset = host.entropy().nextInt(1_000_000);
      wanted.add(new Mop.SentOffset(group, anyKey(), offset));
    }
    boolean commits = host.entropy().nextInt(10) > 0;
    Map<Mop, CompletableFuture<Receipt>> sent = new LinkedHashMap<>();
    history.invoke(process, work(wanted));
    try {
      transactions.run(transaction -> send(transaction, wanted, sent, commits));
      history.complete(process, Event.Type.OK, work(done(wanted, sent)));
      return true;
    } catch (GivenUp e) {
      history.complete(process, Event.Type.FAIL, work(wanted));
      return true;
    } catch (InterruptedException e) {
      throw e;
    } catch (ClientException.Aborted e) {
      history.complete(process, Event.Type.FAIL, work(wanted));
      return true;
    } catch (ClientException e) {

      history.complete(process, Event.Type.INFO, work(wanted));
      process = history.newProcess();
      return false;
    } catch (Exception e) {
      throw new AssertionError("a transaction failed in a way that no fault explains", e);
    }
  }

  private void send(
      Transaction transaction,
      List<Mop> wanted,
      Map<Mop, CompletableFuture<Receipt>> sent,
      boolean commits)
      throws InterruptedException, GivenUp {
    for (Mop mop : wanted) {
      TopicPartition partition = history.partition(mop.key());
      switch (mop) {
        case Mop.Write write -> {
          Topic<byte[], byte[]> topic =
              client.topic(partition.topic(), Format.bytes(), Format.bytes());
          sent.put(
              mop,
              transaction.send(
                  topic,
                  NewRecord.<byte[], byte[]>of(null, history.encode(write.key(), write.value()))
                      .withPartition(partition.partition())));
        }
        case Mop.SentOffset offset ->
            transaction.done(group, readAt(partition, offset.offset() - 1));
        case Mop.Read read -> throw new IllegalStateException("nothing is read here: " + read);
      }
    }
    // The slow transactions take about as long as all others together.
    if (host.entropy().nextInt(2_400 / maxPauseMs) == 0) {
      host.clock().sleep(TIMEOUT.multipliedBy(host.entropy().nextInt(3)).dividedBy(2));
    }
    if (!commits) {
      throw new GivenUp();
    }
  }

  /// A stand-in for the last record before the offset to commit.
  private static StoredRecord<byte[], byte[]> readAt(TopicPartition partition, long offset) {
    return new StoredRecord<>(
        partition.topic(), partition.partition(), offset, -1, 0, null, null, List.of());
  }

  private static List<Mop> done(List<Mop> wanted, Map<Mop, CompletableFuture<Receipt>> sent) {
    List<Mop> done = new ArrayList<>();
    for (Mop mop : wanted) {
      CompletableFuture<Receipt> receipt = sent.get(mop);
      done.add(
          mop instanceof Mop.Write write && receipt != null
              ? Mop.Write.of(write.key(), write.value(), receipt.join().offset())
              : mop);
    }
    return done;
  }

  private static Work work(List<Mop> mops) {
    return new Work(mops, true, true, List.of());
  }
}
