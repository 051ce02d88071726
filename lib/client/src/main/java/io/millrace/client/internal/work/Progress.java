package io.millrace.client.internal.work;

import java.util.ArrayDeque;

/// Tracks a partition's committable offset while records finish out of order. Guarded by its
/// [PartitionWork].
final class Progress {
  /// A dispatched record.
  static final class Entry {
    final long offset;
    private boolean isDone;

    /// Whether the record is left for the partition's next owner.
    private boolean isLeft;

    private Entry(long offset) {
      this.offset = offset;
    }
  }

  private final ArrayDeque<Entry> open = new ArrayDeque<>();

  /// The offset after the last dispatched record.
  private long next;

  Progress(long start) {
    this.next = start;
  }

  Entry begin(long offset) {
    Entry entry = new Entry(offset);
    open.addLast(entry);
    next = offset + 1;
    return entry;
  }

  /// Records that nothing remains to dispatch before this offset.
  void skipTo(long offset) {
    next = Math.max(next, offset);
  }

  void end(Entry entry) {
    entry.isDone = true;
    while (!open.isEmpty() && open.element().isDone) {
      open.remove();
    }
  }

  void leave(Entry entry) {
    entry.isLeft = true;
  }

  boolean isAllDone() {
    return open.isEmpty();
  }

  /// Returns the first unfinished offset.
  long doneTo() {
    return open.isEmpty() ? next : open.element().offset;
  }

  /// Counts the records up to this offset that are neither done nor left for the next owner.
  int openUpTo(long offset) {
    int count = 0;
    for (Entry entry : open) {
      if (entry.offset > offset) {
        break;
      }
      count += entry.isDone || entry.isLeft ? 0 : 1;
    }
    return count;
  }
}
