package io.millrace.client;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.client.cluster.Cluster;
import io.millrace.client.error.ClientException;
import io.millrace.client.internal.observe.CallbackScope;
import io.millrace.client.internal.work.GroupWork;
import io.millrace.client.observe.ClientEvent;
import io.millrace.protocol.TopicPartition;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// A member of a group at work. Runs until it is closed, or cannot go on.
public final class Subscription implements AutoCloseable {
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition ended = lock.newCondition();

  @GuardedBy("lock")
  private @Nullable ClientException failure;

  /// Whether closing is finished.
  @GuardedBy("lock")
  private boolean isClosed;

  @GuardedBy("lock")
  private @Nullable GroupWork work;

  private final Cluster cluster;
  private final String groupId;
  private final Closing closing = new Closing();

  Subscription(Cluster cluster, String groupId) {
    this.cluster = cluster;
    this.groupId = groupId;
  }

  void begin(GroupWork group) {
    lock.lock();
    try {
      work = group;
    } finally {
      lock.unlock();
    }
  }

  void failed(@Nullable TopicPartition partition, ClientException reason) {
    // Before anybody is woken, who may end the process.
    if (failure() == null) {
      cluster
          .observation()
          .events()
          .report(
              ClientEvent.Kind.SUBSCRIPTION_FAILED,
              "group '" + groupId + "'" + (partition == null ? "" : ", " + partition),
              "the subscription cannot go on: " + reason.getMessage(),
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

  /// Calls no more handlers until [#resume()], also for partitions that are assigned later.
  /// Handlers that run go on. The member stays in its group for as long as it is paused.
  public void pause() {
    setPaused(null, true);
  }

  /// Like [#pause()], for some partitions. They stay paused if they go and come back.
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

  /// The partitions of this member that are paused.
  public List<TopicPartition> paused() {
    return Objects.requireNonNull(work()).paused();
  }

  /// Whether this thread runs one of its handlers.
  boolean runsOnThisThread() {
    GroupWork group = work();
    return group != null && group.runsOnThisThread();
  }

  /// The partitions that this member has now.
  public List<TopicPartition> partitions() {
    GroupWork group = work();
    return group == null ? List.of() : group.partitions();
  }

  private @Nullable GroupWork work() {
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

  /// Commits now what is done, rather than within a second.
  public void commit() {
    GroupWork group = work();
    if (group != null) {
      group.commitDone();
    }
  }

  /// Why it cannot go on; null as long as it can.
  public @Nullable ClientException failure() {
    lock.lock();
    try {
      return failure;
    } finally {
      lock.unlock();
    }
  }

  /// Waits until closing is finished: the handlers have returned, their offsets are committed, and
  /// the group is left.
  ///
  /// @throws ClientException if it cannot go on. It still has to be closed then
  /// @throws IllegalStateException in one of its own handlers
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
      throw new ClientException.Interrupted("waiting for the end of a subscription");
    } finally {
      lock.unlock();
    }
  }

  /// Lets the handlers that run finish, commits their offsets, and leaves the group. Returns when
  /// that is done, whichever thread has begun it. In one of its own handlers, or in a callback, it
  /// returns at once and closing goes on in the background.
  @Override
  public void close() {
    boolean mayWait = !runsOnThisThread() && !CallbackScope.isInside();
    GroupWork group = Objects.requireNonNull(work());
    if (!mayWait) {
      stopHandingOut();
    }
    closing.close(cluster.host().tasks(), mayWait, () -> finish(group));
  }

  /// Begins no further record, before a task of its own has begun to close.
  void stopHandingOut() {
    Objects.requireNonNull(work()).stopHandingOut();
  }

  private void finish(GroupWork group) {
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
