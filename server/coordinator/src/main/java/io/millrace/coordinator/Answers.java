package io.millrace.coordinator;

/// Creates answers that a machine completes later, such as the response to a member that waits for
/// a rebalance. Answers still open when the leadership ends fail with `NOT_COORDINATOR`.
@FunctionalInterface
public interface Answers {
  <A> Answer<A> open();
}
