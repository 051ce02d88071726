package io.millrace.schema;

import io.millrace.schema.text.JsonText;
import java.io.IOException;
import java.io.Writer;

/// Collects the JSON of one key or value, up to a limit: in Avro, ten bytes can be an array of a
/// billion nulls.
final class JsonOutput extends Writer {
  private static final int MAX_CHARS = 16 << 20;

  private final StringBuilder text = new StringBuilder();

  private JsonOutput() {}

  /// Returns the JSON, or throws [SchemaException] as soon as it exceeds the limit.
  static String of(JsonText.Content content) throws IOException {
    JsonOutput out = new JsonOutput();
    JsonText.write(content, out);
    return out.text.toString();
  }

  @Override
  public void write(char[] chars, int offset, int length) throws SchemaException {
    if (length > MAX_CHARS - text.length()) {
      throw new SchemaException("its JSON would have more than " + MAX_CHARS + " characters");
    }
    text.append(chars, offset, length);
  }

  @Override
  public void flush() {}

  @Override
  public void close() {}
}
