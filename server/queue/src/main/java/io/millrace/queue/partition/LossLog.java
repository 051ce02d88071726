package io.millrace.queue.partition;

import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import io.millrace.metadata.config.GroupKeys;
import io.millrace.protocol.TopicPartition;
import io.millrace.queue.window.Loss;
import io.millrace.queue.window.Losses;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Warns of the records that a share partition loses. Losses that follow each other closely share a
/// line. Guarded by the lock of the partition.
final class LossLog {
  private static final Logger LOG = LoggerFactory.getLogger(LossLog.class);
  private static final Duration INTERVAL = Duration.ofSeconds(10);

  private final String groupId;
  private final TopicPartition partition;
  private final Losses losses;
  private final Clock clock;
  private Deadline next;

  LossLog(String groupId, TopicPartition partition, Losses losses, Clock clock) {
    this.groupId = groupId;
    this.partition = partition;
    this.losses = losses;
    this.clock = clock;
    this.next = clock.deadlineIn(Duration.ZERO);
  }

  void writeIfDue() {
    if (clock.isPast(next)) {
      write();
    }
  }

  void write() {
    for (Loss loss : losses.take()) {
      next = clock.deadlineIn(INTERVAL);
      LOG.warn(
          "{} offsets of {} from {} to {} {}",
          loss.count(),
          partition,
          loss.first(),
          loss.last(),
          explain(loss.cause()));
    }
  }

  private String explain(Loss.Cause cause) {
    return switch (cause) {
      case DELETED ->
          "were deleted before share group %s finished them. Raise the topic's retention if records wait that long"
              .formatted(groupId);
      case MISSING ->
          "were compacted or lost before share group %s finished them. If it needs every record, the topic must not be compacted"
              .formatted(groupId);
      case UNCOPIED ->
          "were deleted before share group %s copied them to its dead-letter topic. Their letters only name them"
              .formatted(groupId);
      case EXHAUSTED ->
          "are out of deliveries, and share group %s skips them. To keep such records, set %s for the group"
              .formatted(groupId, GroupKeys.ERRORS_DEADLETTERQUEUE_TOPIC_NAME);
    };
  }
}
