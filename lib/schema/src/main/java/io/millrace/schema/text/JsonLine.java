package io.millrace.schema.text;

import com.fasterxml.jackson.core.JsonGenerator;
import io.millrace.schema.text.JsonText.Content;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// A JSON object on one line, escaped as by [JsonText].
public final class JsonLine {
  private record Field(String name, Content value) {}

  private final List<Field> fields = new ArrayList<>();

  public JsonLine put(String name, @Nullable String value) {
    return add(name, json -> json.writeString(value));
  }

  public JsonLine put(String name, long value) {
    return add(name, json -> json.writeNumber(value));
  }

  public JsonLine put(String name, boolean value) {
    return add(name, json -> json.writeBoolean(value));
  }

  /// Adds bytes as a string or, if they are not UTF-8, as `{"base64": "..."}`.
  public JsonLine put(String name, @Nullable ByteBuffer bytes) {
    return add(name, content(bytes));
  }

  /// Adds an array of values that are already JSON.
  public JsonLine put(String name, List<String> values) {
    List<String> copy = List.copyOf(values);
    return add(
        name,
        json -> {
          json.writeStartArray();
          for (String value : copy) {
            json.writeRawValue(value);
          }
          json.writeEndArray();
        });
  }

  /// Adds a value that is already JSON.
  public JsonLine raw(String name, String value) {
    return add(name, json -> json.writeRawValue(value));
  }

  private JsonLine add(String name, Content value) {
    fields.add(new Field(name, value));
    return this;
  }

  public static String of(@Nullable ByteBuffer bytes) {
    return JsonText.of(content(bytes));
  }

  /// Copies the bytes at once, because the caller may reuse the buffer.
  private static Content content(@Nullable ByteBuffer bytes) {
    if (bytes == null) {
      return JsonGenerator::writeNull;
    }
    Optional<String> text = Printable.utf8(bytes);
    if (text.isPresent()) {
      return json -> json.writeString(text.get());
    }
    byte[] copy = new byte[bytes.remaining()];
    bytes.duplicate().get(copy);
    return new JsonLine().put("base64", Base64.getEncoder().encodeToString(copy)).object();
  }

  public static String quoted(String value) {
    return JsonText.of(json -> json.writeString(value));
  }

  private Content object() {
    return json -> {
      json.writeStartObject();
      for (Field field : fields) {
        json.writeFieldName(field.name);
        field.value.writeTo(json);
      }
      json.writeEndObject();
    };
  }

  @Override
  public String toString() {
    return JsonText.of(object());
  }
}
