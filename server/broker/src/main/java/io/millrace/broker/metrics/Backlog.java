package io.millrace.broker.metrics;

import io.millrace.coordinator.lag.PartitionLag;
import io.millrace.host.Clock;
import io.millrace.replication.HostedPartition;
import io.millrace.replication.IsolationLevel;
import io.millrace.storage.log.ConsumerReads;
import io.millrace.storage.log.RemoteLog;
import io.millrace.storage.segment.LogSlice;
import java.io.IOException;
import java.util.OptionalDouble;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The records of a partition that a consumer at some offset has yet to read.
///
/// @param end the offset after the last readable record
/// @param stable the last stable offset, which an open transaction holds back
/// @param timeMs the timestamp of the next record, or of a later one in its batch; -1 if there is
///   no record or no timestamp
/// @param recordsPerBatch in the next batches; 0 if there are none
/// @param skipped the offsets before the end that a restore has skipped
/// @param first the log start offset; 0 if the leader is too old to report it
public record Backlog(
    long end, long stable, long timeMs, int recordsPerBatch, long skipped, long first) {
  private static final Logger LOG = LoggerFactory.getLogger(Backlog.class);
  private static final int SAMPLED_BYTES = 16 * 1024;

  public static Backlog of(HostedPartition partition, long offset) {
    long end = partition.highWatermark();
    long stable = partition.readableEnd(IsolationLevel.READ_COMMITTED);
    LogSlice.Heads heads = heads(partition, offset, end);
    return new Backlog(
        end,
        stable,
        heads.firstTimestamp(),
        heads.recordsPerBatch(),
        partition.log().reservedBetween(offset, end),
        partition.log().firstOffset());
  }

  private static LogSlice.Heads heads(HostedPartition partition, long offset, long end) {
    long from = Math.max(offset, partition.log().firstOffset());
    RemoteLog remote = partition.log().remote();
    if (remote != null && from < partition.log().logStartOffset()) {
      // Watching a lag must not cause downloads.
      return new LogSlice.Heads(remote.estimateTimestamp(from), 0, 0);
    } else if (from < end) {
      try (LogSlice slice =
          ConsumerReads.read(partition.log(), from, SAMPLED_BYTES, end, true).orThrow().slice()) {
        return slice.heads();
      } catch (IOException | RuntimeException e) {
        // The log may be truncated or deleted meanwhile.
        LOG.debug("Cannot determine the backlog of {} from offset {}", partition.name(), from, e);
      }
    }
    return new LogSlice.Heads(-1, 0, 0);
  }

  /// The age of the next record in seconds; empty if there is none, or it has no timestamp.
  OptionalDouble age(Clock clock) {
    return PartitionLag.age(timeMs, clock.wallMs());
  }

  /// Returns the backlog of a group at `offset`.
  PartitionLag from(long offset, Clock clock) {
    return PartitionLag.at(clock.wallMs(), offset, end, stable, timeMs, recordsPerBatch, skipped);
  }
}
