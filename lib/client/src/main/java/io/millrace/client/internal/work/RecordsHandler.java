package io.millrace.client.internal.work;

import io.millrace.client.record.StoredRecord;
import java.util.List;

/// Handles several records of one partition at a time, in bytes.
public interface RecordsHandler {
  /// Returns when all records are done.
  void handle(List<StoredRecord<byte[], byte[]>> records) throws Exception;

  /// Takes a record that was tried as often as it may. Returns when it may count as done.
  void giveUp(StoredRecord<byte[], byte[]> record, Throwable reason) throws Exception;
}
