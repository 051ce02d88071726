package io.millrace.quorum;

import java.nio.ByteBuffer;
import java.util.Optional;

/// The response to a ping. Neither an id nor an address tells two machines apart.
///
/// @param isEmpty whether the node has no metadata yet
/// @param incarnation a random number that differs for each process
record Pong(boolean isEmpty, long incarnation) {
  private static final int BYTES = 1 + Long.BYTES;

  ByteBuffer encode() {
    return RpcMessage.answer(
        ByteBuffer.allocate(BYTES).put((byte) (isEmpty ? 1 : 0)).putLong(incarnation).flip());
  }

  /// Empty for the response of an earlier version.
  static Optional<Pong> decode(ByteBuffer response) {
    int content = response.position() + 1;
    return RpcMessage.kind(response) == RpcMessage.ANSWER && response.remaining() > BYTES
        ? Optional.of(new Pong(response.get(content) != 0, response.getLong(content + 1)))
        : Optional.empty();
  }
}
