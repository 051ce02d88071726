package io.millrace.client.internal.produce;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.client.cluster.TopicView;
import io.millrace.client.error.ClientException;
import io.millrace.client.internal.observe.CallbackScope;
import io.millrace.client.internal.observe.Failures;
import io.millrace.client.record.Receipt;
import io.millrace.host.Deadline;
import io.millrace.host.Host;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ErrorCode;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.IntUnaryOperator;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Distributes a topic's records to its partitions, and holds records until their partition is
/// known.
final class TopicQueue {
  /// Receives the events of the topic's queues.
  interface Listener {
    void next(PartitionQueue queue, PartitionQueue.Next next);
  }

  private static final int MAX_FORMER = 4;

  private final String name;
  private final Host host;
  private final ProduceSettings settings;
  private final Identity identity;
  private final BufferMemory memory;
  private final Completions completions;
  private final Listener listener;
  private final StickyPartition sticky;
  private final ReentrantLock lock = new ReentrantLock();

  /// Replaced under the lock; null until metadata is available.
  private volatile @Nullable Partitions partitions;

  @GuardedBy("lock")
  private final ArrayDeque<Waiting> waiting = new ArrayDeque<>();

  /// The queues of deleted topics with this name, while they have batches in flight.
  @GuardedBy("lock")
  private final List<PartitionQueue> left = new ArrayList<>();

  /// The queues of the most recent topics with this name, oldest first. A lagging broker may have
  /// reported an existing topic as missing.
  @GuardedBy("lock")
  private final ArrayDeque<Partitions> former = new ArrayDeque<>();

  /// Whether the topic was missing from the last metadata response.
  private volatile boolean isMissing;

  @GuardedBy("lock")
  private long lookUps;

  @GuardedBy("lock")
  private boolean isLookingUp;

  private record Partitions(TopicView topic, List<PartitionQueue> queues) {
    boolean have(SerializedRecord record) {
      return record.partition() < queues.size();
    }
  }

  /// Returns the exception that fails a waiting record, or null to keep it waiting.
  private interface Verdict {
    @Nullable ClientException of(Waiting record);
  }

  /// @param lookUps the number of partition lookups started before the record arrived
  private record Waiting(
      SerializedRecord record,
      CompletableFuture<Receipt> receipt,
      Deadline deadline,
      long lookUps) {}

  TopicQueue(
      String name,
      Host host,
      ProduceSettings settings,
      Identity identity,
      BufferMemory memory,
      Completions completions,
      Listener listener) {
    this.name = name;
    this.host = host;
    this.settings = settings;
    this.identity = identity;
    this.memory = memory;
    this.completions = completions;
    this.listener = listener;
    this.sticky = new StickyPartition(host.entropy(), settings.batchBytes() / 4);
  }

  String name() {
    return name;
  }

  /// Returns the queues of all known partitions.
  List<PartitionQueue> queues() {
    Partitions known = partitions;
    return known == null ? List.of() : known.queues;
  }

  /// Adds a record. Returns whether it is the first to wait for metadata of the topic or of a new
  /// partition.
  ///
  /// @param onFirstUse gets the name of an unknown topic, in one step with adding its first record.
  ///   Otherwise [#leaveIf] could fail the record with an error from before it was sent
  boolean add(
      SerializedRecord record, CompletableFuture<Receipt> receipt, Consumer<String> onFirstUse) {
    Partitions known = partitions;
    if (known == null || !known.have(record)) {
      lock.lock();
      try {
        known = partitions;
        if (known == null || !known.have(record)) {
          boolean isFirst = waiting.isEmpty();
          Deadline deadline = host.clock().deadlineIn(settings.deliveryTimeout());
          waiting.addLast(new Waiting(record, receipt, deadline, lookUps));
          if (isFirst && known == null) {
            onFirstUse.accept(name);
          }
          return isFirst;
        }
      } finally {
        lock.unlock();
      }
    }
    add(known, record, receipt);
    return false;
  }

