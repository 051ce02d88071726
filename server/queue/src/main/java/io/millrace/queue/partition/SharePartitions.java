package io.millrace.queue.partition;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.coordinator.group.context.Refusal;
import io.millrace.coordinator.share.SharePartitionKey;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.replication.LedPartition;
import io.millrace.replication.PartitionKey;
import java.io.Closeable;
import java.util.Collection;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;

/// The share partitions that are in use on this broker.
public final class SharePartitions implements Closeable {
  private final QueueServices services;
  private final Function<PartitionKey, Optional<LedPartition>> leaders;
  private final Function<PartitionKey, ErrorCode> whyMissing;
  private final ReentrantLock lock = new ReentrantLock();
  private final ConcurrentSkipListMap<SharePartitionKey, SharePartition> open =
      new ConcurrentSkipListMap<>();

  @GuardedBy("lock")
  private boolean isClosed;

  /// A share partition, or the reason why there is none.
  public sealed interface Lookup {
    record Open(SharePartition partition) implements Lookup {}

    record Refused(Refusal refusal) implements Lookup {}
  }

  /// @param leaders finds the partitions that this broker leads
  /// @param whyMissing returns the error for any other
  public SharePartitions(
      QueueServices services,
      Function<PartitionKey, Optional<LedPartition>> leaders,
      Function<PartitionKey, ErrorCode> whyMissing) {
    this.whyMissing = whyMissing;
    this.services = services;
    this.leaders = leaders;
  }

  public QueueServices services() {
    return services;
  }

  /// Returns a share partition, and begins to load it if it is not in use.
  public Lookup open(SharePartitionKey key) {
    PartitionKey name = PartitionKey.byId(key.topicId(), key.partition());
    LedPartition led = leaders.apply(name).filter(found -> !found.isClosed()).orElse(null);
    lock.lock();
    try {
      if (led == null || isClosed) {
        ErrorCode error = whyMissing.apply(name);
        return new Lookup.Refused(new Refusal(error, error.message()));
      }
      SharePartition known = open.get(key);
      if (known != null && !known.isClosed()) {
        return new Lookup.Open(known);
      } else if (!services.memory().hasRoom()) {
        // Clients retry after this error, and log it.
        return new Lookup.Refused(
            new Refusal(
                ErrorCode.UNKNOWN_SERVER_ERROR,
                "Not enough memory: " + services.memory().explanation() + "."));
      }
      SharePartition created = new SharePartition(key, led, services);
      open.put(key, created);
      created.start(() -> open.remove(key, created));
      return new Lookup.Open(created);
    } finally {
      lock.unlock();
    }
  }

  /// Returns the error for a partition that this broker does not lead; `NONE` if it leads it.
  public ErrorCode checkLeader(SharePartitionKey key) {
    PartitionKey name = PartitionKey.byId(key.topicId(), key.partition());
    return leaders.apply(name).isPresent() ? ErrorCode.NONE : whyMissing.apply(name);
  }

  /// Whether this broker leads a partition whose log no longer has an offset.
  public boolean isDeleted(SharePartitionKey key, long offset) {
    return leaders
        .apply(PartitionKey.byId(key.topicId(), key.partition()))
        .filter(led -> offset >= 0 && offset < led.log().firstOffset())
        .isPresent();
  }

  /// Returns a share partition if it is in use.
  public Optional<SharePartition> find(SharePartitionKey key) {
    return Optional.ofNullable(open.get(key)).filter(partition -> !partition.isClosed());
  }

  /// A view of the share partitions of a group that are in use.
  public Collection<SharePartition> ofGroup(String groupId) {
    return open.subMap(SharePartitionKey.before(groupId), SharePartitionKey.before(groupId + "\0"))
        .values();
  }

  /// A view of the share partitions in use, in order.
  public Map<SharePartitionKey, SharePartition> all() {
    return Collections.unmodifiableMap(open);
  }

  @Override
  public void close() {
    lock.lock();
    try {
      isClosed = true;
      open.values().forEach(SharePartition::cancel);
    } finally {
      lock.unlock();
    }
  }
}
