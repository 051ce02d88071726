package io.millrace.client.internal.produce;

import io.millrace.client.cluster.Cluster;
import io.millrace.client.error.ClientException;
import io.millrace.client.internal.group.CommitPosition;
import io.millrace.client.internal.group.Membership.Member;
import io.millrace.client.record.Receipt;
import io.millrace.connection.SupportedVersions;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ErrorCode;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Sends records atomically, one transaction at a time. Not thread-safe, except for [#send].
public final class TransactionalProducer implements Closeable {
  private static final String TRANSACTION_VERSION = "transaction.version";

  private final Duration timeout;
  private final Cluster cluster;
  private final TransactionCalls calls;
  private final Producer producer;
  private final TransactionIdentity identity;

  /// Held while a record is added to the transaction.
  private final ReentrantLock sending = new ReentrantLock();

  /// The producer id and epoch for the next transaction; null if they must be requested from the
  /// coordinator.
  private @Nullable ProducerId next;

  private ProducerId last = ProducerId.NONE;
  private boolean hasOffsets;

  /// See [#wasForgotten].
  private boolean wasForgotten;

  /// Whether a transaction is open for records.
  private volatile boolean isOpen;

  /// @param timeout the time after which the coordinator aborts an open transaction
  public TransactionalProducer(
      Cluster cluster, ProduceSettings settings, String id, Duration timeout) {
    this.timeout = timeout;
    boolean isSecondVersion = cluster.versions().featureLevel(TRANSACTION_VERSION) >= 2;
    this.cluster = cluster;
    this.calls = new TransactionCalls(cluster, id, isSecondVersion);
    Relay relay = new Relay();
    this.identity = new TransactionIdentity(cluster, id, calls, relay);
    this.producer = new Producer(cluster, settings.withAllAcks(), made -> identity);
    relay.target = producer;
  }

  /// Fences the previous user of a transactional id and aborts its open transaction.
  ///
  /// @param timeout the transaction timeout, as for the constructor
  public static void takeOver(Cluster cluster, String id, Duration timeout) {
    ProducerId unused = new TransactionCalls(cluster, id, false).init(ProducerId.NONE, timeout);
  }

  /// Breaks the construction cycle between the producer and its identity.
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

  /// Begins a transaction. The first call, and the first after a failure, ends any transaction left
  /// open under the transactional id. This producer's own open transaction is aborted too.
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

  /// Sends a record in the transaction. If the record fails, so does the transaction.
  ///
  /// @param isWanted whether the caller's transaction is still the open one, because the wait for
  ///   buffer space can outlast it
  public CompletableFuture<Receipt> send(
      String topic, SerializedRecord record, BooleanSupplier isWanted) {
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

  /// Returns once no more records can be added to the transaction.
  private void endSending() {
    sending.lock();
    try {
      isOpen = false;
    } finally {
      sending.unlock();
    }
  }

  /// Commits a group's offsets in the transaction.
  public void commitOffsets(String groupId, Member member, Map<TopicPartition, Long> offsets) {
    Map<TopicPartition, CommitPosition> done = new TreeMap<>();
    offsets.forEach(
        (partition, offset) -> done.put(partition, new CommitPosition(Uuid.ZERO, offset)));
    commitRead(groupId, member, done);
  }

  /// Commits a group's offsets and their leader epochs in the transaction.
  public void commitRead(
      String groupId, Member member, Map<TopicPartition, CommitPosition> offsets) {
    if (!offsets.isEmpty()) {
      hasOffsets = true;
      calls.addOffsets(last, groupId, member, offsets);
    }
  }

  public @Nullable String clusterId() {
    return cluster.metadata().view().clusterId();
  }

  /// Whether the cluster lets [#commitRead] identify topics by id. Then every other request for
  /// offsets does, too.
  public static boolean commitsById(Cluster cluster) {
    SupportedVersions versions = cluster.versions();
    int wanted = TransactionCalls.COMMIT_WITH_IDS;
    try {
      return versions.featureLevel(TRANSACTION_VERSION) >= 2
          && versions.newest(ApiKey.TXN_OFFSET_COMMIT, wanted) == wanted;
    } catch (IOException noCommonVersion) {
      return false;
    }
  }

  /// Commits the transaction and waits for the result.
  ///
  /// @throws ClientException.Aborted if it was aborted because a record could not be stored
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

  /// Aborts the transaction.
  public void abort() {
    endSending();
    producer.abandon(new ClientException.Aborted("the transaction was aborted", null));
    producer.flush();
    identity.awaitAdded();
    if (identity.failure() == null) {
      end(false);
    } else {
      // The sequence numbers have gaps, so the next transaction needs a new epoch.
      next = null;
      if (!(identity.failure() instanceof ClientException.Fenced)) {
        next = renew();
      }
    }
  }

  /// Whether the last abort found that the transactional id had expired, as it does after a week
  /// without transactions. The records were then rejected for that reason, and the next transaction
  /// will accept them.
  public boolean wasForgotten() {
    return wasForgotten;
  }

  /// Aborts any open transaction and gets the next epoch. Ending a transaction can be retried, even
  /// at a new coordinator. Requesting an epoch while one is open cannot: the first attempt's effect
  /// would fence this producer. With transaction protocol version 2 (KIP-890), ending the
  /// transaction returns the new epoch.
  private ProducerId renew() {
    if (last.equals(ProducerId.NONE)) {
      return calls.init(last, timeout);
    }
    ProducerId ended;
    try {
      ended = calls.abort(last);
    } catch (ClientException.Aborted e) {
      // An expired transactional id has no open transaction.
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
