package io.millrace.listeners.net;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// The off-heap memory for requests in flight. Buffers are reused.
///
/// While it is used up, [#acquire] waits: the connection is not read, and TCP applies backpressure
/// to the client. A request larger than the whole capacity is admitted when no other is in memory.
/// One request at a time may grow beyond the capacity: if all growing requests waited, none would
/// ever complete.
///
/// The JVM may have less memory than the capacity, because there are other off-heap buffers. A
/// failed allocation also waits for memory. If no other request will release any, because there is
/// none or all are waiting to grow, the request gets an `OutOfMemoryError`: its connection is
/// closed, and the others continue.
///
/// Requests that are expected to be handled slowly share half of the capacity ([#acquireForSlow]).
/// So the producers of an overloaded disk leave room for the other clients.
///
/// Small buffers have power-of-two sizes, and up to [#KEPT_BYTES] of them are pooled for later
/// requests. All others are freed at once. Left to the garbage collector, they would occupy memory
/// that is counted as free.
public final class RequestMemory {
  private static final int SMALLEST = 16 * 1024;
  private static final int LARGEST_KEPT = 2 * 1024 * 1024;
  private static final long KEPT_BYTES = 16L * 1024 * 1024;
  private static final int CLASSES = 32;

  /// Creates a buffer that is freed with its arena.
  @FunctionalInterface
  interface Allocator {
    ByteBuffer allocate(Arena arena, int bytes);
  }

  private final long capacity;
  private final Allocator allocator;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition released = lock.newCondition();
  private final Condition shortage = lock.newCondition();

  @GuardedBy("lock")
  private int waiting;

  /// The sizes of the requests that wait for their first buffer, in the order of their arrival.
  @GuardedBy("lock")
  private final TreeMap<Long, Integer> queue = new TreeMap<>();

  /// The tickets of the requests that wait in [#acquireForSlow].
  @GuardedBy("lock")
  private final TreeSet<Long> slowQueue = new TreeSet<>();

  @GuardedBy("lock")
  private final Set<ByteBuffer> slowBuffers = Collections.newSetFromMap(new IdentityHashMap<>());

  @GuardedBy("lock")
  private long slowBytes;

  @GuardedBy("lock")
  private long nextTicket;

  @GuardedBy("lock")
  private final ArrayDeque<ByteBuffer>[] kept;

  @GuardedBy("lock")
  private long keptBytes;

  @GuardedBy("lock")
  private long heldBytes;

  /// Held by requests that have waited in [#grow] since memory was last released.
  @GuardedBy("lock")
  private long stuckBytes;

  @GuardedBy("lock")
  private long releaseCount;

  /// The arena that frees each buffer.
  @GuardedBy("lock")
  private final IdentityHashMap<ByteBuffer, Arena> arenas = new IdentityHashMap<>();

  /// The one buffer that may grow beyond the capacity.
  @GuardedBy("lock")
  private @Nullable ByteBuffer overdraft;

  /// `capacity` in bytes.
  public RequestMemory(long capacity) {
    this(capacity, (arena, bytes) -> arena.allocate(bytes).asByteBuffer());
  }

  /// Gets its buffers from `allocator`, which throws an `OutOfMemoryError` if there is no memory.
  @SuppressWarnings({"unchecked", "rawtypes"}) // an array of generics
  RequestMemory(long capacity, Allocator allocator) {
    this.capacity = capacity;
    this.allocator = allocator;
    this.kept = new ArrayDeque[CLASSES];
    for (int i = 0; i < CLASSES; i++) {
      kept[i] = new ArrayDeque<>();
    }
  }

  /// Waits for memory and returns a cleared buffer of at least `size` bytes.
  public ByteBuffer acquire(int size) throws InterruptedException {
    return Objects.requireNonNull(acquire(size, () -> false));
  }

