package io.millrace.listeners.net;

import io.millrace.config.Budgets;
import io.millrace.host.Clock;
import io.millrace.host.Net;
import io.millrace.storage.file.BufferPool;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Splits the bytes of a connection into frames, each prefixed with a four-byte length.
///
/// Small frames stay in the read buffer, which also takes the bytes after them, so that a burst of
/// small frames costs one read. Medium-sized frames use a pooled buffer in its place, if one is
/// free. A large frame gets a buffer of its own. That of a huge one grows with the bytes that have
/// arrived, so a false length costs little memory.
///
/// Used by the task that reads the connection.
final class FrameReader {
  /// The size of a pooled read buffer, which takes several produce requests with one read.
  private static final int POOLED_BYTES = 512 * 1024;

  private static final int MAX_POOLED = 48;

  /// The smallest request: API key, version, correlation id.
  static final int MIN_REQUEST = 8;

  private static final int INPUT_SIZE = Budgets.DirectMemory.READ_BUFFER_BYTES;

  /// The first buffer of a frame above an eighth of the memory. A smaller frame gets all at once:
  /// requests that all wait to grow would get their memory one at a time, and be found stalled one
  /// at a time.
  private static final int FIRST_ALLOCATION = 2 << 20;

  /// A request that takes longer has waited, for example for a disk.
  private static final Duration SLOW_HANDLING = Duration.ofMillis(200);

  /// So many slow requests in a row are no accident, such as a garbage collection. A very slow one
  /// counts as that many.
  private static final int SLOW_STREAK = 2;

  private static final Duration VERY_SLOW_HANDLING = Duration.ofSeconds(2);

  private final Net.Connection connection;
  private volatile RequestMemory memory;
  private final @Nullable BufferPool readBuffers;
  private int minFrame = MIN_REQUEST;
  private int maxFrame;
  private final ByteBuffer small = ByteBuffer.allocateDirect(INPUT_SIZE).limit(0);
  private ByteBuffer input = small;

  /// Whether the last [#readAvailable] got more than the small buffer takes.
  private boolean isBulky;

  /// Whether it has filled the read buffer.
  private boolean isFull;

  /// The buffer of the last frame, if it has one of its own.
  private @Nullable ByteBuffer owned;

  /// Where that buffer comes from. Any task may read this.
  private volatile @Nullable RequestMemory lender;

  /// The size of that buffer, and when it was acquired. Any task may read these.
  private volatile int ownedBytes;

  private volatile long acquiredNanos;

  /// The time that the client took to fill the earlier, smaller buffers of this frame.
  private volatile long earlierNanos;

  /// When the last frame with a buffer of its own was complete.
  private long filledNanos;

  /// How many of the last such frames were handled slowly. The next probably goes to the same disk.
  private int slowCount;

  private volatile boolean awaitsMemory;
  private volatile boolean isAborted;

  private final Clock clock;

  /// The progress of the frame that is arriving.
  private final Progress arrival;

  /// @param readBuffers null if the read buffer stays small
  FrameReader(
      Net.Connection connection,
      Clock clock,
      RequestMemory memory,
      @Nullable BufferPool readBuffers,
      int maxFrame) {
    this.readBuffers = readBuffers;
    this.clock = clock;
    this.arrival = new Progress(clock);
    this.connection = connection;
    this.memory = memory;
    this.maxFrame = maxFrame;
  }

  /// Takes the buffers of later frames from other memory.
  void use(RequestMemory other) {
    memory = other;
  }

  boolean holds(RequestMemory some) {
    return lender == some;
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
    if (input.remaining() < Integer.BYTES) {
      shrink();
    }
    arrival.end();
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
    long total = (long) Integer.BYTES + size;
    if (input.remaining() >= total) {
      return inPlace(size);
    }
    arrival.begin();
    ByteBuffer frame = tryMakeRoom(total) ? inPlace(size) : large(size);
    arrival.end();
    return frame;
  }

  /// Whether the last frame is in the read buffer, and no bytes had arrived after it when it was
  /// read.
  boolean isDrained() {
    return owned == null && !input.hasRemaining();
  }

  /// Whether the last frame is in the read buffer, so that [#unread] takes it.
  boolean isInPlace() {
    return owned == null;
  }

  /// Makes the last frame the next one again.
  void unread(ByteBuffer frame) {
    input.position(input.position() - frame.capacity() - Integer.BYTES);
  }

  /// Reads from a connection that a poller watches. Returns the number of bytes; -1 at the end of
  /// the stream.
  int readAvailable() throws IOException {
    if (isBulky) {
      var _ = tryMakeRoom(POOLED_BYTES);
    }
    compact();
    try {
      int count = input.hasRemaining() ? connection.read(input) : 0;
      isBulky = input.position() >= INPUT_SIZE;
      if (arrival.isInProgress()) {
        arrival.moved(count);
      }
      isFull = !input.hasRemaining();
      return count;
    } finally {
      input.flip();
    }
  }

  boolean hasBufferedInput() {
    return connection.hasBufferedInput();
  }

  /// Returns the next frame if it has arrived whole, and its size is allowed.
  @Nullable ByteBuffer poll() throws IOException {
    int size = input.remaining() < Integer.BYTES ? -1 : input.getInt(input.position());
    if (size < minFrame || size > Math.min(maxFrame, input.remaining() - Integer.BYTES)) {
      return null;
    }
    if (arrival.isInProgress()) {
      arrival.end();
    }
    return inPlace(size);
  }

