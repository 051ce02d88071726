package io.millrace.storage.producer;

import io.millrace.protocol.record.RecordBatches;
import io.millrace.storage.file.BatchHeader;
import io.millrace.storage.segment.EndMarker;
import io.millrace.storage.segment.EndedTransaction;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntConsumer;
import java.util.function.LongConsumer;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/// The idempotent producers of a log, in order of last use, and their open transactions. Guarded by
/// the log's lock.
///
/// Above `maxProducers`, the producer that has been idle longest is evicted, so that a client that
/// invents producer ids cannot fill the memory. Producers in a transaction stay, because their
/// records would otherwise count as committed. A client cannot invent these, since a transaction is
/// verified before it is opened.
public final class ProducerStates {
  private static final float LOAD_FACTOR = 0.75f;

  /// The maximum number of producers in transactions to skip when looking for one to evict.
  private static final int MAX_PASSED_OVER = 16;

  private final int maxProducers;
  private final Verifications verifications;

  /// In access order. Created with the first producer, since most logs never see one.
  private @Nullable LinkedHashMap<Long, ProducerState> states;

  /// The producers of the open transactions by first offset. Created with the first transaction.
  private @Nullable TreeMap<Long, Long> open;

  /// The producer that appended last, and usually appends next.
  private @Nullable ProducerState last;

  /// Notified of added entries. Null while these states belong to no open log.
  private @Nullable IntConsumer budget;

  /// The number of producers and verifications. Read without the lock.
  private volatile int entries;

  public ProducerStates(int maxProducers) {
    this.maxProducers = maxProducers;
    this.verifications = new Verifications(maxProducers);
  }

  /// Returns empty states with the same limit.
  public ProducerStates emptyCopy() {
    return new ProducerStates(maxProducers);
  }

  /// Counts these states, and all that are added, against the budget of the node.
  public void chargeTo(IntConsumer nodeBudget) {
    budget = nodeBudget;
    nodeBudget.accept(entries);
  }

  public int entries() {
    return entries;
  }

  private void recount() {
    int now = all().size() + verifications.size();
    if (budget != null && now > entries) {
      budget.accept(now - entries);
    }
    entries = now;
  }

  /// Passes the last-use time of each evictable entry to the consumer.
  void forEachForgettable(LongConsumer lastSeenMs) {
    recount();
    verifications.forEachBegin(lastSeenMs);
    for (ProducerState state : all()) {
      if (!state.isInTransaction()) {
        lastSeenMs.accept(state.lastSeenMs());
      }
    }
  }

  /// Evicts the entries whose last-use time satisfies `isOld`, unless they are in a transaction.
  /// Returns the number of evicted producers.
  int forgetIf(LongPredicate isOld) {
    verifications.forgetIf(isOld);
    int before = all().size();
    if (states != null
        && states
            .values()
            .removeIf(state -> !state.isInTransaction() && isOld.test(state.lastSeenMs()))) {
      last = null;
      if (states.size() < before / 2) {
        // A hash table never shrinks, and every log may have had many producers once.
        LinkedHashMap<Long, ProducerState> smaller = new LinkedHashMap<>(4, LOAD_FACTOR, true);
        smaller.putAll(states);
        states = smaller;
      }
    }
    recount();
    return before - all().size();
  }

  public boolean isEmpty() {
    return states == null || states.isEmpty();
  }

  /// All producers, least recently used first.
  public Collection<ProducerState> all() {
    return states == null ? List.of() : states.values();
  }

  public @Nullable ProducerState get(long producerId) {
    ProducerState recent = last;
    if (recent != null && recent.producerId() == producerId) {
      return recent;
    }
    return states == null ? null : states.get(producerId);
  }

  public Verifications verifications() {
    return verifications;
  }

  boolean hasOpenTransactions() {
    return open != null && !open.isEmpty();
  }

  /// The first offset of the open transactions, [UndecidedTransactions#NONE] if there is none.
  long firstOpenOffset() {
    return open == null || open.isEmpty() ? UndecidedTransactions.NONE : open.firstKey();
  }

  /// Whether the producer has an open transaction with this epoch.
  public boolean isInTransaction(long producerId, short epoch) {
    ProducerState state = get(producerId);
    return state != null && state.isInTransaction() && state.epoch() == epoch;
  }

  /// Begins to verify a transaction that a batch is to open. Returns [VerificationGuard#NONE] if
  /// the transaction is already open.
  public VerificationGuard verify(long producerId, short epoch, int baseSequence, long nowMs) {
    if (isInTransaction(producerId, epoch)) {
      return VerificationGuard.NONE;
    }
    VerificationGuard guard = verifications.begin(producerId, epoch, baseSequence, nowMs);
    recount();
    return guard;
  }

  /// Whether the transaction is open, or a batch may open it under `guard`.
  public boolean isVerified(long producerId, short epoch, VerificationGuard guard) {
    return isInTransaction(producerId, epoch) || verifications.isValid(producerId, epoch, guard);
  }

