package io.millrace.client.internal.work;

import io.millrace.client.internal.produce.TransactionalProducer;
import io.millrace.client.record.StoredRecord;

/// Does what has to be done for a record in a transaction, which also commits its offset.
public interface TransactionHandler {
  void handle(StoredRecord<byte[], byte[]> record, TransactionalProducer transaction)
      throws Exception;

  /// Takes a record that was tried as often as it may. Returns when it may count as done.
  void giveUp(StoredRecord<byte[], byte[]> record, Throwable reason) throws Exception;
}
