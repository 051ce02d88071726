package io.millrace.client.fetch;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/// How much a [Fetcher] has read ahead for all its partitions, and how much more it may.
final class ReadAhead {
  /// The least and the most that is read ahead of a partition. With less, large batches would come
  /// one by one.
  private static final int LEAST = 256 << 10;

  private static final int MOST = 1 << 20;

  /// What a partition of which nothing is held may have although the others have used up all: a
  /// slow reader should hold up only itself.
  private static final int ALWAYS = 16 << 10;

  private static final int MAX_AT_ONCE = 50 << 20;

  private final long limit;
  private final Runnable onRoom;

  /// How many partitions are read.
  private final AtomicInteger partitions = new AtomicInteger();

  private final AtomicLong held = new AtomicLong();

  /// @param onRoom run when there is room again
  ReadAhead(long limit, Runnable onRoom) {
    this.limit = limit;
    this.onRoom = onRoom;
  }

  void begin(int count) {
    partitions.addAndGet(count);
  }

  /// A partition is read no more.
  void end(long bytes) {
    partitions.decrementAndGet();
    release(bytes);
  }

  boolean hasRoom() {
    return held.get() < limit;
  }

  /// How much may be read ahead of a partition, and come with one answer.
  int ofPartition() {
    return hasRoom() ? Math.clamp(limit / Math.max(1, partitions.get()), LEAST, MOST) : ALWAYS;
  }

  /// How much may come with one answer in all.
  int atOnce() {
    return Math.clamp(limit - held.get(), LEAST, MAX_AT_ONCE);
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
