package io.millrace.storage.flush;

import io.millrace.storage.checkpoint.FlushPoint;
import io.millrace.storage.segment.Segment;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;

/// The data that one flush must make durable: a log up to its end when the flush began.
///
/// @param directory the directory of the log, with the names of its files
/// @param isDirectoryNew whether the name of the directory is not durable yet
/// @param hasNewFiles whether the name of a file in it is not durable yet
/// @param segments the segments with bytes that are not durable, ascending. All but the last are
///   sealed
/// @param begin the point up to which the log was durable
/// @param end the end of the log at that moment, which is in the last segment
/// @param name the name of the directory, as the journal stores it
/// @param term the term in which the flush began
public record Unflushed(
    Path directory,
    boolean isDirectoryNew,
    boolean hasNewFiles,
    List<Segment> segments,
    FlushPoint begin,
    FlushPoint end,
    ByteBuffer name,
    FlushTerm term) {

  /// Whether the data is only bytes at the end of one segment, and no more than `mostBytes`.
  boolean isSmall(int mostBytes) {
    return !isDirectoryNew
        && !hasNewFiles
        && begin.segment() == end.segment()
        && sizeInBytes() <= mostBytes;
  }

  /// The bytes in the last segment.
  int sizeInBytes() {
    return end.position() - begin.position();
  }
}
