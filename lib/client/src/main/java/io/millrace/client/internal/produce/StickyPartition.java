package io.millrace.client.internal.produce;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.client.cluster.TopicView;
import io.millrace.host.Entropy;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;

/// Chooses the partition for records without a key: the same one until it has enough for a batch,
/// then another. Partitions with shorter queues are more likely, so slow brokers get less (KIP-480,
/// KIP-794).
final class StickyPartition {
  private final Entropy entropy;
  private final int bytesEach;
  private final ReentrantLock lock = new ReentrantLock();

  @GuardedBy("lock")
  private int current = -1;

  @GuardedBy("lock")
  private long left;

  StickyPartition(Entropy entropy, int bytesEach) {
    this.entropy = entropy;
    this.bytesEach = bytesEach;
  }

  int choose(int recordBytes, List<PartitionQueue> queues, TopicView topic) {
    lock.lock();
    try {
      if (current < 0 || current >= queues.size() || left <= 0) {
        current = another(queues, topic);
        left = bytesEach;
      }
      left -= recordBytes;
      return current;
    } finally {
      lock.unlock();
    }
  }

  private int another(List<PartitionQueue> queues, TopicView topic) {
    int[] backlogs = queues.stream().mapToInt(PartitionQueue::backlog).toArray();
    int longest = 0;
    for (int backlog : backlogs) {
      longest = Math.max(longest, backlog);
    }
    int[] sums = new int[backlogs.length];
    int sum = 0;
    for (int i = 0; i < sums.length; i++) {
      boolean hasLeader = topic.partition(i).leader() >= 0;
      sum += hasLeader ? longest + 1 - backlogs[i] : 0;
      sums[i] = sum;
    }
    if (sum == 0) {
      return entropy.nextInt(sums.length);
    }
    int chosen = entropy.nextInt(sum);
    int index = 0;
    while (sums[index] <= chosen) {
      index++;
    }
    return index;
  }
}
