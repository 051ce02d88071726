package io.millrace.schema;

import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// Names a schema of a registry: by its number, or by the GUID that newer serializers put in a
/// header.
///
/// @param number 0 if it is named by its GUID
public record SchemaId(int number, @Nullable UUID guid) {
  private static final int NUMBER_BYTES = 5;
  private static final int GUID_BYTES = 17;

  public static SchemaId of(int number) {
    return new SchemaId(number, null);
  }

  /// The name of the header that has the ID of the key or of the value.
  public static String header(boolean isValue) {
    return isValue ? "__value_schema_id" : "__key_schema_id";
  }

  /// Reads a zero and a number of four bytes, with which keys and values begin.
  public static Optional<SchemaId> inFrontOf(byte[] bytes) {
    int number =
        bytes.length < NUMBER_BYTES || bytes[0] != 0 ? 0 : ByteBuffer.wrap(bytes).getInt(1);
    return number > 0 ? Optional.of(of(number)) : Optional.empty();
  }

  /// Reads the value of a header: the same, or a one and a GUID.
  public static Optional<SchemaId> inHeader(byte[] bytes) {
    if (bytes.length < GUID_BYTES || bytes[0] != 1) {
      return inFrontOf(bytes);
    }
    ByteBuffer guid = ByteBuffer.wrap(bytes).position(1);
    return Optional.of(new SchemaId(0, new UUID(guid.getLong(), guid.getLong())));
  }

  /// The form in which records carry it.
  public byte[] bytes() {
    return guid == null
        ? ByteBuffer.allocate(NUMBER_BYTES).put((byte) 0).putInt(number).array()
        : ByteBuffer.allocate(GUID_BYTES)
            .put((byte) 1)
            .putLong(guid.getMostSignificantBits())
            .putLong(guid.getLeastSignificantBits())
            .array();
  }

  /// A number, or a GUID in quotes.
  public String json() {
    return guid == null ? toString() : "\"" + guid + "\"";
  }

  @Override
  public String toString() {
    return guid == null ? Integer.toString(number) : guid.toString();
  }
}
