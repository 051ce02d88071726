package io.millrace.schema.model;

import io.millrace.schema.text.JsonText;
import java.io.IOException;
import java.io.Writer;

/// Collects the JSON of one key or value, up to a limit: in Avro, ten bytes can be an array of a
/// billion nulls.
public final class JsonOutput extends Writer {
  private static final int MAX_CHARS = 16 << 20;

  /// The builder grows by copying, and is copied into a string.
  private static final int BYTES_PER_CHAR = 6;

  private final StringBuilder text = new StringBuilder();

  private final RecordMemory memory;

  private JsonOutput(RecordMemory memory) {
    this.memory = memory;
  }

  /// Returns the JSON, or throws [SchemaException] as soon as it exceeds the limit.
  public static String of(RecordMemory memory, JsonText.Content content) throws IOException {
    return collect(memory, out -> JsonText.write(content, out));
  }

  /// Writes JSON text.
  public interface Source {
    void writeTo(Writer out) throws IOException;
  }

  /// Like [#of], for a library that writes the text itself.
  public static String collect(RecordMemory memory, Source source) throws IOException {
    JsonOutput out = new JsonOutput(memory);
    source.writeTo(out);
    return out.text.toString();
  }

  @Override
  public void write(char[] chars, int offset, int length) throws SchemaException {
    if (length > MAX_CHARS - text.length()) {
      throw new SchemaException("its JSON would have more than " + MAX_CHARS + " characters");
    }
    memory.require((long) BYTES_PER_CHAR * (text.length() + length));
    text.append(chars, offset, length);
  }

  /// `Writer` would copy the whole text first.
  @Override
  public void write(String part, int offset, int length) throws IOException {
    for (int done = 0; done < length; done += 1024) {
      super.write(part, offset + done, Math.min(1024, length - done));
    }
  }

  @Override
  public void flush() {}

  @Override
  public void close() {}
}
