package io.millrace.coordinator;

import io.millrace.metadata.ImageDelta;

/// A state machine whose state is what the records of one partition of an internal topic make it.
///
/// It has two kinds of state. **Hard state** is in the log: [#apply] and [#applyMarker] change it,
/// the same way whether the records are new or read back. **Soft state** (sessions, timers,
/// requests that wait) belongs to the node that leads the partition and is gone with its
/// leadership.
///
/// **To decide changes nothing.** A [Command] looks at the state and returns a [Decision]: the
/// records that change hard state, the answer, and in [Decision#changing] what it changes of soft
/// state. While it decides it sets no field, no timer, and completes no answer; it may only open
/// one ([Answers]).
///
/// So a decision can be refused without a trace. That happens when its records, or a part of them
/// ([Decision#cutAt]), do not fit into one batch ([BatchLimit]): the request is answered with
/// `MESSAGE_TOO_LARGE`, and a timer is set again. It also happens while too much waits to be
/// committed: the command is decided again when there is room. A decision that was taken never has
/// to be undone: an append that fails drops the machine, and the log is loaded again.
///
/// All methods run under the lock of the machine's [Shard]: a machine has no locks, waits for
/// nothing, and keeps no reference to a buffer of a request. A long computation is left to a task
/// ([Computations]).
public interface Machine {
  /// Applies a record. Cannot fail: what a command decided is a fact.
  void apply(StateRecord record, Provenance provenance);

  /// Applies the end of a producer's transaction in this partition.
  default void applyMarker(EndMarker marker, long offset) {}

  /// All records of the log have been applied and this node leads the partition: sets up the soft
  /// state, such as timers.
  void begin(Now now);

  /// Decides about a change of the cluster's topics, brokers or settings.
  default Decision<?> onMetadata(ImageDelta delta, Now now) {
    return Decision.none();
  }

  /// An estimate of the heap that the state takes, for the [StateBudget]. It is asked after every
  /// decision, so it is kept up to date and not computed.
  default long heapBytes() {
    return 0;
  }

  /// Removes some of what is safe to forget, because the [StateBudget] is tight. Called again as
  /// long as that has an effect.
  default Decision<?> makeRoom(Now now) {
    return Decision.none();
  }

  /// The hard state, to compare machines by: equal after equal logs.
  Object hardState();

  /// The place of a record in the log.
  ///
  /// @param offset in the partition; grows from record to record, not always by one
  /// @param producerId -1 unless the record belongs to a transaction, in which case it counts only
  ///   once the transaction's marker says so
  record Provenance(long offset, long producerId, short producerEpoch) {
    public boolean isTransactional() {
      return producerId >= 0;
    }
  }

  /// The end of a transaction, which a control record marks.
  record EndMarker(long producerId, short producerEpoch, int coordinatorEpoch, boolean isCommit) {}
}
