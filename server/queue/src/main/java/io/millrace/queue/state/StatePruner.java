package io.millrace.queue.state;

import io.millrace.coordinator.Answer;
import io.millrace.coordinator.Command;
import io.millrace.coordinator.Commands;
import io.millrace.coordinator.Coordinator;
import io.millrace.coordinator.CoordinatorException;
import io.millrace.coordinator.share.Pruning;
import io.millrace.coordinator.share.ShareStateMachine;
import io.millrace.replication.LedPartition;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;

/// Prunes the partitions of `__share_group_state` that this broker leads. The old records stay
/// until a restore would have their copy, as they do in compaction. Used by one task.
final class StatePruner {
  private final Coordinator<ShareStateMachine> coordinator;
  private final Map<Integer, Copy> waiting = new HashMap<>();

  /// The offsets at which the whole state is repeated.
  private record Copy(LedPartition partition, long from, long to) {
    boolean hasLostRecords() throws IOException {
      return partition.log().damage().lostOffsets().stream()
          .anyMatch(lost -> lost.from() < to && lost.to() > from);
    }
  }

  StatePruner(Coordinator<ShareStateMachine> coordinator) {
    this.coordinator = coordinator;
  }

  /// @param isDue whether the prune interval has passed
  void prune(LedPartition led, boolean isDue)
      throws CoordinatorException, IOException, InterruptedException {
    int index = led.name().partition();
    waiting.values().removeIf(each -> each.partition.isClosed());
    Copy copy = waiting.get(index);
    if (copy == null || copy.hasLostRecords()) {
      waiting.remove(index);
      long from = Pruning.run(shard(index), isDue);
      if (from < 0) {
        return;
      }
      copy = new Copy(led, from, led.log().logEndOffset());
      waiting.put(index, copy);
    }
    if (!led.isClosed() && copy.to <= led.log().reshaping().holds().recordsFrom()) {
      waiting.remove(index);
      // One record stays, so that a restore can tell a partition without state from a missing copy.
      led.deleteRecordsBefore(Math.min(copy.from, copy.to - 1));
    }
  }

  private Commands<ShareStateMachine> shard(int partition) {
    return new Commands<>() {
      @Override
      public <A> Answer<A> submit(Command<ShareStateMachine, A> command)
          throws CoordinatorException, InterruptedException {
        return coordinator.submitTo(partition, command);
      }
    };
  }
}
