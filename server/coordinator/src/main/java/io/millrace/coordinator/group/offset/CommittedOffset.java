package io.millrace.coordinator.group.offset;

import io.millrace.coordinator.StateRecord;
import io.millrace.coordinator.group.context.RecordSizes;
import io.millrace.coordinator.group.record.OffsetCommitKey;
import io.millrace.coordinator.group.record.OffsetCommitValue;
import io.millrace.protocol.Uuid;

/// The offset that a group has committed for a partition.
///
/// @param recordOffset of the record in the log: the later commit wins, even if the earlier one's
///   transaction ends afterwards
/// @param offset of the next record to read
/// @param leaderEpoch of the last record that was read, -1 if it is not known
/// @param expireMs when the offset expires, which old clients could set; -1 if only the retention
///   time counts
/// @param topicId zero if it is not known
record CommittedOffset(
    long recordOffset,
    long offset,
    int leaderEpoch,
    String metadata,
    long commitMs,
    long expireMs,
    Uuid topicId) {
  /// The last version with an expiry timestamp.
  private static final int EXPIRING_VERSION = 1;

  private static final int VALUE_VERSION = 4;

  static CommittedOffset of(OffsetCommitValue value, long recordOffset) {
    return new CommittedOffset(
        recordOffset,
        value.offset(),
        value.leaderEpoch(),
        value.metadata().isEmpty() ? "" : value.metadata(),
        value.commitTimestamp(),
        value.expireTimestamp(),
        value.topicId().isZero() ? Uuid.ZERO : value.topicId());
  }

  /// Whether the offset belongs to the topic with this id, as far as that is known. A deleted topic
  /// may have had the same name.
  boolean isOf(Uuid id) {
    return topicId.isZero() || topicId.equals(id);
  }

  /// The record that commits `value`.
  static StateRecord record(OffsetCommitKey key, OffsetCommitValue value) {
    return StateRecord.of(
        key, value, value.expireTimestamp() < 0 ? VALUE_VERSION : EXPIRING_VERSION);
  }

  static OffsetCommitKey key(String groupId, String topic, int partition) {
    return OffsetCommitKey.builder().group(groupId).topic(topic).partition(partition).build();
  }

  static StateRecord tombstone(String groupId, String topic, int partition) {
    return StateRecord.tombstone(key(groupId, topic, partition));
  }

  /// The largest size of the record of an offset, or of its tombstone.
  static long sizeOf(StateRecord record) {
    OffsetCommitKey key = (OffsetCommitKey) record.key();
    long size =
        RecordSizes.OVERHEAD + RecordSizes.ofText(key.group()) + RecordSizes.ofText(key.topic());
    return record.value() instanceof OffsetCommitValue value
        ? size + RecordSizes.ofText(value.metadata())
        : size;
  }
}
