package io.millrace.storage.segment;

import static io.millrace.storage.file.WriteBuffers.CHUNK_BYTES;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.host.Disk;
import io.millrace.host.DiskFullException;
import io.millrace.storage.file.WriteBuffers;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The last bytes of a segment, which are in memory. They are not yet in its file, or were written
/// with direct IO and stay for readers.
///
/// Every byte of the segment is at all times in the file, below [#start], or in the chunks.
/// [#write] writes first, then moves `start`, then frees the chunks. So a reader that finds its
/// position below `start` can read the file without a lock, and never waits for a write.
final class BufferedTail {
  private static final Logger LOG = LoggerFactory.getLogger(BufferedTail.class);

  /// The value of [#start] while no bytes are in memory.
  static final int EMPTY = Integer.MAX_VALUE;

  /// The most that stays for readers after direct IO.
  static final int KEPT_BYTES = 8 << 20;

  /// A shorter run takes more time with direct IO than its pages do in the page cache.
  private static final int MIN_DIRECT_BYTES = 32 << 10;

  /// How much of a tail [#write] writes.
  enum Goal {
    /// All, and the memory is freed.
    EMPTY,
    /// All.
    ALL,
    /// The last incomplete block may stay behind.
    MOST
  }

  /// The file that the bytes go to. It is held open while there are any, so that they cannot reach
  /// a later file of the same name.
  interface Target {
    Disk.File hold() throws IOException;

    void release();

    /// Opens the file again, for direct IO. The caller closes it.
    Disk.File openDirect() throws IOException;

    /// Forces the file, unless its segment is no longer written to.
    void forceIfOpen() throws IOException;
  }

  private final Target target;
  private final WriteBuffers buffers;

  /// Held while writing to the file. Only its holder removes chunks.
  private final ReentrantLock draining = new ReentrantLock();

  /// The file for direct IO, from the first such write until the memory is emptied.
  @GuardedBy("draining")
  private Disk.@Nullable File direct;

  /// Held for copies in memory.
  private final ReentrantLock lock = new ReentrantLock();

  @GuardedBy("lock")
  private final List<ByteBuffer> chunks = new ArrayList<>(2);

  /// The position in the file of the first byte of the first chunk. It begins a block, so that
  /// blocks are aligned in memory too.
  @GuardedBy("lock")
  private int base;

  @GuardedBy("lock")
  private int end;

  @GuardedBy("lock")
  private Disk.@Nullable File file;

  /// The position of the first byte that is not in the file.
  @GuardedBy("lock")
  private int written;

  /// The end of the last append that [#write] has seen.
  @GuardedBy("lock")
  private int lastEnd;

  private volatile CacheUse cache = CacheUse.PAGE_CACHE;

  /// The position up to which the bytes have reached the disk. A direct write may not begin beyond
  /// it: a power loss would leave a hole before valid batches, which recovery takes for damage.
  @GuardedBy("lock")
  private int settled;

  /// Counts the times that the memory was emptied. The file may have been truncated then.
  private final AtomicLong generation = new AtomicLong();

  /// The position of the first byte in memory. Written under the lock, as are the next two.
  private volatile int start = EMPTY;

  /// The end of an append up to which the file is complete.
  private volatile int wholeEnd = EMPTY;

  /// The position below which bytes that readers needed are neither here nor in the page cache.
  private volatile int droppedEnd;

  /// The bytes that went to the page cache since the last force.
  private final AtomicInteger dirtyBytes = new AtomicInteger();

  /// Whether direct IO was used since [WriteBehind] has reset this.
  volatile boolean isStreaming;

  private volatile boolean lacksDirectIo;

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

  int wholeEnd() {
    return wholeEnd;
  }

  int droppedEnd() {
    return droppedEnd;
  }

