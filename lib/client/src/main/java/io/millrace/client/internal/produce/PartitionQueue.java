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

/// The records that wait for a partition, or are on their way there.
///
/// Batches are numbered when they are sent for the first time, and keep their numbers when they are
/// sent again: so the partition finds out whether it has them. If one fails, no other is sent until
/// all that are on their way have come back, and then they go in their old order. If a number is
/// left out for good, because a batch was refused, the partition restarts its sequence numbers
/// under the next epoch (KIP-360). That waits until the outcome of all earlier batches is known.
/// The first batch goes alone, also after a long silence.
final class PartitionQueue {
  /// The caller's next action on the queue.
  enum Next {
    NOTHING,
    /// It has batches to send, and no sender was told of them.
    PLACE,
    /// The same, after a pause.
    PLACE_LATER,
    /// It has enough for a request of its own.
    WAKE
  }

  /// A batch to send.
  record Shipment(PartitionQueue queue, Batch batch, ProducerId producer) {}

  /// The place where the queue waits for its turn to send.
  private enum Place {
    /// The queue is empty, or waits for the responses to its batches.
    NOWHERE,
    /// The sender for a node.
    SENDER,
    /// It is tried again after a pause.
    PAUSE,
    /// It waits for the identity of the producer, or to be added to its transaction.
    PARKED
  }

  private final TopicPartition partition;
  private final Uuid topicId;
  private final ProduceSettings settings;
  private final Identity identity;
  private final BufferMemory memory;
  private final Announcements announcements;
  private final ReentrantLock lock = new ReentrantLock();

  /// The oldest first. Only the last may be open.
  @GuardedBy("lock")
  private final ArrayDeque<Batch> batches = new ArrayDeque<>();

  @GuardedBy("lock")
  private final List<Batch> sent = new ArrayList<>();

  /// To whom the node of `sent` belongs.
  @GuardedBy("lock")
  private @Nullable Object sentBy;

  @GuardedBy("lock")
  private long turns;

  /// Batches that came back, with why.
  @GuardedBy("lock")
  private final List<Returned> returned = new ArrayList<>();

  @GuardedBy("lock")
  private Place place = Place.NOWHERE;

  /// The sender that may take batches.
  @GuardedBy("lock")
  private @Nullable Object home;

  @GuardedBy("lock")
  private boolean isFull;

  @GuardedBy("lock")
  private boolean needsNewEpoch;

  /// Whether a sequence number of this epoch is certainly not stored. No later batch can be then.
  @GuardedBy("lock")
  private boolean hasGap;

  /// Why nothing is sent any more; null as long as the topic is there.
  @GuardedBy("lock")
  private @Nullable ClientException closed;

  private final Clock clock;

