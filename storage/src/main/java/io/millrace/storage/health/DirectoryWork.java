package io.millrace.storage.health;

/// Counters of the work in a log directory since it was opened.
///
/// @param flushes rounds, each of which makes everything durable that was appended before it
/// @param flushNanos how long they took altogether
/// @param journalNanos how long writes to the journal took, which are a part of that
/// @param compactedBytes what compaction has read
/// @param freedBytes by how much it has made logs smaller
/// @param checkedBytes what was read to find damage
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
