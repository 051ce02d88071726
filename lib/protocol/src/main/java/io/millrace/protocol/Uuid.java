package io.millrace.protocol;

import java.nio.ByteBuffer;
import java.util.Base64;

/// A 128-bit id of the protocol: two big-endian longs. Printed and parsed like Kafka's, as 22
/// characters of URL-safe Base64.
public record Uuid(long mostSignificantBits, long leastSignificantBits)
    implements Comparable<Uuid> {
  /// The protocol's value for "no id".
  public static final Uuid ZERO = new Uuid(0, 0);

  /// A placeholder for a log directory id: the replica has lost records (KIP-858).
  public static final Uuid LOST_DIRECTORY = new Uuid(0, 1);

  /// Returns a placeholder for this log directory id: the replica is in this directory, but its log
  /// cannot be opened for now. Calling this on the placeholder returns the directory id.
  public Uuid asUnusable() {
    return new Uuid(~mostSignificantBits, leastSignificantBits);
  }

  /// Whether two topic ids stand for the same records. A restore that gives a topic a new id keeps
  /// its first half.
  public boolean hasSameOrigin(Uuid other) {
    return mostSignificantBits == other.mostSignificantBits;
  }

  /// Parses what [#toString] prints. Throws `IllegalArgumentException` for anything else.
  public static Uuid parse(String text) {
    byte[] bytes = Base64.getUrlDecoder().decode(text);
    if (bytes.length != 16) {
      throw new IllegalArgumentException("'" + text + "' is not an id of 16 bytes in Base64");
    }
    ByteBuffer buffer = ByteBuffer.wrap(bytes);
    return new Uuid(buffer.getLong(), buffer.getLong());
  }

  public boolean isZero() {
    return equals(ZERO);
  }

  @Override
  public int compareTo(Uuid other) {
    int high = Long.compareUnsigned(mostSignificantBits, other.mostSignificantBits);
    return high != 0
        ? high
        : Long.compareUnsigned(leastSignificantBits, other.leastSignificantBits);
  }

  @Override
  public String toString() {
    byte[] bytes = new byte[16];
    ByteBuffer.wrap(bytes).putLong(mostSignificantBits).putLong(leastSignificantBits);
    return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
  }
}