  @GuardedBy("lock")
  private final BatchNumbers numbers;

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
      Announcements announcements,
      Clock clock) {
    this.partition = partition;
    this.topicId = topicId;
    this.settings = settings;
    this.identity = identity;
    this.memory = memory;
    this.announcements = announcements;
    this.clock = clock;
    this.numbers = new BatchNumbers(clock);
    this.batchBytes = settings.batchBytes();
  }

  TopicPartition partition() {
    return partition;
  }

  Uuid topicId() {
    return topicId;
  }

  /// Goes on with the numbers of an earlier queue of the same partition, which sends nothing more.
  /// If they began again, the partition would drop new batches as repetitions.
  void succeed(PartitionQueue earlier, ClientException reason) {
    lock.lock();
    try {
      numbers.goOnFrom(earlier.endNumbers(reason));
    } finally {
      lock.unlock();
    }
  }

  private BatchNumbers endNumbers(ClientException reason) {
    lock.lock();
    try {
      closed = closed == null ? reason : closed;
      return numbers;
    } finally {
      lock.unlock();
    }
  }

  /// How many batches wait.
  int backlog() {
    lock.lock();
    try {
      return batches.size() + returned.size();
    } finally {
      lock.unlock();
    }
  }

  Next append(Outgoing record, CompletableFuture<Receipt> receipt) {
    ClientException refusal;
    lock.lock();
    try {
      if (closed == null) {
        return add(record, receipt);
      }
      refusal = identity.failed(closed);
    } finally {
      lock.unlock();
    }
    memory.release(record.size());
    receipt.completeExceptionally(refusal);
    return Next.NOTHING;
  }

  @GuardedBy("lock")
  private Next add(Outgoing record, CompletableFuture<Receipt> receipt) {
    Batch last = batches.peekLast();
    if (last == null || !last.isOpen() || last.size() + record.size() > batchBytes) {
      last =
          new Batch(
              settings.compression(),
              identity.transactionalId() != null,
              Math.max(record.size(), lastBatchBytes),
              clock.deadlineIn(settings.deliveryTimeout()));
      batches.addLast(last);
    }
    last.add(record, receipt);
    if (place == Place.NOWHERE && returned.isEmpty()) {
      place = Place.SENDER;
      return Next.PLACE;
    }
    if (!isFull && hasFullBatch()) {
      isFull = true;
      return Next.WAKE;
    }
    return Next.NOTHING;
  }

  /// Whether a request is worth sending although others are on their way.
  @GuardedBy("lock")
  private boolean hasFullBatch() {
    return batches.size() > 1 || (!batches.isEmpty() && batches.element().size() > batchBytes / 4);
  }

  boolean isFull() {
    lock.lock();
    try {
      return hasFullBatch();
    } finally {
      lock.unlock();
    }
  }

  /// Lets only this sender take batches from now on.
  void moveTo(Object sender) {
    lock.lock();
    try {
      home = sender;
    } finally {
      lock.unlock();
    }
  }

  /// Takes the next batch to be sent now; null if there is none. [#remains] says whether there is
  /// more.
  @Nullable Shipment take(Object sender) {
    lock.lock();
    try {
      isFull = false;
      if (!Objects.equals(home, sender) || place != Place.SENDER) {
        return null;
      }
      place = Place.NOWHERE;
      if (closed != null
          || batches.isEmpty()
          || !returned.isEmpty()
          || !mayFollow(sender)
          || !isIdentified()) {
        return null;
      }
      Batch batch = batches.removeFirst();
      numbers.number(batch);
      lastBatchBytes = Math.min(batch.size(), batchBytes);
      sent.add(batch);
      sentBy = sender;
      batch.turn = ++turns;
      place = batches.isEmpty() ? Place.NOWHERE : Place.SENDER;
      return new Shipment(this, batch, numbers.producer());
    } finally {
      lock.unlock();
    }
  }

  /// Whether a batch may follow those that are on their way. Two leaders would not keep the order.
  @GuardedBy("lock")
  private boolean mayFollow(Object sender) {
    return sent.isEmpty() || (Objects.equals(sentBy, sender) && numbers.allowSeveral());
  }

  /// Whether the last [#take] of this sender has left something for it.
  boolean remains(Object sender) {
    lock.lock();
    try {
      return Objects.equals(home, sender) && place == Place.SENDER;
    } finally {
      lock.unlock();
    }
  }

  /// Has it wait for a while.
  void pause() {
    lock.lock();
    try {
      place = Place.PAUSE;
    } finally {
      lock.unlock();
    }
  }

  /// Ends the wait for the identity of the producer. Returns whether there is something to send.
  boolean unpark() {
    return leave(Place.PARKED);
  }

  /// Ends a pause. Returns whether there is something to send.
  boolean resume() {
    return leave(Place.PAUSE);
  }

  private boolean leave(Place from) {
    lock.lock();
    try {
      if (place != from) {
        return false;
      }
      place = batches.isEmpty() ? Place.NOWHERE : Place.SENDER;
      return place == Place.SENDER;
    } finally {
      lock.unlock();
    }
  }

  /// Takes over a new id or epoch where one is due. Returns false if that has to wait.
  ///
  /// The transaction is asked for each batch. A queue may wait at its sender from one transaction
  /// into the next, and a transaction that knows of no batch is not committed.
  @GuardedBy("lock")
  private boolean isIdentified() {
    ProducerId current = identity.current();
    if (current == null || !identity.admits(partition)) {
      place = Place.PARKED;
      return false;
    }
    // Under a new id, the partition would not recognise a batch that it has stored.
    boolean keepsId = identity.transactionalId() == null && batches.element().mayBeStored;
    if (!current.equals(numbers.base()) && !keepsId) {
      if (!sent.isEmpty()) {
        return false;
      }
      numbers.noteBase(current);
      countAnew(current);
    } else if (needsNewEpoch && !batches.element().mayBeStored) {
      if (identity.transactionalId() != null) {
        // Its transaction is lost. What follows is taken back with it.
        place = Place.PARKED;
        return false;
      }
      if (!sent.isEmpty()) {
        return false;
      }
      if (!numbers.producer().hasNext()) {
        identity.replace(numbers.base());
        place = Place.PARKED;
        return false;
      }
      countAnew(numbers.producer().next());
    }
    return true;
  }

  @GuardedBy("lock")
  private void countAnew(ProducerId under) {
    numbers.restart(under);
    needsNewEpoch = false;
    hasGap = false;
    batches.forEach(batch -> batch.sequence = Batch.NO_SEQUENCE);
  }

  /// Takes note of what became of a batch. What is certain is told to whoever waits for it.
  Next returned(Batch batch, Outcome outcome, boolean isLate) {
    Next[] next = {Next.NOTHING};
    announcements.of(
        () -> {
          List<Runnable> news = new ArrayList<>();
          next[0] = returned(batch, outcome, isLate, news);
          return news;
        });
    return next[0];
  }

  private Next returned(Batch batch, Outcome outcome, boolean isLate, List<Runnable> news) {
    lock.lock();
    try {
      sent.remove(batch);
      if (outcome.isStored()) {
        numbers.noteStored();
        news.add(() -> finish(batch, () -> batch.complete(partition, outcome.baseOffset())));
      } else {
        returned.add(new Returned(batch, outcome));
      }
      return sent.isEmpty() ? settle(isLate, news) : Next.NOTHING;
    } finally {
      lock.unlock();
    }
  }

  /// Decides about the batches that came back, when all have: which are sent again, and which have
  /// failed.
  @GuardedBy("lock")
  private Next settle(boolean isLate, List<Runnable> news) {
    boolean hasFailed = !returned.isEmpty();
    List<Batch> again = new ArrayList<>();
    // What could not be written to the socket comes back before the answers to earlier requests.
    returned.sort(Comparator.comparingLong(each -> each.batch.turn));
    for (Returned each : returned) {
      Batch batch = each.batch;
      Outcome outcome = each.outcome;
      batch.mayBeStored |= outcome.isUnknown();
      if (outcome.isOutOfOrder()) {
        // Only a gap proves that an earlier attempt was not stored either. After a restart, Apache
        // Kafka remembers one batch of a producer, and gives the same error for those before it.
        batch.mayBeStored &= !hasGap;
        // If others came back before it, they may be what was missing.
        needsNewEpoch |= again.isEmpty();
      }
      boolean followsRepeated =
          outcome.code() == ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER && !again.isEmpty();
      if (closed != null) {
        fail(batch, closed, news);
      } else if (outcome.isOutOfOrder()
          && batch.mayBeStored
          && again.isEmpty()
          && identity.transactionalId() == null) {
        fail(batch, undecided(outcome), news);
      } else if (outcome.isTooLarge() && batch.count() > 1) {
        // Not less than half of what was refused: one large record would make all batches small.
        batchBytes = Math.max(1, Math.min(batchBytes, batch.size() / 2));
        again.addAll(batch.halves());
      } else if (isPartlyBad(batch, outcome)) {
        again.add(withoutBad(batch, outcome, news));
      } else if (outcome.canBeRetried() && !isLate && identity.transactionalId() == null) {
        again.add(batch);
      } else if ((outcome.code().isRetriable() || followsRepeated) && !isLate) {
        again.add(batch);
      } else {
        fail(batch, reason(batch, outcome), news);
      }
    }
    returned.clear();
    for (int i = again.size() - 1; i >= 0; i--) {
      batches.addFirst(again.get(i));
    }
    if (batches.isEmpty()) {
      place = Place.NOWHERE;
    } else if (hasFailed) {
      place = Place.PAUSE;
      return Next.PLACE_LATER;
    } else if (place == Place.NOWHERE) {
      place = Place.SENDER;
      return Next.PLACE;
    }
    return Next.NOTHING;
  }

  private ClientException undecided(Outcome outcome) {
    return new ClientException.TimedOut(
        "a record for %s may or may not be stored: its acknowledgement was lost, and the broker no longer knows its sequence number (%s)"
            .formatted(partition, outcome.code()),
        true,
        null);
  }

  private boolean isPartlyBad(Batch batch, Outcome outcome) {
    return !outcome.badRecords().isEmpty()
        && outcome.badRecords().size() < batch.count()
        && identity.transactionalId() == null;
  }

  /// Fails the records that are to blame, and keeps the others.
  @GuardedBy("lock")
  private Batch withoutBad(Batch batch, Outcome outcome, List<Runnable> news) {
    needsNewEpoch = true;
    hasGap = true;
    Set<Integer> good = new HashSet<>(IntStream.range(0, batch.count()).boxed().toList());
    outcome.badRecords().forEach(good::remove);
    ClientException reason = reason(batch, outcome);
    List<CompletableFuture<Receipt>> bad =
        outcome.badRecords().stream().map(batch::receipt).toList();
    Batch rest = batch.only(good);
    long freed = batch.memory - rest.memory;
    news.add(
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
  private void fail(Batch batch, ClientException reason, List<Runnable> news) {
    needsNewEpoch |= batch.sequence != Batch.NO_SEQUENCE;
    hasGap |= batch.sequence != Batch.NO_SEQUENCE && !batch.mayBeStored;
    ClientException told = identity.failed(reason);
    news.add(() -> finish(batch, () -> batch.fail(told)));
  }

  private void finish(Batch batch, Runnable announcement) {
    memory.release(batch.memory);
    announcement.run();
  }

  /// Gives up what has waited too long.
  void expire() {
    announcements.of(this::takeLate);
  }

  private List<Runnable> takeLate() {
    List<Runnable> news = new ArrayList<>();
    lock.lock();
    try {
      while (!batches.isEmpty() && clock.isPast(batches.element().deadline)) {
        Batch late = batches.removeFirst();
        String why =
            late.mayBeStored ? "an attempt to send it got no answer" : "its leader did not take it";
        fail(
            late,
            new ClientException.TimedOut(
                "a record for " + partition + " was not acknowledged in time: " + why,
                late.mayBeStored,
                null),
            news);
      }
      return news;
    } finally {
      lock.unlock();
    }
  }

  /// Fails all that is not on its way.
  void abandon(ClientException reason) {
    announcements.of(() -> takeAll(() -> reason));
  }

  /// Fails all that is not on its way if the identity of the producer was refused. The refusal is
  /// read under the lock: that of a transaction must not hit the batches of the next one.
  void abandonIfRefused() {
    if (identity.refusal() != null) {
      announcements.of(() -> takeAll(identity::refusal));
    }
  }

  private List<Runnable> takeAll(Supplier<@Nullable ClientException> verdict) {
    List<Runnable> news = new ArrayList<>();
    lock.lock();
    try {
      ClientException reason = verdict.get();
      if (reason == null) {
        return news;
      }
      returned.forEach(each -> fail(each.batch, reason, news));
      batches.forEach(batch -> fail(batch, reason, news));
      returned.clear();
      batches.clear();
      if (place == Place.PARKED) {
        place = Place.NOWHERE;
      }
      return news;
    } finally {
      lock.unlock();
    }
  }

  /// Fails all, because the topic is not there any more. What is on its way fails when it comes
  /// back: by its name it would get into the next topic.
  void close(ClientException reason) {
    lock.lock();
    try {
      closed = reason;
    } finally {
      lock.unlock();
    }
    abandon(reason);
  }

  /// Whether nothing waits for an answer.
  boolean isIdle() {
    lock.lock();
    try {
      return batches.isEmpty() && sent.isEmpty() && returned.isEmpty();
    } finally {
      lock.unlock();
    }
  }

  /// Adds the receipts of all records that are not acknowledged yet.
  void addUnfinished(Collection<CompletableFuture<Receipt>> receipts) {
    lock.lock();
    try {
      batches.forEach(batch -> receipts.addAll(batch.receipts()));
      sent.forEach(batch -> receipts.addAll(batch.receipts()));
      returned.forEach(each -> receipts.addAll(each.batch.receipts()));
    } finally {
      lock.unlock();
    }
  }
}
