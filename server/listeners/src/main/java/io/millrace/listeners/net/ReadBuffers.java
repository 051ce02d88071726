package io.millrace.listeners.net;

import java.nio.ByteBuffer;
import java.util.concurrent.ConcurrentLinkedDeque;

/// Large read buffers, which take several produce requests with one read. A connection keeps its
/// buffer until it closes. Only connections with threads of their own get one, which limits their
/// number.
final class ReadBuffers {
  /// Five requests with a batch of Kafka's default size for each of three partitions.
  static final int BYTES = 256 * 1024;

  private final ConcurrentLinkedDeque<ByteBuffer> spare = new ConcurrentLinkedDeque<>();

  /// A cleared buffer of [#BYTES].
  ByteBuffer take() {
    ByteBuffer used = spare.poll();
    return used == null ? ByteBuffer.allocateDirect(BYTES) : used.clear();
  }

  void giveBack(ByteBuffer buffer) {
    spare.push(buffer);
  }
}
