package io.millrace.tiering.upload;

import io.millrace.metadata.archive.Archive;
import io.millrace.metadata.archive.PartitionArchive;
import io.millrace.replication.LedPartition;

/// A partition that this broker leads, and how far one round uploads it.
///
/// @param endOffset the offset up to which the round uploads
/// @param isCurrent whether the high watermark was as high as any that a client has seen
record UploadTarget(
    Leadership leadership,
    TopicPolicy policy,
    LogPositions log,
    long endOffset,
    boolean isCurrent) {
  static UploadTarget of(LedPartition led, TopicPolicy policy, long nowMs) {
    boolean isCurrent = led.isHighWatermarkCurrent();
    long committed = led.highWatermark();
    long target = 0;
    if (policy.followsLog()) {
      target = committed;
    } else if ((policy.isTiered() || led.log().remote() != null) && !policy.isCopyDisabled()) {
      target = policy.endOfDueSegments(led.log().view(), committed, nowMs);
    }
    if (led.log().remote() != null) {
      // Retention may have deleted segments before their upload. Readers wait at such a gap until
      // an empty extent covers it.
      target = Math.max(target, Math.min(committed, led.log().logStartOffset()));
    }
    return new UploadTarget(Leadership.of(led), policy, new LeaderLog(led), target, isCurrent);
  }

  PartitionArchive archiveIn(Archive catalog) {
    return leadership.archiveIn(catalog);
  }
}
