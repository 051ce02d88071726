package io.millrace.storage.log;

import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;

/// What other copies of a partition ask of the compaction of its log. A copy that has a value, and
/// misses its tombstone, keeps the value for good.
public final class CompactionHolds {
  /// The offset of a hold that holds nothing.
  public static final long NONE = Long.MAX_VALUE;

  private final Map<String, Hold> holds = new ConcurrentSkipListMap<>();

  /// Asked by the task that compacts or prunes the log. Must not block.
  @FunctionalInterface
  public interface Hold {
    /// The offset from which tombstones and transaction markers stay, however old they are.
    long tombstonesFrom();

    /// Returns whether an expired tombstone or marker below that offset may be removed now. A hold
    /// that does not know returns false, and finds out for the next request.
    default boolean requestPurge(long offset) {
      return true;
    }

    /// The offset from which records do not replace earlier ones yet.
    default long recordsFrom() {
      return NONE;
    }

    /// The offset from which a tiered log may yet be truncated, so that its records stay on disk.
    default long localFrom() {
      return NONE;
    }
  }

  /// Adds a hold, or replaces the one with that name.
  public void put(String name, Hold hold) {
    holds.put(name, hold);
  }

  public void remove(String name) {
    holds.remove(name);
  }

  public long tombstonesFrom() {
    return holds.values().stream().mapToLong(Hold::tombstonesFrom).min().orElse(NONE);
  }

  /// Returns whether an expired tombstone or marker may be removed now.
  public boolean requestPurge(long offset) {
    return offset < tombstonesFrom()
        && holds.values().stream().allMatch(each -> each.requestPurge(offset));
  }

  public long recordsFrom() {
    return holds.values().stream().mapToLong(Hold::recordsFrom).min().orElse(NONE);
  }

  public long localFrom() {
    return holds.values().stream().mapToLong(Hold::localFrom).min().orElse(NONE);
  }
}
