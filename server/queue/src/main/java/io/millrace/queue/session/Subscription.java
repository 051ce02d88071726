package io.millrace.queue.session;

import io.millrace.coordinator.group.context.Refusal;
import io.millrace.coordinator.share.SharePartitionKey;
import io.millrace.queue.partition.SharePartition;
import io.millrace.queue.partition.SharePartitions;
import org.jspecify.annotations.Nullable;

/// A partition in a share session.
final class Subscription {
  final SharePartitionKey key;
  private final SharePartitions partitions;
  private volatile @Nullable Attachment attachment;

  /// A share partition, and the round after which this session may fetch from it.
  record Attachment(SharePartition partition, long checkRound) {
    boolean isChecked() {
      return partition.isStored(checkRound);
    }
  }

  /// The result of [#attach]: one of both is set.
  record Attempt(@Nullable Attachment attachment, @Nullable Refusal refusal) {}

  Subscription(SharePartitionKey key, SharePartitions partitions) {
    this.key = key;
    this.partitions = partitions;
  }

  /// Finds the current share partition.
  Attempt attach() {
    Attachment known = attachment;
    if (known != null && !known.partition().isClosed()) {
      return new Attempt(known, null);
    }
    return switch (partitions.open(key)) {
      case SharePartitions.Lookup.Open(SharePartition partition) -> {
        Attachment next = new Attachment(partition, partition.beginCheck());
        attachment = next;
        yield new Attempt(next, null);
      }
      case SharePartitions.Lookup.Refused(Refusal refusal) -> {
        attachment = null;
        yield new Attempt(null, refusal);
      }
    };
  }
}
