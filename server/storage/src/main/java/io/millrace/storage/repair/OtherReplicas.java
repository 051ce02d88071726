package io.millrace.storage.repair;

import io.millrace.storage.file.OffsetRange;
import io.millrace.storage.log.PartitionLog;
import java.nio.ByteBuffer;

/// The other replicas of a partition, from which a damaged log recovers its lost records.
public interface OtherReplicas {
  /// The result of asking other replicas for the records that a log lacks.
  sealed interface Answer {
    /// Whole batches of another replica, from the first missing one on. They may extend beyond the
    /// missing ones.
    record Batches(ByteBuffer bytes) implements Answer {}

    /// A replica that has all committed records has none at these offsets either.
    record None() implements Answer {}

    /// No other replica could have them.
    record Nobody() implements Answer {}

    /// A replica may have them, but is not available now.
    record Unknown() implements Answer {}

    /// Only a replica that is out of sync may have them, and it is not available now.
    record Unlikely() implements Answer {}
  }

  /// The implementation for a partition that has no other replica.
  OtherReplicas NONE =
      new OtherReplicas() {
        @Override
        public Answer read(PartitionLog log, OffsetRange missing) {
          return new Answer.Nobody();
        }

        @Override
        public void handOver(PartitionLog log, long lostFrom) {}
      };

  /// Requests the first batches of the missing range.
  Answer read(PartitionLog log, OffsetRange missing) throws InterruptedException;

  /// Reports a log whose missing records could not be copied for a while. If another replica has
  /// them and could lead, this replica no longer counts as having them, and is replicated again
  /// from `lostFrom` on.
  void handOver(PartitionLog log, long lostFrom);
}
