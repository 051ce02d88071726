package io.millrace.storage.segment;

/// Where the bytes of a segment stay for readers once they are written.
public enum CacheUse {
  PAGE_CACHE,

  /// Long runs are written with direct IO, and the last of them stay in the [BufferedTail].
  TAIL,

  /// Long runs are written with direct IO, since the log has no readers.
  NONE
}
