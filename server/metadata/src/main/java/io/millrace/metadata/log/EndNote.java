package io.millrace.metadata.log;

import io.millrace.host.Disk;
import io.millrace.host.DiskFullException;
import io.millrace.host.ShortageException;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// The file `millrace-end` of a [LocalMetadataLog]: an offset that the log has reached, and a
/// CRC32C. Without it, a log whose last batches were zeroed or cut off would look like one with an
/// interrupted append.
///
/// It is overwritten after each append is durable, and never forced. So it is exact after the end
/// of the process, and may be older or unreadable after a loss of power.
final class EndNote implements Closeable {
  private static final String FILE = "millrace-end";
  private static final int BYTES = Long.BYTES + Integer.BYTES;

  private final Disk disk;
  private final Path path;
  private Disk.@Nullable File file;

  EndNote(Disk disk, Path directory) {
    this.disk = disk;
    this.path = directory.resolve(FILE);
  }

  /// Throws a [MetadataLogException] if the log had reached more than `endOffset`.
  void check(long endOffset) throws IOException {
    if (!disk.exists(path)) {
      return;
    }
    ByteBuffer bytes = ByteBuffer.allocate(BYTES);
    try (Disk.File stored = disk.openReadOnly(path)) {
      stored.read(bytes, 0);
    } catch (ShortageException e) {
      throw e;
    } catch (IOException e) {
      throw new IOException(
          e.getMessage() + ". Check the disk. If only this file is damaged, delete it", e);
    }
    long reached = bytes.getLong(0);
    if (reached > endOffset && bytes.flip().equals(encode(reached))) {
      throw new MetadataLogException(
          ("%s is damaged: the records from offset %d to %d are missing at its end. Restore the"
                  + " directory from a copy, or delete %s to start without these changes")
              .formatted(path.getParent(), endOffset, reached - 1, path));
    }
  }

  /// Notes that all records before `endOffset` are durable.
  void write(long endOffset) throws IOException {
    try {
      if (file == null) {
        file = disk.open(path, Disk.OpenMode.CREATE_IF_MISSING);
      }
      file.write(encode(endOffset), 0);
    } catch (DiskFullException | ShortageException e) {
      // The records are durable all the same, and the next append tries again.
    }
  }

  private static ByteBuffer encode(long offset) {
    ByteBuffer bytes = ByteBuffer.allocate(BYTES).putLong(offset);
    CRC32C crc = new CRC32C();
    crc.update(bytes.slice(0, Long.BYTES));
    return bytes.putInt((int) crc.getValue()).flip();
  }

  @Override
  public void close() throws IOException {
    if (file != null) {
      file.close();
    }
  }
}
