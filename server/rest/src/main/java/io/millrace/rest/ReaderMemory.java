package io.millrace.rest;

import io.millrace.client.error.ClientException;
import io.millrace.client.internal.record.RecordAdmission;
import io.millrace.http.HttpError;
import io.millrace.http.HttpReply;
import io.millrace.http.Limit;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/// The heap for large records that the console and HTTP read. A request has room for small ones of
/// its own. For a larger one it takes a share of this memory, before the record is decompressed.
///
/// The windows of zstd lie outside the heap, and have a budget of their own.
final class ReaderMemory {
  /// A record is decompressed, copied and written as JSON, which may take six characters a byte.
  private static final int HEAP_PER_BYTE = 16;

  /// Up to this size, a record fits into the heap that each reader has.
  private static final int SMALL_BYTES = 128 << 10;

  /// Up to this size, a window belongs to what each reader has.
  private static final int SMALL_WINDOW_BYTES = 4 << 20;

  /// The codec refuses larger ones.
  private static final int MAX_WINDOW_BYTES = 128 << 20;

  private static final Duration PATIENCE = Duration.ofSeconds(10);

  private final long maxRecordBytes;

  /// Counts kibibytes of records.
  private final Semaphore free;

  /// Counts mebibytes of windows.
  private final Semaphore freeWindows;

  ReaderMemory(long heapBytes) {
    // One record may take half of the heap for a moment, as it hardly ever needs the worst case.
    maxRecordBytes = heapBytes / 2 / HEAP_PER_BYTE;
    free = new Semaphore(permits(maxRecordBytes), true);
    freeWindows = new Semaphore((int) (Math.max(MAX_WINDOW_BYTES, heapBytes / 2) >> 20), true);
  }

  /// A record counts twice: the copies of its JSON take up to twice [#HEAP_PER_BYTE], and requests
  /// that read the same record reach that worst case together.
  private int permits(long bytes) {
    return (int) Math.ceilDiv(Math.min(2 * bytes, maxRecordBytes), 1024);
  }

  /// The share of one request, which is that of the largest record since its last release.
  final class Share implements RecordAdmission {
    private int held;

    /// Another thread may close the stream that holds them.
    private final AtomicInteger heldWindows = new AtomicInteger();

    @Override
    public @Nullable String admit(long bytes) {
      if (bytes > maxRecordBytes) {
        return "a record that takes %d bytes when decompressed. With its heap, this node reads up to %d for the console and HTTP: use 'millrace consume'"
            .formatted(bytes, maxRecordBytes);
      }
      if (bytes > SMALL_BYTES && permits(bytes) > held) {
        release(); // two requests must not wait for each other's share
        acquire(free, permits(bytes));
        held = permits(bytes);
      }
      return null;
    }

    @Override
    public void admitWindow(long bytes) {
      int before = heldWindows.getAndSet(0);
      if (before > 0) {
        freeWindows.release(before);
      }
      if (bytes > SMALL_WINDOW_BYTES) {
        int permits = (int) Math.ceilDiv(Math.min(bytes, MAX_WINDOW_BYTES), 1 << 20);
        release(); // The holders of windows may be waiting for this share.
        acquire(freeWindows, permits);
        heldWindows.addAndGet(permits);
      }
    }

    private void acquire(Semaphore from, int permits) {
      try {
        if (!from.tryAcquire(permits, PATIENCE.toMillis(), TimeUnit.MILLISECONDS)) {
          throw HttpError.temporary(
                  HttpReply.UNAVAILABLE,
                  "This node reads as many large records over HTTP as its heap allows.")
              .at(Limit.READERS);
        }
      } catch (InterruptedException e) {
        throw new ClientException.Interrupted("waiting for memory");
      }
    }

    void release() {
      if (held > 0) {
        free.release(held);
        held = 0;
      }
    }
  }
}
