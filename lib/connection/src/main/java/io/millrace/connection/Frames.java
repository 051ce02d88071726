package io.millrace.connection;

import io.millrace.host.Net;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.MessageWriter;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.RequestHeader;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;

/// Writes requests to a socket, and reads responses from it. Each is a frame that begins with its
/// length.
///
/// One task writes and one task reads at a time.
final class Frames {
  private static final int LENGTH_SIZE = 4;
  private static final int CORRELATION_ID_SIZE = 4;

  private final Net.Connection socket;
  private final String clientId;
  private final int maxResponseBytes;
  private final boolean reusesBuffer;
  private final MessageWriter writer = new MessageWriter();
  private final ByteBuffer length = ByteBuffer.allocate(LENGTH_SIZE);
  private boolean hasAnswered;
  private ByteBuffer received = ByteBuffer.allocate(0);

  /// @param reusesBuffer whether all responses share an off-heap buffer, in which each is valid
  ///   until the next is read
  Frames(Net.Connection socket, String clientId, int maxResponseBytes, boolean reusesBuffer) {
    this.socket = socket;
    this.clientId = clientId;
    this.maxResponseBytes = maxResponseBytes;
    this.reusesBuffer = reusesBuffer;
  }

  Net.Endpoint remote() {
    return socket.remote();
  }

  /// The bytes of a request, valid until the next call.
  ByteBuffer[] encode(ApiKey api, short version, int correlationId, ApiMessage request) {
    writer.reset();
    writer.beginFrame();
    RequestHeader.builder()
        .requestApiKey(api.id())
        .requestApiVersion(version)
        .correlationId(correlationId)
        .clientId(clientId)
        .build()
        .write(writer, api.requestHeaderVersion(version));
    request.write(writer, version);
    writer.endFrame();
    return writer.chunks().stream().map(Frames::bytes).toArray(ByteBuffer[]::new);
  }

  private static ByteBuffer bytes(MessageWriter.Chunk chunk) {
    // A switch over types generates a class at its first use, which delays the first request.
    if (chunk instanceof MessageWriter.Chunk.Bytes(ByteBuffer buffer)) {
      return buffer;
    }
    throw new IllegalStateException("a request with records that are not in memory: " + chunk);
  }

  void write(ByteBuffer... request) throws IOException {
    socket.write(request);
  }

  /// Waits for the next response and reads it whole.
  ByteBuffer read() throws IOException {
    readFully(length.clear());
    int size = length.getInt(0);
    if (size < CORRELATION_ID_SIZE || size > maxResponseBytes) {
      throw new IOException(remote() + " announces a response of " + size + " bytes");
    }
    ByteBuffer frame = buffer(size);
    readFully(frame);
    hasAnswered = true;
    return frame.flip();
  }

  private ByteBuffer buffer(int size) {
    if (!reusesBuffer) {
      return ByteBuffer.allocate(size);
    }
    if (received.capacity() < size) {
      received = ByteBuffer.allocateDirect(Math.max(size, 2 * received.capacity()));
    }
    return received.clear().limit(size);
  }

  private void readFully(ByteBuffer target) throws IOException {
    while (target.hasRemaining()) {
      if (socket.read(target) < 0) {
        throw new EOFException(
            remote()
                + (hasAnswered
                    ? " closed the connection"
                    : " closed the connection without a response; it may expect TLS or SASL authentication"));
      }
    }
  }

  void close() {
    try {
      socket.close();
    } catch (IOException e) {
      // The socket is not used any more, even if closing it failed.
    }
  }
}
