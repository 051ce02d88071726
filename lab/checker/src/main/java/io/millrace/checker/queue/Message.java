package io.millrace.checker.queue;

import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The content of a record, as text. Values are unique, and so are the header names of a record.
public record Message(@Nullable String key, @Nullable String value, Map<String, String> headers) {
  /// The header with the delivery time, here always in milliseconds since the Unix epoch.
  public static final String DELIVER_AT = "millrace.deliver.at";

  public Message {
    headers = Collections.unmodifiableMap(new TreeMap<>(headers));
  }

  /// The delivery time; 0 if there is none.
  long dueMs() {
    return Long.parseLong(headers.getOrDefault(DELIVER_AT, "0"));
  }
}
