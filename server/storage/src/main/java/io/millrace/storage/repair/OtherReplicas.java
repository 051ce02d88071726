package io.millrace.storage.repair;

import io.millrace.protocol.TopicPartition;
import io.millrace.storage.file.OffsetRange;
import io.millrace.storage.log.PartitionLog;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/// The other replicas of a partition, from which a damaged log recovers its lost records.
public interface OtherReplicas {
  /// The result of asking other replicas for the records that a log lacks.
  sealed interface Answer {
    /// Whole batches of another replica, from the first missing one on. They may extend beyond the
    /// missing ones.
    record Batches(ByteBuffer bytes) implements Answer {}

    /// The partition no longer has these offsets: its leader has deleted them.
    record None() implements Answer {}

    /// The replicas that should have them are damaged there too.
    ///
    /// @param readableFrom where one of them continues; empty if none does, so that their disks may
    ///   have failed
    record DamagedToo(OptionalLong readableFrom) implements Answer {}

    /// No other replica could have them.
    record Nobody() implements Answer {}

    /// A replica may have them, but is not available now.
    record Unknown() implements Answer {}

    /// Only a replica that is out of sync may have them, and it is not available now.
    record Unlikely() implements Answer {}
  }

  /// One other replica of a log.
  interface Peer {
    /// The id of its broker.
    int id();

    /// Requests the first batches of the missing range.
    Answer read(OffsetRange missing) throws InterruptedException;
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

  /// The other running replicas in the ISR. Empty unless this replica is in it too, because only
  /// then do the logs agree.
  default List<Peer> inSync(PartitionLog log) {
    return List.of();
  }

  /// Asks the leaders of partitions for the offsets that they have lost. Leaves out the partitions
  /// for which that is not known now.
  default Map<TopicPartition, List<OffsetRange>> lostAtLeaders(List<TopicPartition> partitions)
      throws InterruptedException {
    return Map.of();
  }

  /// Reads the whole log of a replica that has all committed records, to find out whether it could
  /// replace this one. Throws if that is not known now.
  default boolean verifyWholeCopy(PartitionLog log) throws IOException, InterruptedException {
    return false;
  }

  /// Whether unreadable records that no replica has were tried often enough to count as lost.
  default boolean mayGiveUpUnreadable() {
    return true;
  }

  /// Counts a failure to read the outcomes of transactions. Returns whether the repair tries again,
  /// instead of going on without them.
  default boolean retryOutcomes() {
    return false;
  }

  /// Reports a log whose missing records could not be copied for a while. If another replica has
  /// them and could lead, this replica no longer counts as having them, and is replicated again
  /// from `lostFrom` on.
  void handOver(PartitionLog log, long lostFrom);
}
