package io.millrace.checker;

import io.millrace.checker.Anomaly.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/// Rule: if a process sends a record later, it gets a higher offset, within an operation and from
/// one to the next. Records of other processes may be in between, because writes are not isolated.
final class SendOrder implements Pass {
  private record Last(Operation operation, long offset) {}

  private record Place(int process, int key) implements Comparable<Place> {
    @Override
    public int compareTo(Place other) {
      int order = Integer.compare(process, other.process);
      return order != 0 ? order : Integer.compare(key, other.key);
    }
  }

  @Override
  public List<Anomaly> find(Views views) {
    List<Anomaly> found = new ArrayList<>();
    TreeMap<Place, Last> last = new TreeMap<>();
    for (Views.Done done : views.works()) {
      Operation operation = done.operation();
      if (operation.type() == Event.Type.FAIL) {
        continue;
      }
      for (Mop.Write write : done.work().writes()) {
        if (write.hasOffset()) {
          Last next = new Last(operation, write.offset());
          Last before = last.put(new Place(operation.process(), write.key()), next);
          if (before != null && before.offset >= next.offset) {
            found.add(anomaly(write.key(), before, next));
          }
        }
      }
    }
    return found;
  }

  private static Anomaly anomaly(int key, Last before, Last next) {
    boolean isInside = before.operation.id() == next.operation.id();
    List<Event> events = new ArrayList<>(before.operation.events());
    if (!isInside) {
      events.addAll(next.operation.events());
    }
    return new Anomaly(
        isInside ? Kind.INT_NONMONOTONIC_SEND : Kind.NONMONOTONIC_SEND,
        key,
        List.of(before.offset, next.offset),
        events,
        "a record that was sent later did not get a higher offset");
  }
}
