package io.millrace.mirror.sync;

import io.millrace.mirror.remote.GroupQueries.Group;
import io.millrace.mirror.remote.GroupQueries.Position;
import io.millrace.protocol.TopicPartition;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Tells from one round to the next in which cluster a group is at work. The higher offset wins,
/// unless the source's has just been set back. Progress here is written to the source, so that the
/// group can return there.
final class OffsetTrends implements GroupOffsets.Rule {
  private record Key(String group, TopicPartition partition) {}

  /// @param isOwed whether the source lacks progress that was made here
  private record Seen(long source, long local, boolean isOwed) {}

  private Map<Key, Seen> last = new HashMap<>();
  private Map<Key, Seen> next = new HashMap<>();
  private Map<Group, Map<TopicPartition, Position>> owed = new LinkedHashMap<>();

  @Override
  public boolean replaces(
      Group group, TopicPartition partition, Position source, @Nullable Position local) {
    Key key = new Key(group.id(), partition);
    Seen before = last.get(key);
    if (local == null
        || source.offset() > local.offset()
        || (before != null && source.offset() < before.source)) {
      // If this commit fails, the offset that stays here must not count as progress.
      next.put(
          key,
          new Seen(
              source.offset(),
              Math.max(source.offset(), local == null ? -1 : local.offset()),
              false));
      return true;
    }
    boolean isOwed =
        before != null
            && !group.hasMembers()
            && local.offset() > source.offset()
            && (before.isOwed || local.offset() > before.local);
    if (isOwed) {
      // Some clients commit the leader's epoch, which the source does not know.
      owed.computeIfAbsent(group, _ -> new TreeMap<>())
          .put(partition, new Position(local.offset(), -1, local.metadata()));
    }
    next.put(key, new Seen(source.offset(), local.offset(), isOwed));
    return false;
  }

  /// Ends a round, and returns the offsets to commit at the source.
  Map<Group, Map<TopicPartition, Position>> endRound() {
    Map<Group, Map<TopicPartition, Position>> due = owed;
    last = next;
    next = new HashMap<>();
    owed = new LinkedHashMap<>();
    return due;
  }
}
