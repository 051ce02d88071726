package io.millrace.storage.file;

/// The offsets from `from` (inclusive) to `to` (exclusive).
public record OffsetRange(long from, long to) {
  public boolean isEmpty() {
    return from >= to;
  }

  /// The part from `start` up to `end`, which may be empty.
  public OffsetRange within(long start, long end) {
    return new OffsetRange(Math.max(from, start), Math.min(to, end));
  }

  @Override
  public String toString() {
    return to - from == 1 ? Long.toString(from) : from + "-" + (to - 1);
  }
}
