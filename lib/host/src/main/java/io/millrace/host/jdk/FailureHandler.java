package io.millrace.host.jdk;

/// Handles exceptions that escape the body of a task. In production it logs them and stops the
/// process, because no other task takes over the work.
@FunctionalInterface
public interface FailureHandler {
  /// Called on the thread of the failed task, which ends afterwards.
  void taskFailed(String task, Throwable failure);

  /// Reports a shortage that the host works around.
  default void shortage(String message) {
    System.getLogger(FailureHandler.class.getName()).log(System.Logger.Level.WARNING, message);
  }
}
