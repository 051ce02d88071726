package io.millrace.client.internal.work;

import io.millrace.client.fetch.Chunk;
import io.millrace.client.fetch.ChunkReader;
import io.millrace.client.record.StoredRecord;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/// Decodes a partition's chunks record by record. A chunk counts as prefetched until its last
/// record is decoded, so a task that stops decoding also stops fetching. Not thread-safe.
final class UnreadChunks implements AutoCloseable {
  private final ArrayDeque<Chunk> chunks = new ArrayDeque<>();

  /// The reader of the first chunk; null if it has not been opened.
  private @Nullable ChunkReader reader;

  private long position;

  UnreadChunks(long start) {
    this.position = start;
  }

  void add(Chunk chunk) {
    chunks.addLast(chunk);
  }

  boolean isEmpty() {
    return chunks.isEmpty();
  }

  boolean hasGap() {
    return chunks.stream().anyMatch(Chunk::isGap);
  }

  /// Returns the offset after all that was decoded or skipped.
  long position() {
    return position;
  }

  /// Returns the next record, or null if all chunks are read. Throws like [ChunkReader#next].
  @Nullable StoredRecord<byte[], byte[]> next() {
    while (!chunks.isEmpty()) {
      if (reader == null) {
        reader = chunks.getFirst().records();
      }
      StoredRecord<byte[], byte[]> record = reader.next();
      if (record != null) {
        position = Math.max(position, record.offset() + 1);
        return record;
      }
      close();
      Chunk done = chunks.removeFirst();
      position = Math.max(position, done.next());
      done.release();
    }
    return null;
  }

  @Override
  public void close() {
    if (reader != null) {
      reader.close();
      reader = null;
    }
  }
}
