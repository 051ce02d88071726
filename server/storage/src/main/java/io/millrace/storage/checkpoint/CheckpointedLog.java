package io.millrace.storage.checkpoint;

import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;
import io.millrace.storage.segment.LeaderEpochs;
import io.millrace.storage.segment.SegmentState;
import java.util.List;

/// The state of a log in a checkpoint. Everything up to `offsets.end` is on stable storage. That
/// offset is at the end of the last of `segments`.
///
/// @param isExact whether the log was closed cleanly, so that nothing follows: it can be opened
///   without being read
/// @param hasProducers whether the log has producer states
/// @param snapshotOffset the offset of the last producer snapshot; -1 if there is none
public record CheckpointedLog(
    TopicPartition partition,
    Uuid topicId,
    boolean isExact,
    Offsets offsets,
    boolean hasProducers,
    long snapshotOffset,
    List<SegmentState> segments,
    LeaderEpochs epochs) {

  /// The offsets of a log at a checkpoint.
  ///
  /// @param start the log start offset
  /// @param end the offset after the last record that is on stable storage
  /// @param highWatermark the offset below which records were committed, as far as this replica
  ///   knew; it may lie beyond the end
  public record Offsets(long start, long end, long highWatermark) {}

  /// Returns this state marked as inexact, for a log that may have been written to since.
  public CheckpointedLog inexact() {
    return new CheckpointedLog(
        partition, topicId, false, offsets, hasProducers, snapshotOffset, segments, epochs);
  }

  /// Returns this state for a log that gets another name.
  public CheckpointedLog renamed(TopicPartition name) {
    return new CheckpointedLog(
        name, topicId, isExact, offsets, hasProducers, snapshotOffset, segments, epochs);
  }

  /// Returns this state with other segments that hold the same offsets.
  CheckpointedLog withSegments(List<SegmentState> others) {
    return new CheckpointedLog(
        partition,
        topicId,
        isExact,
        offsets,
        hasProducers,
        snapshotOffset,
        List.copyOf(others),
        epochs);
  }
}
