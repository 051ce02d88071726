package io.millrace.coordinator;

/// Submits commands to the machine of one partition; used by tasks that follow up on its decisions.
public interface Commands<M extends Machine> {
  /// Blocks only if many records are uncommitted.
  ///
  /// Throws [CoordinatorException] with `NOT_COORDINATOR` if this node no longer leads the
  /// partition.
  <A> Answer<A> submit(Command<M, A> command) throws CoordinatorException, InterruptedException;
}
