package io.millrace.client.internal.produce;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.client.error.ClientException;
import io.millrace.client.record.Receipt;
import io.millrace.host.Clock;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ErrorCode;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The batches of one partition that are queued or in flight.
///
/// A batch gets its sequence number when it is first sent, and keeps it for retries, so the broker
/// can detect duplicates. After a failure, nothing is sent until all batches in flight have
/// returned; they are then retried in their original order. If a rejected batch leaves a permanent
/// gap, the sequence restarts under the next epoch (KIP-360), once the outcome of all earlier
/// batches is known. The first batch is sent alone, as is the first after a long idle period.
final class PartitionQueue {
  /// The caller's next action on the queue.
  enum Next {
    NOTHING,
    /// Offer the queue to a sender: it has batches, and no sender knows of them.
    PLACE,
    /// Offer the queue to a sender after a backoff.
    PLACE_LATER,
    /// Wake the sender: the queue has enough data for its own request.
    WAKE
  }

  /// A batch to send.
  record Shipment(PartitionQueue queue, Batch batch, ProducerId producer) {}

  /// The queue's scheduling state.
  private enum State {
    /// The queue is empty, or waits for responses.
    IDLE,
    /// The queue is scheduled with a broker's sender.
    SCHEDULED,
    /// The queue is backing off before a retry.
    BACKOFF,
    /// The queue waits for a producer id, or for its partition to be added to the transaction.
    PARKED
  }

  private final TopicPartition partition;
  private final Uuid topicId;
  private final ProduceSettings settings;
  private final Identity identity;
  private final BufferMemory memory;
  private final Completions completions;
  private final ReentrantLock lock = new ReentrantLock();

  /// The queued batches, oldest first. Only the last can be open.
  @GuardedBy("lock")
  private final ArrayDeque<Batch> queued = new ArrayDeque<>();

  @GuardedBy("lock")
  private final List<Batch> inFlight = new ArrayList<>();

  /// The sender of the batches in flight.
  @GuardedBy("lock")
  private @Nullable Object inFlightSender;

  @GuardedBy("lock")
  private long sendCount;

  @GuardedBy("lock")
  private long recordCount;

  /// The number of tasks that are running the callbacks of returned batches.
  @GuardedBy("lock")
  private int completingTasks;

  /// The failed batches and their outcomes.
  @GuardedBy("lock")
  private final List<Returned> returned = new ArrayList<>();

  @GuardedBy("lock")
  private State state = State.IDLE;

  /// The only sender that may take batches.
  @GuardedBy("lock")
  private @Nullable Object assignedSender;

  @GuardedBy("lock")
  private boolean isFull;

  @GuardedBy("lock")
  private boolean needsNewEpoch;

  /// Whether a sequence number of this epoch is known not to be stored, in which case no later
  /// batch can be stored either.
  @GuardedBy("lock")
  private boolean hasGap;

  /// Why the queue is closed; null while the topic exists.
  @GuardedBy("lock")
  private @Nullable ClientException closeReason;

  @GuardedBy("lock")
  private final CallbackOrder callbackOrder = new CallbackOrder();

  private final Clock clock;

  @GuardedBy("lock")
  private final SequenceNumbers sequences;

  @GuardedBy("lock")
  private int batchBytes;

  @GuardedBy("lock")
  private int lastBatchBytes;

  private record Returned(Batch batch, Outcome outcome) {}

  PartitionQueue(
      TopicPartition partition,
      Uuid topicId,
      ProduceSettings settings,
      Identity identity,
      BufferMemory memory,
      Completions completions,
      Clock clock) {
    this.partition = partition;
    this.topicId = topicId;
    this.settings = settings;
    this.identity = identity;
    this.memory = memory;
    this.completions = completions;
    this.clock = clock;
    this.sequences = new SequenceNumbers(clock);
    this.batchBytes = settings.batchBytes();
  }

  TopicPartition partition() {
    return partition;
  }

  Uuid topicId() {
    return topicId;
  }

  /// Closes an earlier queue of the same partition and continues its sequence numbers. If they
  /// restarted, the broker would drop new batches as duplicates.
  void continueFrom(PartitionQueue earlier, ClientException reason) {
    lock.lock();
    try {
      sequences.continueFrom(earlier.closeAndGetSequences(reason));
    } finally {
      lock.unlock();
    }
  }

