package io.millrace.storage.directory;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.host.Disk;
import io.millrace.host.LostWrites;
import io.millrace.storage.file.BadSectors;
import io.millrace.storage.file.SmallFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongUnaryOperator;
import java.util.zip.CRC32C;

/// The file `millrace-stamp`, by which a broker proves that a log directory is the one that the
/// cluster last saw, and not an older copy from a backup or a snapshot.
///
/// The stamp is an offset of the metadata log. The broker raises it when it registers and while it
/// writes to the directory, and reports it once it is durable. The controller records the report.
/// So a directory whose stamp is below the recorded one has been rolled back. The file also keeps
/// the last stamp that the broker has seen recorded. If the metadata have a lower one, or end
/// before the stamp, the metadata have been rolled back.
///
/// The file has two slots, a disk block apart, that are overwritten in turn: magic "MRST", sequence
/// number, stamp, recorded stamp, CRC32C. A torn write damages only a stamp that was not reported
/// yet.
final class DirectoryStamp {
  static final String FILE = "millrace-stamp";

  /// The stamp of a directory without a readable file.
  static final long NONE = -1;

  private static final int MAGIC = 0x4d525354;
  private static final int SLOT_BYTES = 4 + 8 + 8 + 8 + 4;
  private static final int SLOT_DISTANCE = 4096;

  private final Disk disk;
  private final Path directory;
  private final ReentrantLock lock = new ReentrantLock();

  /// The sequence number of the newest slot; 0 if there is none.
  @GuardedBy("lock")
  private long sequence;

  @GuardedBy("lock")
  private boolean isNameDurable;

  private volatile long stamp;
  private volatile long recorded;

  private DirectoryStamp(Disk disk, Path directory, long sequence, long stamp, long recorded) {
    this.recorded = recorded;
    this.disk = disk;
    this.directory = directory;
    this.sequence = sequence;
    this.stamp = stamp;
  }

  static DirectoryStamp read(Disk disk, Path directory) throws IOException {
    Path path = directory.resolve(FILE);
    var _ = BadSectors.replace(disk, path);
    ByteBuffer bytes = SmallFile.readChecksummed(disk, path).orElse(ByteBuffer.allocate(0));
    long sequence = 0;
    long stamp = NONE;
    long recorded = NONE;
    for (int at = 0; at <= SLOT_DISTANCE && at + SLOT_BYTES <= bytes.limit(); at += SLOT_DISTANCE) {
      ByteBuffer slot = bytes.slice(at, SLOT_BYTES);
      if (slot.getInt(0) == MAGIC
          && slot.getInt(SLOT_BYTES - 4) == checksum(slot)
          && slot.getLong(4) > sequence) {
        sequence = slot.getLong(4);
        stamp = slot.getLong(12);
        recorded = slot.getLong(20);
      }
    }
    if (sequence > 0) {
      // The last process may have been killed between its write and its fsync, or that has failed.
      var _ = LostWrites.rewrite(disk, path, 0, bytes.limit());
      try (Disk.File file = disk.open(path, Disk.OpenMode.EXISTING)) {
        file.force();
      }
    }
    return new DirectoryStamp(disk, directory, sequence, stamp, recorded);
  }

  private static int checksum(ByteBuffer slot) {
    CRC32C crc = new CRC32C();
    crc.update(slot.slice(0, SLOT_BYTES - 4));
    return (int) crc.getValue();
  }

  /// The stamp that is durable.
  long get() {
    return stamp;
  }

  /// The last stamp that was seen in the metadata.
  long recorded() {
    return recorded;
  }

  /// Durably sets the stamp to the result of `change`. Writes even if the value is unchanged.
  void write(LongUnaryOperator change, LongUnaryOperator recordedChange) throws IOException {
    lock.lock();
    try {
      long next = change.applyAsLong(stamp);
      long nextRecorded = recordedChange.applyAsLong(recorded);
      ByteBuffer slot = ByteBuffer.allocate(SLOT_BYTES);
      slot.putInt(MAGIC).putLong(sequence + 1).putLong(next).putLong(nextRecorded);
      slot.putInt(checksum(slot)).flip();
      long position = (sequence + 1) % 2 * SLOT_DISTANCE;
      BadSectors.change(
          disk,
          directory.resolve(FILE),
          Disk.OpenMode.CREATE_IF_MISSING,
          file -> {
            file.write(slot.duplicate(), position);
            file.force();
          });
      if (!isNameDurable) {
        disk.forceDirectory(directory);
        isNameDurable = true;
      }
      sequence++;
      stamp = next;
      recorded = nextRecorded;
    } finally {
      lock.unlock();
    }
  }
}