  /// Copies bytes to the end of the segment, which is `position`. Returns the number of bytes that
  /// are now in memory only, or 0 if there is no memory for them.
  int append(ByteBuffer bytes, int position, CacheUse use) throws IOException {
    lock.lock();
    try {
      if (start == EMPTY) {
        file = target.hold();
        base = TailRun.blockStart(position);
        end = position;
        written = position;
        lastEnd = position;
        wholeEnd = position;
        start = position;
      } else if (position != end) {
        throw new IllegalStateException("an append at " + position + " follows bytes up to " + end);
      }
      int size = bytes.remaining();
      int missing = Math.ceilDiv(end - base + size, CHUNK_BYTES) - chunks.size();
      if (missing > 0 && !buffers.take(missing, chunks)) {
        if (start == end) {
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
      cache = use;
      return end - written;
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
  void write(Goal goal) throws IOException {
    if (start == EMPTY) {
      return;
    }
    // Only the background task waits for that, and without a lock that an append may need.
    if (goal == Goal.MOST && needsForce()) {
      target.forceIfOpen();
    }
    draining.lock();
    try {
      Disk.File open;
      TailRun run;
      int from;
      CacheUse use;
      boolean isDirect;
      lock.lock();
      try {
        open = file;
        from = written;
        isDirect = goal != Goal.EMPTY && suitsDirectIo() && TailRun.blockStart(from) <= settled;
        use = goal == Goal.EMPTY || lacksDirectIo ? CacheUse.PAGE_CACHE : cache;
        int first = (TailRun.blockStart(from) - base) / CHUNK_BYTES;
        run =
            new TailRun(
                open == null ? List.of() : List.copyOf(chunks.subList(first, chunks.size())),
                base + first * CHUNK_BYTES,
                end);
      } finally {
        lock.unlock();
      }
      if (open != null) {

        int to = isDirect ? writeBlocks(open, run, from) : from;
        if (!isDirect || goal != Goal.MOST) {
          run.write(open, to, run.end());
          dirtyBytes.addAndGet(run.end() - to);
          to = run.end();
        }
        if (noteWritten(to, run.end(), use)) {
          closeDirect();
        }
      }
    } finally {
      draining.unlock();
    }
  }

  @GuardedBy("lock")
  private boolean suitsDirectIo() {
    return cache.allowsDirectIo()
        && !lacksDirectIo
        && end - written >= MIN_DIRECT_BYTES
        && TailRun.blockStart(written) >= start;
  }

  /// Whether only bytes in the page cache keep the next run from direct IO.
  private boolean needsForce() {
    lock.lock();
    try {
      return suitsDirectIo() && TailRun.blockStart(written) > settled;
    } finally {
      lock.unlock();
    }
  }

  /// Notes that a force of the file begins. Returns what to run once it has succeeded.
  Runnable beginForce() {
    dirtyBytes.set(0);
    lock.lock();
    try {
      return settling(file == null ? 0 : written);
    } finally {
      lock.unlock();
    }
  }

  private Runnable settling(int position) {
    long begun = generation.get();
    return () -> {
      lock.lock();
      try {
        if (generation.get() == begun) {
          settled = Math.max(settled, position);
        }
      } finally {
        lock.unlock();
      }
    };
  }

  /// Writes the whole blocks of a run with direct IO, and returns their end. The beginning of the
  /// first one is written again.
  @GuardedBy("draining")
  private int writeBlocks(Disk.File open, TailRun run, int from) throws IOException {
    int first = TailRun.blockStart(from);
    int last = TailRun.blockStart(run.end());
    try {
      if (direct == null) {
        direct = target.openDirect();
      }
      run.write(direct, first, last);
      settling(last).run();
    } catch (DiskFullException e) {
      throw e;
    } catch (IOException e) {
      // If the disk has failed, this write or its force fails too.
      LOG.info(
          "{} is written through the page cache, because direct IO has failed: {}",
          open,
          e.getMessage());
      lacksDirectIo = true;
      run.write(open, first, last);
    }
    isStreaming = true;
    return last;
  }

  @GuardedBy("draining")
  private void closeDirect() {
    try {
      if (direct != null) {
        direct.close();
      }
    } catch (IOException e) {
      // The next force reports any write error.
      LOG.debug("closing {}", direct, e);
    }
    direct = null;
  }

  /// Frees the memory that is no longer needed, now that the file ends at `to`. Returns true if
  /// that was all of it.
  private boolean noteWritten(int to, int runEnd, CacheUse use) {
    lock.lock();
    try {
      written = to;
      wholeEnd = to == runEnd ? to : lastEnd;
      lastEnd = runEnd;
      int keptFrom = use.allowsDirectIo() ? TailRun.blockStart(to) : to;
      if (use == CacheUse.TAIL && buffers.isAmple()) {
        keptFrom -= KEPT_BYTES;
      } else if (use == CacheUse.TAIL) {
        keptFrom = start + Math.max(0, keptFrom - start) / 2;
        droppedEnd = keptFrom;
      }
      if (keptFrom == end) {
        clear();
      } else if (keptFrom > start) {
        start = keptFrom;
        int count = (keptFrom - base) / CHUNK_BYTES;
        buffers.release(chunks.subList(0, count));
        base += count * CHUNK_BYTES;
      }
      return start == EMPTY;
    } finally {
      lock.unlock();
    }
  }

  /// Forces the file if the page cache has `bytes` to write for it.
  void writeBackAbove(int bytes) throws IOException {
    if (dirtyBytes.get() >= bytes && cache != CacheUse.AFTER_ROLL) {
      target.forceIfOpen();
    }
  }

  /// Drops the bytes, because they cannot be written. Acknowledged ones are in the journal.
  void discard() {
    draining.lock();
    try {
      closeDirect();
      clearIfHeld();
    } finally {
      draining.unlock();
    }
  }

  private void clearIfHeld() {
    lock.lock();
    try {
      if (file != null) {
        clear();
      }
    } finally {
      lock.unlock();
    }
  }

  @GuardedBy("lock")
  private void clear() {
    generation.incrementAndGet();
    settled = 0;
    wholeEnd = EMPTY;
    start = EMPTY;
    buffers.release(chunks);
    file = null;
    target.release();
  }
}
