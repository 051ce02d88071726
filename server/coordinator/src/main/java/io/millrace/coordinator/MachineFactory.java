package io.millrace.coordinator;

/// Creates the empty machine of a partition when this node becomes its leader.
@FunctionalInterface
public interface MachineFactory<M extends Machine> {
  M create(Context<M> context);

  /// The services that a shard provides to its machine.
  ///
  /// @param leaderEpoch in which this node leads the partition of the internal topic
  /// @param limit how much one decision may write
  /// @param commands lets a follow-up task submit commands to this machine
  /// @param budget shared by all machines of the coordinator
  record Context<M extends Machine>(
      int leaderEpoch,
      Timers<M> timers,
      Answers answers,
      Computations<Command<M, ?>> computations,
      BatchLimit limit,
      Commands<M> commands,
      StateBudget budget) {}
}
