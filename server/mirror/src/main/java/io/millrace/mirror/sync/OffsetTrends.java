package io.millrace.mirror.sync;

import io.millrace.mirror.remote.GroupQueries.Group;
import io.millrace.mirror.remote.GroupQueries.Position;
import io.millrace.protocol.TopicPartition;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Decides from one reading to the next which offsets each cluster takes from the other.
///
/// The source is somebody's production cluster. So it gets a higher offset only if the group was
/// seen at work here, and a lower one only if it was seen to be reset here.
final class OffsetTrends {
  private static final long NONE = -1;

  /// What has happened since the two offsets were last equal.
  private enum Event {
    NOTHING,
    SOURCE_RESET,
    LOCAL_RESET,
    LOCAL_PROGRESS
  }

  private record Key(String group, TopicPartition partition) {}

  private record Offset(Group group, Position position) {}

  /// The offsets to commit in each cluster.
  ///
  /// @param conflicts by group, an offset that is ahead here for no known reason, or members in
  ///   both clusters
  /// @param leftovers by group, an offset that the source lacks
  record Changes(
      GroupOffsets local,
      GroupOffsets source,
      Map<String, String> conflicts,
      Map<String, String> leftovers) {}

  /// One cluster's offset. A reading may lack it while its coordinator moves.
  private static final class Side {
    long known = NONE;
    long written = NONE;

    /// Returns the sign of a change that the mirror has not made.
    int see(long offset) {
      if (offset == NONE || offset == known) {
        return 0;
      }
      int change = known == NONE || offset == written ? 0 : Long.signum(offset - known);
      known = offset;
      written = NONE;
      return change;
    }

    void write(GroupOffsets changes, Key key, Offset offset) {
      written = offset.position.offset();
      changes.put(offset.group, key.partition, offset.position);
    }
  }

  private static final class Trend {
    final Side source = new Side();
    final Side local = new Side();
    Event event = Event.NOTHING;

    /// The readings in a row with members in both clusters. One may have fallen into a move.
    int splitReadings;

    void see(@Nullable Offset there, @Nullable Offset here) {
      int atSource = source.see(offset(there));
      int atLocal = local.see(offset(here));
      splitReadings = hasMembers(there) && hasMembers(here) ? splitReadings + 1 : 0;
      if (source.known == local.known) {
        event = Event.NOTHING;
      } else if (atLocal > 0
          || (hasMembers(here) && !hasMembers(there) && local.known > source.known)) {
        event = Event.LOCAL_PROGRESS;
      } else if (atSource < 0 || hasMembers(there)) {
        event = Event.SOURCE_RESET;
      } else if (atSource > 0) {
        event = event == Event.LOCAL_RESET ? Event.NOTHING : event;
      } else if (atLocal < 0) {
        event = Event.LOCAL_RESET;
      }
    }
  }

  private final Map<Key, Trend> trends = new HashMap<>();

  /// Takes the current offsets of both clusters.
  ///
  /// @param reached earlier offsets of the source, up to which this cluster's may be raised
  Changes next(GroupOffsets ofSource, GroupOffsets ofLocal, GroupOffsets reached) {
    Map<Key, Offset> source = byKey(ofSource);
    Map<Key, Offset> local = byKey(ofLocal);
    Map<Key, Offset> limits = byKey(reached);
    Set<Key> keys = new LinkedHashSet<>(source.keySet());
    keys.addAll(local.keySet());
    trends.keySet().retainAll(keys);
    keys.removeIf(
        key -> ofSource.errors().containsKey(key.group) || ofLocal.errors().containsKey(key.group));
    Changes changes =
        new Changes(new GroupOffsets(), new GroupOffsets(), new TreeMap<>(), new TreeMap<>());
    for (Key key : keys) {
      decide(key, source.get(key), local.get(key), limits.get(key), changes);
    }
    return changes;
  }

  /// Forgets what was seen in some topics.
  void forget(Set<String> topics) {
    trends.keySet().removeIf(key -> topics.contains(key.partition.topic()));
  }

  private void decide(
      Key key,
      @Nullable Offset there,
      @Nullable Offset here,
      @Nullable Offset limit,
      Changes changes) {
    Trend trend = trends.computeIfAbsent(key, _ -> new Trend());
    trend.see(there, here);
    if (trend.splitReadings > 1) {
      changes.conflicts.computeIfAbsent(
          key.group,
          _ ->
              "Group '%s' has members in both clusters, which process the records of %s twice. Stop those of one cluster, or exclude the group"
                  .formatted(key.group, key.partition));
    }
    boolean isAhead = trend.local.known > trend.source.known;
    if (here != null
        && !hasMembers(here)
        && trend.event == Event.NOTHING
        && offset(here) > offset(there)) {
      (there == null ? changes.leftovers : changes.conflicts)
          .computeIfAbsent(
              key.group,
              _ ->
                  "Group '%s' is at offset %d of %s here, and %s at the source. Reset or delete it where that is wrong, or exclude the group"
                      .formatted(
                          key.group,
                          offset(here),
                          key.partition,
                          there == null ? "has none" : "at " + offset(there)));
    }
    if (trend.event == (isAhead ? Event.LOCAL_PROGRESS : Event.LOCAL_RESET)) {
      if (here != null && !hasMembers(there)) {
        // Some clients commit the leader's epoch, which the source does not know.
        trend.source.write(
            changes.source,
            key,
            new Offset(here.group, new Position(offset(here), -1, here.position.metadata())));
      }
    } else if (there != null && !hasMembers(here)) {
      Offset safe = offset(limit) < offset(there) ? limit : there;
      if (isAhead && trend.event == Event.SOURCE_RESET) {
        trend.local.write(changes.local, key, there);
      } else if (safe != null && offset(safe) > offset(here) && offset(safe) >= trend.local.known) {
        trend.local.write(changes.local, key, safe);
      }
    }
  }

  private static long offset(@Nullable Offset offset) {
    return offset == null ? NONE : offset.position.offset();
  }

  private static boolean hasMembers(@Nullable Offset offset) {
    return offset != null && offset.group.hasMembers();
  }

  private static Map<Key, Offset> byKey(GroupOffsets offsets) {
    Map<Key, Offset> all = new LinkedHashMap<>();
    offsets
        .byGroup()
        .forEach(
            (group, positions) ->
                positions.forEach(
                    (name, position) ->
                        all.put(new Key(group.id(), name), new Offset(group, position))));
    return all;
  }
}
