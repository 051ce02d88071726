package io.millrace.client.internal.produce;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.client.cluster.TopicView;
import io.millrace.client.error.ClientException;
import io.millrace.client.internal.observe.CallbackScope;
import io.millrace.client.record.Receipt;
import io.millrace.host.Deadline;
import io.millrace.host.Host;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.message.ErrorCode;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.IntUnaryOperator;
import org.jspecify.annotations.Nullable;

/// Spreads the records of a topic over its partitions. Records that come before their partition is
/// known wait here.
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
  private final Announcements announcements;
  private final Listener listener;
  private final StickyPartition sticky;
  private final ReentrantLock lock = new ReentrantLock();

  /// Replaced under the lock; null as long as nothing is known.
  private volatile @Nullable Partitions partitions;

  @GuardedBy("lock")
  private final ArrayDeque<Waiting> waiting = new ArrayDeque<>();

  /// The queues of deleted topics that had this name, as long as batches are on their way there.
  @GuardedBy("lock")
  private final List<PartitionQueue> left = new ArrayList<>();

  /// The queues of the last topics that had this name, the oldest first. A node that is behind may
  /// have called one gone that is still there.
  @GuardedBy("lock")
  private final ArrayDeque<Partitions> former = new ArrayDeque<>();

  /// Whether the topic was not there when nodes were asked last.
  private volatile boolean isMissing;

  @GuardedBy("lock")
  private long lookUps;

  @GuardedBy("lock")
  private boolean isLookingUp;

  private record Partitions(TopicView topic, List<PartitionQueue> queues) {
    boolean have(Outgoing record) {
      return record.partition() < queues.size();
    }
  }

  /// Says why a record waits no longer; null as long as it does.
  private interface Verdict {
    @Nullable ClientException of(Waiting record);
  }

  /// @param lookUps how many look-ups of the partitions had begun when the record came
  private record Waiting(
      Outgoing record, CompletableFuture<Receipt> receipt, Deadline deadline, long lookUps) {}

  TopicQueue(
      String name,
      Host host,
      ProduceSettings settings,
      Identity identity,
      BufferMemory memory,
      Announcements announcements,
      Listener listener) {
    this.name = name;
    this.host = host;
    this.settings = settings;
    this.identity = identity;
    this.memory = memory;
    this.announcements = announcements;
    this.listener = listener;
    this.sticky = new StickyPartition(host.entropy(), settings.batchBytes() / 4);
  }

  String name() {
    return name;
  }

  /// The queues of all partitions, as far as they are known.
  List<PartitionQueue> queues() {
    Partitions known = partitions;
    return known == null ? List.of() : known.queues;
  }

  /// Returns whether this is the first record that waits, for the topic or a new partition of it.
  boolean add(Outgoing record, CompletableFuture<Receipt> receipt) {
    Partitions known = partitions;
    if (known == null || !known.have(record)) {
      lock.lock();
      try {
        known = partitions;
        if (known == null || !known.have(record)) {
          boolean isFirst = waiting.isEmpty();
          Deadline deadline = host.clock().deadlineIn(settings.deliveryTimeout());
          waiting.addLast(new Waiting(record, receipt, deadline, lookUps));
          return isFirst;
        }
      } finally {
        lock.unlock();
      }
    }
    add(known, record, receipt);
    return false;
  }

  private void add(Partitions known, Outgoing record, CompletableFuture<Receipt> receipt) {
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
          new ClientException.Refused(ErrorCode.INVALID_RECORD, what + " threw " + e);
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

  /// Takes in a description of the topic.
  ///
  /// @param replaced why what waits for another topic of this name is given up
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
                announcements,
                host.clock()));
      }
      Partitions now = new Partitions(topic, List.copyOf(queues));
      if (!isSame) {
        succeedFormer(now, replaced);
        retire(old);
      }
      // In their order, and before all that come from now on.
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

  /// Has new queues go on with the numbers of earlier ones for the same topic id.
  @GuardedBy("lock")
  private void succeedFormer(Partitions now, ClientException replaced) {
    for (Partitions each : former) {
      if (each.topic.id().equals(now.topic.id())) {
        for (int i = 0; i < Math.min(each.queues.size(), now.queues.size()); i++) {
          now.queues.get(i).succeed(each.queues.get(i), replaced);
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

  boolean isMissing() {
    return isMissing;
  }

  void miss() {
    isMissing = true;
  }

  /// Gives up what waits for the topic, because it is not there. Records that come now are for
  /// another one.
  void leave(ClientException reason) {
    List<PartitionQueue> useless = new ArrayList<>();
    announcements.of(
        () -> {
          lock.lock();
          try {
            useless.addAll(queues());
            retire(partitions);
            partitions = null;
            isMissing = false;
            return giveUp(each -> reason);
          } finally {
            lock.unlock();
          }
        });
    useless.forEach(queue -> queue.close(reason));
  }

  /// Gives up records that have waited too long for the topic, or all if there is a reason for
  /// that.
  void expire(@Nullable ClientException refusal) {
    tell(
        each -> {
          if (refusal != null || !host.clock().isPast(each.deadline)) {
            return refusal;
          }
          return new ClientException.TimedOut(
              "nobody described topic '" + name + "' in time", false, null);
        });
  }

  /// Begins a look-up of the partitions if records wait for one that is not known, and no other
  /// look-up runs. Returns its number; the caller asks a node and then calls [#endLookUp].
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

  /// Refuses the records for partitions that a look-up has not found. Records that came after it
  /// began wait for the next one, since their partition may be newer than the answer.
  void refuseMissing(TopicView topic, long lookUp) {
    int count = topic.partitions().size();
    tell(
        each ->
            each.record.partition() < count || each.lookUps >= lookUp
                ? null
                : topic.noPartition(each.record.partition()));
  }

  private void tell(Verdict verdict) {
    announcements.of(
        () -> {
          lock.lock();
          try {
            return giveUp(verdict);
          } finally {
            lock.unlock();
          }
        });
  }

  /// Returns what has to be told without the lock.
  @GuardedBy("lock")
  private List<Runnable> giveUp(Verdict verdict) {
    List<Runnable> news = new ArrayList<>();
    for (Iterator<Waiting> all = waiting.iterator(); all.hasNext(); ) {
      Waiting each = all.next();
      ClientException reason = verdict.of(each);
      if (reason != null) {
        // While it still waits. A transaction would be committed without it otherwise.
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
