package io.millrace.checker;

import io.millrace.checker.Anomaly.Kind;
import java.util.ArrayList;
import java.util.List;

/// Rule: no value is received twice. This holds only with a [Guarantee] that says so.
final class RepeatedReads implements Pass {
  @Override
  public List<Anomaly> find(Views views) {
    List<Anomaly> found = new ArrayList<>();
    for (Views.KeyView key : views.keys()) {
      for (List<Views.Reading> readings : key.reads()) {
        List<Long> offsets =
            readings.stream()
                .filter(reading -> reading.done().operation().isOk())
                .map(reading -> reading.read().offset())
                .toList();
        if (offsets.size() > 1) {
          long value = readings.getFirst().read().value();
          found.add(
              new Anomaly(
                  Kind.READ_TWICE,
                  key.key(),
                  offsets,
                  key.eventsOf(value),
                  "value %d was received %d times".formatted(value, offsets.size())));
        }
      }
    }
    return found;
  }
}
