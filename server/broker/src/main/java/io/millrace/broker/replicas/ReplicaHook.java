package io.millrace.broker.replicas;

import io.millrace.metadata.Partition;
import io.millrace.replication.Replica;
import io.millrace.storage.log.PartitionLog;
import java.io.IOException;

/// Takes part in preparing this broker's replicas. Called by the task that announces images.
public interface ReplicaHook {
  /// The replicas are about to see an image.
  default void beforeImage() {}

  /// A log was opened, and has no role yet.
  default void attach(PartitionLog log) {}

  /// Returns whether a replica may lead now, and does not wait. A hook that returns false has the
  /// image announced again when it is ready.
  default boolean tryPrepareLeader(Replica replica, Partition placement) throws IOException {
    return true;
  }
}
