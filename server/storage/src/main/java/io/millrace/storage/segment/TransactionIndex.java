package io.millrace.storage.segment;

import io.millrace.host.Disk;
import io.millrace.storage.file.LogNames;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;

/// The aborted transactions whose markers are in a segment, in the order of the markers, as in
/// Kafka's `.txnindex`: version (2 bytes, 0), producer id, first and last offset, and the last
/// stable offset after the abort, 8 bytes each. A segment without any has no file.
public final class TransactionIndex {
  public static final int ENTRY_SIZE = 34;

  private static final short VERSION = 0;
  private static final int PRODUCER_ID = 2;
  private static final int FIRST_OFFSET = 10;
  private static final int LAST_OFFSET = 18;
  private static final int LAST_STABLE_OFFSET = 26;

  private static final IndexFile.Key BY_LAST_OFFSET =
      (entries, at) -> entries.getLong(at + LAST_OFFSET);

  private final IndexFile file;
  private final EntryChecksums checksums;

  public TransactionIndex(Disk disk, Path directory, long baseOffset, int fileEntries) {
    this(disk, directory, baseOffset, fileEntries, EntryChecksums.UNKNOWN);
  }

  TransactionIndex(Disk disk, Path directory, long baseOffset, int fileEntries, int checksum) {
    this.file =
        new IndexFile(
            disk, directory, baseOffset, LogNames.TRANSACTION_INDEX, ENTRY_SIZE, fileEntries);
    this.checksums = new EntryChecksums(file, checksum);
  }

  int checksum() {
    return checksums.sum();
  }

  public IndexFile file() {
    return file;
  }

  /// Adds an aborted transaction. Markers have to ascend.
  public void append(EndedTransaction aborted) throws IOException {
    ByteBuffer room = file.room();
    int at = file.nextPosition();
    room.putShort(at, VERSION);
    room.putLong(at + PRODUCER_ID, aborted.producerId());
    room.putLong(at + FIRST_OFFSET, aborted.firstOffset());
    room.putLong(at + LAST_OFFSET, aborted.markerOffset());
    room.putLong(at + LAST_STABLE_OFFSET, aborted.lastStableOffset());
    checksums.add(room.slice(at, ENTRY_SIZE));
    file.appended();
  }

  /// Like [#append], but does nothing if the transaction is already there. Used when a log is
  /// replayed.
  public void appendIfLater(EndedTransaction aborted) throws IOException {
    int count = file.count();
    if (count == 0 || entryAt(count - 1).lastOffset() < aborted.markerOffset()) {
      append(aborted);
    }
  }

  /// Adds to `found` the transactions that overlap with the range from `fetchOffset` to
  /// `upperBound`. Returns true if transactions with later markers cannot overlap with it.
  public boolean collect(long fetchOffset, long upperBound, List<AbortedTransaction> found)
      throws IOException {
    int count = file.count();
    if (count == 0) {
      return false;
    }
    ByteBuffer entry = ByteBuffer.allocate(ENTRY_SIZE);
    long last = fetchOffset - 1;
    boolean wasBeyond = false;
    int floor = file.floor(BY_LAST_OFFSET, last, entry);
    if (floor >= 0) {
      checksums.verify(floor, entry);
    }
    for (int i = floor + 1; i < count; i++) {
      AbortedTransaction aborted = entryAt(i);
      if (aborted.lastOffset() <= last) {
        throw new CorruptIndexException(file.path(), "does not ascend at entry " + i);
      }
      last = aborted.lastOffset();
      if (aborted.firstOffset() < upperBound) {
        found.add(aborted);
      }
      // Entries of earlier versions have no checksum, so a single one does not end the search.
      boolean isBeyond = aborted.lastStableOffset() >= upperBound;
      if (isBeyond && wasBeyond) {
        return true;
      }
      wasBeyond = isBeyond;
    }
    return false;
  }

  public AbortedTransaction entryAt(int index) throws IOException {
    ByteBuffer entry = ByteBuffer.allocate(ENTRY_SIZE);
    file.read(index, entry);
    checksums.verify(index, entry);
    AbortedTransaction aborted =
        new AbortedTransaction(
            entry.getLong(PRODUCER_ID),
            entry.getLong(FIRST_OFFSET),
            entry.getLong(LAST_OFFSET),
            entry.getLong(LAST_STABLE_OFFSET));
    if (entry.getShort(0) != VERSION || aborted.firstOffset() >= aborted.lastOffset()) {
      throw new CorruptIndexException(file.path(), "has a wrong entry " + index);
    }
    return aborted;
  }

  /// Removes the entries after the first `entries` from a file, durably, as [#truncateTo] does.
  public static void cutOff(Disk disk, Path path, int entries) throws IOException {
    IndexFile.cutDurably(disk, path, (long) entries * ENTRY_SIZE);
  }

  /// Reads all entries. Throws [CorruptIndexException] or `NoSuchFileException` if they cannot be
  /// those of a segment that ends below `endOffset`.
  public void check(long baseOffset, long endOffset) throws IOException {
    long last = baseOffset - 1;
    for (int i = 0; i < file.count(); i++) {
      long next = entryAt(i).lastOffset();
      if (next <= last || next >= endOffset) {
        throw new CorruptIndexException(file.path(), "does not ascend at entry " + i);
      }
      last = next;
    }
  }

  /// Removes the transactions whose markers are at or above `offset`, durably. Otherwise a crash
  /// could silently bring them back in place of later ones. Nothing is appended to this object
  /// afterwards. Returns the checksum of the remaining entries.
  public int truncateTo(long offset) throws IOException {
    int count = file.count();
    while (count > 0 && entryAt(count - 1).lastOffset() >= offset) {
      count--;
    }
    int checksum = checksums.sumOfFirst(count);
    file.truncate(count);
    file.writePending();
    file.force();
    return checksum;
  }

  /// Reads the checksum from a file that has just been written. It stays unknown if the file cannot
  /// be read; the first use then rebuilds the index.
  public static int readChecksum(Disk disk, Path directory, long baseOffset, int entries) {
    try {
      return new TransactionIndex(disk, directory, baseOffset, entries)
          .checksums.sumOfFirst(entries);
    } catch (IOException e) {
      return EntryChecksums.UNKNOWN;
    }
  }
}
