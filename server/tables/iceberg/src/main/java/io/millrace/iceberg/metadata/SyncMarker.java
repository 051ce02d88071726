package io.millrace.iceberg.metadata;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;

/// Replaces the marker that ends the header and each block of an Avro file. Avro's library draws it
/// from the JVM's randomness, and Iceberg's writers cannot be given one. It would change the file's
/// checksum, and so its name, between two runs of one seed.
final class SyncMarker {
  private static final int BYTES = 16;

  private SyncMarker() {}

  /// Changes `file` in place, and returns it. The new marker is a hash of the rest, so the rest is
  /// as unlikely to contain it as a random one.
  static byte[] derive(byte[] file) {
    byte[] random = Arrays.copyOfRange(file, file.length - BYTES, file.length);
    List<Integer> places = new ArrayList<>();
    for (int at = 0; at <= file.length - BYTES; at++) {
      if (file[at] == random[0] && Arrays.equals(file, at, at + BYTES, random, 0, BYTES)) {
        Arrays.fill(file, at, at + BYTES, (byte) 0);
        places.add(at);
      }
    }
    UUID hash = UUID.nameUUIDFromBytes(file);
    for (int at : places) {
      ByteBuffer.wrap(file, at, BYTES)
          .putLong(hash.getMostSignificantBits())
          .putLong(hash.getLeastSignificantBits());
    }
    return file;
  }
}