  private void add(Partitions known, SerializedRecord record, CompletableFuture<Receipt> receipt) {
    int index = record.partition();
    IntUnaryOperator partitioner = record.partitioner();
    if (index < 0 && partitioner != null) {
      try {
        index = choose(partitioner, known.queues.size());
      } catch (ClientException e) {
        ClientException told = identity.failed(e);
        memory.release(record.size());
        CallbackScope.run(() -> receipt.completeExceptionally(told));
        return;
      }
    } else if (index < 0) {
      index =
          record.key() == null
              ? sticky.choose(record.size(), known.queues, known.topic)
              : Partitioner.partition(record.key(), known.queues.size());
    }
    PartitionQueue queue = known.queues.get(index);
    listener.next(queue, queue.append(record, receipt));
  }

  private int choose(IntUnaryOperator partitioner, int count) {
    String what = "the partitioner of topic '" + name + "'";
    int index;
    try {
      index = partitioner.applyAsInt(count);
    } catch (Throwable e) {
      ClientException refusal =
          new ClientException.Refused(
              ErrorCode.INVALID_RECORD, what + " threw " + Failures.describe(e));
      refusal.addSuppressed(e);
      throw refusal;
    }
    if (index < 0 || index >= count) {
      throw new ClientException.Refused(
          ErrorCode.INVALID_RECORD,
          "%s chose partition %d, but there are 0 to %d".formatted(what, index, count - 1));
    }
    return index;
  }

  /// Applies new topic metadata.
  ///
  /// @param replaced the exception for records queued for a previous topic with this name
  void update(TopicView topic, ClientException replaced) {
    List<PartitionQueue> useless;
    lock.lock();
    try {
      isMissing = false;
      Partitions old = partitions;
      if (old != null && old.topic.equals(topic)) {
        return;
      }
      List<PartitionQueue> before = old == null ? List.of() : old.queues;
      boolean isSame = old != null && old.topic.id().equals(topic.id());
      List<PartitionQueue> queues = new ArrayList<>(isSame ? before : List.of());
      for (int i = queues.size(); i < topic.partitions().size(); i++) {
        queues.add(
            new PartitionQueue(
                new TopicPartition(name, i),
                topic.id(),
                settings,
                identity,
                memory,
                completions,
                host.clock()));
      }
      Partitions now = new Partitions(topic, List.copyOf(queues));
      if (!isSame) {
        succeedFormer(now, replaced);
        retire(old);
      }
      // Add the waiting records in order, ahead of any new ones.
      for (int i = waiting.size(); i > 0; i--) {
        Waiting next = waiting.remove();
        if (now.have(next.record)) {
          add(now, next.record, next.receipt);
        } else {
          waiting.addLast(next);
        }
      }
      partitions = now;
      useless = isSame ? List.of() : before;
    } finally {
      lock.unlock();
    }
    useless.forEach(queue -> queue.close(replaced));
  }

  /// Makes new queues continue the sequence numbers of earlier queues for the same log. That has a
  /// new topic id if it was renamed and got this name back.
  @GuardedBy("lock")
  private void succeedFormer(Partitions now, ClientException replaced) {
    for (Partitions each : former) {
      if (each.topic.id().hasSameOrigin(now.topic.id())) {
        for (int i = 0; i < Math.min(each.queues.size(), now.queues.size()); i++) {
          now.queues.get(i).continueFrom(each.queues.get(i), replaced);
        }
      }
    }
  }

  @GuardedBy("lock")
  private void retire(@Nullable Partitions old) {
    if (old != null) {
      left.removeIf(PartitionQueue::isIdle);
      left.addAll(old.queues);
      former.addLast(old);
      if (former.size() > MAX_FORMER) {
        former.removeFirst();
      }
    }
  }

