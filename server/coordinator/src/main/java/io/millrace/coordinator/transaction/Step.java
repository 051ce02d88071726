package io.millrace.coordinator.transaction;

/// The verdict of [TransactionRules] on a request, given the state of the transactional id.
sealed interface Step<A> {
  /// Nothing changes.
  record Answered<A>(A answer) implements Step<A> {}

  record Changed<A>(Transaction next, A answer) implements Step<A> {}

  /// The transaction changes, but the request is not answered yet: it waits and is decided again.
  record ChangedFirst<A>(Transaction next) implements Step<A> {}

  /// The request must wait until the ending transaction is complete.
  record Busy<A>() implements Step<A> {}
}
