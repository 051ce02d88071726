package io.millrace.storage.offline;

import io.millrace.protocol.TopicPartition;
import io.millrace.storage.recovery.RecoveryCase;
import java.util.Set;

/// A log that [LogImport] has taken over.
///
/// @param found what could be read of it where it was
/// @param foundEnd the offset after the last batch there
/// @param records the records that it has now
/// @param endOffset the offset of the next record
/// @param linkedBytes the size of the segments that both directories share
/// @param cases what was wrong with it
public record ImportedLog(
    TopicPartition partition,
    LogReport.Content found,
    long foundEnd,
    long records,
    long endOffset,
    long linkedBytes,
    Set<RecoveryCase> cases) {

  /// Whether everything that could be read has arrived.
  public boolean isComplete() {
    return records == found.records() && endOffset == foundEnd;
  }

  /// Whether the log was damaged where it was.
  public boolean wasDamaged() {
    return cases.stream().anyMatch(RecoveryCase::isDamage);
  }
}