  /// Fails the records that are queued for a topic that no longer exists. Later records wait for
  /// the metadata of a new topic with this name.
  void dropIfDeleted(Predicate<Uuid> isDeleted) {
    Partitions old = partitions;
    if (old == null || !isDeleted.test(old.topic.id())) {
      return;
    }
    lock.lock();
    try {
      Partitions now = partitions;
      if (now == null || !now.topic.id().equals(old.topic.id())) {
        return;
      }
      old = now;
      retire(old);
      partitions = null;
    } finally {
      lock.unlock();
    }
    ClientException reason =
        ClientException.Refused.because(
            "topic '" + name + "'", ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, "it was deleted");
    old.queues.forEach(queue -> queue.close(reason));
  }

  boolean isMissing() {
    return isMissing;
  }

  /// Fails all waiting records if `refusal` says that the topic does not exist. Later records are
  /// for a new topic with this name.
  void leaveIf(Supplier<@Nullable ClientException> refusal) {
    List<Runnable> closings = new ArrayList<>();
    completions.of(
        () -> {
          lock.lock();
          try {
            ClientException reason = refusal.get();
            if (reason == null) {
              isMissing = true;
              return List.of();
            }
            queues().forEach(queue -> closings.add(() -> queue.close(reason)));
            retire(partitions);
            partitions = null;
            // Senders read both without the lock, and must not find the old queues after this.
            isMissing = false;
            return giveUp(each -> reason);
          } finally {
            lock.unlock();
          }
        });
    closings.forEach(Runnable::run);
  }

  /// Fails the records that have timed out waiting for metadata, or all waiting records if
  /// `refusal` is set.
  void expire(@Nullable ClientException refusal) {
    tell(
        each -> {
          if (refusal != null || !host.clock().isPast(each.deadline)) {
            return refusal;
          }
          return new ClientException.TimedOut(
              "no metadata for topic '" + name + "' arrived in time", false, null);
        });
  }

  /// Starts a partition lookup if records wait for an unknown partition and no lookup is running.
  /// Returns its number; the caller fetches the metadata and then calls [#endLookUp].
  OptionalLong beginLookUp() {
    lock.lock();
    try {
      if (isLookingUp || partitions == null || waiting.isEmpty()) {
        return OptionalLong.empty();
      }
      isLookingUp = true;
      return OptionalLong.of(++lookUps);
    } finally {
      lock.unlock();
    }
  }

  void endLookUp() {
    lock.lock();
    try {
      isLookingUp = false;
    } finally {
      lock.unlock();
    }
  }

  /// Fails the records whose partition a lookup did not find. Records that arrived after it started
  /// wait for the next lookup, because their partition may be newer than the response.
  void refuseMissing(TopicView topic, long lookUp) {
    int count = topic.partitions().size();
    tell(
        each ->
            each.record.partition() < count || each.lookUps >= lookUp
                ? null
                : topic.noPartition(each.record.partition()));
  }

  private void tell(Verdict verdict) {
    completions.of(
        () -> {
          lock.lock();
          try {
            return giveUp(verdict);
          } finally {
            lock.unlock();
          }
        });
  }

  /// Returns the completions to run outside the lock.
  @GuardedBy("lock")
  private List<Runnable> giveUp(Verdict verdict) {
    List<Runnable> news = new ArrayList<>();
    for (Iterator<Waiting> all = waiting.iterator(); all.hasNext(); ) {
      Waiting each = all.next();
      ClientException reason = verdict.of(each);
      if (reason != null) {
        // Fail the transaction before removing the record, or it could commit without it.
        ClientException told = identity.failed(reason);
        all.remove();
        news.add(
            () -> {
              memory.release(each.record.size());
              each.receipt.completeExceptionally(told);
            });
      }
    }
    return news;
  }

  void addUnfinished(List<CompletableFuture<Receipt>> receipts) {
    lock.lock();
    try {
      waiting.forEach(each -> receipts.add(each.receipt));
      left.removeIf(PartitionQueue::isIdle);
      left.forEach(queue -> queue.addUnfinished(receipts));
    } finally {
      lock.unlock();
    }
    queues().forEach(queue -> queue.addUnfinished(receipts));
  }
}
