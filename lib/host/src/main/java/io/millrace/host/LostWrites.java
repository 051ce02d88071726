package io.millrace.host;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/// Finds bytes that only the page cache has. After a failed fsync Linux marks their pages as clean:
/// the next process reads them, and its own fsync succeeds without writing them.
public final class LostWrites {
  private static final int CHUNK_BYTES = 256 << 10;

  private LostWrites() {}

  /// Compares a range of a file with the disk, and durably writes again what differs. After this,
  /// an fsync covers the whole range. Returns whether anything differed. Without direct IO nothing
  /// can be compared, so all of the range is written.
  public static boolean rewrite(Disk disk, Path path, long from, long to) throws IOException {
    if (from >= to) {
      return false;
    }
    ByteBuffer cached = ByteBuffer.allocate((int) Math.min(CHUNK_BYTES, to - from));
    ByteBuffer stored = ByteBuffer.allocate(cached.capacity());
    boolean hasDiffered = false;
    try (Disk.File file = disk.open(path, Disk.OpenMode.EXISTING);
        Disk.File uncached = disk.openUncached(path)) {
      boolean writesAll = uncached.isCachedInstead();
      int step = CHUNK_BYTES;
      for (long at = from, end; at < to; at = end) {
        end = Math.min(to, at - at % step + step);
        if (!tryRead(file, cached.clear().limit((int) (end - at)), at)) {
          if (step == CHUNK_BYTES) {
            step = Disk.DIRECT_BLOCK_BYTES;
            end = at;
          } else {
            // Beside a bad sector, a block may be readable only past the page cache.
            uncached.read(stored.clear().limit(cached.limit()), at);
          }
          continue;
        }
        cached.flip();
        if (!tryRead(uncached, stored.clear().limit(cached.limit()), at)
            || !stored.flip().equals(cached)) {
          file.write(cached, at);
          hasDiffered = true;
        } else if (writesAll) {
          writesAll = tryOverwrite(file, cached, at);
        }
      }
      if (hasDiffered || uncached.isCachedInstead()) {
        file.force();
      }
    }
    return hasDiffered;
  }

  private static boolean tryOverwrite(Disk.File file, ByteBuffer source, long position)
      throws IOException {
    try {
      file.write(source, position);
      return true;
    } catch (DiskFullException e) {
      // Only a copy-on-write file system needs space for this. It keeps no pages of a failed fsync.
      return false;
    }
  }

  private static boolean tryRead(Disk.File file, ByteBuffer target, long position) {
    try {
      file.read(target, position);
      return true;
    } catch (IOException e) {
      return false; // A write replaces a bad sector, or reports the failure of the disk.
    }
  }
}
