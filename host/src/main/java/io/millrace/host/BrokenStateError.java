package io.millrace.host;

/// A change of shared state that was interrupted half way and cannot be undone. Going on would
/// endanger data.
///
/// This is the only error of a request that ends the process. The next start recovers, as after a
/// crash. Any other failure of a request is answered with an error and the process goes on, even
/// after an `OutOfMemoryError` or a stack overflow. [Change] lists all cases. A task of the node
/// itself, such as a flusher, ends the process with any failure, because no other task does its
/// work.
public final class BrokenStateError extends Error {
  private static final long serialVersionUID = 1L;

  /// The changes that must not be interrupted half way.
  public enum Change {
    /// Records are being written to the log of a partition. The file may have bytes that the log
    /// does not know of, and the next append would use their offsets again.
    PARTITION_APPEND,

    /// A writer queues logs for the flusher, or runs a round of it. The logs that it has not
    /// queued, or has taken from the queue, would never be flushed again.
    FLUSH,

    /// The records of a decision of a coordinator are being queued and applied. Groups or
    /// transactions would differ from their log, and clients would learn of offsets and
    /// transactions that the next leader does not know.
    COORDINATOR_DECISION
  }

  public BrokenStateError(Change change, String what, Throwable cause) {
    super(change + " of " + what + " broke off half way", cause);
  }
}