  private SequenceNumbers closeAndGetSequences(ClientException reason) {
    lock.lock();
    try {
      closeReason = closeReason == null ? reason : closeReason;
      return sequences;
    } finally {
      lock.unlock();
    }
  }

  /// Returns the number of waiting batches.
  int backlog() {
    lock.lock();
    try {
      return queued.size() + returned.size();
    } finally {
      lock.unlock();
    }
  }

  Next append(SerializedRecord record, CompletableFuture<Receipt> receipt) {
    ClientException refusal;
    lock.lock();
    try {
      if (closeReason == null) {
        return add(record, receipt);
      }
      refusal = identity.failed(closeReason);
    } finally {
      lock.unlock();
    }
    memory.release(record.size());
    receipt.completeExceptionally(refusal);
    return Next.NOTHING;
  }

  @GuardedBy("lock")
  private Next add(SerializedRecord record, CompletableFuture<Receipt> receipt) {
    Batch last = queued.peekLast();
    if (last == null
        || !last.isOpen()
        // The rest of a rejected batch is open, but later records may have been stored since.
        || last.position + last.count() != recordCount
        || last.size() + record.size() > batchBytes) {
      last =
          new Batch(
              settings.compression(),
              identity.transactionalId() != null,
              Math.max(record.size(), lastBatchBytes),
              clock.deadlineIn(settings.deliveryTimeout()));
      last.position = recordCount;
      queued.addLast(last);
    }
    recordCount++;
    last.add(record, receipt);
    if (state == State.IDLE && returned.isEmpty()) {
      state = State.SCHEDULED;
      return Next.PLACE;
    }
    if (!isFull && hasFullBatch()) {
      isFull = true;
      return Next.WAKE;
    }
    return Next.NOTHING;
  }

  /// Whether a request is worth sending while others are in flight.
  @GuardedBy("lock")
  private boolean hasFullBatch() {
    return queued.size() > 1 || (!queued.isEmpty() && queued.element().size() > batchBytes / 4);
  }

  boolean isFull() {
    lock.lock();
    try {
      return hasFullBatch();
    } finally {
      lock.unlock();
    }
  }

  /// Makes `sender` the only one that may take batches.
  void moveTo(Object sender) {
    lock.lock();
    try {
      assignedSender = sender;
    } finally {
      lock.unlock();
    }
  }

  /// Takes the next batch, or returns null if none can be sent now. [#hasMoreFor] tells whether
  /// there are more.
  @Nullable Shipment take(Object sender) {
    lock.lock();
    try {
      isFull = false;
      if (!Objects.equals(assignedSender, sender) || state != State.SCHEDULED) {
        return null;
      }
      state = State.IDLE;
      if (closeReason != null
          || queued.isEmpty()
          || !returned.isEmpty()
          || !canPipeline(sender)
          || !tryAdoptProducerId()) {
        return null;
      }
      Batch batch = queued.removeFirst();
      sequences.assign(batch);
      lastBatchBytes = Math.min(batch.size(), batchBytes);
      inFlight.add(batch);
      inFlightSender = sender;
      batch.sendOrder = ++sendCount;
      state = queued.isEmpty() ? State.IDLE : State.SCHEDULED;
      return new Shipment(this, batch, sequences.producer());
    } finally {
      lock.unlock();
    }
  }

  /// Whether another batch may be sent now. Two different leaders would not preserve the order of
  /// the records, nor two senders that of their callbacks.
  @GuardedBy("lock")
  private boolean canPipeline(Object sender) {
    return Objects.equals(inFlightSender, sender)
        ? inFlight.isEmpty() || sequences.allowsPipelining()
        : inFlight.isEmpty() && completingTasks == 0;
  }

  /// Whether batches remain for this sender after its last [#take].
  boolean hasMoreFor(Object sender) {
    lock.lock();
    try {
      return Objects.equals(assignedSender, sender) && state == State.SCHEDULED;
    } finally {
      lock.unlock();
    }
  }

  /// Puts the queue into backoff.
  void pause() {
    lock.lock();
    try {
      state = State.BACKOFF;
    } finally {
      lock.unlock();
    }
  }

  /// Ends the wait for the producer identity. Returns whether there are batches to send.
  boolean unpark() {
    return leave(State.PARKED);
  }

