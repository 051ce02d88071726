package io.millrace.listeners.net;

import io.millrace.host.Clock;
import io.millrace.host.Net;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// Splits the bytes of a connection into frames, each prefixed with a four-byte length.
///
/// Small frames stay in the read buffer, which also takes the bytes after them, so that a burst of
/// small frames costs one read. The first medium-sized frame replaces that buffer with one of the
/// [ReadBuffers], if the connection may have one. A large frame gets a buffer of its own, which
/// grows with the bytes that have arrived. So a false length costs little memory.
///
/// Used by the connection's reading task only.
final class FrameReader {
  /// The smallest request: API key, version, correlation id.
  static final int MIN_REQUEST = 8;

  private static final int INPUT_SIZE = 8 * 1024;
  private static final ByteBuffer NO_INPUT = ByteBuffer.allocate(0);

  /// The first buffer of a large frame. It holds a usual batch, so that growing, which copies, is
  /// rare.
  private static final int FIRST_ALLOCATION = 256 * 1024;

  private final Net.Connection connection;
  private final RequestMemory memory;
  private final @Nullable ReadBuffers readBuffers;
  private int minFrame = MIN_REQUEST;
  private int maxFrame;
  private ByteBuffer input = ByteBuffer.allocateDirect(INPUT_SIZE).limit(0);

  /// The buffer of the last frame, if it has one of its own.
  private @Nullable ByteBuffer owned;

  /// The progress of the frame that is arriving.
  private final Progress arrival;

  /// @param readBuffers null if the read buffer stays small
  FrameReader(
      Net.Connection connection,
      Clock clock,
      RequestMemory memory,
      @Nullable ReadBuffers readBuffers,
      int maxFrame) {
    this.readBuffers = readBuffers;
    this.arrival = new Progress(clock);
    this.connection = connection;
    this.memory = memory;
    this.maxFrame = maxFrame;
  }

  /// Sets the sizes of the smallest and the largest frame from now on.
  void limit(int newMinFrame, int newMaxFrame) {
    minFrame = newMinFrame;
    maxFrame = newMaxFrame;
  }

  /// Waits for the next frame. Returns null at the end of the stream. The bytes are valid until
  /// [#release].
  ///
  /// Throws [FramingException] for a length that is too small or too large, and `EOFException` if
  /// the stream ends inside a frame.
  @Nullable ByteBuffer next() throws IOException, InterruptedException {
    if (!fillTo(Integer.BYTES)) {
      return null;
    }
    int size = input.getInt(input.position());
    if (size < minFrame || size > maxFrame) {
      throw new FramingException(
          ForeignProtocol.describe(size)
              .orElse("a frame of " + size + " bytes; allowed are " + minFrame + " to " + maxFrame),
          size);
    }
    input.position(input.position() + Integer.BYTES);
    if (input.remaining() >= size) {
      return inPlace(size);
    }
    arrival.begin();
    if (readBuffers != null && size > input.capacity() && size <= ReadBuffers.BYTES) {
      input = readBuffers.take().put(input).flip();
    }
    ByteBuffer frame = size <= input.capacity() ? inPlace(size) : large(size);
    arrival.end();
    return frame;
  }

  /// Whether the last frame is in the read buffer, and no bytes had arrived after it when it was
  /// read.
  boolean isDrained() {
    return owned == null && !input.hasRemaining();
  }

  /// Whether [#next] will return a request of this API without reading or failing.
  boolean hasArrived(short apiId) {
    int at = input.position();
    int following = input.remaining() - Integer.BYTES;
    if (following < MIN_REQUEST) {
      return false;
    }
    int size = input.getInt(at);
    return size >= MIN_REQUEST
        && size <= Math.min(following, maxFrame)
        && input.getShort(at + Integer.BYTES) == apiId;
  }

  /// Releases all memory. Nothing is read after this.
  void close() {
    release();
    if (readBuffers != null && input.capacity() == ReadBuffers.BYTES) {
      ByteBuffer large = input;
      input = NO_INPUT;
      readBuffers.giveBack(large);
    }
  }

  /// Releases the last frame.
  void release() {
    ByteBuffer used = owned;
    if (used != null) {
      owned = null; // first: a buffer that is released twice would serve two requests at once
      memory.release(used);
    }
  }

  /// Whether a frame has stalled midway for longer than `stallNanos`.
  boolean isStalled(long now, long stallNanos) {
    return arrival.isStalled(now, stallNanos);
  }

  private ByteBuffer inPlace(int size) throws IOException {
    if (!fillTo(size)) {
      throw new EOFException("the stream ended inside a frame of " + size + " bytes");
    }
    ByteBuffer frame = input.slice(input.position(), size);
    input.position(input.position() + size);
    return frame;
  }

  private ByteBuffer large(int size) throws IOException, InterruptedException {
    arrival.end(); // waiting for memory is not the client's fault
    ByteBuffer buffer = memory.acquire(Math.min(size, FIRST_ALLOCATION));
    owned = buffer;
    arrival.begin();
    buffer.put(input);
    while (buffer.position() < size) {
      if (!buffer.hasRemaining()) {
        arrival.end();
        buffer = memory.grow(buffer, (int) Math.min(size, 2L * buffer.capacity()));
        owned = buffer;
        arrival.begin();
      }
      buffer.limit(Math.min(size, buffer.capacity()));
      int count = connection.read(buffer);
      if (count < 0) {
        throw new EOFException("the stream ended inside a frame of " + size + " bytes");
      }
      arrival.moved(count);
      buffer.limit(buffer.capacity());
    }
    return buffer.flip();
  }

  /// Makes `count` bytes available in [#input]. Returns false if the stream ends before the first.
  private boolean fillTo(int count) throws IOException {
    if (input.remaining() >= count) {
      return true;
    }
    input.compact();
    try {
      while (input.position() < count) {
        int read = connection.read(input);
        if (read < 0) {
          if (input.position() == 0 && !arrival.isInProgress()) {
            return false;
          }
          throw new EOFException("the stream ended inside a frame");
        }
        if (arrival.isInProgress()) {
          arrival.moved(read);
        }
      }
    } finally {
      input.flip();
    }
    return true;
  }
}
