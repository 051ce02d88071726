package io.millrace.checker;

import java.util.List;

/// An operation: the request at its invocation, and the result at its completion.
public sealed interface Action {

  /// Sends, polls, or both.
  ///
  /// @param mops the steps, in order
  /// @param isTransactional whether all writes and sent offsets take effect together or not at all
  /// @param readsCommitted whether polls skip records of open and aborted transactions
  /// @param rebalanced the keys that the consumer gained or lost meanwhile, which polls may skip
  record Work(
      List<Mop> mops, boolean isTransactional, boolean readsCommitted, List<Integer> rebalanced)
      implements Action {
    public Work {
      mops = List.copyOf(mops);
      rebalanced = List.copyOf(rebalanced);
    }

    /// Sends records outside of a transaction.
    public static Work send(Mop.Write... writes) {
      return new Work(List.of(writes), false, true, List.of());
    }

    /// Polls records with a consumer that reads only committed ones.
    public static Work poll(Mop.Read... reads) {
      return new Work(List.of(reads), false, true, List.of());
    }

    public static Work transaction(Mop... mops) {
      return new Work(List.of(mops), true, true, List.of());
    }

    @Override
    public String toString() {
      return (isTransactional ? "txn" : "work")
          + (readsCommitted ? " " : " uncommitted ")
          + mops
          + (rebalanced.isEmpty() ? "" : " rebalanced " + rebalanced);
    }

    List<Mop.Write> writes() {
      return mops.stream().filter(Mop.Write.class::isInstance).map(Mop.Write.class::cast).toList();
    }

    List<Mop.Read> reads() {
      return mops.stream().filter(Mop.Read.class::isInstance).map(Mop.Read.class::cast).toList();
    }
  }

  /// Sets the keys that a consumer polls from now on. It continues at its position in keys that it
  /// keeps, unless it `seeks`. If it is subscribed, other group members may move its position.
  record Assign(List<Integer> keys, boolean isSubscribed, boolean seeks) implements Action {
    public Assign {
      keys = List.copyOf(keys);
    }
  }

  /// An offset for a key; [Mop#UNKNOWN] if there is none.
  record KeyOffset(int key, long offset) {}

  /// Commits offsets of a group.
  record Commit(String group, List<KeyOffset> offsets) implements Action {
    public Commit {
      offsets = List.copyOf(offsets);
    }
  }

  /// Fetches the committed offsets of a group.
  record FetchOffsets(String group, List<KeyOffset> offsets) implements Action {
    public FetchOffsets {
      offsets = List.copyOf(offsets);
    }
  }

  /// Fetches log end offsets, or last stable offsets if `isCommitted`.
  record EndOffsets(List<KeyOffset> offsets, boolean isCommitted) implements Action {
    public EndOffsets {
      offsets = List.copyOf(offsets);
    }
  }

  /// A member of a group owns a key, from the invocation until the completion. The outcome is
  /// unknown if the group removed the member before it noticed.
  record Own(String group, String member, int key) implements Action {}

  /// A note that helps to understand the history, such as a fault.
  record Note(String text) implements Action {}
}
