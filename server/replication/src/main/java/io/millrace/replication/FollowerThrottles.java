package io.millrace.replication;

import io.millrace.protocol.RecordData;
import io.millrace.protocol.message.FetchResponse;
import io.millrace.storage.log.DeferredFlushes;
import org.jspecify.annotations.Nullable;

/// The throttles for what a broker fetches.
///
/// @param configured Kafka's throttle, for the replicas that a topic lists
/// @param balancing the throttle for replicas that the balancer moves here
public record FollowerThrottles(ReplicationThrottle configured, ReplicationThrottle balancing) {
  /// The throttle of a partition's next fetch, or null. A replica with all committed records has
  /// none: it may be in sync, and producers may wait for it.
  @Nullable ReplicationThrottle of(FollowedPartition partition) {
    Replica replica = partition.replica();
    ReplicationThrottle throttle =
        replica.throttled().asFollower() ? configured : replica.isBalancing() ? balancing : null;
    return throttle != null && partition.isBehind() ? throttle : null;
  }

  /// Hands a response to its partition, and counts its bytes.
  ///
  /// The balancing throttle counts only the share that takes the lag below its lowest so far.
  /// Otherwise a partition that is written faster than the throttle allows would never finish its
  /// move.
  FollowedPartition.Progress take(
      FollowedPartition partition, FetchResponse.PartitionData answer, DeferredFlushes flushes) {
    RecordData records = answer.records();
    ReplicationThrottle throttle = of(partition);
    if (records == null || throttle == null) {
      return partition.take(answer, flushes);
    }
    int bytes = records.sizeInBytes();
    long end = partition.log().logEndOffset();
    FollowedPartition.Progress progress = partition.take(answer, flushes);
    long copied = partition.log().logEndOffset() - end;
    boolean isShared = throttle.equals(balancing) && copied > 0;
    throttle.record(
        isShared ? (int) (bytes * (double) partition.noteGain(copied) / copied) : bytes);
    return progress;
  }
}
