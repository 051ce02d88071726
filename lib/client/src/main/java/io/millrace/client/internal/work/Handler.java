package io.millrace.client.internal.work;

import io.millrace.client.record.StoredRecord;

/// Does what has to be done for a record, in bytes.
public interface Handler {
  /// Returns when the record is done.
  @SuppressWarnings("ThrowsUncheckedException")
  void handle(StoredRecord<byte[], byte[]> record) throws Exception;

  /// Takes a record that was tried as often as it may. Returns when it may count as done.
  void giveUp(StoredRecord<byte[], byte[]> record, Throwable reason) throws Exception;
}
