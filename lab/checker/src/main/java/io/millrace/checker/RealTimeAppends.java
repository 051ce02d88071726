package io.millrace.checker;

import io.millrace.checker.Action.Work;
import io.millrace.checker.Anomaly.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Rule: a record that is sent after an acknowledgement has arrived gets a higher offset than the
/// acknowledged one, even from another producer. And no offset is acknowledged twice. One pass over
/// the events is enough: a send has to exceed the highest offset that was acknowledged when it
/// began.
final class RealTimeAppends implements Pass {
  private record Acknowledged(long offset, Operation operation) {}

  @Override
  public List<Anomaly> find(Views views) {
    List<Anomaly> found = new ArrayList<>();
    TreeMap<Integer, Acknowledged> highest = new TreeMap<>();
    Map<Integer, Map<Long, Operation>> taken = new TreeMap<>();
    @Nullable Operation[] byEvent = new Operation[views.events().size()];
    for (Views.Done done : views.works()) {
      byEvent[(int) done.operation().invocation().index()] = done.operation();
      done.operation()
          .completion()
          .ifPresent(event -> byEvent[(int) event.index()] = done.operation());
    }
    TreeMap<Integer, Map<Integer, Acknowledged>> floors = new TreeMap<>();
    for (Event event : views.events()) {
      Operation operation = byEvent[(int) event.index()];
      if (operation == null) {
        continue;
      }
      if (event.type() == Event.Type.INVOKE) {
        floors.put(operation.id(), floors(operation, highest));
      } else {
        Map<Integer, Acknowledged> floor = floors.remove(operation.id());
        if (event.type() == Event.Type.OK && floor != null) {
          complete(operation, floor, highest, taken, found);
        }
      }
    }
    return found;
  }

  private static Map<Integer, Acknowledged> floors(
      Operation operation, Map<Integer, Acknowledged> highest) {
    TreeMap<Integer, Acknowledged> floor = new TreeMap<>();
    if (operation.action() instanceof Work work) {
      for (Mop.Write write : work.writes()) {
        Acknowledged now = highest.get(write.key());
        if (now != null) {
          floor.put(write.key(), now);
        }
      }
    }
    return floor;
  }

  private static void complete(
      Operation operation,
      Map<Integer, Acknowledged> floor,
      Map<Integer, Acknowledged> highest,
      Map<Integer, Map<Long, Operation>> taken,
      List<Anomaly> found) {
    if (!(operation.action() instanceof Work work)) {
      return;
    }
    for (Mop.Write write : work.writes()) {
      if (!write.hasOffset()) {
        continue;
      }
      Acknowledged before = floor.get(write.key());
      if (before != null && write.offset() <= before.offset) {
        found.add(
            anomaly(
                Kind.REAL_TIME_APPEND,
                write,
                before.operation,
                operation,
                "it was sent when offset " + before.offset + " was acknowledged already"));
      }
      Operation other =
          taken
              .computeIfAbsent(write.key(), _ -> new TreeMap<>())
              .putIfAbsent(write.offset(), operation);
      if (other != null) {
        found.add(
            anomaly(
                Kind.ACKNOWLEDGED_TWICE, write, other, operation, "two writes got this offset"));
      }
      Acknowledged highestNow = highest.get(write.key());
      if (highestNow == null || highestNow.offset < write.offset()) {
        highest.put(write.key(), new Acknowledged(write.offset(), operation));
      }
    }
  }

  private static Anomaly anomaly(
      Kind kind, Mop.Write write, Operation first, Operation second, String explanation) {
    List<Event> events = new ArrayList<>(first.events());
    events.addAll(second.events());
    return new Anomaly(kind, write.key(), List.of(write.offset()), events, explanation);
  }
}
