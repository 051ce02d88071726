package io.millrace.client.fetch;

import io.millrace.protocol.message.FetchResponse.AbortedTransaction;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One partition's batches from one fetch response.
///
/// @param from the fetch offset; the first batch may begin before it
/// @param next the offset after the last batch
/// @param damage why the offsets from `from` to `next` are unreadable; null if they are readable
public record Chunk(
    PartitionFeed feed,
    ByteBuffer bytes,
    List<AbortedTransaction> aborted,
    long from,
    long next,
    @Nullable String damage) {
  /// Returns an empty chunk for records that were deleted before they were read.
  public static Chunk gap(PartitionFeed feed, long from, long next) {
    return new Chunk(feed, ByteBuffer.allocate(0), List.of(), from, next, null);
  }

  /// Returns an empty chunk for corrupt records.
  static Chunk damaged(PartitionFeed feed, long from, ValidBatches.Damage damage) {
    return new Chunk(
        feed, ByteBuffer.allocate(0), List.of(), from, damage.next(), damage.problem());
  }

  public boolean isGap() {
    return !bytes.hasRemaining() && damage == null;
  }

  /// Returns a reader for the records.
  public ChunkReader records() {
    return new ChunkReader(this);
  }

  /// Releases this chunk's share of the prefetch buffer, so that more can be fetched.
  public void release() {
    feed.release(bytes.remaining());
  }
}
