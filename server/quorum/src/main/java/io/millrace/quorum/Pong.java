package io.millrace.quorum;

import io.millrace.metadata.log.Quorum;
import io.millrace.protocol.Uuid;
import java.nio.ByteBuffer;
import java.util.Optional;

/// The response to a ping. Neither an id nor an address tells two machines apart.
///
/// @param incarnation a random number that differs for each process
record Pong(Quorum.Candidate candidate, long incarnation) {
  private static final int BYTES = 1 + 3 * Long.BYTES;

  ByteBuffer encode() {
    return RpcMessage.answer(
        ByteBuffer.allocate(BYTES)
            .put((byte) (candidate.isEmpty() ? 1 : 0))
            .putLong(candidate.directoryId().mostSignificantBits())
            .putLong(candidate.directoryId().leastSignificantBits())
            .putLong(incarnation)
            .flip());
  }

  /// Empty for the response of an earlier version.
  static Optional<Pong> decode(ByteBuffer response) {
    if (RpcMessage.kind(response) != RpcMessage.ANSWER || response.remaining() <= BYTES) {
      return Optional.empty();
    }
    ByteBuffer in = response.slice(response.position() + 1, BYTES);
    var candidate = new Quorum.Candidate(in.get() != 0, new Uuid(in.getLong(), in.getLong()));
    return Optional.of(new Pong(candidate, in.getLong()));
  }
}