  /// Ends the backoff. Returns whether there are batches to send.
  boolean resume() {
    return leave(State.BACKOFF);
  }

  private boolean leave(State from) {
    lock.lock();
    try {
      if (state != from) {
        return false;
      }
      state = queued.isEmpty() ? State.IDLE : State.SCHEDULED;
      return state == State.SCHEDULED;
    } finally {
      lock.unlock();
    }
  }

  /// Adopts a new producer id or epoch if one is due, which restarts the sequence numbers. Returns
  /// false if sending must wait.
  ///
  /// Every batch is registered with the transaction: a queue can stay scheduled from one
  /// transaction into the next, and a transaction that knows of no batch is not committed.
  @GuardedBy("lock")
  private boolean tryAdoptProducerId() {
    ProducerId current = identity.current();
    if (current == null || !identity.tryAdmit(partition)) {
      state = State.PARKED;
      return false;
    }
    // Under a new id, the broker could not deduplicate a batch that it has already stored.
    boolean keepsId = identity.transactionalId() == null && queued.element().mayBeStored;
    if (!current.equals(sequences.base()) && !keepsId) {
      if (!inFlight.isEmpty()) {
        return false;
      }
      sequences.noteBase(current);
      restartSequence(current);
    } else if (needsNewEpoch && !queued.element().mayBeStored) {
      if (identity.transactionalId() != null) {
        // The transaction has failed, and its abort fails the remaining batches.
        state = State.PARKED;
        return false;
      }
      if (!inFlight.isEmpty()) {
        return false;
      }
      if (!sequences.producer().hasNext()) {
        identity.replace(sequences.base());
        state = State.PARKED;
        return false;
      }
      restartSequence(sequences.producer().next());
    }
    return true;
  }

  @GuardedBy("lock")
  private void restartSequence(ProducerId under) {
    sequences.restart(under);
    needsNewEpoch = false;
    hasGap = false;
    queued.forEach(batch -> batch.sequence = Batch.NO_SEQUENCE);
  }

  /// Records a batch's outcome, and completes the futures whose result is final.
  Next returned(Batch batch, Outcome outcome, boolean isLate) {
    Next[] next = {Next.NOTHING};
    completions.of(
        () -> {
          lock.lock();
          try {
            completingTasks++;
            next[0] = noteOutcome(batch, outcome, isLate);
            return callbackOrder.takeBefore(oldestUndecided());
          } finally {
            lock.unlock();
          }
        });
    return endCallbacks(next[0]);
  }

  @GuardedBy("lock")
  private Next noteOutcome(Batch batch, Outcome outcome, boolean isLate) {
    inFlight.remove(batch);
    if (outcome.isStored()) {
      sequences.noteStored();
      finish(batch, () -> batch.complete(partition, outcome.baseOffset()));
    } else {
      returned.add(new Returned(batch, outcome));
    }
    return inFlight.isEmpty() ? settle(isLate) : Next.NOTHING;
  }

  /// Schedules the queue again if a sender was turned away during the callbacks.
  private Next endCallbacks(Next next) {
    lock.lock();
    try {
      completingTasks--;
      if (state == State.IDLE && inFlight.isEmpty() && !queued.isEmpty()) {
        state = State.SCHEDULED;
        return Next.PLACE;
      }
      return next;
    } finally {
      lock.unlock();
    }
  }

  /// Returns the position of the first record whose result is not final.
  @GuardedBy("lock")
  private long oldestUndecided() {
    long oldest = queued.isEmpty() ? recordCount : queued.element().position;
    for (Batch batch : inFlight) {
      oldest = Math.min(oldest, batch.position);
    }
    for (Returned each : returned) {
      oldest = Math.min(oldest, each.batch.position);
    }
    return oldest;
  }

