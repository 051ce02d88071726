package io.millrace.ops.record;

import io.millrace.client.record.Header;
import io.millrace.client.record.StoredRecord;
import io.millrace.schema.Decoded;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A record with the JSON of its key and its value, each null unless a schema has decoded it.
public record DecodedRecord(
    StoredRecord<byte[], byte[]> stored, @Nullable Decoded key, @Nullable Decoded value) {

  /// The record as filters see it: users search the decoded form.
  public StoredRecord<byte[], byte[]> searched() throws IOException {
    if (key == null && value == null) {
      return stored;
    }
    return with(
        stored,
        key == null ? stored.key() : key.text().getBytes(StandardCharsets.UTF_8),
        value == null ? stored.value() : value.text().getBytes(StandardCharsets.UTF_8),
        stored.headers());
  }

  /// Returns a record at the same place with another content.
  public static StoredRecord<byte[], byte[]> with(
      StoredRecord<byte[], byte[]> record,
      byte @Nullable [] key,
      byte @Nullable [] value,
      List<Header> headers) {
    return new StoredRecord<>(
        record.topic(),
        record.partition(),
        record.offset(),
        record.leaderEpoch(),
        record.timeMs(),
        key,
        value,
        headers);
  }
}
