package io.millrace.cli.record;

import io.millrace.client.record.StoredRecord;
import java.io.IOException;

/// Prints a record if it matches the filters.
interface RecordSink {
  void accept(StoredRecord<byte[], byte[]> record) throws IOException;
}
