package io.millrace.checker;

import io.millrace.checker.Anomaly.Kind;
import java.util.ArrayList;
import java.util.List;

/// Rule: a final read from the beginning returns all values that are certainly in the log.
final class UnseenWrites implements Pass {

  @Override
  public List<Anomaly> find(Views views) {
    List<Anomaly> found = new ArrayList<>();
    for (Views.KeyView key : views.keys()) {
      for (Views.Written written : key.writes()) {
        long value = written.write().value();
        if (views.mustCommit(written) && !key.isRead(value)) {
          found.add(
              new Anomaly(
                  Kind.UNSEEN,
                  key.key(),
                  written.write().hasOffset() ? List.of(written.write().offset()) : List.of(),
                  key.eventsOf(value),
                  "value " + value + " was committed but never read"));
        }
      }
    }
    return found;
  }
}
