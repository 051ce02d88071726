package io.millrace.coordinator;

import io.millrace.metadata.ImageDelta;

/// A state machine whose state is derived from the records of one partition of an internal topic.
///
/// It has two kinds of state. **Hard state** is in the log: [#apply] and [#applyMarker] change it,
/// the same way for new and for replayed records. **Soft state** (sessions, timers, waiting
/// requests) lives on the partition's leader and is lost with the leadership.
///
/// **Deciding has no side effects.** A [Command] reads the state and returns a [Decision]: the
/// records that change hard state, the answer, and its soft state changes in [Decision#changing].
/// While deciding, it sets no field or timer and completes no answer; it may only open one
/// ([Answers]).
///
/// So a decision can be rejected without a trace. That happens when its records, or a part of them
/// ([Decision#cutAt]), do not fit into one batch ([BatchLimit]): a request then gets
/// `MESSAGE_TOO_LARGE`, and a timer is rescheduled. It also happens while too many records are
/// uncommitted: the command is decided again when the backlog has shrunk. An accepted decision is
/// never rolled back: a failed append discards the machine, and the log is reloaded.
///
/// All methods run under the lock of the machine's [Shard]: a machine has no locks, never blocks,
/// and keeps no reference to a request's buffer. Long computations run in a task ([Computations]).
public interface Machine {
  /// Applies a record. Must not fail: the command has already been decided.
  void apply(StateRecord record, Provenance provenance);

  /// Called before the log is replayed, if it may lack committed records below `endOffset`.
  default void onLoss(long endOffset) {}

  /// Applies the end of a producer's transaction in this partition.
  default void applyMarker(EndMarker marker, long offset) {}

  /// Sets up the soft state, such as timers. Called once this node leads the partition and has
  /// replayed its log.
  void begin(Now now);

  /// Reacts to a change of the cluster's topics, brokers or settings.
  default Decision<?> onMetadata(ImageDelta delta, Now now) {
    return Decision.none();
  }

  /// The estimated heap size of the state, for the [StateBudget]. Called after every decision, so
  /// it must be maintained incrementally.
  default long heapBytes() {
    return 0;
  }

  /// Evicts some state that is safe to drop, because the [StateBudget] is tight. Called repeatedly
  /// while that has an effect.
  default Decision<?> makeRoom(Now now) {
    return Decision.none();
  }

  /// The hard state, for comparing machines: equal logs give equal states.
  Object hardState();

  /// Where a record is in the log, and its transaction.
  ///
  /// @param offset in the partition; increases from record to record, not always by one
  /// @param producerId -1 unless the record is transactional, in which case it takes effect only
  ///   with the commit marker
  record Provenance(long offset, long producerId, short producerEpoch) {
    public boolean isTransactional() {
      return producerId >= 0;
    }
  }

  /// The control record that ends a transaction.
  ///
  /// @param decidedMs when its coordinator decided it; -1 if that is unknown. All markers of the
  ///   transaction carry this timestamp, so that a restore can keep or drop them together
  record EndMarker(
      long producerId,
      short producerEpoch,
      int coordinatorEpoch,
      boolean isCommit,
      long decidedMs) {
    public EndMarker(long producerId, short producerEpoch, int coordinatorEpoch, boolean isCommit) {
      this(producerId, producerEpoch, coordinatorEpoch, isCommit, -1);
    }
  }
}
