package io.millrace.replication;

/// Bounds the records of one partition that a stream has sent and its follower has not reported as
/// stored. Until the first report, the window allows one response.
final class StreamWindow {
  private long maxBytes = 1;

  /// The unreported bytes, in two groups by the offset at which their last response begins. So the
  /// count is at most twice too high, and needs no entry for each response. The end of a response
  /// would not do: before a gap it is only an upper bound, which the follower never reports.
  private long olderStart;

  private long olderBytes;
  private long newerStart;
  private long newerBytes;

  boolean isOpen() {
    return olderBytes + newerBytes < maxBytes;
  }

  void onSent(long startOffset, int bytes) {
    if (olderBytes == 0) {
      olderStart = startOffset;
      olderBytes = bytes;
    } else {
      newerStart = startOffset;
      newerBytes += bytes;
    }
  }

  void onReport(long storedOffset, long windowBytes) {
    maxBytes = windowBytes;
    while (olderBytes > 0 && storedOffset > olderStart) {
      olderStart = newerStart;
      olderBytes = newerBytes;
      newerBytes = 0;
    }
  }
}
