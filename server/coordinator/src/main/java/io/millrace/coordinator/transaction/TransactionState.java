package io.millrace.coordinator.transaction;

import java.util.Optional;

/// The state of a transactional id's transaction (KIP-98).
///
/// The numbers and names are Kafka's, as stored in `__transaction_state` and shown by tools.
public enum TransactionState {
  /// The producer has its id and epoch, but has not begun a transaction.
  EMPTY(0, "Empty"),
  /// Partitions have been added.
  ONGOING(1, "Ongoing"),
  /// The commit is decided; markers are being written.
  PREPARE_COMMIT(2, "PrepareCommit"),
  /// The abort is decided; markers are being written.
  PREPARE_ABORT(3, "PrepareAbort"),
  /// All markers of a commit are written.
  COMPLETE_COMMIT(4, "CompleteCommit"),
  /// All markers of an abort are written.
  COMPLETE_ABORT(5, "CompleteAbort"),
  /// Kafka's in-memory state for an id that is being removed. Not used here.
  DEAD(6, "Dead"),
  /// Kafka's in-memory state for a producer that is being fenced. Not used here.
  PREPARE_EPOCH_FENCE(7, "PrepareEpochFence");

  private final byte id;
  private final String title;

  TransactionState(int id, String title) {
    this.id = (byte) id;
    this.title = title;
  }

  public byte id() {
    return id;
  }

  /// The name that Kafka's tools show.
  public String title() {
    return title;
  }

  static TransactionState of(byte id) {
    for (TransactionState state : values()) {
      if (state.id == id) {
        return state;
      }
    }
    throw new IllegalStateException("unknown transaction state " + id);
  }

  static Optional<TransactionState> named(String title) {
    for (TransactionState state : values()) {
      if (state.title.equals(title)) {
        return Optional.of(state);
      }
    }
    return Optional.empty();
  }

  /// Whether the end is decided and markers are being written.
  public boolean isPreparing() {
    return this == PREPARE_COMMIT || this == PREPARE_ABORT;
  }

  /// Whether no transaction is open, so that the next may begin.
  public boolean isIdle() {
    return this == EMPTY || this == COMPLETE_COMMIT || this == COMPLETE_ABORT;
  }

  /// Whether the transaction has ended, or is ending, with this result: commit or abort.
  boolean isEnding(boolean commit) {
    return switch (this) {
      case PREPARE_COMMIT, COMPLETE_COMMIT -> commit;
      case PREPARE_ABORT, COMPLETE_ABORT -> !commit;
      case EMPTY, ONGOING, DEAD, PREPARE_EPOCH_FENCE -> false;
    };
  }

  /// Whether the transition from `previous` to this state is legal.
  boolean mayFollow(TransactionState previous) {
    return switch (this) {
      case EMPTY -> previous.isIdle();
      case ONGOING -> previous.isIdle() || previous == ONGOING;
      case PREPARE_COMMIT -> previous == ONGOING;
      // With transaction version 2, a producer may abort a transaction that it has not begun
      // (KIP-890).
      case PREPARE_ABORT -> previous == ONGOING || previous.isIdle();
      case COMPLETE_COMMIT -> previous == PREPARE_COMMIT;
      case COMPLETE_ABORT -> previous == PREPARE_ABORT;
      case DEAD, PREPARE_EPOCH_FENCE -> false;
    };
  }
}
