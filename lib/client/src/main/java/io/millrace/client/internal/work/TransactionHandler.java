package io.millrace.client.internal.work;

import io.millrace.client.internal.produce.TransactionalProducer;
import io.millrace.client.record.StoredRecord;

/// Handles a raw record in a transaction, which also commits its offset.
public interface TransactionHandler {
  /// Handles one record.
  ///
  /// @param done collects the offsets of further records
  void handle(
      StoredRecord<byte[], byte[]> record, TransactionalProducer transaction, DoneOffsets done)
      throws Exception;

  /// Dead-letters or skips a record whose last attempt has failed. Returns once its offset can be
  /// committed.
  void giveUp(StoredRecord<byte[], byte[]> record, Throwable reason) throws Exception;
}
