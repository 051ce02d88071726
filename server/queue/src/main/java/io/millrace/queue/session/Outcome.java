package io.millrace.queue.session;

import io.millrace.coordinator.group.context.Refusal;
import io.millrace.host.Deadline;
import io.millrace.queue.partition.SharePartition;
import org.jspecify.annotations.Nullable;

/// Acknowledgements of one partition that are refused, or that count once they are stored.
public final class Outcome {
  /// The outcome of no acknowledgements.
  public static final Outcome DONE = new Outcome(null, new SharePartition.Receipt(null, 0));

  private final @Nullable SharePartition partition;
  private final SharePartition.Receipt receipt;

  Outcome(@Nullable SharePartition partition, SharePartition.Receipt receipt) {
    this.partition = partition;
    this.receipt = receipt;
  }

  public static Outcome refused(Refusal refusal) {
    return new Outcome(null, SharePartition.Receipt.refused(refusal));
  }

  /// Whether [#await] would return at once.
  public boolean isReady() {
    return partition == null || partition.isStored(receipt.round());
  }

  /// Returns null if the acknowledgements are stored.
  public @Nullable Refusal await(Deadline deadline) throws InterruptedException {
    return partition == null || receipt.refusal() != null
        ? receipt.refusal()
        : partition.awaitStored(receipt.round(), deadline);
  }
}
