package io.millrace.storage.segment;

import static io.millrace.storage.file.WriteBuffers.CHUNK_BYTES;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.host.Disk;
import io.millrace.storage.file.WriteBuffers;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// The last bytes of a segment, which are in memory and not yet in its file.
///
/// Every byte of the segment is at all times in the file, below [#start], or in the chunks.
/// [#drain] writes first, then moves `start`, then frees the chunks. So a reader that finds its
/// position below `start` can read the file without a lock, and never waits for a write.
final class BufferedTail {
  /// The value of [#start] while no bytes are in memory.
  static final int EMPTY = Integer.MAX_VALUE;

  /// The file that the bytes go to. It is held open while there are any, so that they cannot reach
  /// a later file of the same name.
  interface Target {
    Disk.File hold() throws IOException;

    void release();
  }

  private final Target target;
  private final WriteBuffers buffers;

  /// Held while writing to the file. Only its holder removes chunks.
  private final ReentrantLock draining = new ReentrantLock();

  /// Held for copies in memory.
  private final ReentrantLock lock = new ReentrantLock();

  @GuardedBy("lock")
  private final List<ByteBuffer> chunks = new ArrayList<>(2);

  /// The position in the file of the first byte of the first chunk.
  @GuardedBy("lock")
  private int base;

  @GuardedBy("lock")
  private int end;

  @GuardedBy("lock")
  private Disk.@Nullable File file;

  /// The position of the first byte that is not in the file. Written under the lock.
  private volatile int start = EMPTY;

  /// Whether [WriteBehind] has this tail in its queue by age, and in its queue by size.
  volatile boolean isAging;

  volatile boolean isLong;

  BufferedTail(Target target, WriteBuffers buffers) {
    this.target = target;
    this.buffers = buffers;
  }

  int start() {
    return start;
  }

  /// Copies bytes to the end of the segment, which is `position`. Returns the number of bytes that
  /// are now in memory, or 0 if there is no memory for them.
  int append(ByteBuffer bytes, int position) throws IOException {
    lock.lock();
    try {
      if (start == EMPTY) {
        file = target.hold();
        base = position;
        end = position;
      } else if (position != end) {
        throw new IllegalStateException("an append at " + position + " follows bytes up to " + end);
      }
      int size = bytes.remaining();
      int missing = Math.ceilDiv(end - base + size, CHUNK_BYTES) - chunks.size();
      if (missing > 0 && !buffers.take(missing, chunks)) {
        if (start == EMPTY) {
          clear();
        }
        return 0;
      }
      for (int done = 0; done < size; ) {
        int at = end - base + done;
        int count = Math.min(size - done, CHUNK_BYTES - at % CHUNK_BYTES);
        chunks.get(at / CHUNK_BYTES).put(at % CHUNK_BYTES, bytes, bytes.position() + done, count);
        done += count;
      }
      end += size;
      start = Math.min(start, position);
      return end - start;
    } finally {
      lock.unlock();
    }
  }

  /// Copies bytes from `position` on until `into` is full or the segment ends. Returns their
  /// number, or -1 if the byte at `position` is not in memory.
  int read(ByteBuffer into, long position) {
    if (position < start) {
      return -1;
    }
    lock.lock();
    try {
      if (position < start) {
        return -1;
      }
      int size = Math.clamp(end - position, 0, into.remaining());
      for (int done = 0; done < size; ) {
        int at = (int) position - base + done;
        int count = Math.min(size - done, CHUNK_BYTES - at % CHUNK_BYTES);
        into.put(into.position() + done, chunks.get(at / CHUNK_BYTES), at % CHUNK_BYTES, count);
        done += count;
      }
      into.position(into.position() + size);
      return size;
    } finally {
      lock.unlock();
    }
  }

  /// Writes the bytes that are in memory now to the file. After a failure they stay in memory.
  ///
  /// @param staging joins chunks into fewer writes; null to write each by itself
  void drain(@Nullable ByteBuffer staging) throws IOException {
    if (start == EMPTY) {
      return;
    }
    draining.lock();
    try {
      Run run = run();
      if (run != null) {
        run.write(staging);
        freeUpTo(run.to());
      }
    } finally {
      draining.unlock();
    }
  }

  /// The bytes that one drain writes. Appends do not change them.
  private record Run(Disk.File file, List<ByteBuffer> chunks, int base, int from, int to) {
    void write(@Nullable ByteBuffer staging) throws IOException {
      for (int position = from; position < to; ) {
        ByteBuffer bytes = piece(position);
        if (staging != null && position + bytes.remaining() < to) {
          staging.clear();
          while (position + staging.position() < to && staging.remaining() >= CHUNK_BYTES) {
            staging.put(piece(position + staging.position()));
          }
          bytes = staging.flip();
        }
        int count = bytes.remaining();
        file.write(bytes, position);
        position += count;
      }
    }

    private ByteBuffer piece(int position) {
      int at = position - base;
      int count = Math.min(to - position, CHUNK_BYTES - at % CHUNK_BYTES);
      return chunks.get(at / CHUNK_BYTES).slice(at % CHUNK_BYTES, count);
    }
  }

  private @Nullable Run run() {
    lock.lock();
    try {
      return file == null ? null : new Run(file, List.copyOf(chunks), base, start, end);
    } finally {
      lock.unlock();
    }
  }

  private void freeUpTo(int written) {
    lock.lock();
    try {
      if (written == end) {
        clear();
        return;
      }
      start = written;
      int count = (written - base) / CHUNK_BYTES;
      buffers.release(chunks.subList(0, count));
      base += count * CHUNK_BYTES;
    } finally {
      lock.unlock();
    }
  }

  /// Drops the bytes, because they cannot be written. Acknowledged ones are in the journal.
  void discard() {
    draining.lock();
    lock.lock();
    try {
      if (file != null) {
        clear();
      }
    } finally {
      lock.unlock();
      draining.unlock();
    }
  }

  @GuardedBy("lock")
  private void clear() {
    start = EMPTY;
    buffers.release(chunks);
    file = null;
    target.release();
  }
}
