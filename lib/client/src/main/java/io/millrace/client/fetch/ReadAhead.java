package io.millrace.client.fetch;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/// The prefetch budget that all partitions of a [Fetcher] share.
final class ReadAhead {
  /// The minimum and maximum prefetch per partition. Below the minimum, each fetch would return
  /// only one large batch.
  private static final int MIN_PER_PARTITION = 256 << 10;

  private static final int MAX_PER_PARTITION = 1 << 20;

  /// The prefetch for a partition with an empty buffer when others have used up the budget, so that
  /// a slow reader stalls only itself.
  private static final int GUARANTEED_PER_PARTITION = 16 << 10;

  private static final int MAX_AT_ONCE = 50 << 20;

  private final long limit;
  private final Runnable onRoom;

  /// The number of partitions being fetched.
  private final AtomicInteger partitions = new AtomicInteger();

  private final AtomicLong held = new AtomicLong();

  /// @param onRoom runs when buffer space is available again
  ReadAhead(long limit, Runnable onRoom) {
    this.limit = limit;
    this.onRoom = onRoom;
  }

  void begin(int count) {
    partitions.addAndGet(count);
  }

  /// Removes a partition and releases its buffered bytes.
  void end(long bytes) {
    partitions.decrementAndGet();
    release(bytes);
  }

  boolean hasRoom() {
    return held.get() < limit;
  }

  /// Returns a partition's prefetch limit, which is also its size limit for one response.
  int ofPartition() {
    return hasRoom()
        ? Math.clamp(limit / Math.max(1, partitions.get()), MIN_PER_PARTITION, MAX_PER_PARTITION)
        : GUARANTEED_PER_PARTITION;
  }

  /// Returns the size limit for a whole response. Several brokers may respond at the same time.
  int maxResponseBytes() {
    return Math.clamp(Math.min(limit - held.get(), limit / 4), MIN_PER_PARTITION, MAX_AT_ONCE);
  }

  void take(int bytes) {
    held.addAndGet(bytes);
  }

  void release(long bytes) {
    long now = held.addAndGet(-bytes);
    if (now < limit && now + bytes >= limit) {
      onRoom.run();
    }
  }
}
