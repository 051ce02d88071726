package io.millrace.tiering.upload;

/// An extent to write.
///
/// @param to where it ends, unless an append is full before
/// @param bytes its expected size
record Job(Source source, long from, long to, long bytes) {
  /// Where the batches come from.
  enum Source {
    /// The log, after the end of the archive.
    APPEND,
    /// The log, which must have exactly what the replaced extents have.
    COPY,
    /// The log, from which compaction has removed records since they were uploaded.
    COMPACTED,
    /// The log, in place of extents that the store has lost.
    REPAIR,

    /// The extents that are replaced.
    STORE,
    /// One extent, and the log for the offsets that were lost before its upload.
    FILL,
    /// One skipped extent, byte for byte. Without its lost markers, its batches would give a wrong
    /// index.
    VERBATIM
  }

  /// Whether the local log can tell the producers at its beginning, if the store cannot.
  boolean hasLocalProducers() {
    return source == Source.APPEND || source == Source.REPAIR;
  }
}
