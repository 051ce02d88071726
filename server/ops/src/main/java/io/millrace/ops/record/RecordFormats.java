package io.millrace.ops.record;

import io.millrace.client.record.StoredRecord;
import io.millrace.schema.Decoded;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/// The formats in which the keys and the values of records are shown and searched.
public record RecordFormats(ByteFormat key, ByteFormat value) {
  /// Decodes a key or value by its schema.
  public interface SchemaDecoder {
    /// Returns null if there is no schema.
    @Nullable Decoded decode(StoredRecord<byte[], byte[]> record, boolean isValue)
        throws IOException;
  }

  /// Returns the record with the text of its key and value in place of their bytes. What does not
  /// fit its format is left to the schemas.
  public DecodedRecord apply(StoredRecord<byte[], byte[]> record, SchemaDecoder schemas)
      throws IOException {
    byte[] keyText = shown(key, record.key());
    byte[] valueText = shown(value, record.value());
    return new DecodedRecord(
        DecodedRecord.with(
            record,
            keyText == null ? record.key() : keyText,
            valueText == null ? record.value() : valueText,
            record.headers()),
        keyText == null ? schemas.decode(record, false) : null,
        valueText == null ? schemas.decode(record, true) : null);
  }

  private static byte @Nullable [] shown(ByteFormat format, byte @Nullable [] bytes) {
    return bytes == null
        ? null
        : format.show(bytes).map(text -> text.getBytes(StandardCharsets.UTF_8)).orElse(null);
  }
}
