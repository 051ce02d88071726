package io.millrace.mirror.copy;

import io.millrace.host.Deadline;
import io.millrace.metadata.ClusterImage;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// Decides which partitions the next fetch looks at, so that its cost does not grow with the idle
/// ones. All are due after a change of the assignment or the metadata, and regularly, which keeps
/// their lag current. Used by one task.
final class DuePartitions<T> {
  private static final int MIN_INTERVAL_MS = 50;
  private static final int MAX_INTERVAL_MS = 1000;
  private static final int PARTITIONS_PER_MS = 5;

  private final Set<T> active = new LinkedHashSet<>();
  private List<T> assigned = List.of();
  private ClusterImage image = ClusterImage.EMPTY;
  private Deadline allDue = Deadline.NEVER;

  @SuppressWarnings("ReferenceEquality") // comparing the elements would be a pass over all
  boolean areAllDue(List<T> all, ClusterImage current, long nowNanos) {
    return all != assigned || !current.hasSameLayoutAs(image) || allDue.hasPassed(nowNanos);
  }

  List<T> takeAll(List<T> all, ClusterImage current, long nowNanos) {
    assigned = all;
    image = current;
    int intervalMs = Math.clamp(all.size() / PARTITIONS_PER_MS, MIN_INTERVAL_MS, MAX_INTERVAL_MS);
    allDue = Deadline.after(nowNanos, Duration.ofMillis(intervalMs));
    active.clear();
    return all;
  }

  /// Returns the partitions that were marked since the last fetch began.
  List<T> takeActive() {
    List<T> taken = List.copyOf(active);
    active.clear();
    return taken;
  }

  void markActive(T partition) {
    active.add(partition);
  }
}
