package io.millrace.schema.model;

import io.millrace.schema.text.JsonText;
import java.io.IOException;
import java.io.Writer;

/// Collects the JSON of one key or value, up to a limit: in Avro, ten bytes can be an array of a
/// billion nulls.
public final class JsonOutput extends Writer {
  private static final int MAX_CHARS = 16 << 20;

  private final StringBuilder text = new StringBuilder();

  private JsonOutput() {}

  /// Returns the JSON, or throws [SchemaException] as soon as it exceeds the limit.
  public static String of(JsonText.Content content) throws IOException {
    return collect(out -> JsonText.write(content, out));
  }

  /// Writes JSON text.
  public interface Source {
    void writeTo(Writer out) throws IOException;
  }

  /// Like [#of], for a library that writes the text itself.
  public static String collect(Source source) throws IOException {
    JsonOutput out = new JsonOutput();
    source.writeTo(out);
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
