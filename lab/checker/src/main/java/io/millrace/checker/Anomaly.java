package io.millrace.checker;

import java.util.List;

/// A violation of the rules.
///
/// @param key the key, -1 if several are involved
/// @param offsets the offsets in this key
/// @param events the events that contradict each other, in order
public record Anomaly(
    Kind kind, int key, List<Long> offsets, List<Event> events, String explanation) {

  public Anomaly {
    offsets = List.copyOf(offsets);
    events = List.copyOf(events);
  }

  /// The kinds of anomalies, with Jepsen's names where there are any.
  public enum Kind {
    INCONSISTENT_OFFSETS("inconsistent-offsets"),
    DUPLICATE("duplicate"),
    LOST_WRITE("lost-write"),
    UNSEEN("unseen"),
    ABORTED_READ("G1a"),
    PHANTOM_READ("phantom-read"),
    PRECOMMITTED_READ("precommitted-read"),
    INT_POLL_SKIP("int-poll-skip"),
    INT_NONMONOTONIC_POLL("int-nonmonotonic-poll"),
    POLL_SKIP("poll-skip"),
    NONMONOTONIC_POLL("nonmonotonic-poll"),
    NONMONOTONIC_SEND("nonmonotonic-send"),
    INT_NONMONOTONIC_SEND("int-nonmonotonic-send"),
    REAL_TIME_APPEND("real-time-append"),
    ACKNOWLEDGED_TWICE("acknowledged-twice"),
    SEQUENCE_ORDER("sequence-order"),
    SEQUENCE_GAP("sequence-gap"),
    STALE_COMMIT("stale-commit"),
    UNKNOWN_COMMIT("unknown-commit"),
    END_WENT_BACK("end-went-back"),
    G1C("G1c"),
    G1C_PROCESS("G1c-process"),
    G1C_REALTIME("G1c-realtime"),
    TWO_OWNERS("two-owners"),
    READ_TWICE("read-twice"),

    // Of queues.
    LOST_RECORD("lost-record"),
    LOST_DEAD_LETTER("lost-dead-letter"),
    LOST_REDRIVE("lost-redrive"),
    LAG_REMAINS("lag-remains"),
    PHANTOM_DELIVERY("phantom-delivery"),
    CORRUPT_DEAD_LETTER("corrupt-dead-letter"),
    FINISHED_TWICE("finished-twice"),
    ACCEPTED_AND_DEAD("accepted-and-dead"),
    UNFOUNDED_DEAD_LETTER("unfounded-dead-letter"),
    DUPLICATE_DEAD_LETTER("duplicate-dead-letter"),
    REDELIVERED("redelivered"),
    COUNT_WENT_BACK("count-went-back"),
    BEYOND_LIMIT("beyond-limit"),
    HELD_TWICE("held-twice"),
    KEY_ORDER("key-order"),
    EARLY_DELIVERY("early-delivery"),
    EARLY_RETRY("early-retry");

    private final String label;

    Kind(String label) {
      this.label = label;
    }

    @Override
    public String toString() {
      return label;
    }
  }

  @Override
  public String toString() {
    StringBuilder text = new StringBuilder(kind.toString());
    if (key >= 0) {
      text.append(" at key ").append(key);
    }
    if (!offsets.isEmpty()) {
      text.append(", offsets ").append(offsets);
    }
    text.append(": ").append(explanation);
    for (Event event : events) {
      text.append("\n    ").append(event);
    }
    return text.toString();
  }
}
