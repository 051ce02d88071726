package io.millrace.storage.offline;

import io.millrace.host.Disk;
import io.millrace.protocol.record.RecordBatches;
import io.millrace.storage.file.BatchHeader;
import io.millrace.storage.file.LogNames;
import io.millrace.storage.producer.LogFiles;
import io.millrace.storage.segment.SegmentScanner;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;

/// Reads the segments of a log as they are on disk, checks every batch, and continues after
/// unreadable parts. Changes nothing.
final class LogScan {
  /// Bytes of a segment that are not valid batches.
  ///
  /// @param fromOffset the offset after the batches before them
  /// @param toOffset the next readable offset; -1 if there is none
  /// @param isOldFormat whether they look like the messages that Kafka wrote before version 0.11
  record Unreadable(
      long segment, int position, long fromOffset, long toOffset, boolean isOldFormat) {}

  interface Visitor {
    /// Returns whether to read the segment that begins at `baseOffset`.
    boolean segment(long baseOffset, Disk.File file) throws IOException;

    /// Receives a valid batch as a [SegmentScanner.Visitor] does.
    void batch(ByteBuffer window, int at, int position, int sizeInBytes) throws IOException;

    void unreadable(Unreadable bytes) throws IOException;
  }

  private final Disk disk;
  private final Path directory;
  private final Visitor visitor;

  /// The offset after all batches that were read.
  private long nextOffset;

  private LogScan(Disk disk, Path directory, Visitor visitor) {
    this.disk = disk;
    this.directory = directory;
    this.visitor = visitor;
  }

  /// Reads the log in a directory.
  ///
  /// @param endOffset where the log ends; `Long.MAX_VALUE` if that is unknown
  static void run(Disk disk, Path directory, long endOffset, Visitor visitor) throws IOException {
    LogScan scan = new LogScan(disk, directory, visitor);
    List<Long> segments = LogFiles.listed(disk, directory).segments();
    for (int i = 0; i < segments.size(); i++) {
      scan.read(segments.get(i), i + 1 < segments.size() ? segments.get(i + 1) : endOffset);
    }
  }

  private void read(long segment, long end) throws IOException {
    Path path = directory.resolve(LogNames.file(segment, LogNames.LOG));
    try (Disk.File file = disk.openReadOnly(path)) {
      nextOffset = Math.max(nextOffset, segment);
      if (visitor.segment(segment, file)) {
        int size = (int) Math.min(Integer.MAX_VALUE, file.size());
        read(segment, file, size, end);
      }
    }
  }

  /// Reads a segment whose offsets are below `end`. The checksum does not cover the offset of a
  /// batch, so a higher offset may be corrupt.
  private void read(long segment, Disk.File file, int size, long end) throws IOException {
    SegmentScanner scanner = new SegmentScanner(file, size);
    int position = 0;
    while (position < size) {
      int stop =
          scanner.scan(
              position,
              size,
              nextOffset,
              true,
              (window, at, start, bytes) -> {
                if (BatchHeader.lastOffset(window, at) >= end) {
                  return false;
                }
                visitor.batch(window, at, start, bytes);
                return true;
              });
      nextOffset = scanner.expectedOffset();
      if (stop == size) {
        return;
      }
      int next = scanner.nextValidBatch(stop, nextOffset);
      position = next < 0 ? size : next;
      visitor.unreadable(
          new Unreadable(
              segment,
              stop,
              nextOffset,
              next < 0 ? (end == Long.MAX_VALUE ? -1 : end) : number(file, next),
              isOldFormat(file, stop, size)));
    }
  }

  private static long number(Disk.File file, int position) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(Long.BYTES);
    file.read(bytes, position);
    return bytes.getLong(0);
  }

  /// The messages of formats 0 and 1 have offset, size and magic at the same positions.
  private static boolean isOldFormat(Disk.File file, int position, int size) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(RecordBatches.LOG_OVERHEAD + 6);
    if (file.read(bytes, position) < bytes.capacity()) {
      return false;
    }
    int length = bytes.getInt(Long.BYTES);
    byte magic = bytes.get(RecordBatches.LOG_OVERHEAD + Integer.BYTES);
    // Such a message has at least 14 bytes, and a checksum that is not zero.
    return (magic == 0 || magic == 1)
        && length >= 14
        && length <= size - position - RecordBatches.LOG_OVERHEAD
        && bytes.getInt(RecordBatches.LOG_OVERHEAD) != 0;
  }
}
