package io.millrace.undelete;

import io.millrace.broker.replicas.ReplicaHook;
import io.millrace.cluster.metadata.ClusterMetadata;
import io.millrace.host.Clock;
import io.millrace.metadata.Topics;
import io.millrace.protocol.Uuid;
import io.millrace.storage.log.CompactionHolds;
import io.millrace.storage.log.PartitionLog;
import java.time.Duration;

/// Pauses the compaction of a renamed topic while producers may retry batches for its former name.
/// If the topic gets that name back, the leader recognizes those retries by the batches in its log.
record RenameHolds(ClusterMetadata metadata, Clock clock) implements ReplicaHook {
  /// Twice the default delivery timeout of librdkafka, which is longer than that of Java's client.
  private static final Duration RETRY_TIME = Duration.ofMinutes(10);

  @Override
  public void attach(PartitionLog log) {
    CompactionHolds.Hold hold =
        new CompactionHolds.Hold() {
          @Override
          public long tombstonesFrom() {
            return CompactionHolds.NONE;
          }

          @Override
          public long recordsFrom() {
            return mayGetRetries(log.topicId()) ? 0 : CompactionHolds.NONE;
          }
        };
    log.reshaping().holds().put("rename", hold);
  }

  private boolean mayGetRetries(Uuid topicId) {
    Topics topics = metadata.committed().topics();
    int renamedEpoch = topics.renamedEpoch(topicId);
    return renamedEpoch > 0
        && topics.trash().deletionsOf(topicId).stream()
            .filter(each -> each.key().returnEpoch() <= renamedEpoch)
            .anyMatch(each -> Math.abs(clock.wallMs() - each.deletedMs()) < RETRY_TIME.toMillis());
  }
}
