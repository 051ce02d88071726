package io.millrace.client.internal.work;

import java.util.ArrayDeque;

/// Up to where everything of a partition is done, although records are done in any order. Guarded
/// by its [PartitionWork].
final class Progress {
  /// A record that was handed out.
  static final class Entry {
    final long offset;
    private boolean isDone;

    /// Whether it is left to the next owner of the partition.
    private boolean isLeft;

    private Entry(long offset) {
      this.offset = offset;
    }
  }

  private final ArrayDeque<Entry> open = new ArrayDeque<>();

  /// The offset after everything that was handed out.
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

  /// Notes that there is nothing to hand out before this offset.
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

  /// The first offset that is not done.
  long doneTo() {
    return open.isEmpty() ? next : open.element().offset;
  }

  /// How many records up to this offset are neither done nor left.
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
