package io.millrace.storage.file;

/// The offsets from `from` (inclusive) to `to` (exclusive).
public record OffsetRange(long from, long to) {
  public boolean isEmpty() {
    return from >= to;
  }

  @Override
  public String toString() {
    return to - from == 1 ? Long.toString(from) : from + "-" + (to - 1);
  }
}
