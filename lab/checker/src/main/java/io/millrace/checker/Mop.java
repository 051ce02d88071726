package io.millrace.checker;

/// A micro-operation (Jepsen's term): one step of an operation. A key stands for a partition. A
/// value is written at most once per key in a run, so every read identifies its write.
public sealed interface Mop {
  int key();

  /// A record that was sent.
  ///
  /// @param offset the acknowledged offset, or [#UNKNOWN]
  /// @param session one epoch of an idempotent producer, or [#UNKNOWN]
  /// @param sequence the position among the records of the session for this key, from 0
  record Write(int key, long value, long offset, long session, int sequence) implements Mop {
    /// A write without an idempotent producer.
    public static Write of(int key, long value, long offset) {
      return new Write(key, value, offset, UNKNOWN, 0);
    }

    public boolean hasOffset() {
      return offset != UNKNOWN;
    }

    @Override
    public String toString() {
      String by = session == UNKNOWN ? "" : " by " + session + "/" + sequence;
      return "w" + key + " " + value + (hasOffset() ? "@" + offset : "") + by;
    }
  }

  /// A record that was polled.
  record Read(int key, long offset, long value) implements Mop {
    @Override
    public String toString() {
      return "r" + key + " " + value + "@" + offset;
    }
  }

  /// Offsets that are committed for a group with the transaction.
  record SentOffset(String group, int key, long offset) implements Mop {}

  /// Unknown, or none.
  long UNKNOWN = -1;
}
