package io.millrace.coordinator;

import io.millrace.protocol.ApiMessage;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// One change of a machine's state as stored in the log: a new value for `key`, or its deletion.
///
/// In the log, a key is its type (int16) and its fields; a value is its version (int16) and its
/// fields, as Kafka writes them.
///
/// @param key its [ApiMessage#apiKey] is the record type
/// @param value null for a tombstone
/// @param valueVersion the schema version in which the value is written; 0 for a tombstone
public record StateRecord(ApiMessage key, @Nullable ApiMessage value, short valueVersion) {
  public StateRecord {
    Objects.requireNonNull(key);
  }

  public static StateRecord of(ApiMessage key, ApiMessage value, int valueVersion) {
    return new StateRecord(key, value, (short) valueVersion);
  }

  /// Returns the record that deletes `key`.
  public static StateRecord tombstone(ApiMessage key) {
    return new StateRecord(key, null, (short) 0);
  }
}
