package io.millrace.scenarios.oracle;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Judges the numbered records of a topic whose durability changes. The topic has one partition.
public final class DurabilityAudit {
  public static final String TOPIC = "modes";

  private final Ledger ledger;
  private final long beganNanos;

  /// The offset of each acknowledged record.
  private final Map<Integer, Long> offsets = new LinkedHashMap<>();

  public DurabilityAudit(Ledger ledger) {
    this.ledger = ledger;
    this.beganNanos = ledger.nanos();
  }

  public void onAcknowledged(int number, long offset) {
    offsets.put(number, offset);
  }

  /// Checks that the topic has every acknowledged record once and in order.
  public void check(List<Integer> read) {
    offsets.forEach(
        (number, offset) -> {
          if (!read.contains(number)) {
            excuse(number, offset);
          }
        });
    List<Integer> expected = offsets.keySet().stream().filter(read::contains).toList();
    Checks.require(
        read.stream().filter(offsets::containsKey).toList().equals(expected),
        () ->
            "across changes of durability, %s were acknowledged, but %s are read"
                .formatted(offsets.keySet(), read));
  }

  private void excuse(int number, long offset) {
    ledger
        .excuses()
        .require(
            "durability",
            number,
            ledger.mayBeLost(TOPIC, new Span(beganNanos, offset, offset + 1))
                ? Optional.of(Excuse.REPORTED_LOSS)
                : Optional.empty(),
            () ->
                "across changes of durability, offset %d of %s is lost, and nothing has reported that"
                    .formatted(offset, TOPIC));
  }
}
