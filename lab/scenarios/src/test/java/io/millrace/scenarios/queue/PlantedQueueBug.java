package io.millrace.scenarios.queue;

import io.millrace.checker.Anomaly.Kind;
import io.millrace.scenarios.queue.QueueSetup.Feature;

/// Bugs that [PlantedQueueMessages] plants in the nodes of a [SimulatedQueuesRun], each with the
/// anomaly that must reveal it.
enum PlantedQueueBug {
  // An acknowledgement has another effect.
  FINISHES_RELEASED(Kind.LOST_RECORD),
  RELEASES_ACCEPTED(Kind.FINISHED_TWICE),
  REJECTS_ACCEPTED(Kind.ACCEPTED_AND_DEAD),
  REJECTS_RELEASED(Kind.UNFOUNDED_DEAD_LETTER),
  SKIPS_REJECTED(Kind.LOST_DEAD_LETTER),
  RELEASES_RENEWED(Kind.HELD_TWICE),

  // A setting of the group has no effect.
  IGNORES_KEYS(Kind.KEY_ORDER),
  IGNORES_DELIVERY_TIMES(Kind.EARLY_DELIVERY),
  IGNORES_BACKOFF(Kind.EARLY_RETRY),
  IGNORES_DELIVERY_LIMIT(Kind.BEYOND_LIMIT),
  IGNORES_LOCK_DURATION(Kind.HELD_TWICE),
  DELIVERS_ABORTED(Kind.PHANTOM_DELIVERY),
  COPIES_NOTHING(Kind.CORRUPT_DEAD_LETTER),

  // The stored state is wrong, which mostly a new leader shows.
  STORES_NO_RELEASES(Kind.COUNT_WENT_BACK),
  STORES_NOTHING(Kind.LAG_REMAINS),
  LOADS_ONLY_THE_START(Kind.REDELIVERED),
  LOADS_NO_BACKOFF(Kind.EARLY_RETRY),
  ACKNOWLEDGES_ERRORS(Kind.HELD_TWICE),

  // Elsewhere.
  IGNORES_REDRIVE(Kind.LOST_REDRIVE),
  REPEATS_DEAD_LETTERS(Kind.DUPLICATE_DEAD_LETTER),
  ABORTS_COMMITTED(Kind.LOST_WRITE);

  final Kind anomaly;

  PlantedQueueBug(Kind anomaly) {
    this.anomaly = anomaly;
  }

  /// Whether the bug can show in a run.
  boolean suits(QueueSetup setup) {
    return switch (this) {
      case RELEASES_ACCEPTED, RELEASES_RENEWED, STORES_NOTHING -> true;
      case FINISHES_RELEASED,
          REJECTS_ACCEPTED,
          REJECTS_RELEASED,
          SKIPS_REJECTED,
          IGNORES_DELIVERY_LIMIT,
          COPIES_NOTHING ->
          setup.has(Feature.DEAD_LETTERS);
      case IGNORES_KEYS -> setup.has(Feature.KEY_ORDER);
      case IGNORES_DELIVERY_TIMES -> setup.has(Feature.DELIVERY_TIMES);
      case IGNORES_BACKOFF -> setup.has(Feature.BACKOFF);
      case IGNORES_LOCK_DURATION -> setup.lock().toSeconds() > 2;
      case DELIVERS_ABORTED, ABORTS_COMMITTED ->
          setup.has(Feature.TRANSACTIONS) && setup.has(Feature.READ_COMMITTED);
      case STORES_NO_RELEASES, LOADS_ONLY_THE_START, ACKNOWLEDGES_ERRORS ->
          setup.has(Feature.FAULTS);
      case LOADS_NO_BACKOFF ->
          setup.has(Feature.FAULTS)
              && setup.has(Feature.BACKOFF)
              && setup.has(Feature.LONG_BACKOFF);
      case IGNORES_REDRIVE -> setup.has(Feature.REDRIVE) && setup.has(Feature.DEAD_LETTERS);
      case REPEATS_DEAD_LETTERS -> setup.has(Feature.DEAD_LETTERS) && !setup.has(Feature.FAULTS);
    };
  }
}
