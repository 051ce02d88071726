package io.millrace.storage.segment;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// The checksums of the entries of a [TransactionIndex], for which Kafka's format has no place. A
/// wrong byte there would make aborted records readable.
///
/// Each entry has one in memory, and checkpoints keep their sum. Those of the entries that the file
/// had when it was opened are computed at its first use, and compared with that sum.
final class EntryChecksums {
  /// The sum of entries that an earlier version has left.
  static final int UNKNOWN = 0;

  private static final char[] NONE = {};

  private final IndexFile file;
  private final int openedCount;
  private volatile int openedSum;
  private volatile char @Nullable [] opened;

  /// Written under the lock of the log, before the entry is published.
  private volatile char[] appended = NONE;

  private int appendedSum;

  EntryChecksums(IndexFile file, int sum) {
    this.file = file;
    this.openedCount = file.count();
    this.openedSum = sum;
  }

  int sum() {
    return openedCount > 0 && openedSum == UNKNOWN ? UNKNOWN : openedSum + appendedSum;
  }

  /// The sum of the first `count` entries.
  int sumOfFirst(int count) throws IOException {
    int sum = 0;
    for (int i = 0; i < count; i++) {
      sum += at(i);
    }
    return sum;
  }

  private char at(int index) throws IOException {
    return index < openedCount ? opened()[index] : appended[index - openedCount];
  }

  /// Adds the entry that is about to be published.
  void add(ByteBuffer entry) {
    int index = file.count() - openedCount;
    char[] all = index < appended.length ? appended : Arrays.copyOf(appended, 2 * index + 4);
    all[index] = checksumOf(entry);
    appendedSum += all[index];
    appended = all;
  }

  /// Throws [CorruptIndexException] unless an entry is as it was written.
  void verify(int index, ByteBuffer entry) throws IOException {
    if (checksumOf(entry) != at(index)) {
      throw new CorruptIndexException(file.path(), "has a damaged entry " + index);
    }
  }

  private char[] opened() throws IOException {
    char[] all = opened;
    if (all == null) {
      all = new char[openedCount];
      int sum = 0;
      ByteBuffer entry = ByteBuffer.allocate(TransactionIndex.ENTRY_SIZE);
      for (int i = 0; i < openedCount; i++) {
        file.read(i, entry);
        all[i] = checksumOf(entry);
        sum += all[i];
      }
      if (openedSum != UNKNOWN && sum != openedSum) {
        throw new CorruptIndexException(file.path(), "has a wrong checksum");
      }
      openedSum = sum;
      opened = all;
    }
    return all;
  }

  /// The factor is odd, so any change of one byte changes the result.
  private static char checksumOf(ByteBuffer entry) {
    int hash = 1;
    for (int i = 0; i < TransactionIndex.ENTRY_SIZE; i++) {
      hash = 40_503 * hash + entry.get(i);
    }
    return (char) hash;
  }
}
