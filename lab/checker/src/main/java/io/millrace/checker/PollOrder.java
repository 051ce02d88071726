package io.millrace.checker;

import io.millrace.checker.Action.Work;
import io.millrace.checker.Anomaly.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Rule: a consumer gets the values of a key in order, without gaps or repetitions, within a poll
/// and from one poll to the next. A failed poll does not move its position. Keys in a rebalance are
/// exempt. For subscribed consumers only the order within a poll is checked.
final class PollOrder implements Pass {

  /// The state of a consumer between two polls.
  private static final class Position {
    boolean isSubscribed;
    final Map<Integer, Last> last = new TreeMap<>();
  }

  private record Last(Operation operation, long offset) {}

  @Override
  public List<Anomaly> find(Views views) {
    List<Anomaly> found = new ArrayList<>();
    TreeMap<Integer, Position> positions = new TreeMap<>();
    for (Operation operation : views.operations()) {
      Position position = positions.computeIfAbsent(operation.process(), _ -> new Position());
      switch (operation.action()) {
        case Action.Assign assign -> {
          position.isSubscribed = assign.isSubscribed();
          if (assign.seeks()) {
            position.last.clear();
          } else {
            position.last.keySet().retainAll(assign.keys());
          }
        }
        case Work work -> check(views, operation, work, position, found);
        case Action.Commit _,
            Action.FetchOffsets _,
            Action.EndOffsets _,
            Action.Own _,
            Action.Note _ -> {}
      }
    }
    return found;
  }

  private static void check(
      Views views, Operation operation, Work work, Position position, List<Anomaly> found) {
    TreeMap<Integer, Last> inside = new TreeMap<>();
    for (Mop.Read read : work.reads()) {
      int key = read.key();
      boolean isExempt = work.rebalanced().contains(key);
      Last before = inside.put(key, new Last(operation, read.offset()));
      if (before != null && !isExempt) {
        compare(
            views,
            before,
            inside.get(key),
            key,
            Kind.INT_POLL_SKIP,
            Kind.INT_NONMONOTONIC_POLL,
            found);
      }
      Last earlier = position.last.get(key);
      if (before == null && earlier != null && !isExempt && operation.isOk()) {
        if (!position.isSubscribed) {
          compare(
              views, earlier, inside.get(key), key, Kind.POLL_SKIP, Kind.NONMONOTONIC_POLL, found);
        }
      }
    }
    if (operation.isOk()) {
      position.last.putAll(inside);
    }
  }

  private static void compare(
      Views views, Last from, Last to, int key, Kind skip, Kind back, List<Anomaly> found) {
    int fromIndex = views.key(key).index(from.offset);
    int toIndex = views.key(key).index(to.offset);
    if (fromIndex < 0 || toIndex < 0 || toIndex == fromIndex + 1) {
      return;
    }
    List<Event> events = new ArrayList<>();
    events.add(from.operation.completion().orElse(from.operation.invocation()));
    if (from.operation.id() != to.operation.id()) {
      events.add(to.operation.completion().orElse(to.operation.invocation()));
    }
    boolean isSkip = toIndex > fromIndex;
    found.add(
        new Anomaly(
            isSkip ? skip : back,
            key,
            List.of(from.offset, to.offset),
            events,
            isSkip
                ? "%d values between the two were skipped".formatted(toIndex - fromIndex - 1)
                : "the consumer went back"));
  }
}
