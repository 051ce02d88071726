package io.millrace.cli.client;

import io.millrace.cli.schema.Decoded;
import io.millrace.client.record.StoredRecord;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/// A record with the JSON of its key and its value, each null unless a schema has decoded it.
record DecodedRecord(
    StoredRecord<byte[], byte[]> stored, @Nullable Decoded key, @Nullable Decoded value) {

  /// The record as filters see it: people search for what they are shown.
  StoredRecord<byte[], byte[]> searched() throws IOException {
    if (key == null && value == null) {
      return stored;
    }
    return new StoredRecord<>(
        stored.topic(),
        stored.partition(),
        stored.offset(),
        stored.leaderEpoch(),
        stored.timeMs(),
        key == null ? stored.key() : key.text().getBytes(StandardCharsets.UTF_8),
        value == null ? stored.value() : value.text().getBytes(StandardCharsets.UTF_8),
        stored.headers());
  }
}