  /// Prepares to wait for a poller, after [#poll] has returned null. Returns false if only [#next]
  /// can continue.
  boolean tryPause() {
    if (isFull && hasBufferedInput()) {
      return false;
    } else if (input.remaining() < Integer.BYTES) {
      shrink();
      return true;
    }
    if (!arrival.isInProgress()) {
      arrival.begin();
    }
    int size = input.getInt(input.position());
    return size >= minFrame && size <= maxFrame && tryMakeRoom((long) Integer.BYTES + size);
  }

  /// Returns whether the read buffer takes that many bytes, after exchanging it if necessary.
  private boolean tryMakeRoom(long bytes) {
    if (readBuffers != null && bytes > input.capacity() && bytes <= POOLED_BYTES) {
      ByteBuffer larger = readBuffers.tryTake();
      input = larger == null ? input : larger.put(input).flip();
    }
    return bytes <= input.capacity();
  }

  private void shrink() {
    if (readBuffers != null && input.capacity() == POOLED_BYTES) {
      ByteBuffer large = input;
      input = small.clear().put(large).flip();
      readBuffers.giveBack(large);
    }
  }

  /// Prepares the read buffer for a read, without copying a partial frame onto itself.
  private void compact() {
    if (input.position() == 0) {
      input.position(input.limit()).limit(input.capacity());
    } else {
      input.compact();
    }
  }

  /// Releases all memory. Nothing is read after this.
  void close() {
    release();
    input.limit(0);
    shrink();
  }

  /// Releases the last frame.
  void release() {
    ByteBuffer used = owned;
    if (used != null) {
      owned = null; // first: a buffer that is released twice would serve two requests at once
      RequestMemory from = Objects.requireNonNull(lender);
      lender = null;
      noteHandled(clock.nanos() - filledNanos);
      from.release(used);
    }
  }

  private void noteHandled(long nanos) {
    if (nanos > VERY_SLOW_HANDLING.toNanos()) {
      slowCount = SLOW_STREAK;
    } else {
      slowCount = nanos > SLOW_HANDLING.toNanos() ? Math.min(slowCount + 1, SLOW_STREAK) : 0;
    }
  }

  /// Whether a frame has stalled midway for longer than `stallNanos`.
  boolean isStalled(long now, long stallNanos) {
    return arrival.isStalled(now, stallNanos);
  }

  private ByteBuffer inPlace(int size) throws IOException {
    if (!fillTo(Integer.BYTES + size)) {
      throw new EOFException("the stream ended inside a frame of " + size + " bytes");
    }
    ByteBuffer frame = input.slice(input.position() + Integer.BYTES, size);
    input.position(input.position() + Integer.BYTES + size);
    return frame;
  }

  private ByteBuffer large(int size) throws IOException, InterruptedException {
    var _ = fillTo(INPUT_SIZE); // so that a length alone takes no shared memory
    ByteBuffer buffer =
        nextBuffer(size <= memory.capacity() / 8 ? size : Math.min(size, FIRST_ALLOCATION));
    buffer.put(input.position(input.position() + Integer.BYTES));
    shrink();
    while (buffer.position() < size) {
      if (!buffer.hasRemaining()) {
        buffer = nextBuffer((int) Math.min(size, 2L * buffer.capacity()));
      }
      buffer.limit(Math.min(size, buffer.capacity()));
      int count = connection.read(buffer);
      if (count < 0) {
        throw new EOFException("the stream ended inside a frame of " + size + " bytes");
      }
      arrival.moved(count);
      buffer.limit(buffer.capacity());
    }
    filledNanos = clock.nanos();
    return buffer.flip();
  }

  /// Waits for the first buffer of a large frame, or for a larger one.
  private ByteBuffer nextBuffer(int bytes) throws IOException, InterruptedException {
    arrival.end(); // waiting for memory is not the client's fault
    earlierNanos = owned == null ? 0 : earlierNanos + clock.nanos() - acquiredNanos;
    awaitsMemory = true;
    ByteBuffer buffer = owned == null ? acquire(bytes) : memory.grow(owned, bytes, () -> isAborted);
    awaitsMemory = false;
    if (buffer == null) {
      throw new ClosedChannelException();
    }
    lender = memory;
    owned = buffer;
    ownedBytes = buffer.capacity();
    acquiredNanos = clock.nanos();
    arrival.begin();
    return buffer;
  }

  private @Nullable ByteBuffer acquire(int bytes) throws InterruptedException {
    return slowCount == SLOW_STREAK
        ? memory.acquireForSlow(bytes, () -> isAborted)
        : memory.acquire(bytes, () -> isAborted);
  }

  /// Ends a wait for memory, because the connection is closed. Any task may call this.
  void abort() {
    isAborted = true;
    if (awaitsMemory) {
      memory.wake();
    }
  }

  /// The buffer of a frame that is still arriving.
  ///
  /// @param ageNanos how long the client has been sending it, without the waits for memory
  record Filling(int bytes, long ageNanos) {}

  /// Empty unless an incomplete frame has a buffer of `some`.
  Optional<Filling> filling(RequestMemory some) {
    boolean isArriving = arrival.isInProgress();
    return holds(some) && (isArriving || awaitsMemory)
        ? Optional.of(
            new Filling(
                ownedBytes, earlierNanos + (isArriving ? clock.nanos() - acquiredNanos : 0)))
        : Optional.empty();
  }

  /// Makes `count` bytes available in [#input]. Returns false if the stream ends before the first.
  private boolean fillTo(int count) throws IOException {
    if (input.remaining() >= count) {
      return true;
    }
    compact();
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

  /// Creates the read buffers of a server. A connection holds one only while it has bytes in it.
  static BufferPool newPool() {
    return new BufferPool(MAX_POOLED, () -> ByteBuffer.allocateDirect(POOLED_BYTES));
  }
}
