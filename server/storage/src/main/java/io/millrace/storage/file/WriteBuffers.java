package io.millrace.storage.file;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.host.Disk;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The memory outside the heap in which appended bytes wait to be written to their segments. All
/// log directories of a node share it. Chunks are allocated as the load needs them, up to a limit.
public final class WriteBuffers {
  public static final int CHUNK_BYTES = 16 << 10;

  private static final Logger LOG = LoggerFactory.getLogger(WriteBuffers.class);
  private static final int CHUNKS_PER_SLAB = 16;

  private static final int STAGING_BYTES = 1 << 20;
  private static final int MAX_STAGING_BUFFERS = 16;
  private static final int HEAP_STAGING_BYTES = 64 << 10;

  private final BufferPool staging =
      new BufferPool(MAX_STAGING_BUFFERS, () -> ByteBuffer.allocateDirect(STAGING_BYTES));
  private final ReentrantLock lock = new ReentrantLock();

  /// The most recently used chunk is reused first, because it is likely to be in a CPU cache.
  @GuardedBy("lock")
  private final ArrayDeque<ByteBuffer> free = new ArrayDeque<>();

  @GuardedBy("lock")
  private int allocated;

  @GuardedBy("lock")
  private boolean wasUsed;

  // Written under the lock.
  private volatile int maxChunks;
  private volatile int taken;

  public WriteBuffers(long maxBytes) {
    this.maxChunks = (int) Math.min(Integer.MAX_VALUE, maxBytes / CHUNK_BYTES);
  }

  public long maxBytes() {
    return (long) maxChunks * CHUNK_BYTES;
  }

  public long usedBytes() {
    return (long) taken * CHUNK_BYTES;
  }

  /// Whether three quarters are in use, so that bytes should be written before they are due.
  public boolean isScarce() {
    return taken > maxChunks - maxChunks / 4;
  }

  /// Whether half is free, so that written bytes may stay for readers.
  public boolean isAmple() {
    return taken <= maxChunks / 2;
  }

  /// Allocates memory that direct IO accepts.
  public static ByteBuffer aligned(int size) {
    return ByteBuffer.allocateDirect(
            Math.ceilDiv(size, Disk.DIRECT_BLOCK_BYTES) * Disk.DIRECT_BLOCK_BYTES
                + Disk.DIRECT_BLOCK_BYTES)
        .alignedSlice(Disk.DIRECT_BLOCK_BYTES)
        .slice(0, size);
  }

  /// Like [#aligned], but takes memory beyond the JVM's limit if that is reached, and never frees
  /// it. This is for the few buffers of a journal, which grow in the middle of an append.
  public static ByteBuffer essential(int size) {
    try {
      return aligned(size);
    } catch (OutOfMemoryError e) {
      LOG.warn(
          "The journal takes {} bytes beyond -XX:MaxDirectMemorySize, which is too small: {}",
          size,
          e.getMessage());
      return Arena.global().allocate(size, Disk.DIRECT_BLOCK_BYTES).asByteBuffer();
    }
  }

  /// Returns a buffer for one read of a file. If many are in progress, it is on the heap, and the
  /// JDK copies it again.
  public ByteBuffer takeStaging() {
    ByteBuffer pooled = staging.tryTake();
    return pooled != null ? pooled : ByteBuffer.allocate(HEAP_STAGING_BYTES);
  }

  public void releaseStaging(ByteBuffer buffer) {
    if (buffer.isDirect()) {
      staging.giveBack(buffer);
    }
  }

  /// Adds `count` chunks to `chunks`. Returns false, and adds none, if the limit does not allow it.
  public boolean take(int count, List<ByteBuffer> chunks) {
    lock.lock();
    try {
      wasUsed = true;
      if (count > maxChunks - taken || (free.size() < count && !allocate(count))) {
        return false;
      }
      for (int i = 0; i < count; i++) {
        chunks.add(free.pop());
      }
      taken = allocated - free.size();
      return true;
    } finally {
      lock.unlock();
    }
  }

  @GuardedBy("lock")
  private boolean allocate(int needed) {
    int count = Math.min(Math.max(needed, CHUNKS_PER_SLAB), maxChunks - allocated);
    ByteBuffer slab;
    try {
      slab = aligned(count * CHUNK_BYTES);
    } catch (OutOfMemoryError e) {
      // Each failed attempt takes a full collection and half a second.
      maxChunks = allocated;
      return false;
    }
    for (int i = 0; i < count; i++) {
      free.add(slab.slice(i * CHUNK_BYTES, CHUNK_BYTES));
    }
    allocated += count;
    return true;
  }

  /// Takes chunks back, and clears the list.
  public void release(List<ByteBuffer> chunks) {
    lock.lock();
    try {
      chunks.forEach(free::push);
      chunks.clear();
      taken = allocated - free.size();
    } finally {
      lock.unlock();
    }
  }

  /// Leaves all memory to the garbage collector if none was used since the last call.
  public void trimIfIdle() {
    lock.lock();
    try {
      if (!wasUsed && taken == 0) {
        free.clear();
        staging.trim();
        allocated = 0;
      }
      wasUsed = false;
    } finally {
      lock.unlock();
    }
  }
}
