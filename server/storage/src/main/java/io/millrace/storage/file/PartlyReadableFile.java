package io.millrace.storage.file;

import io.millrace.host.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;

/// A file with unreadable parts. They read as zeros, which are not a valid batch.
///
/// A disk may take seconds for each failing read, so after several failures the rest counts as
/// unreadable.
public final class PartlyReadableFile implements Disk.File {
  private static final int MAX_FAILURES = 100;

  private final Disk.File file;
  private int failures;

  public PartlyReadableFile(Disk.File file) {
    this.file = file;
  }

  @Override
  public int read(ByteBuffer target, long position) throws IOException {
    int start = target.position();
    if (failures < MAX_FAILURES) {
      try {
        return file.read(target, position);
      } catch (IOException e) {
        failures++;
      }
    }
    int count = target.limit() - start;
    target.put(start, new byte[count]).position(target.limit());
    return count;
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