  /// Returns null if the request is aborted, which a waiting one notices at the next [#wake].
  @Nullable ByteBuffer acquire(int size, BooleanSupplier isAborted) throws InterruptedException {
    lock.lock();
    try {
      return acquireInTurn(capacityFor(size), isAborted);
    } finally {
      lock.unlock();
    }
  }

  /// Like [#acquire], for a request that will probably hold its buffer for long. Such requests get
  /// theirs in the order of arrival.
  @Nullable ByteBuffer acquireForSlow(int size, BooleanSupplier isAborted)
      throws InterruptedException {
    int bytes = capacityFor(size);
    lock.lock();
    try {
      return acquireFromSlowShare(bytes, isAborted);
    } finally {
      lock.unlock();
    }
  }

  @GuardedBy("lock")
  private @Nullable ByteBuffer acquireFromSlowShare(int bytes, BooleanSupplier isAborted)
      throws InterruptedException {
    long ticket = nextTicket++;
    slowQueue.add(ticket);
    try {
      while (slowQueue.first() != ticket || (slowBytes > 0 && slowBytes + bytes > capacity / 2)) {
        if (isAborted.getAsBoolean()) {
          return null;
        }
        awaitRelease(0);
      }
      ByteBuffer buffer = acquireInTurn(bytes, isAborted);
      if (buffer != null) {
        slowBuffers.add(buffer);
        slowBytes += bytes;
      }
      return buffer;
    } finally {
      slowQueue.remove(ticket);
      if (!slowQueue.isEmpty()) {
        wake();
      }
    }
  }

  @GuardedBy("lock")
  private @Nullable ByteBuffer acquireInTurn(int bytes, BooleanSupplier isAborted)
      throws InterruptedException {
    long ticket = nextTicket++;
    try {
      while (!isAborted.getAsBoolean()) {
        boolean fits = heldBytes == 0 || heldBytes + bytes + reservedBefore(ticket) <= capacity;
        ByteBuffer buffer = fits ? take(bytes, 0) : null;
        if (buffer != null) {
          return buffer;
        }
        queue.put(ticket, bytes);
        awaitRelease(0);
      }
      return null;
    } finally {
      if (queue.remove(ticket) != null && queue.lowerKey(ticket) == null) {
        wake();
      }
    }
  }

  /// The request that has waited longest has room reserved, or smaller ones would take each
  /// released buffer.
  @GuardedBy("lock")
  private long reservedBefore(long ticket) {
    Map.Entry<Long, Integer> oldest = queue.firstEntry();
    return oldest == null || oldest.getKey() == ticket
        ? 0
        : Math.min(oldest.getValue(), capacity / 4);
  }

  /// Makes the waiting requests check their conditions again.
  void wake() {
    lock.lock();
    try {
      stuckBytes = 0;
      releaseCount++;
      released.signalAll();
    } finally {
      lock.unlock();
    }
  }

  /// Exchanges a full buffer for one of at least `size` bytes that begins with the same bytes;
  /// waits if memory is used up and another request is growing already.
  public ByteBuffer grow(ByteBuffer full, int size) throws InterruptedException {
    return Objects.requireNonNull(grow(full, size, () -> false));
  }

  /// Returns null if the request is aborted. The caller then still owns `full`.
  @SuppressWarnings("ReferenceEquality") // buffers are compared by identity, not by content
  @Nullable ByteBuffer grow(ByteBuffer full, int size, BooleanSupplier isAborted)
      throws InterruptedException {
    int bytes = capacityFor(size);
    ByteBuffer larger = null;
    lock.lock();
    try {
      while (larger == null) {
        if (isAborted.getAsBoolean()) {
          return null;
        }
        boolean isOver = heldBytes + bytes > capacity;
        boolean mustWait = isOver && overdraft != null && overdraft != full;
        larger = mustWait ? null : take(bytes, full.capacity());
        if (larger == null) {
          awaitRelease(full.capacity());
        } else if (isOver) {
          overdraft = larger;
        }
      }
    } finally {
      lock.unlock();
    }
    larger.put(full.flip());
    release(full);
    return larger;
  }

