package io.millrace.checker;

import io.millrace.checker.Anomaly.Kind;
import java.util.ArrayList;
import java.util.List;

/// Rule: no consumer reads a value that was never written or has certainly failed (G1a), and no
/// transaction reads its own uncommitted values.
final class WrongReads implements Pass {

  @Override
  public List<Anomaly> find(Views views) {
    List<Anomaly> found = new ArrayList<>();
    for (Views.KeyView key : views.keys()) {
      for (List<Views.Reading> readings : key.reads()) {
        for (Views.Reading reading : readings) {
          check(key, reading, found);
        }
      }
    }
    return found;
  }

  private static void check(Views.KeyView key, Views.Reading reading, List<Anomaly> found) {
    long value = reading.read().value();
    boolean isCommittedRead = reading.done().work().readsCommitted();
    Views.Written written = key.writer(value);
    if (written == null) {
      found.add(anomaly(Kind.PHANTOM_READ, key, reading, "no client wrote value " + value));
      return;
    }
    boolean isTransactional = written.done().work().isTransactional();
    if (written.done().operation().type() == Event.Type.FAIL
        && reading.done().operation().isOk()
        && (isCommittedRead || !isTransactional)) {
      found.add(
          anomaly(Kind.ABORTED_READ, key, reading, "the write of value " + value + " had failed"));
    }
    if (written.done().operation().id() == reading.done().operation().id()
        && isTransactional
        && isCommittedRead) {
      found.add(
          anomaly(
              Kind.PRECOMMITTED_READ,
              key,
              reading,
              "a transaction read its own value " + value + ", which was not committed"));
    }
  }

  private static Anomaly anomaly(
      Kind kind, Views.KeyView key, Views.Reading reading, String explanation) {
    long value = reading.read().value();
    return new Anomaly(
        kind, key.key(), List.of(reading.read().offset()), key.eventsOf(value), explanation);
  }
}
