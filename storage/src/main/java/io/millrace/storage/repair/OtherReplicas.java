package io.millrace.storage.repair;

import io.millrace.storage.file.OffsetRange;
import io.millrace.storage.log.PartitionLog;
import java.nio.ByteBuffer;

/// The other replicas of a partition, from which a damaged log gets back what it has lost.
public interface OtherReplicas {
  /// The result of asking other replicas for the records that a log lacks.
  sealed interface Answer {
    /// Whole batches of another replica, from the first missing one on. They may go on behind the
    /// missing ones.
    record Batches(ByteBuffer bytes) implements Answer {}

    /// A replica that has all committed records has none there, either.
    record None() implements Answer {}

    /// No other replica could have them.
    record Nobody() implements Answer {}

    /// A replica may have them, but cannot be asked now.
    record Unknown() implements Answer {}
  }

  /// The answer for a partition that has no other replica.
  OtherReplicas NONE =
      new OtherReplicas() {
        @Override
        public Answer read(PartitionLog log, OffsetRange missing) {
          return new Answer.Nobody();
        }

        @Override
        public void handOver(PartitionLog log, long lostFrom) {}
      };

  /// Asks for the first batches with missing offsets.
  Answer read(PartitionLog log, OffsetRange missing) throws InterruptedException;

  /// Is told of a log whose missing records cannot be copied for a while. If another replica has
  /// them and could lead, this one ceases to count as having them, and is copied again from
  /// `lostFrom` on.
  void handOver(PartitionLog log, long lostFrom);
}
