package io.millrace.queue.window;

import java.util.Arrays;

/// The records that wait for their delivery time, the earliest first. There may be millions, so
/// they are a binary heap in one array, not objects.
final class Schedule {
  private static final int DUE = 0;
  private static final int OFFSET = 1;
  private static final int KEY = 2;
  private static final int BYTES = 3;
  private static final int WORDS = 4;
  private static final int MIN_CAPACITY = 16;

  private long[] heap = {};
  private int size;

  int size() {
    return size;
  }

  /// The earliest delivery time; `Long.MAX_VALUE` if there is none.
  long nextDueMs() {
    return size == 0 ? Long.MAX_VALUE : heap[DUE];
  }

  void add(long dueMs, long offset, long key, int bytes) {
    if (size * WORDS == heap.length) {
      heap = Arrays.copyOf(heap, Math.max(MIN_CAPACITY, size + size / 2) * WORDS);
    }
    int index = size++;
    heap[index * WORDS + DUE] = dueMs;
    heap[index * WORDS + OFFSET] = offset;
    heap[index * WORDS + KEY] = key;
    heap[index * WORDS + BYTES] = bytes;
    while (index > 0 && isBefore(index, (index - 1) / 2)) {
      swap(index, (index - 1) / 2);
      index = (index - 1) / 2;
    }
  }

  /// Removes the earliest record.
  Run removeNext() {
    Run run = new Run(heap[OFFSET], heap[OFFSET], heap[KEY], (int) heap[BYTES]);
    swap(0, --size);
    sink(0);
    trim();
    return run;
  }

  void removeBelow(long offset) {
    int kept = 0;
    for (int index = 0; index < size; index++) {
      if (heap[index * WORDS + OFFSET] >= offset) {
        swap(index, kept++);
      }
    }
    size = kept;
    for (int index = size / 2 - 1; index >= 0; index--) {
      sink(index);
    }
    trim();
  }

  private void trim() {
    if (heap.length > Math.max(MIN_CAPACITY, 4L * size) * WORDS) {
      heap = Arrays.copyOf(heap, Math.max(MIN_CAPACITY, 2 * size) * WORDS);
    }
  }

  private void sink(int from) {
    int index = from;
    for (int child = 2 * index + 1; child < size; child = 2 * index + 1) {
      int earlier = child + 1 < size && isBefore(child + 1, child) ? child + 1 : child;
      if (!isBefore(earlier, index)) {
        return;
      }
      swap(index, earlier);
      index = earlier;
    }
  }

  private boolean isBefore(int one, int other) {
    long due = heap[one * WORDS + DUE];
    long otherDue = heap[other * WORDS + DUE];
    return due < otherDue
        || (due == otherDue && heap[one * WORDS + OFFSET] < heap[other * WORDS + OFFSET]);
  }

  private void swap(int one, int other) {
    for (int word = 0; word < WORDS; word++) {
      long value = heap[one * WORDS + word];
      heap[one * WORDS + word] = heap[other * WORDS + word];
      heap[other * WORDS + word] = value;
    }
  }

  long heapBytes() {
    return (long) Long.BYTES * heap.length;
  }
}
