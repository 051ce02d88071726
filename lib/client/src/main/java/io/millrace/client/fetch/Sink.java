package io.millrace.client.fetch;

import io.millrace.client.error.ClientException;
import io.millrace.protocol.Uuid;

/// Receives a partition's fetched data. Called on the fetch task, so it must not block.
public interface Sink {
  /// Receives records. Fetching continues while there is buffer space, which [Chunk#release] frees.
  void take(Chunk chunk);

  /// The position has moved from `from` to `to`: forward if records were deleted before they were
  /// read, backward if the log was truncated. Fetching continues unless the feed is closed.
  default void moved(PartitionFeed feed, long from, long to) {}

  /// The topic was deleted and recreated. Fetching resumes at the beginning of the new topic unless
  /// the feed is closed.
  default void renewed(PartitionFeed feed) {}

  /// Returns the id of the topic that the start position belongs to. If it is zero, the id may
  /// change until a broker confirms it, because cached metadata can be stale.
  default Uuid topicOfStart() {
    return Uuid.ZERO;
  }

  /// The topic was deleted. Fetching resumes if it is recreated, unless the feed is closed. May be
  /// called several times.
  default void gone(PartitionFeed feed) {}

  /// Whether the partition has a reader of its own, which must not wait for other partitions. It
  /// then gets one batch at a time even if the buffer is full.
  default boolean isReadAlone() {
    return true;
  }

  /// Fetching has failed permanently.
  void fail(ClientException reason);
}
