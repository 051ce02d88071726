package io.millrace.checker;

import io.millrace.checker.Anomaly.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// Rule: if a value was read, every value before it can be read too. So a value is lost if it is
/// certainly in the log, is before one that was read, and was never read itself. As in Jepsen, the
/// first offset of the value that was read is compared with the last offset of the value that was
/// not.
final class LostWrites implements Pass {

  @Override
  public List<Anomaly> find(Views views) {
    List<Anomaly> found = new ArrayList<>();
    for (Views.KeyView key : views.keys()) {
      long bound = -1;
      for (Map.Entry<Long, List<Long>> entry : key.offsetsOf().entrySet()) {
        if (key.isRead(entry.getKey())) {
          bound = Math.max(bound, entry.getValue().getFirst());
        }
      }
      for (Map.Entry<Long, List<Long>> entry : key.offsetsOf().entrySet()) {
        long value = entry.getKey();
        long last = entry.getValue().getLast();
        Views.Written written = key.writer(value);
        if (last <= bound && written != null && !key.isRead(value) && views.mustCommit(written)) {
          found.add(
              new Anomaly(
                  Kind.LOST_WRITE,
                  key.key(),
                  entry.getValue(),
                  key.eventsOf(value),
                  "value %d was committed and never read, although offset %d was"
                      .formatted(value, bound)));
        }
      }
    }
    return found;
  }
}
