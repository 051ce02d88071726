package io.millrace.cluster.metadata;

import io.millrace.host.Deadline;
import io.millrace.host.Host;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.CommittedMetadata;
import io.millrace.metadata.log.MetadataLog.Snapshot;
import java.time.Duration;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/// The snapshot that followers receive in parts. All of them share one at a time, because after a
/// failure all brokers of a large cluster may start at once.
final class SharedSnapshot {
  /// How long the records are kept after the last request for a part.
  private static final Duration KEPT = Duration.ofSeconds(30);

  private final Host host;
  private final CommittedMetadata metadata;

  /// Held while a snapshot is built. Concurrent callers wait, and get the same snapshot.
  private final ReentrantLock making = new ReentrantLock();

  private volatile @Nullable Made made;
  private volatile Deadline end = Deadline.NEVER;

  /// A snapshot with an id that is unique, also across nodes.
  record Made(long id, Snapshot snapshot) {}

  SharedSnapshot(Host host, CommittedMetadata metadata) {
    this.host = host;
    this.metadata = metadata;
  }

  /// Returns the snapshot to send from.
  ///
  /// @param isFollowed whether a node that has everything up to an offset can resume from there. If
  ///   it cannot from the last snapshot, a new one is built
  Made get(LongPredicate isFollowed) {
    making.lock();
    try {
      Made current = made;
      if (current == null || !isFollowed.test(current.snapshot().offset())) {
        ClusterImage now = metadata.committed();
        current =
            new Made(
                host.entropy().nextLong() | 1, // not 0
                new Snapshot(now.offset(), now.epoch(), now.toRecords()));
        made = current;
      }
      end = host.clock().deadlineIn(KEPT);
      return current;
    } finally {
      making.unlock();
    }
  }

  /// The number of records in the snapshot that is being sent, 0 if none is. Does not wait.
  int size() {
    Made current = made;
    return current == null ? 0 : current.snapshot().records().size();
  }

  /// Drops the records if no follower has requested them lately. Does not wait.
  void dropUnused() {
    if (made != null && making.tryLock()) {
      try {
        if (host.clock().isPast(end)) {
          made = null;
        }
      } finally {
        making.unlock();
      }
    }
  }
}
