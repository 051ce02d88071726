package io.millrace.metadata.controller.decision;

/// A command on which the liveness of brokers or partitions depends. It is decided before the other
/// waiting commands, which clients may have sent.
///
/// @param <A> the result type
public interface UrgentCommand<A> extends Command<A> {}
