package io.millrace.queue.session;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.coordinator.HeapSizes;
import io.millrace.coordinator.group.context.Refusal;
import io.millrace.coordinator.share.SharePartitionKey;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.queue.partition.GroupPolicy;
import io.millrace.queue.partition.QueueMemory;
import io.millrace.queue.partition.SharePartition;
import io.millrace.queue.partition.SharePartitions;
import io.millrace.queue.window.Acknowledgement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// The share session of one member with this broker. When it ends, the member's records are
/// released.
public final class ShareSession {
  private static final int BASE_BYTES = 1 << 10;
  private static final int PARTITION_BYTES = 380;

  final String groupId;
  final String memberId;

  /// The connection that opened the session, compared by identity. Null if the session lasts for
  /// one request, and is not charged to the memory of queues.
  final @Nullable Object connection;

  /// The epoch of the next request. Guarded by the lock of [ShareSessions].
  int nextEpoch = 1;

  final ActivePartitions<Subscription> active = new ActivePartitions<>();

  private final SharePartitions partitions;
  private final GroupPolicy policy;
  private final ReentrantLock lock = new ReentrantLock();

  @GuardedBy("lock")
  private final Map<SharePartitionKey, Subscription> subscriptions = new LinkedHashMap<>();

  @GuardedBy("lock")
  private long chargedBytes;

  private volatile boolean isOpen = true;

  ShareSession(
      String groupId, String memberId, @Nullable Object connection, SharePartitions partitions) {
    this.groupId = groupId;
    this.memberId = memberId;
    this.connection = connection;
    this.partitions = partitions;
    this.policy = new GroupPolicy(partitions.services(), groupId);
  }

  public SharePartitionKey keyOf(Uuid topicId, int partition) {
    return new SharePartitionKey(groupId, topicId, partition);
  }

  public Duration lockDuration() {
    return policy.get().locks().duration();
  }

  /// Adds partitions, and then removes others. Returns false if there is no memory for new ones.
  public boolean update(
      Collection<SharePartitionKey> added, Collection<SharePartitionKey> forgotten) {
    lock.lock();
    try {
      QueueMemory memory = partitions.services().memory();
      int before = subscriptions.size();
      for (SharePartitionKey key : isOpen ? added : List.<SharePartitionKey>of()) {
        active.add(subscriptions.computeIfAbsent(key, _ -> new Subscription(key, partitions)));
      }
      for (SharePartitionKey key : forgotten) {
        Optional.ofNullable(subscriptions.remove(key)).ifPresent(active::remove);
      }
      charge(
          isOpen && connection != null
              ? BASE_BYTES + HeapSizes.of(groupId) + (long) PARTITION_BYTES * subscriptions.size()
              : 0);
      return subscriptions.size() <= before || memory.hasRoom();
    } finally {
      lock.unlock();
    }
  }

  @GuardedBy("lock")
  private void charge(long bytes) {
    if (bytes != chargedBytes) {
      partitions.services().memory().add(bytes - chargedBytes);
      chargedBytes = bytes;
    }
  }

  /// Applies ascending acknowledgements to a partition, which need not be in the session.
  public Outcome acknowledge(SharePartitionKey key, List<Acknowledgement> all) {
    SharePartition partition = partitions.find(key).orElse(null);
    if (partition != null) {
      return new Outcome(partition, partition.acknowledge(memberId, all));
    }
    ErrorCode error = partitions.checkLeader(key);
    return Outcome.refused(
        error == ErrorCode.NONE
            ? new Refusal(
                ErrorCode.INVALID_RECORD_STATE,
                "The member holds no records of the partition. Its leader may have changed.")
            : new Refusal(error, error.message()));
  }

  boolean hasAnyOf(Collection<Uuid> topicIds) {
    lock.lock();
    try {
      return subscriptions.keySet().stream().anyMatch(key -> topicIds.contains(key.topicId()));
    } finally {
      lock.unlock();
    }
  }

  boolean isOpen() {
    return isOpen;
  }

  /// Ends the session, but not the member's locks.
  void end() {
    lock.lock();
    try {
      isOpen = false;
      subscriptions.values().forEach(active::remove);
      charge(0);
    } finally {
      lock.unlock();
    }
  }

  /// Releases the member's records in all partitions, also in those that have left the session.
  List<Outcome> release(boolean deliveriesCount, BooleanSupplier isMemberGone) {
    List<Outcome> outcomes = new ArrayList<>();
    for (SharePartition partition : partitions.ofGroup(groupId)) {
      outcomes.add(
          new Outcome(partition, partition.release(memberId, deliveriesCount, isMemberGone)));
    }
    return outcomes;
  }
}
