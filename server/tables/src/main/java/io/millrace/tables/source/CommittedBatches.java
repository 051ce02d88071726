package io.millrace.tables.source;

import io.millrace.host.Clock;
import io.millrace.metadata.record.TableRecord.TableEpoch;
import io.millrace.metadata.table.Position;
import io.millrace.protocol.record.BatchCursor;
import io.millrace.protocol.record.RecordBatches;
import io.millrace.replication.LedPartition;
import io.millrace.storage.log.OffsetOutOfRangeException;
import io.millrace.storage.log.PartitionLog;
import io.millrace.storage.log.Read;
import io.millrace.storage.segment.AbortedTransaction;
import io.millrace.storage.segment.EpochEndOffset;
import io.millrace.storage.segment.LogSlice;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;

/// Reads the batches of a partition from both tiers, up to a stable offset.
public final class CommittedBatches {
  private static final int READ_BYTES = 256 << 10;
  private static final Duration DOWNLOAD_LIMIT = Duration.ofSeconds(10);

  private final LedPartition partition;
  private final PartitionLog log;
  private final Clock clock;
  private final long end;
  private long offset;
  private BatchCursor batch = new BatchCursor();
  private List<AbortedTransaction> aborted = List.of();

  public CommittedBatches(LedPartition partition, Clock clock, long offset, long end) {
    this.partition = partition;
    this.log = partition.log();
    this.clock = clock;
    this.offset = offset;
    this.end = end;
  }

  /// The offset from which a log may have records that a position lacks. It is below the position
  /// if the log has diverged.
  public static long resumeOffset(PartitionLog log, Position position) {
    long offset = 0;
    for (TableEpoch each : position.epochs().reversed()) {
      EpochEndOffset found = log.endOffsetForEpoch(each.epoch());
      if (found.leaderEpoch() == each.epoch()) {
        return agreedEnd(log, each);
      }
      // An unclean election may revive an earlier epoch, of which the table has nothing.
      offset = found.leaderEpoch() < 0 || position.mayHaveForgotten() ? agreedEnd(log, each) : 0;
    }
    return offset;
  }

  /// The offset up to which a log can have the records of an epoch.
  public static long agreedEnd(PartitionLog log, TableEpoch epoch) {
    long end = log.endOffsetForEpoch(epoch.epoch()).endOffset();
    return end < 0 ? epoch.endOffset() : Math.min(epoch.endOffset(), end);
  }

  /// Moves to the next batch. Returns false at the end.
  public boolean next() throws IOException, InterruptedException {
    while (!batch.next()) {
      if (offset >= end) {
        return false;
      }
      read();
    }
    if (!batch.isCrcValid()) {
      throw new IOException(
          "the batch at offset %d of %s is damaged. 'millrace cluster status' shows its repair"
              .formatted(batch.baseOffset(), log.partition()));
    }
    return true;
  }

  public BatchCursor batch() {
    return batch;
  }

  /// Whether the batch has records that consumers of committed data get.
  public boolean isVisible() {
    return !batch.isControl()
        && !(batch.isTransactional()
            && aborted.stream()
                .anyMatch(
                    each ->
                        each.producerId() == batch.producerId()
                            && each.firstOffset() <= batch.lastOffset()
                            && batch.baseOffset() <= each.lastOffset()));
  }

  private void read() throws IOException, InterruptedException {
    long from = offset;
    int truncations = log.truncations();
    ByteBuffer bytes;
    try (LogSlice slice = await(() -> log.read(from, READ_BYTES, end, true))) {
      bytes = ByteBuffer.allocate(slice.sizeInBytes());
      for (LogSlice.Range range : slice.ranges()) {
        slice.file().read(bytes.limit(bytes.position() + range.sizeInBytes()), range.position());
      }
      bytes.flip();
    }
    offset = bytes.hasRemaining() ? from : end;
    boolean hasTransactions = false;
    for (BatchCursor each = RecordBatches.over(bytes); each.next(); offset = each.nextOffset()) {
      hasTransactions |= each.isTransactional();
    }
    if (offset <= from) {
      throw new IOException("%s cannot be read at offset %d".formatted(log.partition(), from));
    }
    long to = offset;
    aborted = hasTransactions ? await(() -> partition.abortedTransactions(from, to)) : List.of();
    // Retention may have removed the list of aborted transactions, and a follower's log may have
    // uncommitted records below the old end.
    if (log.truncations() != truncations || partition.isClosed() || log.firstOffset() > from) {
      throw new Changed();
    }
    batch = RecordBatches.over(bytes);
  }

  /// Says that the leader or the start of the log has changed. What was read before is good.
  public static final class Changed extends IOException {
    private static final long serialVersionUID = 1;
  }

  private <T> T await(Read.Attempt<T> attempt) throws IOException, InterruptedException {
    try {
      return Read.await(clock, clock.deadlineIn(DOWNLOAD_LIMIT), attempt).orThrow();
    } catch (OffsetOutOfRangeException e) {
      throw new Changed();
    }
  }
}
