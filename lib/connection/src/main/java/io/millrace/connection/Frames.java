package io.millrace.connection;

import io.millrace.host.Net;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.MessageWriter;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.RequestHeader;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicLong;

/// Writes requests to a socket, and reads responses from it. Each is a frame that begins with its
/// length.
///
/// One task writes and one task reads at a time.
final class Frames {
  private static final int LENGTH_SIZE = 4;
  private static final int CORRELATION_ID_SIZE = 4;

  /// One read takes several small responses, and shows whether another follows.
  private static final int MIN_READ_AHEAD_BYTES = 16 << 10;

  private static final int MAX_READ_AHEAD_BYTES = 256 << 10;

  /// A buffer for a larger response is given up after it.
  private static final int MAX_KEPT_BYTES = 16 << 20;

  private final Net.Connection socket;
  private final String clientId;
  private final int maxResponseBytes;
  private final boolean reusesBuffer;
  private final MessageWriter writer = new MessageWriter();
  private final ByteBuffer length = ByteBuffer.allocate(LENGTH_SIZE);
  private boolean hasAnswered;
  private final AtomicLong reads = new AtomicLong();
  private ByteBuffer received = ByteBuffer.allocate(0);

  /// Grows while reads use it up.
  private int readAheadBytes = MIN_READ_AHEAD_BYTES;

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
    ByteBuffer frame = reusesBuffer ? readInPlace() : readIntoNewBuffer();
    hasAnswered = true;
    return frame;
  }

  /// How often bytes have arrived. Any task may ask.
  long reads() {
    return reads.get();
  }

  /// Whether bytes after the last response have been read.
  boolean hasInput() {
    return received.hasRemaining() || socket.hasBufferedInput();
  }

  /// Whether the next response has been read whole.
  boolean hasResponse() {
    return received.remaining() >= LENGTH_SIZE
        && received.remaining() - LENGTH_SIZE >= received.getInt(received.position());
  }

  private ByteBuffer readIntoNewBuffer() throws IOException {
    readUpTo(length.clear(), LENGTH_SIZE);
    ByteBuffer frame = ByteBuffer.allocate(checkSize(length.getInt(0)));
    readUpTo(frame, frame.capacity());
    return frame.flip();
  }

  private int checkSize(int size) throws IOException {
    if (size < CORRELATION_ID_SIZE || size > maxResponseBytes) {
      throw new IOException(remote() + " announces a response of " + size + " bytes");
    }
    return size;
  }

  private ByteBuffer readInPlace() throws IOException {
    fill(LENGTH_SIZE);
    int size = checkSize(received.getInt());
    fill(size);
    ByteBuffer frame = received.slice(received.position(), size);
    received.position(received.position() + size);
    return frame;
  }

  /// Makes `count` bytes available in [#received].
  private void fill(int count) throws IOException {
    if (received.remaining() >= count) {
      return;
    }
    if (!received.hasRemaining()) {
      received.limit(0);
    }
    long wanted = (long) count + readAheadBytes;
    if (received.capacity() < wanted || received.capacity() > Math.max(wanted, MAX_KEPT_BYTES)) {
      long grown =
          received.capacity() < wanted ? Math.min(MAX_KEPT_BYTES, 2L * received.capacity()) : 0;
      // The old buffer goes first, so that the two need not fit beside each other.
      received = ByteBuffer.allocate(received.remaining()).put(received).flip();
      int capacity = (int) Math.min(Integer.MAX_VALUE - 8, Math.max(wanted, grown));
      received = allocate(capacity).put(received).flip();
    } else if (received.capacity() - received.position() < count) {
      received.compact().flip();
    }
    int start = received.position();
    received.position(received.limit()).limit((int) Math.min(received.capacity(), start + wanted));
    readUpTo(received, start + count);
    if (!received.hasRemaining()) {
      readAheadBytes = Math.min(2 * readAheadBytes, MAX_READ_AHEAD_BYTES);
    }
    received.flip().position(start);
  }

  private ByteBuffer allocate(int capacity) throws IOException {
    try {
      return ByteBuffer.allocateDirect(capacity);
    } catch (OutOfMemoryError e) {
      if (capacity > Runtime.getRuntime().maxMemory() / 8) {
        throw new IOException(
            "no direct memory is free for a response of %d bytes from %s. If this persists, raise --heap"
                .formatted(capacity, remote()),
            e);
      }
      return ByteBuffer.allocate(capacity); // costs one more copy
    }
  }

  private void readUpTo(ByteBuffer target, int position) throws IOException {
    while (target.position() < position) {
      if (socket.read(target) < 0) {
        throw new EOFException(
            remote()
                + (hasAnswered
                    ? " closed the connection"
                    : " closed the connection without a response; it may expect TLS or SASL authentication"));
      }
      reads.incrementAndGet();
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
