package io.millrace.storage.offline;

import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;
import io.millrace.storage.recovery.Defect;
import io.millrace.storage.recovery.RecoveryCase;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;

/// A report on the files of a log: their content, and how the start of a broker would treat them.
///
/// @param startOffset the log start offset after a start
/// @param endOffset the log end offset after a start
/// @param content the currently readable batches
/// @param epochs the start offsets of the leader epochs
/// @param cases the recovery cases that a start would find
public record LogReport(
    TopicPartition partition,
    Uuid topicId,
    long startOffset,
    long endOffset,
    Content content,
    SortedMap<Integer, Long> epochs,
    Set<RecoveryCase> cases,
    List<Defect> defects) {

  /// The valid batches of a log.
  ///
  /// @param records the number of records, excluding transaction markers
  /// @param sizeInBytes the size of these batches
  /// @param firstTimestamp in milliseconds since the epoch; -1 if no record has a timestamp
  /// @param lastTimestamp likewise
  public record Content(
      int segments,
      long batches,
      long records,
      long sizeInBytes,
      long firstTimestamp,
      long lastTimestamp) {}

  /// Whether records are lost, or cannot be read.
  public boolean isDamaged() {
    return cases.stream().anyMatch(RecoveryCase::isDamage)
        || defects.stream().anyMatch(defect -> defect.effect().isDamage());
  }
}
