package io.millrace.host;

import java.io.IOException;
import java.io.InterruptedIOException;

/// Starts the threads of a node. A task is plain blocking code that ends when its body returns.
///
/// An exception that escapes a body is a bug, or an unhandled failure of the environment. It goes
/// to the failure handler of the host, which logs it and stops the process in production.
public interface Tasks {
  /// Starts `body` on a cheap (virtual) thread. The name appears in thread dumps, logs and traces.
  Task start(String name, Body body);

  /// Like [#start], on a platform thread. This is for tasks that block in the kernel for long, such
  /// as a flusher, for those that must never wait for clients, such as heartbeats, and for busy
  /// connections.
  Task startDedicated(String name, Body body);

  /// Creates a lane that runs at most `width` slow calls at a time.
  default Lane newLane(int width) {
    return Lane.INLINE;
  }

  /// Creates a lane that only bounds how many cheap tasks are in it. The work stays on its task.
  default Lane newGate(int width) {
    return Lane.INLINE;
  }

  /// The lane for computations on an input of this size. Small ones do not wait for large ones.
  default Lane computations(int bytes) {
    return Lane.INLINE;
  }

  /// The lane for computations that may take much memory. Dedicated tasks wait for a place too.
  default Lane hugeComputations() {
    return Lane.INLINE;
  }

  /// The number of platform threads that the system allows this process.
  default int maxThreads() {
    return Integer.MAX_VALUE;
  }

  /// The part of [#maxThreads] that a node does not need for itself, even during an election.
  default int spareThreads() {
    return Integer.MAX_VALUE;
  }

  /// Reports how many tasks are blocked on a hung disk. A virtual thread pins its carrier thread
  /// during such a call, so a few of them would stall all others. The host adds carriers while
  /// `count` is above zero.
  default void compensateForBlocked(int count) {}

  /// Lets other cheap tasks run. They are not preempted, so one that has worked for some
  /// milliseconds without waiting calls this.
  default void giveWay() {}

  /// Like [#giveWay], for a task whose single steps take milliseconds. It waits for the other such
  /// tasks, which the callers of [#giveWay] pass.
  default void giveWayAsCostly() {}

  /// The number of tasks that can run at the same time. The default does not depend on the machine,
  /// as a simulation needs.
  default int processors() {
    return 2;
  }

  /// The code of a task.
  @FunctionalInterface
  interface Body {
    void run() throws IOException, InterruptedException;
  }

  /// A started task.
  interface Task {
    String name();

    /// Interrupts the task. Its body is expected to end soon after with an `InterruptedException`,
    /// which is not a failure.
    void cancel();

    /// Waits for the task to end.
    void join() throws InterruptedException;

    /// Like [#join], for a `close` that throws only `IOException`. An interrupt is converted to
    /// one, and the interrupt flag stays set.
    default void joinOnClose() throws IOException {
      try {
        join();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new InterruptedIOException("interrupted while waiting for " + name());
      }
    }

    boolean isDone();
  }
}
