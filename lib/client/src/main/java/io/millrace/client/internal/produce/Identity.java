package io.millrace.client.internal.produce;

import io.millrace.client.error.ClientException;
import io.millrace.protocol.TopicPartition;
import org.jspecify.annotations.Nullable;

/// The producer identity that batches carry: idempotent, transactional or none.
interface Identity {
  /// Returns the producer id, or null while it is unknown.
  @Nullable ProducerId current();

  /// Returns why no producer id can be obtained, or null while one still may be.
  @Nullable ClientException refusal();

  /// Requests a new producer id, because this one's epochs are exhausted.
  void replace(ProducerId used);

  /// Returns the transactional id, or null for a non-transactional producer.
  @Nullable String transactionalId();

  /// Adds the partition to the transaction, if there is one. Returns whether a batch can be sent
  /// now; otherwise the queue waits for [Producer#placeWaiting].
  boolean tryAdmit(TopicPartition partition);

  /// Returns the highest usable version of Produce.
  int newestProduce();

  /// Records that a record has failed. Returns the exception for its sender.
  ClientException failed(ClientException reason);
}
