package io.millrace.client.work;

import io.millrace.client.fetch.Chunk;
import io.millrace.host.Deadline;

/// Works on one partition as long as the group leaves it to this program.
interface PartitionTask {
  /// Takes records. Does not wait.
  void take(Chunk chunk);

  /// The first offset that is not done and has to be committed for it; -1 if it does that itself.
  long doneTo();

  /// Begins only what [#finish] has to wait for. Does not wait.
  void stop();

  /// Waits for what was begun, after [#stop]. Returns the same as [#doneTo].
  long finish(Deadline deadline);

  /// Begins nothing more.
  void abandon();
}
