package io.millrace.client.record;

import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/// A header of a record. Several may have the same name.
@SuppressWarnings("ArrayRecordComponent") // the bytes are the value, and nobody compares headers
public record Header(String name, byte @Nullable [] value) {
  /// A header with a text.
  public static Header of(String name, String value) {
    return new Header(name, value.getBytes(StandardCharsets.UTF_8));
  }

  /// The value as text; null if it has none.
  public @Nullable String text() {
    return value == null ? null : new String(value, StandardCharsets.UTF_8);
  }

  @Override
  public String toString() {
    return name + "=" + text();
  }
}
