package io.millrace.host.jdk;

import io.millrace.host.Tasks;

/// Starts tasks on virtual and platform threads.
final class JdkTasks implements Tasks {
  private final FailureHandler failureHandler;
  private final boolean areAllDedicated;

  /// @param areAllDedicated whether to use no virtual threads at all
  JdkTasks(FailureHandler failureHandler, boolean areAllDedicated) {
    this.failureHandler = failureHandler;
    this.areAllDedicated = areAllDedicated;
  }

  FailureHandler failureHandler() {
    return failureHandler;
  }

  @Override
  public Task start(String name, Body body) {
    return areAllDedicated ? startDedicated(name, body) : start(Thread.ofVirtual(), name, body);
  }

  @Override
  public Task startDedicated(String name, Body body) {
    try {
      return start(Thread.ofPlatform().daemon(), name, body);
    } catch (OutOfMemoryError noThreadLeft) {
      // The thread limit (ulimit -u, pids.max) is reached, so fall back to a virtual thread.
      return start(Thread.ofVirtual(), name, body);
    }
  }

  @Override
  public void compensateForBlocked(int count) {
    Carriers.setExtra(2 * count);
  }

  @Override
  public int processors() {
    return Runtime.getRuntime().availableProcessors();
  }

  private Task start(Thread.Builder threads, String name, Body body) {
    JdkTask task = new JdkTask(name, body, threads.name(name), failureHandler);
    task.start();
    return task;
  }
}
