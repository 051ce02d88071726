package io.millrace.storage.recovery;

import io.millrace.host.Disk;
import io.millrace.storage.file.BadSectors;
import io.millrace.storage.producer.LogFiles;
import io.millrace.storage.segment.CorruptIndexException;
import io.millrace.storage.segment.IndexFile;
import io.millrace.storage.segment.OffsetIndex;
import io.millrace.storage.segment.Segment;
import io.millrace.storage.segment.SegmentState;
import io.millrace.storage.segment.TimeIndex;
import io.millrace.storage.segment.TransactionIndex;
import java.io.IOException;

/// Checks the index files of a log before it is opened.
final class IndexCheck {
  private IndexCheck() {}

  /// Whether both index files of a segment match the checkpoint. Indexes of sealed segments were
  /// flushed before the checkpoint recorded the segments as sealed, so comparing sizes is enough.
  /// Those of the last segment are read, and entries that came after the checkpoint are dropped.
  static boolean isUsable(Disk disk, Segment segment, SegmentState expected, boolean isLast)
      throws IOException {
    IndexFile offsets = segment.offsetIndex().file();
    IndexFile times = segment.timeIndex().file();
    try {
      return hasSize(
              disk, offsets, expected.indexEntries().offsets() * OffsetIndex.ENTRY_SIZE, isLast)
          && hasSize(disk, times, expected.indexEntries().times() * TimeIndex.ENTRY_SIZE, isLast)
          && (!isLast || ascends(segment, expected));
    } catch (CorruptIndexException e) {
      return false;
    }
  }

  /// Like [#isUsable], for the transaction index.
  static boolean isTransactionIndexUsable(
      Disk disk, Segment segment, SegmentState expected, boolean isLast) throws IOException {
    TransactionIndex index = segment.transactionIndex();
    int wanted = expected.indexEntries().transactions() * TransactionIndex.ENTRY_SIZE;
    int size = LogFiles.sizeOf(disk, index.file().path());
    if (isLast && size > wanted) {
      TransactionIndex.cutOff(disk, index.file().path(), expected.indexEntries().transactions());
    } else if (size != wanted) {
      return false;
    }
    try {
      index.check(segment.baseOffset(), segment.nextOffset(segment.end()));
      return true;
    } catch (CorruptIndexException e) {
      return false;
    }
  }

  private static boolean hasSize(Disk disk, IndexFile index, int wanted, boolean isLast)
      throws IOException {
    int size = LogFiles.sizeOf(disk, index.path());
    if (isLast && size > wanted) {
      BadSectors.change(disk, index.path(), Disk.OpenMode.EXISTING, file -> file.truncate(wanted));
      return true;
    }
    return size == wanted;
  }

  private static boolean ascends(Segment segment, SegmentState expected) throws IOException {
    long offset = expected.baseOffset() - 1;
    int position = 0;
    for (int i = 0; i < expected.indexEntries().offsets(); i++) {
      OffsetIndex.Entry entry = segment.offsetIndex().entryAt(i);
      if (entry.lastOffset() <= offset
          || entry.position() <= position
          || entry.position() >= expected.sizeInBytes()) {
        return false;
      }
      offset = entry.lastOffset();
      position = entry.position();
    }
    long timestamp = -1;
    offset = expected.baseOffset() - 1;
    for (int i = 0; i < expected.indexEntries().times(); i++) {
      TimeIndex.Entry entry = segment.timeIndex().entryAt(i);
      if (entry.timestamp() <= timestamp || entry.offset() < offset) {
        return false;
      }
      timestamp = entry.timestamp();
      offset = entry.offset();
    }
    return true;
  }
}
