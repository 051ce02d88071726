package io.millrace.client.internal.produce;

import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import io.millrace.protocol.record.RecordBatches;
import java.time.Duration;

/// Numbers the batches for a partition, so that it recognises those that come again, and refuses
/// what overtakes others. Guarded by its [PartitionQueue].
final class BatchNumbers {
  /// How long a partition is sure to know a producer that sends nothing. Clusters forget it after a
  /// day, unless their `producer.id.expiration.ms` says otherwise.
  private static final Duration MEMORY = Duration.ofHours(1);

  private final Clock clock;
  private ProducerId producer = ProducerId.NONE;
  private int next;

  /// The identity's producer id, from which `producer` is derived.
  private ProducerId base = ProducerId.NONE;

  /// Up to when the partition knows the id of the producer.
  private Deadline knownUntil;

  BatchNumbers(Clock clock) {
    this.clock = clock;
    this.knownUntil = clock.deadlineIn(Duration.ZERO);
  }

  ProducerId producer() {
    return producer;
  }

  ProducerId base() {
    return base;
  }

  void noteBase(ProducerId now) {
    base = now;
  }

  /// Goes on where others have ended.
  void goOnFrom(BatchNumbers earlier) {
    base = earlier.base;
    producer = earlier.producer;
    next = earlier.next;
  }

  /// Counts from the beginning, under another id or epoch.
  void restart(ProducerId under) {
    if (under.id() != producer.id()) {
      knownUntil = clock.deadlineIn(Duration.ZERO);
    }
    producer = under;
    next = 0;
  }

  /// Numbers a batch, unless it has a number.
  void number(Batch batch) {
    if (batch.sequence == Batch.NO_SEQUENCE && !producer.equals(ProducerId.NONE)) {
      batch.sequence = next;
      next = RecordBatches.incrementSequence(next, batch.count());
    }
  }

  void noteStored() {
    knownUntil = clock.deadlineIn(MEMORY);
  }

  /// Whether several batches may be on their way. A partition that does not know the producer takes
  /// any number, also that of the second batch if it has refused the first.
  boolean allowSeveral() {
    return producer.equals(ProducerId.NONE) || !clock.isPast(knownUntil);
  }
}
