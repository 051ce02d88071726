package io.millrace.storage.segment;

/// Where the bytes of a segment stay for readers once they are written.
public enum CacheUse {
  PAGE_CACHE,

  /// The page cache, without write-back: the previous segment has to reach the disk first.
  AFTER_ROLL,

  /// Long runs are written with direct IO, and the last of them stay in the [BufferedTail].
  TAIL,

  /// Long runs are written with direct IO, since the log has no readers.
  NONE;

  boolean allowsDirectIo() {
    return this == TAIL || this == NONE;
  }
}
