package io.millrace.ops.check;

/// Something that a cluster was asked for.
public sealed interface Seen<T> {
  /// The cluster has answered.
  record Known<T>(T value) implements Seen<T> {}

  /// The cluster has refused, or has not answered.
  record Unknown<T>(String reason) implements Seen<T> {}
}
