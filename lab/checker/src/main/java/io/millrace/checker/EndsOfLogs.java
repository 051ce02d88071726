package io.millrace.checker;

import io.millrace.checker.Action.KeyOffset;
import io.millrace.checker.Anomaly.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Rule: the log end offset, as clients see it, never decreases. A request that begins after a
/// response has arrived gets at least the same offset. It is also above all offsets that were
/// acknowledged or read before. The same holds for the last stable offset and reads of committed
/// records.
final class EndsOfLogs implements Pass {
  private record Known(long end, Event because) {}

  private record Place(int key, boolean isCommitted) implements Comparable<Place> {
    @Override
    public int compareTo(Place other) {
      int order = Integer.compare(key, other.key);
      return order != 0 ? order : Boolean.compare(isCommitted, other.isCommitted);
    }
  }

  @Override
  public List<Anomaly> find(Views views) {
    List<Anomaly> found = new ArrayList<>();
    TreeMap<Place, Known> known = new TreeMap<>();
    TreeMap<Integer, TreeMap<Place, Known>> atInvocation = new TreeMap<>();
    for (Event event : views.events()) {
      if (event.type() == Event.Type.INVOKE) {
        if (event.action() instanceof Action.EndOffsets) {
          atInvocation.put(event.process(), new TreeMap<>(known));
        }
      } else if (event.type() == Event.Type.OK) {
        switch (event.action()) {
          case Action.EndOffsets ends -> {
            check(event, ends, atInvocation.remove(event.process()), found);
            for (KeyOffset end : ends.offsets()) {
              raise(known, new Place(end.key(), ends.isCommitted()), end.offset(), event);
            }
          }
          case Action.Work work -> learn(known, work, event);
          case Action.Assign _,
              Action.Commit _,
              Action.FetchOffsets _,
              Action.Own _,
              Action.Note _ -> {}
        }
      }
    }
    return found;
  }

  private static void learn(Map<Place, Known> known, Action.Work work, Event event) {
    for (Mop.Write write : work.writes()) {
      if (write.hasOffset()) {
        raise(known, new Place(write.key(), false), write.offset() + 1, event);
      }
    }
    for (Mop.Read read : work.reads()) {
      raise(known, new Place(read.key(), false), read.offset() + 1, event);
      if (work.readsCommitted()) {
        raise(known, new Place(read.key(), true), read.offset() + 1, event);
      }
    }
  }

  private static void raise(Map<Place, Known> known, Place place, long end, Event because) {
    Known now = known.get(place);
    if (now == null || now.end < end) {
      known.put(place, new Known(end, because));
    }
  }

  private static void check(
      Event event,
      Action.EndOffsets ends,
      @Nullable Map<Place, Known> before,
      List<Anomaly> found) {
    if (before == null) {
      return;
    }
    for (KeyOffset end : ends.offsets()) {
      Known least = before.get(new Place(end.key(), ends.isCommitted()));
      if (least != null && end.offset() < least.end) {
        found.add(
            new Anomaly(
                Kind.END_WENT_BACK,
                end.key(),
                List.of(least.end, end.offset()),
                List.of(least.because, event),
                "the end offset was known to be at least %d, but then %d was returned"
                    .formatted(least.end, end.offset())));
      }
    }
  }
}
