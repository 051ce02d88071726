package io.millrace.storage.segment;

import io.millrace.host.Disk;
import java.nio.ByteBuffer;
import java.nio.ReadOnlyBufferException;

/// Bytes in memory, for code that reads batches from a file.

class MemoryFile implements Disk.File {
  private volatile ByteBuffer bytes;

  MemoryFile(ByteBuffer bytes) {
    this.bytes = bytes.slice();
  }

  @Override
  public int read(ByteBuffer target, long position) {
    ByteBuffer all = bytes;
    if (position >= all.limit()) {
      return -1;
    }
    int count = (int) Math.min(target.remaining(), all.limit() - position);
    target.put(all.slice((int) position, count));
    return count;
  }

  /// Makes the file empty, and returns its size before.
  final int drop() {
    int size = bytes.limit();
    bytes = ByteBuffer.allocate(0);
    return size;
  }

  @Override
  public long size() {
    return bytes.limit();
  }

  @Override
  public void write(ByteBuffer source, long position) {
    throw new ReadOnlyBufferException();
  }

  @Override
  public void truncate(long size) {
    throw new ReadOnlyBufferException();
  }

  @Override
  public void force() {}

  @Override
  public void close() {}
}
