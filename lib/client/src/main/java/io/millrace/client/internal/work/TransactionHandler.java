package io.millrace.client.internal.work;

import io.millrace.client.internal.group.Membership.Member;
import io.millrace.client.internal.produce.TransactionalProducer;
import io.millrace.client.record.StoredRecord;
import java.util.Optional;

/// Handles a raw record in a transaction, which also commits its offset.
public interface TransactionHandler {
  /// Offsets of other records that the handler has marked as done.
  interface FurtherOffsets {
    void commit(Member member);
  }

  /// Handles one record. Its further offsets are committed with the transaction, so that a
  /// rebalance does not count as a failure of the handler.
  Optional<FurtherOffsets> handle(
      StoredRecord<byte[], byte[]> record, TransactionalProducer transaction) throws Exception;

  /// Dead-letters or skips a record whose last attempt has failed. Returns once its offset can be
  /// committed.
  void giveUp(StoredRecord<byte[], byte[]> record, Throwable reason) throws Exception;
}
