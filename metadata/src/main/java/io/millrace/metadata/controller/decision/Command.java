package io.millrace.metadata.controller.decision;

/// A request to change the metadata, for the active controller. Each kind of command is a class of
/// its own, with the types of its answer and the method that decides.
///
/// If a command names several things, each has its own [Outcome], and a failure of one does not
/// affect the others. The error codes are those of Kafka for the same mistakes.
///
/// @param <A> the answer
public interface Command<A> {
  /// Decides which records make the change, and what to answer once they are committed. Changes
  /// nothing itself. Equal situations give equal decisions.
  Decision<A> decide(Situation situation);
}
