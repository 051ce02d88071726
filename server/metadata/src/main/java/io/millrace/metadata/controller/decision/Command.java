package io.millrace.metadata.controller.decision;

/// A request to the active controller to change the metadata. Each kind of command is its own
/// class, with its result types and its decision logic.
///
/// If a command names several items, each has its own [Outcome], and one failure does not affect
/// the others. The error codes match Kafka's for the same mistakes.
///
/// @param <A> the result type
public interface Command<A> {
  /// Decides which records make the change, and what to return once they are committed. Has no side
  /// effects, and is deterministic for a given situation.
  Decision<A> decide(Situation situation);
}