  /// Whether a batch has no producer, or is the next one of a known producer and neither opens nor
  /// ends a transaction. A damaged header at `at` is unlikely to pass this test.
  boolean isContinuedBy(ByteBuffer batch, int at) {
    long producerId = BatchHeader.producerId(batch, at);
    if (producerId == RecordBatches.NO_PRODUCER_ID) {
      return true;
    }
    ProducerState state = get(producerId);
    if (state == null || BatchHeader.isControl(batch, at)) {
      return false;
    }
    boolean isPlain = !state.isInTransaction() && state.coordinatorEpoch() < 0;
    int count = BatchHeader.lastOffsetDelta(batch, at) + 1;
    return (BatchHeader.isTransactional(batch, at) ? state.isInTransaction() : isPlain)
        && BatchHeader.producerEpoch(batch, at) == state.epoch()
        && BatchHeader.recordCount(batch, at) == count
        && state.lastSequence() != ProducerState.NO_SEQUENCE
        && BatchHeader.lastSequence(batch, at)
            == RecordBatches.incrementSequence(state.lastSequence(), count);
  }

  /// Applies a batch that was appended or is being replayed, and already has its offsets. Its
  /// header is at `at`; a marker must be in the buffer completely. Ignores a batch without a
  /// producer. Returns the transaction that the batch ended, or null.
  public @Nullable EndedTransaction add(ByteBuffer batch, int at, long nowMs) {
    if (!BatchHeader.hasProducerId(batch, at)) {
      return null;
    }
    if (BatchHeader.isControl(batch, at)) {
      EndMarker marker = EndMarker.read(batch, at);
      return marker == null
          ? null
          : end(
              marker,
              BatchHeader.baseOffset(batch, at),
              BatchHeader.maxTimestamp(batch, at),
              nowMs);
    }
    ProducerState state =
        touch(BatchHeader.producerId(batch, at), BatchHeader.producerEpoch(batch, at), nowMs);
    state.add(
        BatchHeader.producerEpoch(batch, at),
        BatchHeader.lastSequence(batch, at),
        BatchHeader.lastOffset(batch, at),
        BatchHeader.lastOffsetDelta(batch, at),
        BatchHeader.maxTimestamp(batch, at));
    state.setOrigin(
        ProducerState.origin(BatchHeader.crc(batch, at), BatchHeader.leaderEpoch(batch, at)));
    if (BatchHeader.isTransactional(batch, at)) {
      verifications.end(state.producerId());
      if (!state.isInTransaction()) {
        state.beginTransaction(BatchHeader.baseOffset(batch, at));
        noteOpen(state);
      }
    }
    return null;
  }

  private @Nullable EndedTransaction end(
      EndMarker marker, long offset, long timestamp, long nowMs) {
    ProducerState state = touch(marker.producerId(), marker.producerEpoch(), nowMs);
    verifications.end(state.producerId());
    long first = state.currentTransactionFirstOffset();
    state.endTransaction(marker, timestamp);
    if (first < 0) {
      return null;
    }
    if (open != null) {
      open.remove(first);
    }
    long lastStableOffset = hasOpenTransactions() ? firstOpenOffset() : offset + 1;
    return new EndedTransaction(
        state.producerId(), first, offset, !marker.isCommit(), lastStableOffset);
  }

  private ProducerState touch(long producerId, short epoch, long nowMs) {
    ProducerState state = get(producerId);
    if (state == null) {
      state = new ProducerState(producerId, epoch);
      put(state);
    }
    state.seenAt(nowMs);
    last = state;
    return state;
  }

  private void noteOpen(ProducerState state) {
    TreeMap<Long, Long> all = open;
    if (all == null) {
      all = open = new TreeMap<>();
    }
    all.put(state.currentTransactionFirstOffset(), state.producerId());
  }

  /// Adds the state of a producer that has none yet.
  void put(ProducerState state) {
    Map<Long, ProducerState> all = states;
    if (all == null) {
      all = states = new LinkedHashMap<>(4, LOAD_FACTOR, true);
    }
    all.put(state.producerId(), state);
    if (state.isInTransaction()) {
      noteOpen(state);
    }
    if (all.size() > maxProducers) {
      forgetSilent(all);
    }
    recount();
  }

  private void forgetSilent(Map<Long, ProducerState> all) {
    // The last producer is new, and about to append.
    int others = all.size() - 1;
    for (int i = 0; i < Math.min(MAX_PASSED_OVER, others) && all.size() > maxProducers; i++) {
      Map.Entry<Long, ProducerState> eldest = all.entrySet().iterator().next();
      if (!eldest.getValue().isInTransaction()) {
        all.remove(eldest.getKey());
      } else {
        // Moves the producer to the other end, so that the next search begins after it.
        all.put(eldest.getKey(), eldest.getValue());
      }
    }
  }

  /// Expires producers that were idle for `expirationMs`, unless they are in a transaction. Returns
  /// how many.
  public int expire(long nowMs, long expirationMs) {
    return forgetIf(lastSeenMs -> nowMs - lastSeenMs >= expirationMs);
  }

  public List<ActiveProducer> active() {
    List<ActiveProducer> active = new ArrayList<>();
    for (ProducerState state : all()) {
      active.add(
          new ActiveProducer(
              state.producerId(),
              state.epoch(),
              state.lastSequence(),
              state.lastTimestamp(),
              state.coordinatorEpoch(),
              state.currentTransactionFirstOffset()));
    }
    return active;
  }

  public void clear() {
    states = null;
    open = null;
    last = null;
    verifications.clear();
    entries = 0;
  }
}
