package io.millrace.client.internal.work;

import io.millrace.client.record.StoredRecord;

/// Handles a raw record.
public interface Handler {
  /// Returns when the record is done.
  @SuppressWarnings("ThrowsUncheckedException")
  void handle(StoredRecord<byte[], byte[]> record) throws Exception;

  /// Dead-letters or skips a record whose last attempt has failed. Returns once its offset can be
  /// committed.
  void giveUp(StoredRecord<byte[], byte[]> record, Throwable reason) throws Exception;
}
