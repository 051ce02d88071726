package io.millrace.client.internal.produce;

import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import io.millrace.protocol.record.RecordBatches;
import java.time.Duration;

/// Assigns sequence numbers to a partition's batches, so that the broker can detect duplicates and
/// reordering. Guarded by its [PartitionQueue].
final class SequenceNumbers {
  /// How long a broker is assumed to remember an idle producer. The default
  /// `producer.id.expiration.ms` is one day.
  private static final Duration PRODUCER_ID_LIFETIME = Duration.ofHours(1);

  private final Clock clock;
  private ProducerId producer = ProducerId.NONE;
  private int next;

  /// The identity's producer id, from which `producer` is derived.
  private ProducerId base = ProducerId.NONE;

  /// The time until which the broker is assumed to know the producer id.
  private Deadline knownUntil;

  SequenceNumbers(Clock clock) {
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

  /// Continues the sequence of an earlier queue.
  void continueFrom(SequenceNumbers earlier) {
    base = earlier.base;
    producer = earlier.producer;
    next = earlier.next;
  }

  /// Restarts the sequence at zero under a new producer id or epoch.
  void restart(ProducerId under) {
    if (under.id() != producer.id()) {
      knownUntil = clock.deadlineIn(Duration.ZERO);
    }
    producer = under;
    next = 0;
  }

  /// Assigns the next sequence number to a batch that has none.
  void assign(Batch batch) {
    if (batch.sequence == Batch.NO_SEQUENCE && !producer.equals(ProducerId.NONE)) {
      batch.sequence = next;
      next = RecordBatches.incrementSequence(next, batch.count());
    }
  }

  void noteStored() {
    knownUntil = clock.deadlineIn(PRODUCER_ID_LIFETIME);
  }

  /// Whether several batches may be in flight. A broker that does not know the producer accepts any
  /// sequence number, so it could accept the second batch after rejecting the first.
  boolean allowsPipelining() {
    return producer.equals(ProducerId.NONE) || !clock.isPast(knownUntil);
  }
}
