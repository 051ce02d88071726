package io.millrace.client.record;

import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/// A record header. A record may have several headers with the same name.
@SuppressWarnings("ArrayRecordComponent") // headers are never compared
public record Header(String name, byte @Nullable [] value) {
  /// Creates a header with a UTF-8 value.
  public static Header of(String name, String value) {
    return new Header(name, value.getBytes(StandardCharsets.UTF_8));
  }

  /// Returns the value as a UTF-8 string, or null if the value is null.
  public @Nullable String text() {
    return value == null ? null : new String(value, StandardCharsets.UTF_8);
  }

  @Override
  public String toString() {
    return name + "=" + text();
  }
}
