package io.millrace.client.fetch;

import io.millrace.client.error.ClientException;

/// Takes what was read of a partition. Called by the task that reads, so it must not wait.
public interface Sink {
  /// Takes records. Reading goes on while little is held; [Chunk#release] gives it back.
  void take(Chunk chunk);

  /// Reading goes on at `to` in place of `from`, unless the feed is closed: later if records were
  /// deleted before they were read, and earlier if the log has lost its end.
  default void moved(PartitionFeed feed, long from, long to) {}

  /// The topic was deleted and recreated. Reading goes on at the beginning of the new one, unless
  /// the feed is closed.
  default void renewed(PartitionFeed feed) {}

  /// The topic was deleted. Reading goes on if one of its name is made, unless the feed is closed.
  /// May be told several times.
  default void gone(PartitionFeed feed) {}

  /// Nothing more comes.
  void fail(ClientException reason);
}
