package io.millrace.mirror.sync;

import io.millrace.mirror.remote.GroupQueries.Group;
import io.millrace.mirror.remote.GroupQueries.Position;
import io.millrace.protocol.TopicPartition;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Decides from one round to the next whose offset a group keeps, the source's or this cluster's.
/// That is the one which has changed, also by a reset, or else that of the cluster where the group
/// has members. Without either, only a higher offset of the source is copied.
final class OffsetTrends {
  private static final long NONE = -1;

  private enum Winner {
    SOURCE,
    LOCAL,
    NEITHER
  }

  private record Key(String group, TopicPartition partition) {}

  private record Offset(Group group, Position position) {}

  private record Seen(long source, long local, Winner winner) {}

  /// The offsets to commit in each cluster.
  record Changes(GroupOffsets local, GroupOffsets source) {}

  private Map<Key, Seen> last = Map.of();

  Changes next(GroupOffsets ofSource, GroupOffsets ofLocal) {
    Map<Key, Offset> source = byKey(ofSource);
    Map<Key, Offset> local = byKey(ofLocal);
    Set<Key> keys = new LinkedHashSet<>(source.keySet());
    keys.addAll(local.keySet());
    keys.removeIf(
        key -> ofSource.errors().containsKey(key.group) || ofLocal.errors().containsKey(key.group));
    Changes changes = new Changes(new GroupOffsets(), new GroupOffsets());
    Map<Key, Seen> seen = new HashMap<>();
    for (Key key : keys) {
      Offset there = source.get(key);
      Offset here = local.get(key);
      Winner winner =
          offset(there) == offset(here) ? Winner.NEITHER : winner(last.get(key), there, here);
      seen.put(key, new Seen(offset(there), offset(here), winner));
      if (winner == Winner.SOURCE && there != null && !hasMembers(here)) {
        changes.local.put(there.group, key.partition, there.position);
      } else if (winner == Winner.LOCAL && here != null && !hasMembers(there)) {
        // Some clients commit the leader's epoch, which the source does not know.
        changes.source.put(
            here.group, key.partition, new Position(offset(here), -1, here.position.metadata()));
      }
    }
    last = seen;
    return changes;
  }

  private static Winner winner(
      @Nullable Seen before, @Nullable Offset there, @Nullable Offset here) {
    if (here == null) {
      return Winner.SOURCE;
    }
    // What the last round has copied is no change.
    boolean isSourceNew =
        before != null
            && there != null
            && offset(there) != before.source
            && !(before.winner == Winner.LOCAL && offset(there) == before.local);
    boolean isLocalNew =
        before != null
            && offset(here) != before.local
            && !(before.winner == Winner.SOURCE && offset(here) == before.source);
    if (isSourceNew != isLocalNew) {
      return isSourceNew ? Winner.SOURCE : Winner.LOCAL;
    } else if (hasMembers(here) != hasMembers(there) && !isLocalNew) {
      return hasMembers(here) ? Winner.LOCAL : Winner.SOURCE;
    } else if (before != null && !isLocalNew && before.winner != Winner.NEITHER) {
      return before.winner;
    }
    return offset(there) > offset(here)
        ? Winner.SOURCE
        : isLocalNew ? Winner.LOCAL : Winner.NEITHER;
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
