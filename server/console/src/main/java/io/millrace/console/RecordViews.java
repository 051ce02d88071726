package io.millrace.console;

import io.millrace.client.record.StoredRecord;
import io.millrace.ops.record.ByteFormat;
import io.millrace.ops.record.DecodedRecord;
import io.millrace.ops.record.RecordFormats;
import io.millrace.ops.record.SchemaCoding;
import io.millrace.schema.Schemas;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// Turns stored records into what a visitor may see: decoded, and then masked. Filters test only
/// that form, or a search would reveal a hidden field.
final class RecordViews {
  /// A record as it is shown.
  ///
  /// @param original null if it is masked
  record View(DecodedRecord shown, @Nullable StoredRecord<byte[], byte[]> original) {}

  private final Schemas schemas;
  private final Masks masks;
  private final RecordFormats formats;

  RecordViews(Schemas schemas, Masks masks, Parameters given) {
    this.schemas = schemas;
    this.masks = masks;
    this.formats = new RecordFormats(given.format("keys"), given.format("values"));
  }

  View of(StoredRecord<byte[], byte[]> record) throws IOException {
    return of(record, formats);
  }

  /// Returns the record without the chosen formats, whose text would be produced as other bytes.
  DecodedRecord unformatted(StoredRecord<byte[], byte[]> record, View view) throws IOException {
    RecordFormats none = new RecordFormats(ByteFormat.auto, ByteFormat.auto);
    return (formats.equals(none) ? view : of(record, none)).shown();
  }

  private View of(StoredRecord<byte[], byte[]> record, RecordFormats formats) throws IOException {
    Mask mask = masks.of(record);
    // A mask finds fields in JSON, and not in the hex of it.
    RecordFormats allowed =
        new RecordFormats(
            mask.covers("key") ? ByteFormat.auto : formats.key(),
            mask.covers("value") ? ByteFormat.auto : formats.value());
    DecodedRecord decoded =
        allowed.apply(
            record, (stored, isValue) -> SchemaCoding.tryDecode(schemas, stored, isValue));
    return new View(mask.apply(decoded), mask.isEmpty() ? record : null);
  }
}
