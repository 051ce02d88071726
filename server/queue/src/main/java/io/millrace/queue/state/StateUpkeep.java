package io.millrace.queue.state;

import io.millrace.cluster.peer.PeerConnections;
import io.millrace.coordinator.Coordinator;
import io.millrace.coordinator.CoordinatorException;
import io.millrace.coordinator.share.SharePartitionKey;
import io.millrace.coordinator.share.ShareStateMachine;
import io.millrace.coordinator.share.StateResult;
import io.millrace.coordinator.share.StateSurvey;
import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import io.millrace.metadata.Partition;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.RedriveRecordsRequest;
import io.millrace.replication.LedPartition;
import io.millrace.replication.PartitionKey;
import io.millrace.storage.log.OffsetOutOfRangeException;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Does what share groups need while they have no consumers. It prunes the partitions of
/// `__share_group_state` that this broker leads, and creates missing state. It has partition
/// leaders resume dead letters, and report the records that retention has deleted.
///
/// @param brokers reaches all brokers, this one too
/// @param interval `share.coordinator.state.topic.prune.interval.ms`
public record StateUpkeep(
    Clock clock,
    Coordinator<ShareStateMachine> coordinator,
    StateWorker worker,
    ShareLag lag,
    PeerConnections brokers,
    Duration interval) {
  private static final Logger LOG = LoggerFactory.getLogger(StateUpkeep.class);

  /// How often it looks for work, such as a busy partition that needs pruning ahead of its time.
  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(15);

  private static final Duration LIMIT = Duration.ofSeconds(5);

  /// Runs until the task is cancelled.
  public void run() throws InterruptedException {
    Deadline due = clock.deadlineIn(interval);
    StatePruner pruner = new StatePruner(coordinator);
    while (true) {
      clock.sleep(interval.compareTo(CHECK_INTERVAL) < 0 ? interval : CHECK_INTERVAL);
      boolean isDue = clock.isPast(due);
      due = isDue ? clock.deadlineIn(interval) : due;
      worker.startOverdueWork();
      Set<SharePartitionKey> wanted = new TreeSet<>();
      Map<SharePartitionKey, StateResult> summaries = new TreeMap<>();
      for (int partition : coordinator.partitions()) {
        try {
          Optional<LedPartition> led =
              lag.partitions().find(PartitionKey.byName(coordinator.topic(), partition));
          if (led.isPresent()) {
            pruner.prune(led.get(), isDue);
          }
          wanted.addAll(
              coordinator.submitTo(partition, StateSurvey.withDeadRecords()).await(LIMIT));
          summaries.putAll(
              coordinator.submitTo(partition, StateSurvey.summaries(Long.MAX_VALUE)).await(LIMIT));
        } catch (CoordinatorException e) {
          LOG.debug("{}-{} is not pruned now: {}", coordinator.topic(), partition, e.getMessage());
        } catch (IOException | OffsetOutOfRangeException e) {
          LOG.warn("Cannot prune {}-{} now: {}", coordinator.topic(), partition, e.getMessage());
        }
      }
      wanted.addAll(lag.overtaken(summaries));
      for (SharePartitionKey key : wanted) {
        wakeLeader(key);
      }
    }
  }

  /// A redrive of no records loads the share partition, which otherwise only a consumer would do.
  private void wakeLeader(SharePartitionKey key) throws InterruptedException {
    Partition partition =
        lag.metadata()
            .committed()
            .topic(key.topicId())
            .map(topic -> topic.partition(key.partition()))
            .orElse(null);
    if (partition == null || !partition.hasLeader()) {
      return;
    }
    RedriveRecordsRequest request =
        RedriveRecordsRequest.builder()
            .groupId(key.groupId())
            .topicId(lag.metadata().committed().topics().aliases().swap(key.topicId()))
            .partitionIndex(key.partition())
            .validateOnly(true)
            .build();
    try {
      brokers.send(
          partition.leader(), ApiKey.REDRIVE_RECORDS, (short) 0, request, clock.deadlineIn(LIMIT));
    } catch (IOException e) {
      LOG.debug("Cannot have broker {} load {}: {}", partition.leader(), key, e.toString());
    }
  }
}
