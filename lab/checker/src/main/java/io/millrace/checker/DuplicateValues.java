package io.millrace.checker;

import io.millrace.checker.Anomaly.Kind;
import java.util.ArrayList;
import java.util.List;

/// Rule: a value is in a log only once. This holds for idempotent producers, and for producers that
/// do not retry.
final class DuplicateValues implements Pass {

  @Override
  public List<Anomaly> find(Views views) {
    List<Anomaly> found = new ArrayList<>();
    for (Views.KeyView key : views.keys()) {
      key.offsetsOf()
          .forEach(
              (value, offsets) -> {
                if (offsets.size() > 1) {
                  found.add(
                      new Anomaly(
                          Kind.DUPLICATE,
                          key.key(),
                          offsets,
                          key.eventsOf(value),
                          "value " + value + " is there more than once"));
                }
              });
    }
    return found;
  }
}
