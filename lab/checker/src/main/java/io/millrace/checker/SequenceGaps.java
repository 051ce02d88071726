package io.millrace.checker;

import io.millrace.checker.Anomaly.Kind;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Rule: if a record of an idempotent producer was acknowledged, all its earlier records are there
/// too, unless the producer knows that they failed. Transactions are exempt, because aborted
/// records are invisible.
final class SequenceGaps implements Pass {

  @Override
  public List<Anomaly> find(Views views) {
    List<Anomaly> found = new ArrayList<>();
    for (Views.KeyView key : views.keys()) {
      for (List<Views.Written> writes : Sessions.of(key)) {
        Views.@Nullable Written later = null;
        for (Views.Written written : writes.reversed()) {
          Operation operation = written.done().operation();
          boolean isThere = key.offsetsOf().containsKey(written.write().value());
          if (later != null
              && !isThere
              && operation.type() != Event.Type.FAIL
              && !written.done().work().isTransactional()) {
            List<Event> events = new ArrayList<>(operation.events());
            events.addAll(later.done().operation().events());
            found.add(
                new Anomaly(
                    Kind.SEQUENCE_GAP,
                    key.key(),
                    List.of(later.write().offset()),
                    events,
                    "sequence %d of session %d is missing, although sequence %d was acknowledged"
                        .formatted(
                            written.write().sequence(),
                            written.write().session(),
                            later.write().sequence())));
          }
          if (operation.isOk()) {
            later = written;
          }
        }
      }
    }
    return found;
  }
}
