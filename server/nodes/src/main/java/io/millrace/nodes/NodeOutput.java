package io.millrace.nodes;

/// Receives what a node prints.
public interface NodeOutput {
  void line(String line);

  /// Called when the process has exited and all its output was read.
  default void end() {}

  /// Called after an action on the process, such as a signal.
  default void note(String text) {}
}
