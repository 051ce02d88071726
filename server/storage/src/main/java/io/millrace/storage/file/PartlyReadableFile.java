package io.millrace.storage.file;

import io.millrace.host.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.BitSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A file whose unreadable blocks read as zeros, which no checksum accepts. So they count as
/// damage. Not for concurrent use.
public final class PartlyReadableFile implements Disk.File {
  private static final Logger LOG = LoggerFactory.getLogger(PartlyReadableFile.class);
  private static final int BLOCK_BYTES = Disk.DIRECT_BLOCK_BYTES;
  private static final int CHUNK_BYTES = 256 << 10;

  /// A disk may take seconds for each failing read.
  private static final int MAX_BAD_BLOCKS = 100;

  /// Beyond that limit, a repair gives up this many blocks after each bad one.
  private static final int SKIPPED_BLOCKS = 64;

  private final Disk.File file;
  private final Path path;

  private final Disk disk;
  private final boolean isForRepair;
  private final BitSet badBlocks = new BitSet();
  private int failedReads;

  private PartlyReadableFile(Disk.File file, Path path, Disk disk, boolean isForRepair) {
    this.isForRepair = isForRepair;
    this.file = file;
    this.path = path;
    this.disk = disk;
  }

  /// For a repair, which has other replicas. It goes on after any number of bad sectors.
  public static PartlyReadableFile forRepair(Disk disk, Disk.File file, Path path) {
    return new PartlyReadableFile(file, path, disk, true);
  }

  /// Reads still throw if more than some sectors have failed: such a disk may come back whole.
  public static PartlyReadableFile of(Disk disk, Disk.File file, Path path) {
    return new PartlyReadableFile(file, path, disk, false);
  }

  /// Like [#of], for a file that is not open.
  public static PartlyReadableFile open(Disk disk, Path path) throws IOException {
    return of(disk, disk.openReadOnly(path), path);
  }

  /// How often a read has met an unreadable block.
  public int failedReads() {
    return failedReads;
  }

  @Override
  public int read(ByteBuffer target, long position) throws IOException {
    int start = target.position();
    long bad = badBlocks.nextSetBit((int) (position / BLOCK_BYTES));
    if (bad < 0 || bad * BLOCK_BYTES >= position + target.remaining()) {
      try {
        return file.read(target, position);
      } catch (IOException e) {
        LOG.warn("Reading {} block by block, after: {}", path, e.getMessage());
        target.position(start);
      }
    }
    long end = Math.min(file.size(), position + target.remaining());
    // The page cache fails for all blocks of a folio, which has up to 2 MB.
    try (Disk.File uncached = disk.openUncached(path)) {
      for (long at = position; at < end; ) {
        int count = (int) Math.min(end - at, BLOCK_BYTES - at % BLOCK_BYTES);
        if (!tryRead(uncached, target.slice(target.position(), count), at)) {
          failedReads++;
          target.put(target.position(), new byte[count]);
        }
        target.position(target.position() + count);
        at += count;
      }
    }
    return end > position ? target.position() - start : -1;
  }

  private boolean tryRead(Disk.File uncached, ByteBuffer part, long position) throws IOException {
    int block = (int) (position / BLOCK_BYTES);
    if (badBlocks.get(block)) {
      return false;
    }
    try {
      if (!tryFill(uncached, part.duplicate(), position)) {
        file.read(part, position);
      }
      return true;
    } catch (IOException e) {
      boolean areMany = badBlocks.cardinality() >= MAX_BAD_BLOCKS;
      if ((areMany && !isForRepair) || !isDiskReadable()) {
        throw e;
      } else if (tryFill(uncached, part.clear(), position)) {
        return true; // The disk has come back.
      }
      if (badBlocks.isEmpty()) {
        LOG.error("{} has an unreadable sector at byte {}. Check the disk", path, position);
      }
      badBlocks.set(block, block + (areMany ? SKIPPED_BLOCKS : 1));
      return false;
    }
  }

  /// Reads another file of the log directory, to tell a bad sector from a disk that is away.
  private boolean isDiskReadable() throws IOException {
    for (Path folder = path.getParent(); folder != null; folder = folder.getParent()) {
      Path identity = folder.resolve(LogNames.IDENTITY_FILE);
      if (disk.exists(identity)) {
        try (Disk.File other = disk.openUncached(identity)) {
          return tryFill(other, ByteBuffer.allocate(1), 0);
        }
      }
    }
    return disk.exists(path);
  }

  private static boolean tryFill(Disk.File source, ByteBuffer part, long position) {
    try {
      source.read(part, position);
      return !part.hasRemaining();
    } catch (IOException e) {
      return false; // The block may still be in memory.
    }
  }

  /// Reads the whole file. Returns the position after its last unreadable byte; 0 if it has none.
  public long findDamageEnd() throws IOException {
    ByteBuffer chunk = ByteBuffer.allocate(CHUNK_BYTES);
    for (long at = 0; at < size(); at += CHUNK_BYTES) {
      read(chunk.clear(), at);
    }
    return Math.min(size(), (long) badBlocks.length() * BLOCK_BYTES);
  }

  /// Durably replaces the file by a copy of what is read here. Linux cannot write to a part of a
  /// block that it cannot read.
  public void replaceByCopy() throws IOException {
    SmallFile.replace(disk, path, this::copyTo, true);
    disk.forceDirectory(SmallFile.directoryOf(path));
  }

  private void copyTo(Disk.File target) throws IOException {
    ByteBuffer chunk = ByteBuffer.allocate(CHUNK_BYTES);
    for (long at = 0; read(chunk.clear(), at) > 0; at += CHUNK_BYTES) {
      target.write(chunk.flip(), at);
    }
  }

  @Override
  public void write(ByteBuffer source, long position) {
    throw new UnsupportedOperationException();
  }

  @Override
  public long size() throws IOException {
    return file.size();
  }

  @Override
  public void truncate(long size) {
    throw new UnsupportedOperationException();
  }

  @Override
  public void force() {
    throw new UnsupportedOperationException();
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
