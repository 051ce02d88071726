package io.millrace.coordinator;

/// Makes the machine of a partition, empty, when this node becomes its leader.
@FunctionalInterface
public interface MachineFactory<M extends Machine> {
  M create(Context<M> context);

  /// The services that a shard gives to its machine.
  ///
  /// @param leaderEpoch in which this node leads the partition of the internal topic
  /// @param limit of what one decision may write
  /// @param commands lets a task that follows up on a decision come back to this machine
  /// @param budget of all machines of the coordinator
  record Context<M extends Machine>(
      int leaderEpoch,
      Timers<M> timers,
      Answers answers,
      Computations<Command<M, ?>> computations,
      BatchLimit limit,
      Commands<M> commands,
      StateBudget budget) {}
}
