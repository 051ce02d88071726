package io.millrace.coordinator.group.context;

import java.util.HashMap;
import java.util.Map;
import java.util.function.Predicate;

/// Detects non-members that consume for a group: they commit offsets repeatedly, whereas an
/// operator who resets offsets commits once.
public final class OutsideCommits {
  /// Consumers commit every five seconds.
  private static final long SHORTEST_MS = 10_000;

  private static final long LONGEST_MS = 300_000;

  private final Predicate<String> exists;
  private final Map<String, CommitInterval> byGroup = new HashMap<>();

  /// @param gapMs the time between the last two commits; 0 after the first one
  private record CommitInterval(long lastMs, long gapMs) {}

  /// @param exists whether there is a group with this id: others are not remembered
  OutsideCommits(Predicate<String> exists) {
    this.exists = exists;
  }

  /// Records an offset commit by a non-member.
  public void note(String groupId, long nowMs) {
    if (exists.test(groupId)) {
      CommitInterval before = byGroup.get(groupId);
      byGroup.put(
          groupId,
          new CommitInterval(nowMs, before == null ? 0 : Math.max(1, nowMs - before.lastMs)));
    }
  }

  /// Whether the commits continue, that is, the next one is not yet overdue.
  public boolean isActive(String groupId, long nowMs) {
    CommitInterval rhythm = byGroup.get(groupId);
    return rhythm != null
        && rhythm.gapMs > 0
        && nowMs - rhythm.lastMs < Math.clamp(2 * rhythm.gapMs, SHORTEST_MS, LONGEST_MS);
  }

  void forget(String groupId) {
    byGroup.remove(groupId);
  }
}
