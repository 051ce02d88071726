package io.millrace.host.jdk;

/// Handles exceptions that escape the body of a task. In production it logs them and stops the
/// process, because no other task takes over the work.
@FunctionalInterface
public interface FailureHandler {
  /// Called on the thread of the failed task, which ends afterwards.
  void taskFailed(String task, Throwable failure);
}
