package io.millrace.replication;

/// Bounds the records of one partition that a stream has sent and its follower has not reported as
/// stored. Until the first report, the window allows one response.
final class StreamWindow {
  private long maxBytes = 1;

  /// The unreported bytes, in two groups by the offset at which they end. So the count is at most
  /// twice too high, and needs no entry for each response.
  private long olderEnd;

  private long olderBytes;
  private long newerEnd;
  private long newerBytes;

  boolean isOpen() {
    return olderBytes + newerBytes < maxBytes;
  }

  void onSent(long endOffset, int bytes) {
    if (olderBytes == 0) {
      olderEnd = endOffset;
      olderBytes = bytes;
    } else {
      newerEnd = endOffset;
      newerBytes += bytes;
    }
  }

  void onReport(long storedOffset, long windowBytes) {
    maxBytes = windowBytes;
    while (olderBytes > 0 && storedOffset >= olderEnd) {
      olderEnd = newerEnd;
      olderBytes = newerBytes;
      newerBytes = 0;
    }
  }
}
