package io.millrace.coordinator.group.embedded;

import java.nio.ByteBuffer;

/// Copies of the bytes that requests and records carry, so that their buffers can be reused.
public final class Bytes {
  private Bytes() {}

  public static byte[] copy(ByteBuffer buffer) {
    byte[] bytes = new byte[buffer.remaining()];
    buffer.get(buffer.position(), bytes);
    return bytes;
  }
}
