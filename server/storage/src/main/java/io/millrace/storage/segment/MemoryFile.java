package io.millrace.storage.segment;

import io.millrace.host.Disk;
import java.nio.ByteBuffer;
import java.nio.ReadOnlyBufferException;

/// Bytes in memory, for code that reads batches from a file.

final class MemoryFile implements Disk.File {
  private final ByteBuffer bytes;

  MemoryFile(ByteBuffer bytes) {
    this.bytes = bytes.slice();
  }

  @Override
  public int read(ByteBuffer target, long position) {
    if (position >= bytes.limit()) {
      return -1;
    }
    int count = (int) Math.min(target.remaining(), bytes.limit() - position);
    target.put(bytes.slice((int) position, count));
    return count;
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
