package io.millrace.host;

/// A change to shared state was interrupted halfway and cannot be undone, so continuing would
/// endanger data.
///
/// This is the only request failure that stops the process. The next start recovers, as after a
/// crash. Any other request failure, even an `OutOfMemoryError` or a stack overflow, gets an error
/// response and the process continues. [Change] lists all cases. Any failure of a background task
/// of the node, such as a flusher, also stops the process, because no other task does its work.
public final class BrokenStateError extends Error {
  private static final long serialVersionUID = 1L;

  /// The changes that must not be interrupted half way.
  public enum Change {
    /// An append to a partition's log. The file may hold bytes that the log does not know about,
    /// and the next append would reuse their offsets.
    PARTITION_APPEND,

    /// A writer is queuing logs for the flusher, or running a flush round. Logs that it has not
    /// queued yet, or has dequeued, would never be flushed again.
    FLUSH,

    /// A coordinator is queuing and applying the records of a decision. Groups or transactions
    /// would diverge from their log, and clients would see offsets and transactions that the next
    /// leader does not know.
    COORDINATOR_DECISION
  }

  public BrokenStateError(Change change, String what, Throwable cause) {
    super(change + " of " + what + " was interrupted halfway", cause);
  }
}