  /// Once no batch is in flight, decides which failed batches are retried and which fail
  /// permanently.
  @GuardedBy("lock")
  private Next settle(boolean isLate) {
    boolean hasFailed = !returned.isEmpty();
    List<Batch> again = new ArrayList<>();
    // A batch whose socket write failed returns before the responses to earlier requests.
    returned.sort(Comparator.comparingLong(each -> each.batch.sendOrder));
    for (Returned each : returned) {
      Batch batch = each.batch;
      Outcome outcome = each.outcome;
      batch.mayBeStored |= outcome.isUnknown();
      if (outcome.isOutOfOrder()) {
        // Only a gap proves that an earlier attempt was not stored either. After a restart, Apache
        // Kafka remembers only one batch per producer, and returns the same error for earlier ones.
        batch.mayBeStored &= !hasGap;
        // If earlier batches are being retried, they may fill the gap.
        needsNewEpoch |= again.isEmpty();
      }
      boolean followsRepeated =
          outcome.code() == ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER && !again.isEmpty();
      if (closeReason != null) {
        fail(batch, closeReason);
      } else if (outcome.isOutOfOrder()
          && batch.mayBeStored
          && again.isEmpty()
          && identity.transactionalId() == null) {
        fail(batch, undecided("no longer knows its sequence number (" + outcome.code() + ")"));
      } else if (outcome.isTooLarge() && batch.count() > 1) {
        // At least half of the rejected size, or one large record would make all batches small.
        batchBytes = Math.max(1, Math.min(batchBytes, batch.size() / 2));
        again.addAll(batch.halves());
      } else if (isPartlyBad(batch, outcome) && batch.mayBeStored && !hasGap) {
        // Brokers validate before they deduplicate, and the rules may have changed in between.
        fail(batch, undecided("refuses the repeated batch: " + outcome.describe()));
      } else if (isPartlyBad(batch, outcome)) {
        again.add(withoutBad(batch, outcome));
      } else if (outcome.canBeRetried() && !isLate && identity.transactionalId() == null) {
        again.add(batch);
      } else if ((outcome.code().isRetriable() || followsRepeated) && !isLate) {
        again.add(batch);
      } else {
        fail(batch, reason(batch, outcome));
      }
    }
    returned.clear();
    for (int i = again.size() - 1; i >= 0; i--) {
      queued.addFirst(again.get(i));
    }
    if (queued.isEmpty()) {
      state = State.IDLE;
    } else if (hasFailed) {
      state = State.BACKOFF;
      return Next.PLACE_LATER;
    } else if (state == State.IDLE) {
      state = State.SCHEDULED;
      return Next.PLACE;
    }
    return Next.NOTHING;
  }

  private ClientException undecided(String brokerReaction) {
    return new ClientException.TimedOut(
        "a record for %s may or may not be stored: its acknowledgement was lost, and the broker %s"
            .formatted(partition, brokerReaction),
        true,
        null);
  }

  private boolean isPartlyBad(Batch batch, Outcome outcome) {
    return !outcome.badRecords().isEmpty()
        && outcome.badRecords().size() < batch.count()
        && identity.transactionalId() == null;
  }

  /// Fails the invalid records and returns a batch with the others.
  @GuardedBy("lock")
  private Batch withoutBad(Batch batch, Outcome outcome) {
    needsNewEpoch = true;
    hasGap = true;
    Set<Integer> good = new HashSet<>(IntStream.range(0, batch.count()).boxed().toList());
    outcome.badRecords().forEach(good::remove);
    ClientException reason = reason(batch, outcome);
    List<CompletableFuture<Receipt>> bad =
        outcome.badRecords().stream().map(batch::receipt).toList();
    Batch rest = batch.only(good);
    long freed = batch.memory - rest.memory;
    // The invalid records complete first, because the others need another attempt.
    rest.position += bad.size();
    callbackOrder.add(
        batch.position,
        bad,
        () -> {
          memory.release(freed);
          bad.forEach(receipt -> receipt.completeExceptionally(reason));
        });
    return rest;
  }

  private ClientException reason(Batch batch, Outcome outcome) {
    String what = "a record for " + partition;
    if (outcome.code() == ErrorCode.PRODUCER_FENCED) {
      return new ClientException.Fenced(
          "another program uses transactional id '" + identity.transactionalId() + "'");
    }
    if (outcome.code().isRetriable() || outcome.isUnknown()) {
      return new ClientException.TimedOut(
          what + " was not acknowledged in time: " + outcome.describe(), batch.mayBeStored, null);
    }
    return ClientException.Refused.because(what, outcome.code(), outcome.message());
  }

