package io.millrace.client.internal.produce;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.client.cluster.Cluster;
import io.millrace.client.error.ClientException;
import io.millrace.client.produce.Acks;
import io.millrace.connection.VersionedRequest;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.InitProducerIdRequest;
import io.millrace.protocol.message.InitProducerIdResponse;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// The identity of a non-transactional producer. It requests a producer id when it first has
/// something to send. Without `acks=all` it has no id, because retries cannot be idempotent.
final class IdempotentIdentity implements Identity {
  private static final int NEWEST_PRODUCE = 13;
  private static final int NEWEST_INIT = 5;

  private final Cluster cluster;
  private final Runnable onChange;
  private final ReentrantLock lock = new ReentrantLock();

  private volatile @Nullable ProducerId id;
  private volatile @Nullable ClientException refusal;

  @GuardedBy("lock")
  private boolean isAsking;

  /// @param onChange runs when the request for a producer id has succeeded or failed
  IdempotentIdentity(Cluster cluster, Acks acks, Runnable onChange) {
    this.cluster = cluster;
    this.onChange = onChange;
    this.id = acks == Acks.ALL ? null : ProducerId.NONE;
  }

  @Override
  public @Nullable ProducerId current() {
    ProducerId known = id;
    if (known == null) {
      ask();
    }
    return known;
  }

  @Override
  public @Nullable ClientException refusal() {
    return refusal;
  }

  @Override
  public void replace(ProducerId used) {
    lock.lock();
    try {
      if (used.equals(id)) {
        id = null;
      }
    } finally {
      lock.unlock();
    }
    ask();
  }

  private void ask() {
    lock.lock();
    try {
      if (isAsking || id != null) {
        return;
      }
      isAsking = true;
      refusal = null;
    } finally {
      lock.unlock();
    }
    cluster.host().tasks().start("producer id", this::init);
  }

  private void init() {
    InitProducerIdRequest request =
        InitProducerIdRequest.builder().transactionalId(null).transactionTimeoutMs(0).build();
    try {
      InitProducerIdResponse response =
          cluster.atAny(
              "asking for a producer id",
              VersionedRequest.of(ApiKey.INIT_PRODUCER_ID, NEWEST_INIT, request),
              InitProducerIdResponse.class,
              answer -> ErrorCode.forCode(answer.errorCode()));
      ErrorCode error = ErrorCode.forCode(response.errorCode());
      if (error == ErrorCode.NONE) {
        id = new ProducerId(response.producerId(), response.producerEpoch());
      } else {
        refusal = ClientException.Refused.because("sending records", error, null);
      }
    } catch (ClientException.TimedOut e) {
      // Waiting records time out by themselves, and new records request an id again.
    } catch (ClientException e) {
      refusal = e;
    } finally {
      lock.lock();
      try {
        isAsking = false;
      } finally {
        lock.unlock();
      }
    }
    onChange.run();
  }

  @Override
  public @Nullable String transactionalId() {
    return null;
  }

  @Override
  public boolean tryAdmit(TopicPartition partition) {
    return true;
  }

  @Override
  public int newestProduce() {
    return NEWEST_PRODUCE;
  }

  @Override
  public ClientException failed(ClientException reason) {
    return reason;
  }
}
