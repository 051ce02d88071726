package io.millrace.client;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.client.cluster.Cluster;
import io.millrace.client.error.ClientException;
import io.millrace.client.internal.observe.CallbackScope;
import io.millrace.client.internal.work.Work;
import io.millrace.client.observe.ClientEvent;
import io.millrace.protocol.TopicPartition;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// A running member of a consumer group or of a share group. It runs until it is closed or fails.
///
/// A member of a share group ([QueueConsumption]) acknowledges records instead of committing
/// offsets.
public final class Subscription implements AutoCloseable {
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition ended = lock.newCondition();

  @GuardedBy("lock")
  private @Nullable ClientException failure;

  /// Whether closing is finished.
  @GuardedBy("lock")
  private boolean isClosed;

  @GuardedBy("lock")
  private @Nullable Work work;

  private final Cluster cluster;
  private final String groupId;
  private final Closing closing = new Closing();

  Subscription(Cluster cluster, String groupId) {
    this.cluster = cluster;
    this.groupId = groupId;
  }

  void begin(Work group) {
    lock.lock();
    try {
      work = group;
    } finally {
      lock.unlock();
    }
  }

  void failed(@Nullable TopicPartition partition, ClientException reason) {
    // Log first: a thread that is woken below may exit the process.
    if (failure() == null) {
      cluster
          .observation()
          .events()
          .report(
              ClientEvent.Kind.SUBSCRIPTION_FAILED,
              "group '" + groupId + "'" + (partition == null ? "" : ", " + partition),
              "the subscription has failed: " + reason.getMessage(),
              reason);
    }
    lock.lock();
    try {
      if (failure == null) {
        failure = reason;
      }
      ended.signalAll();
    } finally {
      lock.unlock();
    }
  }

  /// Stops calling handlers until [#resume()], including for partitions assigned later. Running
  /// handlers continue. The member stays in its group however long it is paused.
  public void pause() {
    setPaused(null, true);
  }

  /// Like [#pause()], for specific partitions. They stay paused if they are revoked and assigned
  /// again.
  public void pause(Collection<TopicPartition> partitions) {
    setPaused(List.copyOf(partitions), true);
  }

  /// Resumes all partitions.
  public void resume() {
    setPaused(null, false);
  }

  public void resume(Collection<TopicPartition> partitions) {
    setPaused(List.copyOf(partitions), false);
  }

  private void setPaused(@Nullable List<TopicPartition> partitions, boolean isPaused) {
    Objects.requireNonNull(work()).setPaused(partitions, isPaused);
  }

  /// Returns the assigned partitions that are paused.
  public List<TopicPartition> paused() {
    return Objects.requireNonNull(work()).paused();
  }

  /// Whether the current thread is running one of this subscription's handlers.
  boolean runsOnThisThread() {
    Work group = work();
    return group != null && group.runsOnThisThread();
  }

  /// Returns the partitions currently assigned to this member.
  public List<TopicPartition> partitions() {
    Work group = work();
    return group == null ? List.of() : group.partitions();
  }

  private @Nullable Work work() {
    lock.lock();
    try {
      return work;
    } finally {
      lock.unlock();
    }
  }

  boolean isClosed() {
    lock.lock();
    try {
      return isClosed;
    } finally {
      lock.unlock();
    }
  }

  /// Commits the offsets of finished records now, instead of with the next automatic commit, which
  /// happens every second. In a queue, waits for the response to their acknowledgements.
  public void commit() {
    Work group = work();
    if (group != null) {
      group.commitDone();
    }
  }

  /// Returns the exception that stopped the subscription, or null if it has not failed.
  public @Nullable ClientException failure() {
    lock.lock();
    try {
      return failure;
    } finally {
      lock.unlock();
    }
  }

  /// Waits until the subscription is closed: its handlers have returned, their offsets are
  /// committed, and it has left the group.
  ///
  /// @throws ClientException if the subscription fails. It must still be closed
  /// @throws IllegalStateException if called from one of its own handlers
  public void join() {
    CallbackScope.checkMayWait("join");
    if (runsOnThisThread()) {
      throw new IllegalStateException(
          "join in a handler of group '" + groupId + "' would wait for that handler itself");
    }
    lock.lock();
    try {
      while (!isClosed && failure == null) {
        ended.await();
      }
      if (failure != null) {
        throw failure;
      }
    } catch (InterruptedException e) {
      throw new ClientException.Interrupted("waiting for a subscription to end");
    } finally {
      lock.unlock();
    }
  }

  /// Waits for running handlers, commits their offsets, and leaves the group. Blocks until that is
  /// done, even if another thread called it first. Called from one of its own handlers or from a
  /// callback, it returns immediately and closing continues in the background.
  @Override
  public void close() {
    boolean mayWait = !runsOnThisThread() && !CallbackScope.isInside();
    Work group = Objects.requireNonNull(work());
    if (!mayWait) {
      stopHandingOut();
    }
    closing.close(cluster.host().tasks(), mayWait, () -> finish(group));
  }

  /// Stops taking records at once, without waiting for the closing task to start.
  void stopHandingOut() {
    Objects.requireNonNull(work()).stopHandingOut();
  }

  private void finish(Work group) {
    try {
      group.close();
    } finally {
      lock.lock();
      try {
        isClosed = true;
        ended.signalAll();
      } finally {
        lock.unlock();
      }
    }
  }
}
