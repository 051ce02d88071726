package io.millrace.queue.window;

/// Offsets that a group will never get, or never finish as it should.
///
/// @param count how many of the offsets from `first` to `last` are affected
public record Loss(Cause cause, long count, long first, long last) {
  /// What has become of the records.
  public enum Cause {
    /// The log start offset has passed them.
    DELETED,
    /// The log has no records at these offsets, usually because it is compacted.
    MISSING,
    /// They are dead, and were gone before their dead letters could copy them.
    UNCOPIED,
    /// They are out of deliveries, in a group without a dead-letter topic.
    EXHAUSTED
  }

  /// Joins two losses with the same cause.
  public Loss plus(Loss other) {
    return new Loss(
        cause, count + other.count, Math.min(first, other.first), Math.max(last, other.last));
  }
}
