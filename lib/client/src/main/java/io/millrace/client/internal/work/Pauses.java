package io.millrace.client.internal.work;

import io.millrace.protocol.TopicPartition;
import java.util.Collection;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The partitions that the application has paused. They stay paused across revocation and
/// reassignment. Guarded by the lock of its owner.
public final class Pauses {
  private boolean areAllPaused;

  /// The partitions whose state differs from `areAllPaused`.
  private final Set<TopicPartition> exceptions = new HashSet<>();

  /// Pauses or resumes partitions.
  ///
  /// @param partitions null for all, including those assigned later
  public void set(@Nullable Collection<TopicPartition> partitions, boolean isPaused) {
    if (partitions == null) {
      areAllPaused = isPaused;
      exceptions.clear();
    } else if (isPaused == areAllPaused) {
      partitions.forEach(exceptions::remove);
    } else {
      exceptions.addAll(partitions);
    }
  }

  public boolean has(TopicPartition partition) {
    return areAllPaused != exceptions.contains(partition);
  }

  /// Whether no partition is paused.
  public boolean isEmpty() {
    return !areAllPaused && exceptions.isEmpty();
  }
}
