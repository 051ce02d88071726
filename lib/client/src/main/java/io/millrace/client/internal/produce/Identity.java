package io.millrace.client.internal.produce;

import io.millrace.client.error.ClientException;
import io.millrace.protocol.TopicPartition;
import org.jspecify.annotations.Nullable;

/// Under which name batches are sent: one of their own, that of a transaction, or none.
interface Identity {
  /// Null as long as it is not known.
  @Nullable ProducerId current();

  /// Why there will be none; null as long as there may be.
  @Nullable ClientException refusal();

  /// Asks for another id, because the epochs of this one are used up.
  void replace(ProducerId used);

  /// The transactional id; null outside of transactions.
  @Nullable String transactionalId();

  /// Whether a batch for the partition may be sent now. If not, it is waited for what
  /// [Producer#placeWaiting] announces.
  boolean admits(TopicPartition partition);

  /// The newest version of Produce that may be used.
  int newestProduce();

  /// A record was given up. Returns what its sender is told.
  ClientException failed(ClientException reason);
}
