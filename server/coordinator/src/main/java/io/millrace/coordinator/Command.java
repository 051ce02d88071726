package io.millrace.coordinator;

/// A request to a machine, or one of its timers. Each machine lists its commands in a sealed type.
@FunctionalInterface
public interface Command<M extends Machine, A> {
  Decision<A> decide(M machine, Now now);
}
