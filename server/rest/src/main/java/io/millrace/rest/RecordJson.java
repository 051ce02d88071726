package io.millrace.rest;

import io.millrace.client.record.StoredRecord;
import io.millrace.http.HttpError;
import io.millrace.http.HttpReply;
import io.millrace.http.Target;
import io.millrace.ops.record.DecodedRecord;
import io.millrace.ops.record.RecordPrinter;
import io.millrace.ops.record.SchemaCoding;
import io.millrace.schema.Schemas;
import io.millrace.schema.text.JsonLine;
import java.io.IOException;

/// Shows records as `millrace consume -o jsonl` does, so that they can be sent again as they are.
///
/// @param decodes whether data with a schema is decoded, and JSON objects and arrays are embedded
///   instead of quoted
record RecordJson(boolean decodes) {
  /// Reads the parameter `decode`.
  static RecordJson of(Target target) {
    String decode = target.text("decode", "auto");
    if (!decode.equals("auto") && !decode.equals("none")) {
      throw new HttpError(
          HttpReply.BAD_REQUEST, "decode is '" + decode + "', but must be auto or none.");
    }
    return new RecordJson(decode.equals("auto"));
  }

  DecodedRecord decode(Schemas schemas, StoredRecord<byte[], byte[]> record) throws IOException {
    return decodes ? SchemaCoding.decode(schemas, record) : new DecodedRecord(record, null, null);
  }

  JsonLine show(DecodedRecord record) {
    return RecordPrinter.json(record, decodes);
  }
}
