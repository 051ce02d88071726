package io.millrace.client.internal.work;

import io.millrace.client.record.StoredRecord;
import io.millrace.client.work.Checkpoint;

/// A [Handler] that commits offsets manually.
public interface CheckpointHandler {
  void handle(StoredRecord<byte[], byte[]> record, Checkpoint checkpoint) throws Exception;

  /// Dead-letters or skips a record whose last attempt has failed.
  void giveUp(StoredRecord<byte[], byte[]> record, Throwable reason) throws Exception;
}
