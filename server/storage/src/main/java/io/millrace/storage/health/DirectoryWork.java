package io.millrace.storage.health;

/// Counters of the work in a log directory since it was opened.
///
/// @param flushes flush rounds, each of which makes all earlier appends durable
/// @param flushNanos the total time of these rounds
/// @param journalNanos the part of that time spent in journal writes
/// @param compactedBytes the bytes read by compaction
/// @param freedBytes the bytes freed by compaction
/// @param checkedBytes the bytes read to detect damage
public record DirectoryWork(
    long flushes,
    long flushNanos,
    long journalNanos,
    long compactedBytes,
    long freedBytes,
    long checkedBytes) {
  public static final DirectoryWork NONE = new DirectoryWork(0, 0, 0, 0, 0, 0);

  public static DirectoryWork flushed(long nanos) {
    return new DirectoryWork(1, nanos, 0, 0, 0, 0);
  }

  public static DirectoryWork journaled(long nanos) {
    return new DirectoryWork(0, 0, nanos, 0, 0, 0);
  }

  public static DirectoryWork compacted(long bytesBefore, long bytesAfter) {
    return new DirectoryWork(0, 0, 0, bytesBefore, bytesBefore - bytesAfter, 0);
  }

  public static DirectoryWork checked(long bytes) {
    return new DirectoryWork(0, 0, 0, 0, 0, bytes);
  }

  public DirectoryWork plus(DirectoryWork more) {
    return new DirectoryWork(
        flushes + more.flushes,
        flushNanos + more.flushNanos,
        journalNanos + more.journalNanos,
        compactedBytes + more.compactedBytes,
        freedBytes + more.freedBytes,
        checkedBytes + more.checkedBytes);
  }
}
