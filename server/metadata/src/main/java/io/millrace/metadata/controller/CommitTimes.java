package io.millrace.metadata.controller;

/// The total time that appends took to commit.
///
/// @param count the number of appends
public record CommitTimes(long count, long nanos) {
  static final CommitTimes NONE = new CommitTimes(0, 0);

  CommitTimes plus(long more) {
    return new CommitTimes(count + 1, nanos + more);
  }

  /// The difference from an earlier reading.
  public CommitTimes minus(CommitTimes earlier) {
    return new CommitTimes(count - earlier.count, nanos - earlier.nanos);
  }

  public double averageMs() {
    return count == 0 ? 0 : nanos / 1e6 / count;
  }
}
