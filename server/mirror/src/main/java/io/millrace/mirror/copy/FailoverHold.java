package io.millrace.mirror.copy;

import io.millrace.metadata.CommittedMetadata;
import io.millrace.metadata.mirror.MirrorState;
import io.millrace.metadata.mirror.Mirrors;
import io.millrace.metadata.record.MirroredTopicRecord;
import io.millrace.storage.log.CompactionHolds;
import io.millrace.storage.log.PartitionLog;
import io.millrace.storage.segment.Segment;

/// Keeps compaction and local retention away from the records that a failover may cut off
/// ([TransactionCut]). If they replaced earlier ones, their keys would be left without a value.
record FailoverHold(CommittedMetadata metadata, PartitionLog log) implements CompactionHolds.Hold {
  /// Records are older than their commit marker, by the default of `transaction.max.timeout.ms` at
  /// most.
  private static final long MARGIN_MS = 900_000;

  @Override
  public long tombstonesFrom() {
    return CompactionHolds.NONE;
  }

  @Override
  public long localFrom() {
    return recordsFrom();
  }

  @Override
  public long recordsFrom() {
    Mirrors mirrors = metadata.committed().mirrors();
    MirroredTopicRecord topic = mirrors.topics().get(log.topicId());
    long settledMs =
        topic == null || MirrorState.of(topic).isOwn()
            ? -1
            : mirrors.withProgress(topic).settledMs();
    if (settledMs < 0
        || log.activeProducers().stream()
            .noneMatch(
                each -> each.coordinatorEpoch() >= 0 || each.transactionStartOffset() >= 0)) {
      return CompactionHolds.NONE;
    }
    return log.view().segments().toList().stream()
        .filter(each -> each.maxTimestamp() > settledMs - MARGIN_MS)
        .mapToLong(Segment::baseOffset)
        .findFirst()
        .orElse(CompactionHolds.NONE);
  }
}
