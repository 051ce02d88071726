package io.millrace.replication;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.host.DiskFullException;
import io.millrace.host.StopSignal;
import io.millrace.storage.checkpoint.Checkpoints;
import io.millrace.storage.log.LogHome;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Makes the log start offsets durable that a follower has taken from its leader. Each directory
/// has a task for that while it is needed, so that a full or hanging disk stops no fetch. New start
/// offsets are rare: they come from DeleteRecords requests and retention.
final class StartCheckpoints {
  private static final Logger LOG = LoggerFactory.getLogger(StartCheckpoints.class);

  private final StopSignal stop;
  private final Duration backoff;
  private final Consumer<FollowerSlot> onDurable;
  private final ReentrantLock lock = new ReentrantLock();

  /// Has an entry for each directory whose task runs.
  @GuardedBy("lock")
  private final Map<LogHome, Set<FollowerSlot>> waiting = new HashMap<>();

  /// @param backoff the pause while the disk has no space for a checkpoint
  StartCheckpoints(StopSignal stop, Duration backoff, Consumer<FollowerSlot> onDurable) {
    this.stop = stop;
    this.backoff = backoff;
    this.onDurable = onDurable;
  }

  /// Has a checkpoint written soon, if the partition needs one.
  void request(FollowerSlot slot) {
    if (!slot.partition.replica().needsCheckpoint()) {
      return;
    }
    LogHome home = slot.partition.log().home();
    lock.lock();
    try {
      if (!waiting.containsKey(home)) {
        home.host().tasks().start("start offsets", () -> run(home));
      }
      waiting.computeIfAbsent(home, _ -> new LinkedHashSet<>()).add(slot);
    } finally {
      lock.unlock();
    }
  }

  private void run(LogHome home) throws InterruptedException {
    for (List<FollowerSlot> slots = take(home); !slots.isEmpty(); slots = take(home)) {
      Map<FollowerSlot, Long> starts = new LinkedHashMap<>();
      slots.forEach(slot -> starts.put(slot, slot.partition.log().logStartOffset()));
      while (!tryWrite(home.checkpoints())) {
        if (stop.await(backoff)) {
          return;
        }
      }
      starts.forEach(
          (slot, start) -> {
            slot.partition.replica().noteCheckpointed(start);
            onDurable.accept(slot);
          });
    }
  }

  /// Returns nothing when the task has to end.
  private List<FollowerSlot> take(LogHome home) {
    lock.lock();
    try {
      Set<FollowerSlot> slots = waiting.remove(home);
      if (slots == null || slots.isEmpty() || stop.isGiven()) {
        return List.of();
      }
      waiting.put(home, new LinkedHashSet<>());
      return List.copyOf(slots);
    } finally {
      lock.unlock();
    }
  }

  /// Returns false if the disk has no space for the checkpoint.
  private static boolean tryWrite(Checkpoints checkpoints) {
    try {
      checkpoints.write();
    } catch (DiskFullException e) {
      LOG.debug("No space for a checkpoint of new log start offsets", e);
      return false;
    } catch (IOException e) {
      // The directory has failed, and its partitions with it.
      LOG.debug("No checkpoint of new log start offsets", e);
    }
    return true;
  }
}
