package io.millrace.storage.offline;

import io.millrace.host.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Reads the real files behind a [TrialDisk], and keeps a few of them open. The owner ensures that
/// only one task at a time uses it.
final class UnchangedFiles {
  private static final int MAX_OPEN = 32;

  /// A copy of fewer bytes is kept in memory.
  private static final int MIN_BYTES_TO_RECOGNISE = 64 << 10;

  /// Bytes of a file, from a position on.
  record Range(Path file, long position) {}

  private final Disk disk;
  private final LinkedHashMap<Path, Disk.File> open = new LinkedHashMap<>(16, 0.75f, true);
  private @Nullable Range lastRead;

  UnchangedFiles(Disk disk) {
    this.disk = disk;
  }

  /// Fills `target` with the bytes of a range.
  void read(Range range, ByteBuffer target) throws IOException {
    int wanted = target.remaining();
    if (file(range.file()).read(target, range.position()) != wanted) {
      throw new IOException(range.file() + " has changed while it was read");
    }
    lastRead = range;
  }

  /// Returns the range that `bytes` were just read from, or null. This lets a copy of a large file
  /// take no memory.
  @Nullable Range origin(ByteBuffer bytes) throws IOException {
    Range range = lastRead;
    if (range == null || bytes.remaining() < MIN_BYTES_TO_RECOGNISE) {
      return null;
    }
    ByteBuffer stored = ByteBuffer.allocate(bytes.remaining());
    file(range.file()).read(stored, range.position());
    return stored.flip().equals(bytes) ? range : null;
  }

  private Disk.File file(Path path) throws IOException {
    Disk.File known = open.get(path);
    if (known != null) {
      return known;
    }
    if (open.size() >= MAX_OPEN) {
      Iterator<Map.Entry<Path, Disk.File>> oldest = open.entrySet().iterator();
      oldest.next().getValue().close();
      oldest.remove();
    }
    Disk.File opened = disk.openReadOnly(path);
    open.put(path, opened);
    return opened;
  }

  void close() throws IOException {
    for (Disk.File file : open.values()) {
      file.close();
    }
    open.clear();
  }
}
