package io.millrace.checker;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The operations of a run's clients and their results, in the order in which they happened.
/// Append-only. A process does one operation at a time, and nothing more after an operation with an
/// unknown outcome.
///
/// Not thread-safe.
public final class History {
  /// The process number of notes.
  public static final int NOBODY = -1;

  private final List<Event> events = new ArrayList<>();
  private final TreeMap<Integer, Event> open = new TreeMap<>();

  /// Records that a process begins an operation.
  public Event invoke(long nanos, int process, Action action) {
    if (open.containsKey(process)) {
      throw new IllegalStateException(
          "process " + process + " already has an operation in progress");
    }
    Event event = add(nanos, process, Event.Type.INVOKE, action);
    open.put(process, event);
    return event;
  }

  /// Records that the process's current operation has completed. `action` holds the result, as far
  /// as it is known.
  public Event complete(long nanos, int process, Event.Type type, Action action) {
    Event invocation = open.remove(process);
    if (invocation == null || type == Event.Type.INVOKE) {
      throw new IllegalStateException("process " + process + " has no operation in progress");
    }
    return add(nanos, process, type, action);
  }

  public void note(long nanos, String text) {
    add(nanos, NOBODY, Event.Type.INFO, new Action.Note(text));
  }

  private Event add(long nanos, int process, Event.Type type, Action action) {
    Event event = new Event(events.size(), nanos, process, type, action);
    events.add(event);
    return event;
  }

  public List<Event> events() {
    return Collections.unmodifiableList(events);
  }

  /// All operations, in the order of their invocations.
  public List<Operation> operations() {
    @Nullable Event[] completions = new Event[events.size()];
    TreeMap<Integer, Event> invocations = new TreeMap<>();
    for (Event event : events) {
      if (event.type() == Event.Type.INVOKE) {
        invocations.put(event.process(), event);
      } else if (event.process() != NOBODY) {
        Event invocation = invocations.remove(event.process());
        if (invocation != null) {
          completions[(int) invocation.index()] = event;
        }
      }
    }
    List<Operation> operations = new ArrayList<>();
    for (Event event : events) {
      if (event.type() == Event.Type.INVOKE) {
        Optional<Event> completion = Optional.ofNullable(completions[(int) event.index()]);
        operations.add(new Operation(operations.size(), event, completion));
      }
    }
    return operations;
  }
}
