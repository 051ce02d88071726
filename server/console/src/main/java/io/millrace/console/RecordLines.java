package io.millrace.console;

import io.millrace.client.record.StoredRecord;
import io.millrace.ops.record.DecodedRecord;
import io.millrace.schema.Decoded;
import io.millrace.schema.text.JsonLine;
import io.millrace.schema.text.Printable;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Writes a record for the page. Keys and values go as text, because the browser's JSON parser
/// would round large numbers.
final class RecordLines {
  private RecordLines() {}

  static JsonLine of(RecordViews.View view) {
    DecodedRecord shown = view.shown();
    StoredRecord<byte[], byte[]> record = shown.stored();
    StoredRecord<byte[], byte[]> original = Objects.requireNonNullElse(view.original(), record);
    List<String> headers =
        record.headers().stream()
            .map(
                header ->
                    "[%s,%s]"
                        .formatted(
                            JsonLine.quoted(header.name()),
                            part(header.value(), header.value(), null)))
            .toList();
    JsonLine line =
        new JsonLine()
            .put("partition", record.partition())
            .put("offset", record.offset())
            .put("timeMs", record.timeMs())
            .raw("key", part(original.key(), record.key(), shown.key()))
            .raw("value", part(original.value(), record.value(), shown.value()))
            .put("headers", headers);
    return view.original() == null ? line.put("isMasked", true) : line;
  }

  /// @param formatted the text of the bytes in the chosen format, or else the bytes themselves
  @SuppressWarnings("ReferenceEquality") // the format `text` yields an equal copy
  private static String part(
      byte @Nullable [] bytes, byte @Nullable [] formatted, @Nullable Decoded decoded) {
    if (bytes == null || formatted == null) {
      return "null";
    }
    JsonLine part = new JsonLine().put("bytes", bytes.length);
    if (decoded != null) {
      return part.put("text", decoded.json())
          .raw("schema", decoded.schemaId().json())
          .put("message", decoded.message())
          .toString();
    }
    if (formatted != bytes) {
      part.put("shown", new String(formatted, StandardCharsets.UTF_8));
    }
    // Text with control characters would not survive an edit.
    Optional<String> text =
        Printable.utf8(ByteBuffer.wrap(bytes))
            .filter(
                each ->
                    each.chars()
                        .noneMatch(
                            unit -> unit < ' ' && unit != '\n' && unit != '\t' && unit != '\r'));
    return (text.isPresent()
            ? part.put("text", text.get())
            : part.put("base64", Base64.getEncoder().encodeToString(bytes)))
        .toString();
  }
}
