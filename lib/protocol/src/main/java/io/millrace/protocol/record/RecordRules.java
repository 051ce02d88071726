package io.millrace.protocol.record;

import io.millrace.protocol.QueueHeaders;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.record.BatchValidator.Rules;
import io.millrace.protocol.record.InvalidBatchException.BadRecord;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Checks the records of a batch against the rules of a log, and collects the violations.
///
/// The producer gets the list, so that it can drop those records and resend the others (KIP-467).
final class RecordRules {
  /// Bounds the size of an error response, which lists at most this many records. Further invalid
  /// records are reported when the producer resends the rest.
  private static final int MAX_NAMED = 10_000;

  private final boolean keysRequired;
  private final boolean keepsTimestamps;
  private final long earliest;
  private final long latest;
  private final long nowMs;
  private final long retentionMs;
  private final List<BadRecord> bad = new ArrayList<>(0);
  private boolean hasBadTimestamp;
  private long maxTimestamp = RecordBatches.NO_TIMESTAMP;

  /// @param nowMs wall clock, milliseconds since the epoch
  RecordRules(Rules rules, long nowMs) {
    this.nowMs = nowMs;
    retentionMs = rules.retentionMs();
    keysRequired = rules.keysRequired();
    keepsTimestamps = rules.timestampType() == TimestampType.CREATE_TIME;
    earliest = saturatedSubtract(nowMs, rules.beforeMaxMs());
    latest = saturatedAdd(nowMs, rules.afterMaxMs());
  }

  /// Checks one record. Returns false if no further record has to be checked.
  boolean check(RecordScanner record, long baseTimestamp) {
    String undeliverable =
        record.deliverAtMs() == QueueHeaders.NO_TIME ? null : whyUndeliverable(record);
    if (keysRequired && !record.hasKey()) {
      bad.add(new BadRecord(record.index(), "it has no key, which a compacted topic requires"));
    } else if (undeliverable != null) {
      bad.add(new BadRecord(record.index(), undeliverable));
    } else if (keepsTimestamps) {
      checkTimestamp(record, baseTimestamp);
    }
    return bad.size() < MAX_NAMED;
  }

  /// Returns why a record could not be delivered at the time in its header; null if it can.
  private @Nullable String whyUndeliverable(RecordScanner record) {
    long dueMs = record.deliverAtMs();
    if (dueMs == QueueHeaders.INVALID_TIME) {
      return "its header "
          + QueueHeaders.DELIVER_AT
          + " is not a time; write milliseconds (not seconds) since 1970 as decimal text, or a time such as "
          + Instant.ofEpochSecond(nowMs / 1_000);
    }
    if (dueMs <= nowMs) {
      return null;
    }
    if (keysRequired) {
      return "it is to be delivered at %s, but compaction may remove it earlier; use a topic with cleanup.policy=delete"
          .formatted(Instant.ofEpochMilli(dueMs));
    }
    boolean isDated = keepsTimestamps && record.timestamp() != RecordBatches.NO_TIMESTAMP;
    long expiryMs = saturatedAdd(isDated ? record.timestamp() : nowMs, retentionMs);
    return retentionMs < 0 || dueMs < expiryMs
        ? null
        : "it is to be delivered at %s, but may be deleted from %s on; raise the topic's retention.ms, which is %d"
            .formatted(Instant.ofEpochMilli(dueMs), Instant.ofEpochMilli(expiryMs), retentionMs);
  }

  /// Checks all records at once. Returns false, and notes nothing, unless all are certainly valid.
  boolean checkAll(PlainRecords records, long baseTimestamp) {
    if (keysRequired && !records.allHaveKeys()) {
      return false;
    }
    if (!keepsTimestamps) {
      return true;
    }
    long lowest = saturatedAdd(baseTimestamp, records.minTimestampDelta());
    long highest = saturatedAdd(baseTimestamp, records.maxTimestampDelta());
    if (lowest <= earliest || highest >= latest) {
      return false; // also after an overflow
    }
    maxTimestamp = Math.max(maxTimestamp, highest);
    return true;
  }

  /// Timestamps before 1970 are negative and valid, except for -1, which means no timestamp.
  private void checkTimestamp(RecordScanner record, long baseTimestamp) {
    long timestamp = record.timestamp();
    boolean overflowed = ((baseTimestamp ^ timestamp) & (record.timestampDelta() ^ timestamp)) < 0;
    boolean isOutside =
        timestamp != RecordBatches.NO_TIMESTAMP && (timestamp < earliest || timestamp > latest);
    if (overflowed || isOutside) {
      hasBadTimestamp = true;
      bad.add(
          new BadRecord(
              record.index(),
              "its timestamp is "
                  + timestamp
                  + "; the allowed range is "
                  + earliest
                  + " to "
                  + latest));
    }
    maxTimestamp = Math.max(maxTimestamp, timestamp);
  }

  /// The maximum timestamp of the checked records in milliseconds since the epoch, or -1.
  long maxTimestamp() {
    return maxTimestamp;
  }

  /// Rejects the batch if it has invalid records.
  void end() {
    if (bad.isEmpty()) {
      return;
    }
    BadRecord first = bad.getFirst();
    throw new InvalidBatchException(
        hasBadTimestamp ? ErrorCode.INVALID_TIMESTAMP : ErrorCode.INVALID_RECORD,
        bad.size()
            + (bad.size() == 1 ? " record" : " records")
            + " of the batch cannot be accepted, the first at index "
            + first.index()
            + ": "
            + first.reason(),
        bad);
  }

  private static long saturatedAdd(long a, long b) {
    long sum = a + b;
    return ((a ^ sum) & (b ^ sum)) < 0 ? (a < 0 ? Long.MIN_VALUE : Long.MAX_VALUE) : sum;
  }

  private static long saturatedSubtract(long a, long b) {
    long difference = a - b;
    return ((a ^ b) & (a ^ difference)) < 0
        ? (a < 0 ? Long.MIN_VALUE : Long.MAX_VALUE)
        : difference;
  }
}
