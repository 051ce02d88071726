package io.millrace.client.internal.record;

import io.millrace.client.record.Header;
import io.millrace.client.record.StoredRecord;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.record.BatchCursor;
import io.millrace.protocol.record.RecordCursor;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Copies records out of their batches.
public final class StoredRecords {
  private StoredRecords() {}

  /// Returns the record at the cursor's position.
  ///
  /// @param marking may wrap the headers, see [FetchedHeaders]
  public static StoredRecord<byte[], byte[]> of(
      TopicPartition partition,
      BatchCursor batch,
      RecordCursor record,
      UnaryOperator<List<Header>> marking) {
    List<Header> headers = List.of();
    if (record.headerCount() > 0) {
      headers = new ArrayList<>(record.headerCount());
      while (record.nextHeader()) {
        headers.add(new Header(record.headerKey(), bytes(record.headerValue())));
      }
    }
    return new StoredRecord<>(
        partition.topic(),
        partition.partition(),
        record.offset(),
        batch.partitionLeaderEpoch(),
        record.timestamp(),
        bytes(record.key()),
        bytes(record.value()),
        marking.apply(headers));
  }

  private static byte @Nullable [] bytes(@Nullable ByteBuffer source) {
    if (source == null) {
      return null;
    }
    byte[] copy = new byte[source.remaining()];
    source.get(source.position(), copy);
    return copy;
  }
}
