package io.millrace.client.internal.work;

import io.millrace.client.fetch.Chunk;
import io.millrace.client.fetch.PartitionFeed;
import io.millrace.host.Deadline;

/// Works on one partition as long as the group leaves it to this program.
interface PartitionTask {
  /// Takes records. Does not wait.
  void take(Chunk chunk);

  /// The first offset that is not done and has to be committed for it; -1 if it does that itself.
  long doneTo();

  /// The first offset that is not done, whoever commits it.
  default long position() {
    return doneTo();
  }

  /// While it is paused, no handler is called. Does not wait.
  void setPaused(boolean isPaused);

  /// Begins only what [#finish] has to wait for. Does not wait.
  void stop();

  /// Waits for what was begun, after [#stop]. Returns false if a handler still runs at the
  /// deadline.
  boolean finish(Deadline deadline);

  /// Ends the work, after [#finish]. Returns what has to be committed, as [#doneTo] does.
  default long release() {
    return doneTo();
  }

  /// Commits the position again if this task commits by itself, so that it does not expire.
  default void renewCommit(PartitionFeed feed) {}

  /// Begins nothing more.
  void abandon();
}
