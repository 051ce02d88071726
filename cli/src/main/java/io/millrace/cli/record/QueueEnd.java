package io.millrace.cli.record;

import io.millrace.client.admin.QueueStatus;
import io.millrace.client.record.StoredRecord;
import io.millrace.protocol.TopicPartition;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// Decides when `consume --queue` has had the records that existed at its start.
///
/// The group's start offset alone cannot tell: a record that another member holds, or that waits
/// for its time, keeps it back for as long as it likes.
final class QueueEnd {
  /// How long no old record must have come before weaker signs of the end count.
  private static final Duration QUIET = Duration.ofSeconds(2);

  private final Map<TopicPartition, Long> starts;
  private final Map<TopicPartition, Long> ends;
  private final boolean startsAtEarliest;

  /// The partitions that have delivered a record from after the start of the command.
  private final Set<TopicPartition> passed = ConcurrentHashMap.newKeySet();

  private volatile long activeNanos = System.nanoTime();

  /// @param starts the log start offsets
  QueueEnd(
      Map<TopicPartition, Long> starts, Map<TopicPartition, Long> ends, boolean startsAtEarliest) {
    this.starts = starts;
    this.ends = ends;
    this.startsAtEarliest = startsAtEarliest;
  }

  void note(StoredRecord<?, ?> record) {
    TopicPartition partition = new TopicPartition(record.topic(), record.partition());
    if (record.offset() < ends.getOrDefault(partition, 0L)) {
      noteActivity();
    } else {
      passed.add(partition);
    }
  }

  /// Notes that silence means nothing yet, for example because the member has no partitions.
  void noteActivity() {
    activeNanos = System.nanoTime();
  }

  boolean isReached(Map<TopicPartition, QueueStatus> statuses) {
    boolean isQuiet = System.nanoTime() - activeNanos > QUIET.toNanos();
    return ends.keySet().stream()
        .allMatch(partition -> isReached(partition, statuses.get(partition), isQuiet));
  }

  private boolean isReached(
      TopicPartition partition, @Nullable QueueStatus status, boolean isQuiet) {
    long end = ends.getOrDefault(partition, 0L);
    if (status == null || status.startOffset() < 0) {
      // Apache Kafka stores no start offset before the first acknowledgement.
      boolean isEmpty = starts.getOrDefault(partition, 0L) >= end;
      return startsAtEarliest ? isEmpty : isQuiet;
    }
    if (status.startOffset() >= end
        || status.lag() == 0
        || (isQuiet && passed.contains(partition))) {
      return true;
    }
    QueueStatus.Counts counts = status.counts();
    if (counts == null
        || counts.ready() > 0
        || (counts.unread() > 0 && status.fullLimit() == null)) {
      return false;
    }
    // A record that is held may free others when it is finished.
    return isQuiet || counts.acquired() == 0 || counts.waitingForKey() + counts.unread() == 0;
  }
}
