package io.millrace.client.internal.queue;

import io.millrace.protocol.message.ShareFetchResponse;
import java.nio.ByteBuffer;
import java.util.List;

/// The response to a ShareFetch or a ShareAcknowledge.
///
/// @param error of the whole request
/// @param lockMs how long locks last; 0 if the broker has not said
/// @param parts omits partitions with neither records nor errors
record SessionResponse(Refusal error, int throttleMs, int lockMs, List<Part> parts) {
  /// One partition of the response.
  ///
  /// @param leader the id of the partition's leader if an error names it, or else -1
  record Part(
      QueuePartition partition,
      Refusal acknowledged,
      Refusal fetched,
      int leader,
      int leaderEpoch,
      ByteBuffer batches,
      List<ShareFetchResponse.AcquiredRecords> acquired) {}

  /// Returns the result of a partition's acknowledgements.
  Refusal acknowledged(QueuePartition partition) {
    return parts.stream()
        .filter(part -> part.partition.equals(partition))
        .map(Part::acknowledged)
        .findFirst()
        .orElse(Refusal.NONE);
  }
}
