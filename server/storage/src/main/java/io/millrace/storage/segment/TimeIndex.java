package io.millrace.storage.segment;

import io.millrace.host.Disk;
import io.millrace.storage.file.LogNames;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/// The largest timestamp of a segment up to some of its batches. An entry has 8 bytes for the
/// timestamp, and 4 bytes for the last offset of the batch that has it, relative to the base offset
/// of the segment, as in Kafka's `.timeindex`. Timestamps ascend strictly, and so do offsets.
public final class TimeIndex {
  public static final int ENTRY_SIZE = 12;

  private static final IndexFile.Key BY_TIMESTAMP = (entries, at) -> entries.getLong(at);
  private static final IndexFile.Key BY_OFFSET = (entries, at) -> entries.getInt(at + 8);

  private final long baseOffset;
  private final IndexFile file;

  /// The timestamp of the last entry, cached on first use.
  private long lastTimestamp;

  private boolean lastTimestampKnown;

  TimeIndex(Disk disk, Path directory, long baseOffset, int fileEntries) {
    this.baseOffset = baseOffset;
    this.file =
        new IndexFile(disk, directory, baseOffset, LogNames.TIME_INDEX, ENTRY_SIZE, fileEntries);
    this.lastTimestamp = -1;
    this.lastTimestampKnown = fileEntries == 0;
  }

  public IndexFile file() {
    return file;
  }

  boolean isFull(int maxBytes) {
    return file.count() >= maxBytes / ENTRY_SIZE;
  }

  /// Adds an entry if its timestamp is above the last one's. Called under the lock of the log.
  void appendIfLater(long timestamp, long offset) throws IOException {
    if (!lastTimestampKnown) {
      lastTimestamp = readLastTimestamp();
      lastTimestampKnown = true;
    }
    if (timestamp <= lastTimestamp) {
      return;
    }
    ByteBuffer room = file.room();
    int at = file.nextPosition();
    room.putLong(at, timestamp);
    room.putInt(at + 8, (int) (offset - baseOffset));
    file.appended();
    lastTimestamp = timestamp;
  }

  /// -1 if the entry is damaged or gone. The next entry may then repeat it, which misleads no
  /// search.
  private long readLastTimestamp() throws IOException {
    try {
      return entryAt(file.count() - 1).timestamp();
    } catch (CorruptIndexException | NoSuchFileException e) {
      return -1; // A reader that needs the entry reports it, and has the index rebuilt.
    }
  }

  /// The last entry with a timestamp at or below `timestamp`; [Entry#NONE] if there is none.
  public Entry floor(long timestamp) throws IOException {
    return floor(BY_TIMESTAMP, timestamp);
  }

  /// The last entry with an offset at or below `offset`; [Entry#NONE] if there is none.
  Entry floorOffset(long offset) throws IOException {
    return floor(BY_OFFSET, offset - baseOffset);
  }

  private Entry floor(IndexFile.Key key, long target) throws IOException {
    if (file.count() == 0) {
      return Entry.NONE;
    }
    ByteBuffer entry = ByteBuffer.allocate(ENTRY_SIZE);
    int index = file.floor(key, target, entry);
    return index < 0 ? Entry.NONE : entry(index, entry);
  }

  public Entry entryAt(int index) throws IOException {
    ByteBuffer entry = ByteBuffer.allocate(ENTRY_SIZE);
    file.read(index, entry);
    return entry(index, entry);
  }

  private Entry entry(int index, ByteBuffer bytes) {
    return new Entry(index, bytes.getLong(0), baseOffset + bytes.getInt(8));
  }

  /// Entry number `index` of a time index.
  public record Entry(int index, long timestamp, long offset) {
    static final Entry NONE = new Entry(-1, -1, -1);

    public boolean isNone() {
      return index < 0;
    }
  }
}
