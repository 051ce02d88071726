package io.millrace.client.internal.work;

import io.millrace.client.fetch.Chunk;
import io.millrace.client.fetch.PartitionFeed;
import io.millrace.host.Deadline;

/// Processes one partition while it is assigned to this member.
interface PartitionTask {
  /// Accepts records. Does not block.
  void take(Chunk chunk);

  /// Returns the offset to commit, which is the first unfinished one; -1 if the task commits its
  /// own offsets.
  long doneTo();

  /// Returns the first unfinished offset, even if the task commits its own offsets.
  default long position() {
    return doneTo();
  }

  /// Pauses or resumes handler calls. Does not block.
  void setPaused(boolean isPaused);

  /// Stops starting records, except those that [#finish] must wait for. Does not block.
  void stop();

  /// Waits for the records in progress, after [#stop]. Returns false if a handler is still running
  /// at the deadline.
  boolean finish(Deadline deadline);

  /// Ends the task, after [#finish]. Returns the offset to commit, like [#doneTo].
  default long release() {
    return doneTo();
  }

  /// Commits the position again so that it does not expire, if this task commits its own offsets.
  default void renewCommit(PartitionFeed feed) {}

  /// Stops the task without starting any more records.
  void abandon();
}
