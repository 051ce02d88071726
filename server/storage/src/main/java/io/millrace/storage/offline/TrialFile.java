package io.millrace.storage.offline;

import io.millrace.host.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// A file of a [TrialDisk]: a sequence of pieces, each of which is a range of an unchanged file,
/// bytes written in memory, or zeros. Closing it does nothing.
final class TrialFile implements Disk.File {
  /// The content of the file from one position up to the next piece.
  private sealed interface Piece {
    Piece after(long bytes);

    record Stored(UnchangedFiles.Range range) implements Piece {
      @Override
      public Piece after(long bytes) {
        return new Stored(new UnchangedFiles.Range(range.file(), range.position() + bytes));
      }
    }

    record Written(ByteBuffer bytes) implements Piece {
      @Override
      public Piece after(long count) {
        return new Written(bytes.slice((int) count, bytes.capacity() - (int) count));
      }
    }

    record Zeros() implements Piece {
      @Override
      public Piece after(long bytes) {
        return this;
      }
    }
  }

  /// The lock of the disk, which also guards the unchanged files.
  private final ReentrantLock lock;

  private final UnchangedFiles unchanged;
  private final TreeMap<Long, Piece> pieces = new TreeMap<>();
  private long size;

  /// A file that begins as a range of `size` bytes; null for an empty file.
  TrialFile(
      ReentrantLock lock,
      UnchangedFiles unchanged,
      UnchangedFiles.@Nullable Range range,
      long size) {
    this.lock = lock;
    this.unchanged = unchanged;
    this.size = size;
    if (range != null && size > 0) {
      pieces.put(0L, new Piece.Stored(range));
    }
  }

  @Override
  public int read(ByteBuffer target, long position) throws IOException {
    lock.lock();
    try {
      if (position >= size) {
        return -1;
      }
      long next = position;
      while (target.hasRemaining() && next < size) {
        Map.Entry<Long, Piece> piece = pieces.floorEntry(next);
        int count = (int) Math.min(target.remaining(), endOf(piece.getKey()) - next);
        read(piece.getValue(), next - piece.getKey(), target.slice(target.position(), count));
        target.position(target.position() + count);
        next += count;
      }
      return (int) (next - position);
    } finally {
      lock.unlock();
    }
  }

  private long endOf(long start) {
    Long next = pieces.higherKey(start);
    return next == null ? size : next;
  }

  private void read(Piece piece, long from, ByteBuffer target) throws IOException {
    switch (piece) {
      case Piece.Stored stored ->
          unchanged.read(
              new UnchangedFiles.Range(stored.range().file(), stored.range().position() + from),
              target);
      case Piece.Written written ->
          target.put(written.bytes().slice((int) from, target.remaining()));
      case Piece.Zeros _ -> target.put(new byte[target.remaining()]);
    }
  }

  @Override
  public void write(ByteBuffer source, long position) throws IOException {
    lock.lock();
    try {
      int count = source.remaining();
      if (count == 0) {
        return;
      }
      if (position > size) {
        pieces.put(size, new Piece.Zeros());
        size = position;
      }
      UnchangedFiles.Range origin = unchanged.origin(source);
      long end = position + count;
      splitAt(position);
      splitAt(end);
      pieces.subMap(position, end).clear();
      if (origin == null) {
        pieces.put(
            position, new Piece.Written(ByteBuffer.allocate(count).put(source.slice()).flip()));
      } else {
        pieces.put(position, new Piece.Stored(origin));
      }
      source.position(source.limit());
      size = Math.max(size, end);
    } finally {
      lock.unlock();
    }
  }

  /// Ensures that a piece begins at `position`, if that is inside the file.
  private void splitAt(long position) {
    if (position < size && !pieces.containsKey(position)) {
      Map.Entry<Long, Piece> piece = pieces.floorEntry(position);
      pieces.put(position, piece.getValue().after(position - piece.getKey()));
    }
  }

  @Override
  public long size() {
    lock.lock();
    try {
      return size;
    } finally {
      lock.unlock();
    }
  }

  @Override
  public void truncate(long newSize) {
    lock.lock();
    try {
      if (newSize < size) {
        pieces.tailMap(newSize, true).clear();
        size = newSize;
      }
    } finally {
      lock.unlock();
    }
  }

  @Override
  public void force() {}

  @Override
  public void close() {}
}
