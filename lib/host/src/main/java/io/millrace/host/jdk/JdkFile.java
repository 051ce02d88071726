package io.millrace.host.jdk;

import io.millrace.host.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;

/// A file channel whose operations finish even when their task is cancelled.
final class JdkFile implements Disk.File {
  private final Path path;
  private final FileChannel channel;
  private final boolean isCachedInstead;

  /// Held while the position of the channel is in use. All other calls name their own.
  private final ReentrantLock positioning = new ReentrantLock();

  JdkFile(Path path, FileChannel channel) {
    this(path, channel, false);
  }

  JdkFile(Path path, FileChannel channel, boolean isCachedInstead) {
    this.isCachedInstead = isCachedInstead;
    this.path = path;
    this.channel = channel;
  }

  @Override
  public boolean isCachedInstead() {
    return isCachedInstead;
  }

  FileChannel channel() {
    return channel;
  }

  @Override
  public int read(ByteBuffer target, long position) throws IOException {
    JdkTask task = JdkTask.raise();
    try {
      int total = 0;
      while (target.hasRemaining()) {
        int count = read(target, position + total, target.limit());
        if (count < 0) {
          return total == 0 ? -1 : total;
        }
        total += count;
      }
      return total;
    } catch (IOException e) {
      throw SystemErrors.name(e, path);
    } finally {
      JdkTask.lower(task);
    }
  }

  @Override
  public void write(ByteBuffer source, long position) throws IOException {
    JdkTask task = JdkTask.raise();
    try {
      long next = position;
      while (source.hasRemaining()) {
        next += write(source, next, source.limit());
      }
    } catch (IOException e) {
      throw SystemErrors.translate(e, path);
    } finally {
      JdkTask.lower(task);
    }
  }

  @Override
  public void write(List<ByteBuffer> sources, long position) throws IOException {
    if (sources.size() == 1) {
      write(sources.getFirst(), position);
      return;
    }
    ByteBuffer[] pieces = sources.toArray(new ByteBuffer[0]);
    long left = 0;
    for (ByteBuffer piece : pieces) {
      left += piece.remaining();
    }
    JdkTask task = JdkTask.raise();
    positioning.lock();
    try {
      channel.position(position);
      while (left > 0) {
        left -= channel.write(pieces);
      }
    } catch (IOException e) {
      throw SystemErrors.translate(e, path);
    } finally {
      positioning.unlock();
      JdkTask.lower(task);
    }
  }

  private int read(ByteBuffer target, long position, int limit) throws IOException {
    try {
      return channel.read(HeapPieces.next(target), position);
    } finally {
      target.limit(limit);
    }
  }

  private int write(ByteBuffer source, long position, int limit) throws IOException {
    try {
      return channel.write(HeapPieces.next(source), position);
    } finally {
      source.limit(limit);
    }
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
  public void truncate(long size) throws IOException {
    JdkTask task = JdkTask.raise();
    try {
      channel.truncate(size);
    } catch (IOException e) {
      throw SystemErrors.translate(e, path);
    } finally {
      JdkTask.lower(task);
    }
  }

  @Override
  public void force() throws IOException {
    JdkTask task = JdkTask.raise();
    try {
      channel.force(false);
    } catch (IOException e) {
      throw SystemErrors.name(e, path);
    } finally {
      JdkTask.lower(task);
    }
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }

  @Override
  public String toString() {
    return path.toString();
  }
}
