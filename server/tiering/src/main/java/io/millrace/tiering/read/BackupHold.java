package io.millrace.tiering.read;

import io.millrace.metadata.record.ArchiveRecord;
import io.millrace.storage.log.CompactionHolds;
import io.millrace.storage.log.PartitionLog;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps the compaction of a replica behind the backup:
///
/// - A tombstone stays until it is uploaded. Otherwise a restore would bring its key back.
/// - A record replaces an earlier one only when a restore would have it. Otherwise a restore could
///   have neither. While the backup stands still, compaction goes on some minutes behind.
/// - Nothing is compacted while clients read the partition from the store.
final class BackupHold implements CompactionHolds.Hold {
  private static final Logger LOG = LoggerFactory.getLogger(BackupHold.class);
  private static final Duration LONGEST_WAIT = Duration.ofMinutes(5);

  private final RemoteLogs logs;
  private final PartitionLog log;

  /// What the backup is awaited for: the stable end of the log at some time.
  private long awaitedEnd;

  private long awaitedMs;
  private long restorableEnd;
  private boolean hasWarned;

  BackupHold(RemoteLogs logs, PartitionLog log) {
    this.logs = logs;
    this.log = log;
  }

  private boolean isBackedUp() {
    String topic = log.partition().topic();
    return logs.settings().hasBackup()
        && logs.settings().backsUp(topic, logs.topics().apply(topic));
  }

  @Override
  public long tombstonesFrom() {
    return isBackedUp()
        ? logs.catalog().committed().archive().of(log.topicId(), log.partition().partition()).end()
        : CompactionHolds.NONE;
  }

  @Override
  public long recordsFrom() {
    if (log.remote() != null) {
      if (!hasWarned) {
        LOG.warn(
            "{} is not compacted while records of it are read from the store", log.partition());
      }
      hasWarned = true;
      return 0;
    } else if (!isBackedUp()) {
      return CompactionHolds.NONE;
    }
    ArchiveRecord state = logs.catalog().committed().archive().state();
    long nowMs = log.home().host().clock().wallMs();
    if (Math.min(state.completeMs(), state.transactionsMs()) > awaitedMs
        || Math.abs(nowMs - awaitedMs) > LONGEST_WAIT.toMillis()) {
      restorableEnd = awaitedEnd;
      awaitedEnd = Math.min(log.view().committedOffset(), log.firstUnstableOffset());
      awaitedMs = nowMs;
    }
    return restorableEnd;
  }
}
