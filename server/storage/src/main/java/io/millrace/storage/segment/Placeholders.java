package io.millrace.storage.segment;

import io.millrace.storage.file.BatchHeader;
import java.nio.ByteBuffer;

/// Recognizes the batches whose offsets may be those of lost records: empty batches and replaced
/// transaction markers.
public final class Placeholders {
  private Placeholders() {}

  public static boolean isPlaceholder(ByteBuffer header, int at) {
    return BatchHeader.recordCount(header, at) <= 0 || EndMarker.isReplacement(header, at);
  }
}
