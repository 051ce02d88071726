package io.millrace.schema.model;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.util.concurrent.locks.ReentrantLock;

/// The heap that the work on one key or value may take. A tree of JSON takes up to fifty times its
/// text, and a few bytes of Avro can stand for megabytes.
///
/// Work first gets a small share of the heap, which any number of threads may use at a time. If
/// that is not enough, it is done again with a quarter of the heap, by one thread at a time. So it
/// must have no side effects, and must not wait for anything.
public final class RecordMemory {
  private static final long HEAP_BYTES = Runtime.getRuntime().maxMemory();
  private static final ReentrantLock LARGE_WORK = new ReentrantLock(true);

  private final long limit;
  private long taken;
  private boolean wasExceeded;

  public RecordMemory(long limit) {
    this.limit = limit;
  }

  /// Work that accounts for its memory before it allocates it.
  public interface Work<T, E extends Exception> {
    T run(RecordMemory memory) throws E;
  }

  /// Says that a key or value needs too much memory. It may be valid.
  public static final class Exceeded extends SchemaException {
    private static final long serialVersionUID = 1;

    private Exceeded(long limit) {
      super(
          "it needs more than %d KiB of memory, which is the limit with this heap. Use smaller records, or a larger heap"
              .formatted(limit >> 10));
    }
  }

  @CanIgnoreReturnValue
  public static <T, E extends Exception> T within(Work<T, E> work) throws E {
    RecordMemory small = new RecordMemory(HEAP_BYTES / 256);
    try {
      T result = work.run(small);
      if (!small.wasExceeded) {
        return result;
      }
    } catch (Exception e) {
      if (!small.wasExceeded) {
        throw e;
      }
    }
    LARGE_WORK.lock();
    try {
      return work.run(new RecordMemory(HEAP_BYTES / 4));
    } finally {
      LARGE_WORK.unlock();
    }
  }

  public void take(long bytes) throws Exceeded {
    require(bytes);
    taken += bytes;
  }

  /// Like [#take], for memory that is needed only for a moment.
  public void require(long bytes) throws Exceeded {
    if (bytes > left()) {
      wasExceeded = true;
      throw new Exceeded(limit);
    }
  }

  public long left() {
    return limit - taken;
  }

  /// Gives back all that was taken since [#left] returned this.
  public void restore(long left) {
    taken = limit - left;
  }
}
