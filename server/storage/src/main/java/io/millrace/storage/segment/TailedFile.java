package io.millrace.storage.segment;

import io.millrace.host.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The file of a segment together with its [BufferedTail]. Readers do not notice where the file
/// ends and the memory begins. The tail has to be drained before the file is changed.
///
/// @param tail supplies null until the segment has had a tail
record TailedFile(Disk.File file, Supplier<@Nullable BufferedTail> tail) implements Disk.File {
  @Override
  public int read(ByteBuffer target, long position) throws IOException {
    BufferedTail buffered = tail.get();
    if (buffered == null) {
      return file.read(target, position);
    }
    int total = 0;
    while (target.hasRemaining()) {
      long next = position + total;
      int border = buffered.start();
      if (next >= border) {
        int count = buffered.read(target, next);
        if (count >= 0) {
          total += count;
          break;
        }
        continue; // the bytes were written to the file meanwhile
      }
      // Beyond the border the file may be in the middle of a write.
      int limit = target.limit();
      int wanted = (int) Math.min(target.remaining(), border - next);
      int count;
      try {
        count = file.read(target.limit(target.position() + wanted), next);
      } finally {
        target.limit(limit);
      }
      total += Math.max(0, count);
      if (count < wanted) {
        break;
      }
    }
    return total == 0 && target.hasRemaining() ? -1 : total;
  }

  private Disk.File withoutTail() {
    BufferedTail buffered = tail.get();
    if (buffered != null && buffered.start() != BufferedTail.EMPTY) {
      throw new IllegalStateException(file + " is changed while its end is still in memory");
    }
    return file;
  }

  @Override
  public void write(ByteBuffer source, long position) throws IOException {
    withoutTail().write(source, position);
  }

  @Override
  public long size() throws IOException {
    BufferedTail buffered = tail.get();
    if (buffered != null) {
      buffered.write(BufferedTail.Goal.ALL);
    }
    return file.size();
  }

  @Override
  public void truncate(long size) throws IOException {
    withoutTail().truncate(size);
  }

  /// Forces what was drained. The caller drains, since only that step may be retried on a full
  /// disk.
  @Override
  public void force() throws IOException {
    file.force();
  }

  /// Lends the file without the tail. [LogSlice] sends only what is below the border this way.
  @Override
  public void lend(Disk.Borrower use) throws IOException {
    file.lend(use);
  }

  @Override
  public void close() throws IOException {
    file.close();
  }

  @Override
  public String toString() {
    return file.toString();
  }
}