  /// Releases a buffer from [#acquire] or [#grow]. Neither it nor its slices may be used
  /// afterwards.
  @SuppressWarnings("ReferenceEquality") // as in grow
  public void release(ByteBuffer buffer) {
    int bytes = buffer.capacity();
    lock.lock();
    try {
      if (buffer == overdraft) {
        overdraft = null;
      }
      if (slowBytes > 0 && slowBuffers.remove(buffer)) {
        slowBytes -= bytes;
      }
      if (bytes <= LARGEST_KEPT && keptBytes + bytes <= KEPT_BYTES) {
        kept[sizeClass(bytes)].push(buffer);
        keptBytes += bytes;
      } else {
        free(buffer);
      }
      heldBytes -= bytes;
      wake();
    } finally {
      lock.unlock();
    }
  }

  /// Waits until a request releases memory. The caller's request holds `ownBytes` meanwhile.
  @GuardedBy("lock")
  private void awaitRelease(int ownBytes) throws InterruptedException {
    if (ownBytes > 0 && stuckBytes + ownBytes == heldBytes) {
      throw new OutOfMemoryError("All requests that hold memory wait for more");
    }
    stuckBytes += ownBytes;
    waiting++;
    shortage.signalAll();
    try {
      for (long before = releaseCount; releaseCount == before; ) {
        released.await();
      }
    } finally {
      waiting--;
    }
  }

  /// Waits until a request waits for memory.
  void awaitShortage() throws InterruptedException {
    lock.lock();
    try {
      while (waiting == 0) {
        shortage.await();
      }
    } finally {
      lock.unlock();
    }
  }

  long capacity() {
    return capacity;
  }

  /// Bytes that requests hold now.
  public long heldBytes() {
    lock.lock();
    try {
      return heldBytes;
    } finally {
      lock.unlock();
    }
  }

  /// A buffer of exactly `bytes` bytes. Null if there is no memory and a request other than the
  /// caller's, which holds `ownBytes`, will release some.
  @GuardedBy("lock")
  private @Nullable ByteBuffer take(int bytes, int ownBytes) {
    ByteBuffer buffer = bytes <= LARGEST_KEPT ? kept[sizeClass(bytes)].poll() : null;
    if (buffer != null) {
      keptBytes -= bytes;
      heldBytes += bytes;
      return buffer.clear();
    }
    try {
      buffer = allocate(bytes);
    } catch (OutOfMemoryError e) {
      freeKept();
      if (heldBytes > ownBytes) {
        return null;
      }
      buffer = allocate(bytes);
    }
    heldBytes += bytes;
    return buffer;
  }

  @GuardedBy("lock")
  @SuppressWarnings("MustBeClosedChecker") // `free` closes it
  private ByteBuffer allocate(int bytes) {
    Arena arena = Arena.ofShared();
    try {
      ByteBuffer buffer = allocator.allocate(arena, bytes);
      arenas.put(buffer, arena);
      return buffer;
    } catch (OutOfMemoryError e) {
      arena.close();
      throw e;
    }
  }

  @GuardedBy("lock")
  private void freeKept() {
    for (ArrayDeque<ByteBuffer> ofClass : kept) {
      ofClass.forEach(this::free);
      ofClass.clear();
    }
    keptBytes = 0;
  }

  @GuardedBy("lock")
  private void free(ByteBuffer buffer) {
    Objects.requireNonNull(arenas.remove(buffer), "the buffer does not belong to this pool")
        .close();
  }

  private static int capacityFor(int size) {
    if (size > 1 << 30) {
      throw new IllegalArgumentException("a request of " + size + " bytes is over 1 GiB");
    }
    return size <= LARGEST_KEPT ? 1 << sizeClass(size) : size;
  }

  private static int sizeClass(int size) {
    return Integer.SIZE - Integer.numberOfLeadingZeros(Math.max(size, SMALLEST) - 1);
  }
}
