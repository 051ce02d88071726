package io.millrace.client.fetch;

/// Where to go on if an offset is not there: nothing was committed yet, or it was deleted
/// meanwhile.
public enum Reset {
  /// With the oldest record that is left.
  START,
  /// With the next one that comes.
  END,
  /// Nowhere: that is an error.
  FAIL
}
