package io.millrace.host.jdk;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.host.Disk;
import io.millrace.host.ShortageException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.NonWritableChannelException;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// A file that is read with direct IO, bypassing the page cache. The kernel requires whole blocks
/// and block-aligned memory for that, so reads go through an internal buffer.
final class UncachedFile implements Disk.File {
  private static final int BUFFER_BYTES = 256 << 10;

  /// This enum is public, but the compiler warns about every direct use.
  private static final String OPTIONS = "com.sun.nio.file.ExtendedOpenOption";

  /// The buffers of closed files. Few files are read at a time, and direct memory is only freed by
  /// garbage collection.
  private static final Queue<ByteBuffer> SPARE = new ConcurrentLinkedQueue<>();

  private static volatile @Nullable OpenOption direct;

  private final Path path;
  private final FileChannel channel;
  private final int blockBytes;
  private final ReentrantLock lock = new ReentrantLock();

  @GuardedBy("lock")
  private final ByteBuffer blocks;

  private UncachedFile(Path path, FileChannel channel, int blockBytes) {
    this.path = path;
    this.channel = channel;
    this.blockBytes = blockBytes;
    ByteBuffer spare = SPARE.poll();
    this.blocks =
        spare != null && spare.alignmentOffset(0, blockBytes) == 0
            ? spare
            : ByteBuffer.allocateDirect(BUFFER_BYTES + blockBytes)
                .alignedSlice(blockBytes)
                .slice(0, BUFFER_BYTES);
  }

  /// Returns null if the file cannot be read with direct IO, possibly because it does not exist.
  static @Nullable UncachedFile open(Path path) throws IOException {
    UncachedFile file;
    try {
      int blockBytes = (int) Files.getFileStore(path).getBlockSize();
      if (Integer.bitCount(blockBytes) != 1 || blockBytes > BUFFER_BYTES) {
        return null;
      }
      FileChannel channel = FileChannel.open(path, StandardOpenOption.READ, direct());
      try {
        file = new UncachedFile(path, channel, blockBytes);
      } catch (OutOfMemoryError e) {
        channel.close();
        throw new ShortageException(path + ": Cannot allocate memory", e);
      }
    } catch (UnsupportedOperationException e) {
      return null;
    } catch (IOException e) {
      if (SystemErrors.translateOpening(e, path) instanceof ShortageException shortage) {
        throw shortage;
      }
      return null;
    }
    try {
      // Some file systems reject direct IO only at the first read.
      file.read(ByteBuffer.allocate(1), 0);
      return file;
    } catch (IOException e) {
      if (SystemErrors.isDiskError(e)) {
        return file; // The page cache would hide that.
      }
      file.close();
      return null;
    }
  }

  static OpenOption direct() {
    OpenOption known = direct;
    if (known == null) {
      known = findDirect();
      direct = known;
    }
    return known;
  }

  private static OpenOption findDirect() {
    try {
      for (Object option : Class.forName(OPTIONS).getEnumConstants()) {
        if (option.toString().equals("DIRECT")) {
          return (OpenOption) option;
        }
      }
    } catch (ClassNotFoundException e) {
      throw new UnsupportedOperationException(e);
    }
    throw new UnsupportedOperationException(OPTIONS + " has no DIRECT");
  }

  @Override
  public int read(ByteBuffer target, long position) throws IOException {
    JdkTask task = JdkTask.raise();
    lock.lock();
    try {
      int total = 0;
      while (target.hasRemaining()) {
        int count = readBlocks(target, position + total);
        if (count == 0) {
          return total == 0 ? -1 : total;
        }
        total += count;
      }
      return total;
    } catch (IOException e) {
      throw SystemErrors.name(e, path);
    } finally {
      lock.unlock();
      JdkTask.lower(task);
    }
  }

  /// Reads as much as the buffer holds. Returns 0 at the end of the file.
  @GuardedBy("lock")
  private int readBlocks(ByteBuffer target, long position) throws IOException {
    int skipped = (int) (position % blockBytes);
    long wanted = Math.ceilDiv((long) skipped + target.remaining(), blockBytes) * blockBytes;
    blocks.clear().limit((int) Math.min(blocks.capacity(), wanted));
    int count = Math.min(channel.read(blocks, position - skipped) - skipped, target.remaining());
    if (count <= 0) {
      return 0;
    }
    target.put(blocks.slice(skipped, count));
    return count;
  }

  @Override
  public void write(ByteBuffer source, long position) {
    throw new NonWritableChannelException();
  }

  @Override
  public long size() throws IOException {
    JdkTask task = JdkTask.raise();
    try {
      return channel.size();
    } finally {
      JdkTask.lower(task);
    }
  }

  @Override
  public void truncate(long size) {
    throw new NonWritableChannelException();
  }

  @Override
  public void force() {
    throw new NonWritableChannelException();
  }

  @Override
  public void close() throws IOException {
    lock.lock();
    try {
      if (channel.isOpen()) {
        channel.close();
        SPARE.add(blocks);
      }
    } finally {
      lock.unlock();
    }
  }

  @Override
  public String toString() {
    return path.toString();
  }
}
