package io.millrace.storage.segment;

import io.millrace.storage.file.LogNames;
import java.io.IOException;
import java.nio.file.Path;

/// An index file does not match its segment. It is rebuilt from the segment.
public final class CorruptIndexException extends IOException {
  private static final long serialVersionUID = 1L;

  private final long segmentOffset;

  public CorruptIndexException(long segmentOffset, String message) {
    super(message);
    this.segmentOffset = segmentOffset;
  }

  /// @param problem continues a sentence that begins with the path
  CorruptIndexException(Path index, String problem) {
    super(index + " " + problem);
    this.segmentOffset = LogNames.offsetIn(String.valueOf(index.getFileName()));
  }

  /// The base offset of the segment.
  public long segmentOffset() {
    return segmentOffset;
  }
}
