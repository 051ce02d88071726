package io.millrace.tables.source;

import io.millrace.host.Clock;
import io.millrace.protocol.record.BatchCursor;
import io.millrace.replication.LedPartition;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Follows the batches that a table reads, and counts the offsets that are gone before the first
/// record of the log. With `cleanup.policy=compact,delete`, compaction removes expired records
/// there, and does not move the start offset as retention does.
public final class ExpiredOffsets {
  private static final Logger LOG = LoggerFactory.getLogger(ExpiredOffsets.class);

  private final LedPartition partition;
  private final Clock clock;
  private long expected;

  /// The log has no record below this offset.
  private long emptyBelow;

  /// A new table has missed nothing before its first record.
  private boolean hasBegun;

  /// The cursor of the last read before whose batches the log had a record. Compaction may remove
  /// that record before the next read.
  private @Nullable BatchCursor preceded;

  /// @param from where the table continues
  /// @param hasBegun whether it has read this partition before
  public ExpiredOffsets(LedPartition partition, Clock clock, long from, boolean hasBegun) {
    this.partition = partition;
    this.clock = clock;
    this.expected = from;
    this.hasBegun = hasBegun;
  }

  /// Moves past a batch that the table has passed before.
  public void skip(BatchCursor batch) {
    expected = Math.max(expected, batch.nextOffset());
  }

  /// Moves past the current batch, and returns the number of such offsets up to its end.
  public long pass(CommittedBatches batches) throws IOException, InterruptedException {
    BatchCursor batch = batches.batch();
    long from = expected;
    long absent = hasBegun ? batch.nextOffset() - from - batch.recordCount() : 0;
    skip(batch);
    hasBegun |= hasRecords(batches);
    if (absent <= 0 || batch.equals(preceded) || !mayHaveExpired(from)) {
      return 0;
    } else if (hasRecordBelow(batch.baseOffset())) {
      preceded = batch;
      return 0;
    }
    // Lost records are named elsewhere, and get their rows if they return.
    long to = batch.nextOffset();
    long lost =
        partition.log().damage().lostOffsets().stream()
            .mapToLong(each -> Math.max(0, Math.min(to, each.to()) - Math.max(from, each.from())))
            .sum();
    return Math.max(0, absent - lost - partition.log().reservedBetween(from, to));
  }

  /// The policy may have changed since, and a replica that has copied a gap has purged nothing.
  private boolean mayHaveExpired(long offset) throws IOException {
    var policy = partition.log().config().retention();
    return (policy.isCompacting() && policy.isDeleting() && policy.ms() >= 0)
        || offset < partition.log().reshaping().purged().get();
  }

  private boolean hasRecordBelow(long offset) throws IOException, InterruptedException {
    long from = Math.max(emptyBelow, partition.log().firstOffset());
    try {
      for (var earlier = new CommittedBatches(partition, clock, from, offset); earlier.next(); ) {
        if (hasRecords(earlier)) {
          return true;
        }
        emptyBelow = earlier.batch().nextOffset();
      }
      return false;
    } catch (CommittedBatches.Changed e) {
      throw e;
    } catch (IOException e) {
      // Compaction cannot have passed such a batch either, and it must not hold new rows back.
      LOG.debug("Cannot read the first batches of {}", partition.name(), e);
      return true;
    }
  }

  private static boolean hasRecords(CommittedBatches batches) {
    return batches.isVisible() && batches.batch().recordCount() > 0;
  }
}
