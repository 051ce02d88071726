package io.millrace.schema.model;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// Reads payloads as typed values. JSON text would be slower, and lose the types.
public record FieldReader(FieldType type, Values values) {
  /// References can make a small schema stand for billions of fields.
  public static final int MAX_FIELDS = 1_000;

  /// The heap of a boxed value and the reference to it.
  public static final int VALUE_BYTES = 32;

  /// Reads one payload.
  public interface Values {
    /// Returns a value as [FieldType.Kind] describes it. Throws [SchemaException] if the payload
    /// does not match.
    @Nullable Object read(byte[] payload, RecordMemory memory) throws IOException;
  }

  /// Counts the fields of a type while it is built.
  public static final class Count {
    private int fields;

    public void add() throws SchemaException {
      if (++fields > MAX_FIELDS) {
        throw new SchemaException("its schema has more than " + MAX_FIELDS + " fields");
      }
    }
  }
}
