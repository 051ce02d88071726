package io.millrace.client.internal.produce;

import io.millrace.client.cluster.Cluster;
import io.millrace.client.error.ClientException;
import io.millrace.client.internal.group.Done;
import io.millrace.client.internal.group.Membership.Member;
import io.millrace.client.record.Receipt;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ErrorCode;
import java.io.Closeable;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Sends records that count all together, or not at all. One transaction at a time; for one thread,
/// except for [#send].
public final class TransactionalProducer implements Closeable {
  private static final String TRANSACTION_VERSION = "transaction.version";

  private final Duration timeout;
  private final TransactionCalls calls;
  private final Producer producer;
  private final TransactionIdentity identity;

  /// Held while a record joins the transaction.
  private final ReentrantLock sending = new ReentrantLock();

  /// Who this is in the next transaction; null if the coordinator has to be asked.
  private @Nullable ProducerId next;

  private ProducerId last = ProducerId.NONE;
  private boolean hasOffsets;

  /// See [#wasForgotten].
  private boolean wasForgotten;

  /// Whether records belong to a transaction now.
  private volatile boolean isOpen;

  /// @param timeout after which the coordinator aborts a transaction that was not ended
  public TransactionalProducer(
      Cluster cluster, ProduceSettings settings, String id, Duration timeout) {
    this.timeout = timeout;
    boolean isSecondVersion = cluster.versions().featureLevel(TRANSACTION_VERSION) >= 2;
    this.calls = new TransactionCalls(cluster, id, isSecondVersion);
    Relay relay = new Relay();
    this.identity = new TransactionIdentity(cluster, id, calls, relay);
    this.producer = new Producer(cluster, settings.withAllAcks(), made -> identity);
    relay.target = producer;
  }

  /// Aborts what the last user of a transactional id has left open, and fences it.
  ///
  /// @param timeout as for the constructor
  public static void takeOver(Cluster cluster, String id, Duration timeout) {
    ProducerId unused = new TransactionCalls(cluster, id, false).init(ProducerId.NONE, timeout);
  }

  /// The producer and its identity need each other.
  private static final class Relay implements TransactionIdentity.Listener {
    private volatile @Nullable Producer target;

    @Override
    public void placeWaiting() {
      Producer known = target;
      if (known != null) {
        known.placeWaiting();
      }
    }

    @Override
    public void abandon(ClientException reason) {
      Producer known = target;
      if (known != null) {
        known.abandon(reason);
      }
    }
  }

  /// Begins a transaction. The first time, and after a failure, this ends whatever was left open
  /// under the transactional id. So does one that was neither committed nor aborted.
  public void begin() {
    if (isOpen) {
      abort();
    }
    ProducerId now = next;
    if (now == null) {
      now = renew();
    }
    next = now;
    last = now;
    hasOffsets = false;
    wasForgotten = false;
    identity.begin(now);
    isOpen = true;
  }

  /// Sends a record as a part of the transaction. If it fails, so does the transaction.
  ///
  /// @param isWanted whether the caller's transaction is still the open one. The wait for room may
  ///   last into the next.
  public CompletableFuture<Receipt> send(String topic, Outgoing record, BooleanSupplier isWanted) {
    producer.reserve(record);
    sending.lock();
    try {
      if (!isOpen || !isWanted.getAsBoolean()) {
        producer.release(record);
        throw new IllegalStateException("the transaction has ended; nothing can be sent in it");
      }
      return producer.sendReserved(topic, record, true);
    } finally {
      sending.unlock();
    }
  }

  /// Returns when no more records join the transaction.
  private void endSending() {
    sending.lock();
    try {
      isOpen = false;
    } finally {
      sending.unlock();
    }
  }

  /// Has offsets of a group count with the transaction.
  public void commitOffsets(String groupId, Member member, Map<TopicPartition, Long> offsets) {
    Map<TopicPartition, Done> done = new TreeMap<>();
    offsets.forEach((partition, offset) -> done.put(partition, new Done(Uuid.ZERO, offset)));
    commitRead(groupId, member, done);
  }

  /// The same with leader epochs.
  public void commitRead(String groupId, Member member, Map<TopicPartition, Done> offsets) {
    if (!offsets.isEmpty()) {
      hasOffsets = true;
      calls.addOffsets(last, groupId, member, offsets);
    }
  }

  /// Ends the transaction, and returns when its records count.
  ///
  /// @throws ClientException.Aborted if they do not, because one of them could not be stored
  public void commit() {
    endSending();
    producer.flush();
    ClientException failure = identity.failure();
    if (failure != null) {
      abort();
      throw failure instanceof ClientException.Fenced
          ? failure
          : new ClientException.Aborted(
              "the transaction was aborted: " + failure.getMessage(), failure);
    }
    try {
      end(true);
    } catch (ClientException.Refused e) {
      if (e.code() == ErrorCode.INVALID_TXN_STATE) {
        throw new ClientException.Aborted("the transaction took too long, and was aborted", e);
      }
      throw e;
    }
  }

  /// Ends the transaction, and nothing of it counts.
  public void abort() {
    endSending();
    producer.abandon(new ClientException.Aborted("the transaction was aborted", null));
    producer.flush();
    identity.awaitAdded();
    if (identity.failure() == null) {
      end(false);
    } else {
      // Numbers of batches are missing, so the next transaction needs another epoch.
      next = null;
      if (!(identity.failure() instanceof ClientException.Fenced)) {
        next = renew();
      }
    }
  }

  /// Whether the cluster had forgotten the transactional id when the last transaction was aborted,
  /// as it does after a week without one. Then it has refused the records for that, and will take
  /// them with the next transaction.
  public boolean wasForgotten() {
    return wasForgotten;
  }

  /// Aborts what is open, and gets the next epoch. The end of a transaction can be repeated, also
  /// at a node that has just become the coordinator. To ask for an epoch while one is open cannot:
  /// what the first attempt has changed would fence this very producer. Since the second version of
  /// transactions (KIP-890) the end brings the epoch.
  private ProducerId renew() {
    if (last.equals(ProducerId.NONE)) {
      return calls.init(last, timeout);
    }
    ProducerId ended;
    try {
      ended = calls.abort(last);
    } catch (ClientException.Aborted e) {
      // Nothing is open under an id that the cluster has forgotten.
      wasForgotten = true;
      return calls.init(last, timeout);
    }
    return calls.isSecondVersion() ? ended : calls.init(ended, timeout);
  }

  private void end(boolean isCommit) {
    if (identity.isUsed() || hasOffsets) {
      next = null;
      next = calls.end(last, isCommit);
    }
  }

  @Override
  public void close() {
    producer.close();
  }
}
