package io.millrace.client.work;

import io.millrace.client.record.StoredRecord;

/// A [Handler] that decides by itself when records are committed.
public interface CheckpointHandler {
  void handle(StoredRecord<byte[], byte[]> record, Checkpoint checkpoint) throws Exception;

  /// Takes a record that has had all its attempts.
  void giveUp(StoredRecord<byte[], byte[]> record, Throwable reason) throws Exception;
}
