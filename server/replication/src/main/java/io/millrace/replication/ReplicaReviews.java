package io.millrace.replication;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/// The partitions whose followers are checked regularly. An idle partition leaves, so that a round
/// costs only as much as there are active ones.
public final class ReplicaReviews {
  private final Queue<LedPartition> active = new ConcurrentLinkedQueue<>();

  void add(LedPartition partition) {
    active.add(partition);
  }

  /// Called by one task.
  public void runRound() {
    for (int left = active.size(); left > 0; left--) {
      LedPartition partition = active.remove();
      if (partition.reviewAgain()) {
        active.add(partition);
      }
    }
  }
}
