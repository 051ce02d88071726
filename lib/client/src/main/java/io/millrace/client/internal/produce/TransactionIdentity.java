package io.millrace.client.internal.produce;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.client.cluster.Cluster;
import io.millrace.client.error.ClientException;
import io.millrace.host.Tasks;
import io.millrace.protocol.TopicPartition;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// A transactional producer's identity. Tracks the transaction's partitions, and whether it can
/// still commit.
final class TransactionIdentity implements Identity {
  /// Reacts to transaction state changes. Neither method may be called with a lock held.
  interface Listener {
    void placeWaiting();

    void abandon(ClientException reason);
  }

  private final Cluster cluster;
  private final String id;
  private final TransactionCalls calls;
  private final Listener listener;
  private final ReentrantLock lock = new ReentrantLock();
  private volatile @Nullable ProducerId producer;
  private volatile @Nullable ClientException failure;

  @GuardedBy("lock")
  private final Set<TopicPartition> added = new TreeSet<>();

  /// The partitions still to be added at the coordinator.
  @GuardedBy("lock")
  private final Set<TopicPartition> toAdd = new TreeSet<>();

  @GuardedBy("lock")
  private boolean isAdding;

  @GuardedBy("lock")
  private Tasks.@Nullable Task adding;

  /// The task that fails the remaining records after a failure.
  @GuardedBy("lock")
  private Tasks.@Nullable Task abandoning;

  TransactionIdentity(Cluster cluster, String id, TransactionCalls calls, Listener listener) {
    this.cluster = cluster;
    this.id = id;
    this.calls = calls;
    this.listener = listener;
  }

  @Override
  public @Nullable ProducerId current() {
    return producer;
  }

  /// Begins a transaction.
  void begin(ProducerId now) {
    awaitAbandoned();
    lock.lock();
    try {
      producer = now;
      failure = null;
      added.clear();
      toAdd.clear();
    } finally {
      lock.unlock();
    }
  }

  /// Waits for a failed transaction's cleanup, so that it cannot fail records of the next one.
  private void awaitAbandoned() {
    Tasks.Task last;
    lock.lock();
    try {
      last = abandoning;
      abandoning = null;
    } finally {
      lock.unlock();
    }
    join(last, "beginning a transaction");
  }

  /// Waits until no AddPartitionsToTxn request is pending. One that arrived after the transaction
  /// ended would begin a new one.
  void awaitAdded() {
    Tasks.Task last;
    lock.lock();
    try {
      toAdd.clear();
      last = adding;
      adding = null;
    } finally {
      lock.unlock();
    }
    join(last, "ending a transaction");
  }

  private static void join(Tasks.@Nullable Task task, String what) {
    try {
      if (task != null) {
        task.join();
      }
    } catch (InterruptedException e) {
      throw new ClientException.Interrupted(what);
    }
  }

  /// Returns why the transaction cannot commit, or null if it has not failed.
  @Nullable ClientException failure() {
    return failure;
  }

  /// Whether records were sent.
  boolean isUsed() {
    lock.lock();
    try {
      return !added.isEmpty() || !toAdd.isEmpty();
    } finally {
      lock.unlock();
    }
  }

  @Override
  public @Nullable ClientException refusal() {
    return failure;
  }

  @Override
  public void replace(ProducerId used) {
    throw new IllegalStateException(
        "the coordinator assigns the epochs of transactional producers");
  }

  @Override
  public String transactionalId() {
    return id;
  }

  @Override
  public boolean tryAdmit(TopicPartition partition) {
    lock.lock();
    try {
      if (added.contains(partition)) {
        return true;
      }
      if (calls.isSecondVersion()) {
        added.add(partition);
        return true;
      }
      toAdd.add(partition);
      if (!isAdding) {
        isAdding = true;
        adding = cluster.host().tasks().start("partitions of " + id, this::add);
      }
      return false;
    } finally {
      lock.unlock();
    }
  }

  /// The loop of the task that adds partitions to the transaction.
  private void add() {
    for (Set<TopicPartition> next = takeToAdd(); !next.isEmpty(); next = takeToAdd()) {
      ProducerId now = producer;
      try {
        if (now != null) {
          calls.add(now, next);
        }
        lock.lock();
        try {
          added.addAll(next);
        } finally {
          lock.unlock();
        }
        listener.placeWaiting();
      } catch (ClientException e) {
        failed(e);
      }
    }
  }

  private Set<TopicPartition> takeToAdd() {
    lock.lock();
    try {
      Set<TopicPartition> taken = new TreeSet<>(toAdd);
      // A second request for a partition could arrive after the commit and begin a new transaction.
      taken.removeAll(added);
      toAdd.clear();
      isAdding = !taken.isEmpty();
      return taken;
    } finally {
      lock.unlock();
    }
  }

  @Override
  public int newestProduce() {
    return calls.isSecondVersion() ? 13 : 11;
  }

  @Override
  public ClientException failed(ClientException reason) {
    ClientException first;
    lock.lock();
    try {
      if (failure == null) {
        failure = reason;
        abandoning = cluster.host().tasks().start("abort of " + id, () -> listener.abandon(reason));
      }
      first = failure;
    } finally {
      lock.unlock();
    }
    return first instanceof ClientException.Fenced
        ? first
        : new ClientException.Aborted(
            "the transaction of '" + id + "' failed: " + first.getMessage(), first);
  }
}