  @GuardedBy("lock")
  private void fail(Batch batch, ClientException reason) {
    needsNewEpoch |= batch.sequence != Batch.NO_SEQUENCE;
    hasGap |= batch.sequence != Batch.NO_SEQUENCE && !batch.mayBeStored;
    // A refusal promises that the record is not stored. A deleted topic may be undeleted with it.
    boolean isUndecided =
        batch.mayBeStored
            && (reason instanceof ClientException.Refused
                || reason instanceof ClientException.Aborted)
            && identity.transactionalId() == null;
    ClientException told =
        identity.failed(
            isUndecided ? undecided("refuses the repeated batch: " + reason.getMessage()) : reason);
    finish(batch, () -> batch.fail(told));
  }

  @GuardedBy("lock")
  private void finish(Batch batch, Runnable announcement) {
    callbackOrder.add(
        batch.position,
        batch.receipts(),
        () -> {
          memory.release(batch.memory);
          announcement.run();
        });
  }

  /// Fails the batches whose delivery timeout has expired.
  Next expire() {
    boolean[] completesHeld = {false};
    completions.of(
        () -> {
          lock.lock();
          try {
            boolean holdsResults = !callbackOrder.isEmpty() && inFlight.isEmpty();
            List<Runnable> steps = takeLate();
            // No sender may overtake stored batches. After a mere timeout none waits, because a
            // blocked callback also stops the timeouts of the later records.
            if (holdsResults && !steps.isEmpty()) {
              completesHeld[0] = true;
              completingTasks++;
              inFlightSender = null;
            }
            return steps;
          } finally {
            lock.unlock();
          }
        });
    return completesHeld[0] ? endCallbacks(Next.NOTHING) : Next.NOTHING;
  }

  @GuardedBy("lock")
  private List<Runnable> takeLate() {
    long end = 0;
    while (!queued.isEmpty() && clock.isPast(queued.element().deadline)) {
      Batch late = queued.removeFirst();
      end = late.position + 1;
      String why =
          late.mayBeStored
              ? "an attempt to send it got no response"
              : completions.isBlocked()
                  ? "a send callback has not returned, which blocks sending"
                  : "its leader did not accept it";
      fail(
          late,
          new ClientException.TimedOut(
              "a record for " + partition + " was not acknowledged in time: " + why,
              late.mayBeStored,
              null));
    }
    // A timeout does not wait for batches in flight, because a callback may block their task.
    return callbackOrder.takeBefore(Math.max(end, oldestUndecided()));
  }

  /// Fails all batches that are not in flight.
  void abandon(ClientException reason) {
    completions.of(() -> takeAll(() -> reason));
  }

  /// Fails all batches that are not in flight if the producer identity has failed. The error is
  /// read under the lock, so that one transaction's error cannot fail the next one's batches.
  void abandonIfRefused() {
    if (identity.refusal() != null) {
      completions.of(() -> takeAll(identity::refusal));
    }
  }

  private List<Runnable> takeAll(Supplier<@Nullable ClientException> verdict) {
    lock.lock();
    try {
      ClientException reason = verdict.get();
      if (reason == null) {
        return List.of();
      }
      for (Returned each : returned) {
        each.batch.mayBeStored |= each.outcome.isUnknown();
        fail(each.batch, reason);
      }
      queued.forEach(batch -> fail(batch, reason));
      returned.clear();
      queued.clear();
      if (state == State.PARKED) {
        state = State.IDLE;
      }
      return callbackOrder.takeBefore(recordCount);
    } finally {
      lock.unlock();
    }
  }

  /// Fails all batches because the topic no longer exists. Batches in flight fail when they return:
  /// a retry by topic name could reach a recreated topic.
  void close(ClientException reason) {
    lock.lock();
    try {
      closeReason = reason;
    } finally {
      lock.unlock();
    }
    abandon(reason);
  }

  /// Whether no batch is queued or in flight.
  boolean isIdle() {
    lock.lock();
    try {
      return queued.isEmpty() && inFlight.isEmpty() && returned.isEmpty();
    } finally {
      lock.unlock();
    }
  }

  /// Adds the futures of all unacknowledged records to `receipts`.
  void addUnfinished(Collection<CompletableFuture<Receipt>> receipts) {
    lock.lock();
    try {
      queued.forEach(batch -> receipts.addAll(batch.receipts()));
      inFlight.forEach(batch -> receipts.addAll(batch.receipts()));
      returned.forEach(each -> receipts.addAll(each.batch.receipts()));
      callbackOrder.addUnfinished(receipts);
    } finally {
      lock.unlock();
    }
  }
}
