package io.millrace.checker;

import java.util.List;
import java.util.Optional;

/// An invocation and its completion.
///
/// @param id counts the operations in the order of their invocations
public record Operation(int id, Event invocation, Optional<Event> completion) {

  /// The outcome. It is unknown for an operation that was never completed.
  public Event.Type type() {
    return completion.map(Event::type).orElse(Event.Type.INFO);
  }

  public boolean isOk() {
    return type() == Event.Type.OK;
  }

  /// The result, as far as it is known.
  public Action action() {
    return completion.orElse(invocation).action();
  }

  public int process() {
    return invocation.process();
  }

  /// The index of the event by which it had certainly happened; `Long.MAX_VALUE` if that is
  /// unknown.
  long endIndex() {
    return isOk() ? completion.orElseThrow().index() : Long.MAX_VALUE;
  }

  List<Event> events() {
    return completion.isPresent() ? List.of(invocation, completion.get()) : List.of(invocation);
  }
}
