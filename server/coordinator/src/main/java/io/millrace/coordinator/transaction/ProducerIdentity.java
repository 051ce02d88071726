package io.millrace.coordinator.transaction;

/// The producer id and epoch of a transactional id.
///
/// @param epoch while a transaction of version 2 ends, already the epoch of the next one
/// @param previousId the id before the last state change; the same as `id` unless the epoch was
///   exhausted then
/// @param nextId the producer's id once this transaction ends; -1 unless the epoch is exhausted
/// @param lastEpoch the epoch before this producer's own last bump, which identifies its retries
///   (KIP-360); -1 if there is none. As in Kafka it is not persisted, so the next leader of the
///   coordinator's partition does not know it
record ProducerIdentity(long id, short epoch, long previousId, long nextId, short lastEpoch) {
  static final long NO_ID = -1;
  static final short NO_EPOCH = -1;

  /// The highest epoch assigned to a producer. The next one is reserved, so that the coordinator
  /// can always fence that producer.
  static final short MAX_PRODUCER_EPOCH = Short.MAX_VALUE - 1;

  /// The identity of a new producer.
  static ProducerIdentity fresh(long id) {
    return new ProducerIdentity(id, (short) 0, id, NO_ID, NO_EPOCH);
  }

  boolean isExhausted() {
    return isExhausted(epoch);
  }

  static boolean isExhausted(short epoch) {
    return epoch >= MAX_PRODUCER_EPOCH;
  }

  boolean is(long otherId, short otherEpoch) {
    return id == otherId && epoch == otherEpoch;
  }

  /// Whether these will be the producer's id and epoch once the transaction has ended.
  boolean isNext(long otherId, short otherEpoch) {
    return nextId >= 0 && nextId == otherId && otherEpoch == 0;
  }

  boolean hasNext() {
    return nextId >= 0;
  }

  ProducerIdentity withLastEpoch(short newLastEpoch) {
    return new ProducerIdentity(id, epoch, previousId, nextId, newLastEpoch);
  }

  /// A change of state that leaves the identity as it is.
  ProducerIdentity kept() {
    return new ProducerIdentity(id, epoch, id, nextId, lastEpoch);
  }

  ProducerIdentity bumped(short newLastEpoch) {
    return new ProducerIdentity(id, (short) (epoch + 1), id, nextId, newLastEpoch);
  }

  /// The epoch is exhausted, and the producer gets a new id at once.
  ProducerIdentity replaced(long newId, short newLastEpoch) {
    return new ProducerIdentity(newId, (short) 0, id, NO_ID, newLastEpoch);
  }

  /// The bump at the end of a transaction (KIP-890). The next id, if there is one, takes effect
  /// when the markers are written.
  ProducerIdentity ending(long newNextId) {
    short bumped = epoch == Short.MAX_VALUE ? epoch : (short) (epoch + 1);
    return new ProducerIdentity(id, bumped, id, newNextId, epoch);
  }

  ProducerIdentity completed() {
    return hasNext()
        ? new ProducerIdentity(nextId, (short) 0, id, NO_ID, lastEpoch)
        : new ProducerIdentity(id, epoch, id, NO_ID, lastEpoch);
  }
}
