package io.millrace.checker;

import io.millrace.checker.Anomaly.Kind;
import java.util.ArrayList;
import java.util.List;

/// Rule: an offset has the same value for all clients and at all times. This includes repeatable
/// reads, across all replicas, isolation levels and the whole run.
final class InconsistentOffsets implements Pass {

  @Override
  public List<Anomaly> find(Views views) {
    List<Anomaly> found = new ArrayList<>();
    for (Views.KeyView key : views.keys()) {
      key.log()
          .forEach(
              (offset, values) -> {
                if (values.size() > 1) {
                  List<Event> events = new ArrayList<>();
                  values.forEach(value -> events.addAll(key.eventsOf(value)));
                  found.add(
                      new Anomaly(
                          Kind.INCONSISTENT_OFFSETS,
                          key.key(),
                          List.of(offset),
                          events,
                          "the values " + values + " were seen at one offset"));
                }
              });
    }
    return found;
  }
}
