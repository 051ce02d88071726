package io.millrace.client.fetch;

import io.millrace.protocol.message.FetchResponse.AbortedTransaction;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Batches that came with one answer.
///
/// @param from the offset that was asked for; a batch may begin before it
/// @param next the offset after the last batch
/// @param damage why nothing between `from` and `next` can be read; null if it can
public record Chunk(
    PartitionFeed feed,
    ByteBuffer bytes,
    List<AbortedTransaction> aborted,
    long from,
    long next,
    @Nullable String damage) {
  /// No records, because those in between were deleted before they were read.
  public static Chunk gap(PartitionFeed feed, long from, long next) {
    return new Chunk(feed, ByteBuffer.allocate(0), List.of(), from, next, null);
  }

  /// No records, because their bytes are damaged.
  static Chunk damaged(PartitionFeed feed, long from, Intact.Damage damage) {
    return new Chunk(
        feed, ByteBuffer.allocate(0), List.of(), from, damage.next(), damage.problem());
  }

  public boolean isGap() {
    return !bytes.hasRemaining() && damage == null;
  }

  /// The records, one after the other.
  public ChunkReader records() {
    return new ChunkReader(this);
  }

  /// Has more read in place of this.
  public void release() {
    feed.release(bytes.remaining());
  }
}
