package io.millrace.checker;

import io.millrace.checker.Anomaly.Kind;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Rule: the records of an idempotent producer for a key are in the order of their sequence
/// numbers, however often they were sent.
final class SequenceOrder implements Pass {

  @Override
  public List<Anomaly> find(Views views) {
    List<Anomaly> found = new ArrayList<>();
    for (Views.KeyView key : views.keys()) {
      for (List<Views.Written> writes : Sessions.of(key)) {
        Views.@Nullable Written last = null;
        long lastOffset = -1;
        for (Views.Written written : writes) {
          List<Long> offsets = key.offsetsOf().getOrDefault(written.write().value(), List.of());
          if (offsets.isEmpty()) {
            continue;
          }
          long offset = offsets.getFirst();
          if (last != null && offset <= lastOffset) {
            List<Event> events = new ArrayList<>(key.eventsOf(last.write().value()));
            events.addAll(key.eventsOf(written.write().value()));
            found.add(
                new Anomaly(
                    Kind.SEQUENCE_ORDER,
                    key.key(),
                    List.of(lastOffset, offset),
                    events,
                    "sequence %d of session %d does not come after sequence %d"
                        .formatted(
                            written.write().sequence(),
                            written.write().session(),
                            last.write().sequence())));
          }
          last = written;
          lastOffset = offset;
        }
      }
    }
    return found;
  }
}
