package io.millrace.storage.producer;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.LongConsumer;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/// The verifications of transactions that a log's producers are about to open (KIP-890), one for
/// each producer. Guarded by the lock of the log.
///
/// There are at most `maxProducers`. Beyond that the oldest one is forgotten, and its batch is
/// refused.
public final class Verifications {
  /// @param lowestSequence the lowest sequence number of the waiting batches, so that the first
  ///   batch is appended first
  private record Verification(
      VerificationGuard guard, short epoch, int lowestSequence, long begunMs) {}

  private final int maxProducers;

  /// By producer id, in the order in which they began. Created with the first.
  private @Nullable LinkedHashMap<Long, Verification> pending;

  Verifications(int maxProducers) {
    this.maxProducers = maxProducers;
  }

  /// The guard for all batches of the producer until its transaction is open.
  VerificationGuard begin(long producerId, short epoch, int baseSequence, long nowMs) {
    LinkedHashMap<Long, Verification> all = pending;
    if (all == null) {
      all = pending = new LinkedHashMap<>();
    }
    Verification known = all.get(producerId);
    if (known != null && known.epoch() > epoch) {
      // The producer was fenced, so this guard opens nothing.
      return new VerificationGuard();
    }
    Verification now =
        known != null && known.epoch() == epoch
            ? new Verification(
                known.guard(), epoch, Math.min(known.lowestSequence(), baseSequence), nowMs)
            : new Verification(new VerificationGuard(), epoch, baseSequence, nowMs);
    all.remove(producerId);
    all.put(producerId, now);
    if (all.size() > maxProducers) {
      all.pollFirstEntry();
    }
    return now.guard();
  }

  boolean isValid(long producerId, short epoch, VerificationGuard guard) {
    Verification known = get(producerId);
    return known != null && known.guard() == guard && known.epoch() == epoch;
  }

  /// The lowest sequence that waits for the verification, -1 if none does.
  int lowestSequence(long producerId) {
    Verification known = get(producerId);
    return known == null ? -1 : known.lowestSequence();
  }

  private @Nullable Verification get(long producerId) {
    Map<Long, Verification> all = pending;
    return all == null ? null : all.get(producerId);
  }

  /// Invalidates the producer's guard.
  public void end(long producerId) {
    if (pending != null) {
      pending.remove(producerId);
    }
  }

  int size() {
    return pending == null ? 0 : pending.size();
  }

  void forEachBegin(LongConsumer begunMs) {
    if (pending != null) {
      pending.values().forEach(known -> begunMs.accept(known.begunMs()));
    }
  }

  void forgetIf(LongPredicate isOld) {
    if (pending != null) {
      pending.values().removeIf(known -> isOld.test(known.begunMs()));
      pending = pending.isEmpty() ? null : pending;
    }
  }

  void clear() {
    pending = null;
  }
}
