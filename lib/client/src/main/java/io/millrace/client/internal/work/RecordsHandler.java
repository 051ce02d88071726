package io.millrace.client.internal.work;

import io.millrace.client.record.StoredRecord;
import java.util.List;

/// Handles a batch of raw records from one partition.
public interface RecordsHandler {
  /// Returns when all records are done.
  void handle(List<StoredRecord<byte[], byte[]>> records) throws Exception;

  /// Dead-letters or skips a record whose last attempt has failed. Returns once its offset can be
  /// committed.
  void giveUp(StoredRecord<byte[], byte[]> record, Throwable reason) throws Exception;
}
