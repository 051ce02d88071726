package io.millrace.client.internal.work;

import io.millrace.client.record.StoredRecord;
import io.millrace.client.work.Checkpoint;

/// A [Handler] that decides by itself when records are committed.
public interface CheckpointHandler {
  void handle(StoredRecord<byte[], byte[]> record, Checkpoint checkpoint) throws Exception;

  /// Takes a record that has had all its attempts.
  void giveUp(StoredRecord<byte[], byte[]> record, Throwable reason) throws Exception;
}
