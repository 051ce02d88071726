package io.millrace.coordinator.share;

/// The numbers that fence outdated writers of a share partition's state.
///
/// @param stateEpoch grows when an operator sets the start offset
/// @param leaderEpoch of the last partition leader that has read the state; -1 if none has
/// @param generation changes whenever finished records become unfinished again; 0 in a state that
///   Kafka has written, and -1 in a request without it
public record StateEpochs(int stateEpoch, int leaderEpoch, long generation) {
  public static final StateEpochs NONE = new StateEpochs(0, -1, -1);

  public StateEpochs withLeaderEpoch(int epoch) {
    return new StateEpochs(stateEpoch, epoch, generation);
  }

  public StateEpochs withGeneration(long next) {
    return new StateEpochs(stateEpoch, leaderEpoch, next);
  }
}
