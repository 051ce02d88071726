package io.millrace.storage.offline;

import io.millrace.protocol.TopicPartition;
import io.millrace.storage.recovery.RecoveryCase;
import java.util.Set;

/// A log that [LogImport] has imported.
///
/// @param found the readable content of the source log
/// @param foundEnd the offset after the source's last batch
/// @param records the number of records after the import
/// @param endOffset the offset of the next record
/// @param linkedBytes the size of the segments that both directories share
/// @param cases the problems found in the log
public record ImportedLog(
    TopicPartition partition,
    LogReport.Content found,
    long foundEnd,
    long records,
    long endOffset,
    long linkedBytes,
    Set<RecoveryCase> cases) {

  /// Whether all readable records were imported.
  public boolean isComplete() {
    return records == found.records() && endOffset == foundEnd;
  }

  /// Whether the source log was damaged.
  public boolean wasDamaged() {
    return cases.stream().anyMatch(RecoveryCase::isDamage);
  }
}
